// The bar above the open conversation.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { t } from "../../core/texts";
import { readingPane } from "../choices";
import type { Email } from "../jmap/types";
import { goToList } from "../place";
import { AnswerButtons } from "../read/answers";
import { ToolButton } from "../ui/icons";
import { useIsNarrow } from "../ui/width";
import type { Controller } from "./controller";
import { CommandButtons } from "./toolbar";

/** What the bar gives up, one after the other, until it fits. The answers lose their words last. */
const LAYOUTS = [
  { buttonCount: 8, textCount: 2 },
  { buttonCount: 5, textCount: 2 },
  { buttonCount: 5 },
  { buttonCount: 4 },
  { buttonCount: 2 },
  { buttonCount: 0 },
];

/** It measures, since the words depend on the language, and the width on where the user has dragged the columns. */
function useFitting(content: string) {
  const bar = useRef<HTMLDivElement>(null);
  const [fit, setFit] = useState({ level: 0 });
  useLayoutEffect(() => {
    const observer = new ResizeObserver(() => setFit({ level: 0 }));
    if (bar.current) observer.observe(bar.current);
    return () => observer.disconnect();
  }, [content]);
  useLayoutEffect(() => {
    const { scrollWidth = 0, clientWidth = 0 } = bar.current ?? {};
    if (scrollWidth > clientWidth && fit.level < LAYOUTS.length) setFit({ level: fit.level + 1 });
  }, [fit]);
  return { bar, layout: LAYOUTS[fit.level] };
}

export function PaneToolbar({ controller, emails = [] }: { controller: Controller; emails?: Email[] }) {
  const { list, current, cursor, step } = controller;
  const isNarrow = useIsNarrow();
  const commands = emails.length > 0 ? (current?.commands() ?? []) : [];
  const hasAnswers = !isNarrow && emails.some((one) => !list.account.isDraft(one));
  const { bar, layout } = useFitting(`${commands.length} ${hasAnswers} ${t("read.reply")}`);
  const coversList = isNarrow || readingPane.value === "off";
  const { isUnthreaded } = list.spec;
  const hasNext = cursor !== undefined && cursor + 1 < (list.view().total ?? 0);
  return (
    <div ref={bar} class="toolbar">
      {coversList && <ToolButton icon="back" label={t("mail.back")} class="back" onClick={goToList} />}
      {hasAnswers && (
        <span class="answers">
          <AnswerButtons account={list.account} emails={emails} hasText={!!layout} />
        </span>
      )}
      <CommandButtons commands={commands} {...(isNarrow ? { buttonCount: 4 } : (layout ?? { buttonCount: 0 }))} />
      {current?.count === 0 && emails.length > 0 && <p class="title muted small">{t("mail.left_folder")}</p>}
      {!isNarrow && (
        <span class="steps">
          <ToolButton
            icon="up"
            label={t(isUnthreaded ? "mail.previous_message" : "mail.previous")}
            disabled={!cursor}
            onClick={() => step(-1)}
          />
          <ToolButton
            icon="down"
            label={t(isUnthreaded ? "mail.next_message" : "mail.next")}
            disabled={!hasNext}
            onClick={() => step(1)}
          />
          {!coversList && <ToolButton icon="close" label={t("mail.back")} onClick={goToList} />}
        </span>
      )}
    </div>
  );
}
