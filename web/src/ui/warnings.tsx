import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { useStore } from "../core/store";
import { t } from "../core/texts";
import { type Warning, warnings, warningText } from "../core/warnings";
import { Icon } from "./icon";

interface Props {
  list?: Warning[];
  title?: string;
  children?: ComponentChildren;
}

/** For the warnings of something that is read or previewed. Those of a change appear by themselves. */
export function Warnings({ list = [], title, children }: Props) {
  if (list.length === 0) return null;
  return (
    <div class="notice warning warnings">
      <Icon name="warning" />
      <div>
        {title && <strong>{title}</strong>}
        <ul lang="en">
          {list.map(warningText).map((text) => (
            <li key={text}>{text}</li>
          ))}
        </ul>
      </div>
      {children}
    </div>
  );
}

/** The warnings of the latest changes, above the page. */
export function RecentWarnings() {
  const list = useStore(warnings);
  const element = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (list.length > 0) element.current?.scrollIntoView({ block: "nearest" });
  }, [list]);
  // The next user of this browser must not see them.
  useEffect(() => () => warnings.set([]), []);
  return (
    <div ref={element} id="warnings" role="status">
      <Warnings list={list} title={t("common.done_but")}>
        <button onClick={() => warnings.set([])}>{t("common.dismiss")}</button>
      </Warnings>
    </div>
  );
}
