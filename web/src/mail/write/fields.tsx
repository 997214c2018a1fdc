// The fields of a composer.
import { useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import type Squire from "squire-rte";
import { t } from "../../core/texts";
import { ToolButton } from "../ui/icons";
import { isComposing } from "../ui/shortcuts";
import { displayAddress, isCatchAll } from "./addresses";
import { senderChange } from "./beginnings";
import type { Draft } from "./draft";
import type { DraftFiles } from "./draft_files";
import { identities } from "./identities";
import { splitAtQuote } from "./quoting";
import { Recipients } from "./recipients";
import { RichText } from "./rich_text";
import type { RecipientField } from "./types";
import { useWatched } from "./watched_list";

export const BODY = ".write-editor, .write-plain";

/** Left out for a user who has only one address. */
function Sender({ draft, onBodyChange }: { draft: Draft; onBodyChange: () => void }) {
  const id = useId();
  const all = useWatched(identities, draft.record.accountId).data ?? [];
  const { identityId, from } = draft.content;
  const choices = all.filter((one) => !isCatchAll(one));
  const chosen = choices.find((one) => one.id === identityId && one.email === from.email);
  const choose = (wanted: string) => {
    const [before, after] = [identityId, wanted].map((its) => all.find((one) => one.id === its));
    if (after) draft.edit(senderChange(draft.content, before, after));
    onBodyChange();
  };
  if (choices.length === (chosen ? 1 : 0)) return null;
  return (
    <div class="write-row">
      <label for={id}>{t("common.from")}</label>
      <select id={id} value={chosen?.id ?? ""} onChange={(event) => choose(event.currentTarget.value)}>
        {!chosen && <option value="">{displayAddress(from)}</option>}
        {choices.map((one) => (
          <option key={one.id} value={one.id}>
            {displayAddress(one)}
          </option>
        ))}
      </select>
    </div>
  );
}

export function Head({ draft, onBodyChange }: { draft: Draft; onBodyChange: () => void }) {
  const id = useId();
  const head = useRef<HTMLDivElement>(null);
  const [asked, setAsked] = useState<RecipientField>();
  useLayoutEffect(() => head.current?.querySelector<HTMLElement>(`[name=${asked}]`)?.focus(), [asked]);
  // A field stays when its last recipient is removed.
  const shown = useRef(new Set<RecipientField>(["to"])).current;
  for (const name of ["cc", "bcc"] as const) if (asked === name || draft.content[name].length > 0) shown.add(name);
  const labels = { to: t("common.to"), cc: t("write.cc"), bcc: t("write.bcc") };
  const all = ["to", "cc", "bcc"] as const;
  const more = all
    .filter((name) => !shown.has(name))
    .map((name) => (
      <button key={name} type="button" class="tool" onClick={() => setAsked(name)}>
        {labels[name]}
      </button>
    ));
  const goOn = (event: KeyboardEvent) => {
    if (event.key !== "Enter" || event.ctrlKey || event.metaKey || isComposing(event)) return;
    event.preventDefault();
    head.current?.parentElement?.querySelector<HTMLElement>(BODY)?.focus();
  };
  return (
    <div ref={head} class="write-head">
      <Sender draft={draft} onBodyChange={onBodyChange} />
      {all
        .filter((name) => shown.has(name))
        .map((name) => (
          <Recipients
            key={name}
            name={name}
            label={labels[name]}
            read={() => draft.content[name]}
            write={(addresses) => draft.edit({ [name]: addresses })}
          >
            {name === "to" && more}
          </Recipients>
        ))}
      <div class="write-row">
        <label for={id}>{t("common.subject")}</label>
        <input
          id={id}
          name="subject"
          dir="auto"
          autocomplete="off"
          defaultValue={draft.content.subject}
          onInput={(event) => draft.edit({ subject: event.currentTarget.value })}
          onKeyDown={goOn}
        />
      </div>
    </div>
  );
}

interface TextProps {
  draft: Draft;
  files: DraftFiles;
  /** What the editor begins with. */
  own: string;
  /** What follows it unseen. */
  folded: string;
}

function PlainText({ draft, own, folded }: TextProps) {
  const area = useRef<HTMLTextAreaElement>(null);
  useLayoutEffect(() => {
    if (area.current) area.current.value = own;
    area.current?.setSelectionRange(0, 0);
  }, [own]);
  return (
    <textarea
      ref={area}
      class="write-plain"
      dir="auto"
      aria-label={t("common.mail")}
      onInput={(event) => draft.edit({ body: event.currentTarget.value + folded })}
    />
  );
}

function FormattedText({ draft, files, own, folded }: TextProps) {
  const onReady = (editor: Squire) => {
    const body = files.withoutUrls(editor.getHTML()) + folded;
    if (body !== draft.content.body) draft.tidy({ body });
    void files.fetchImages().then(() => editor.modifyDocument(() => files.showImages(editor.getRoot())));
  };
  const onInput = (html: string) => {
    const body = files.withoutUrls(html) + folded;
    if (body !== draft.content.body) draft.edit({ body });
  };
  return <RichText label={t("common.mail")} initial={own} images={files} {...{ onReady, onInput }} />;
}

/**
 * It reads the draft's text only when it is mounted, and when the quotation is unfolded. A folded one is not in the
 * editor, where a key could change it unseen.
 */
export function Body({ draft, files }: { draft: Draft; files: DraftFiles }) {
  const { body, isRich, isQuoteFolded } = draft.content;
  const [[own, folded], setParts] = useState(() => (isQuoteFolded ? splitAtQuote(body, isRich) : [body, ""]));
  const element = useRef<HTMLDivElement>(null);
  const wasFolded = useRef(folded !== "").current;
  useLayoutEffect(() => {
    if (wasFolded && !folded) element.current?.querySelector<HTMLElement>(BODY)?.focus({ preventScroll: true });
  }, [wasFolded, folded]);
  const unfold = () => {
    draft.tidy({ isQuoteFolded: false });
    setParts([draft.content.body, ""]);
  };
  const Text = isRich ? FormattedText : PlainText;
  return (
    <div ref={element} class="write-body">
      <Text key={folded === ""} {...{ draft, files, own, folded }} />
      {folded && <ToolButton icon="more" class="write-unfold" label={t("write.unfold")} hasText onClick={unfold} />}
    </div>
  );
}
