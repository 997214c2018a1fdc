// One field of recipients: chips, and an input with suggestions.
import type { ComponentChildren } from "preact";
import { useCallback, useId, useRef, useState } from "preact/hooks";
import { t } from "../../core/texts";
import { type Suggestion, useSuggestions } from "../../ui/suggestions";
import type { EmailAddress } from "../jmap/types";
import { MailIcon } from "../ui/icons";
import { nameOf, withoutBidiControls } from "../ui/people";
import { isComposing } from "../ui/shortcuts";
import { distinct, formatAddress, isValidAddress, parseAddresses } from "./addresses";
import { loadCorrespondents, rowOfGroup, suggestGroups, suggestKnown, suggestRecipients } from "./correspondents";

function Chip({ address, edit, remove }: { address: EmailAddress; edit: () => void; remove: () => void }) {
  const isValid = isValidAddress(address.email);
  const whole = withoutBidiControls(formatAddress(address));
  return (
    <span class={`write-chip ${isValid ? "" : "bad"}`} onMouseDown={(event) => event.preventDefault()}>
      <button
        type="button"
        tabIndex={-1}
        title={isValid ? whole : t("write.invalid", { address: whole })}
        onClick={edit}
      >
        {!isValid && <MailIcon name="warning" />}
        <bdi>{nameOf(address)}</bdi>
        {address.name && <bdi class="muted">{withoutBidiControls(address.email)}</bdi>}
      </button>
      <button type="button" tabIndex={-1} aria-label={t("write.remove", { name: whole })} onClick={remove}>
        <MailIcon name="close" />
      </button>
    </span>
  );
}

const rowOfPerson = (one: EmailAddress): Suggestion => ({
  value: formatAddress(one),
  title: nameOf(one),
  detail: one.name ? one.email : undefined,
});

const isComplete = (text: string) => parseAddresses(text).some(({ email }) => isValidAddress(email));
/** A separator, but none within a quoted name. */
const ENDED = /^(?:[^"]|"[^"]*")*[,;，；、>]$/;

interface RecipientsProps {
  name: string;
  label: string;
  /** As they are now, which may be later than the last render. */
  read: () => EmailAddress[];
  write: (addresses: EmailAddress[]) => void;
  children?: ComponentChildren;
}

export function Recipients({ name, label, read, write, children }: RecipientsProps) {
  const id = useId();
  const input = useRef<HTMLInputElement>(null);
  const latest = useRef({ read, typed: "", first: "" });
  latest.current.read = read;
  const [isPartial, setPartial] = useState(false);
  // Groups follow the known people, so that no row moves when the server's suggestions arrive.
  const rowsOf = useCallback((typed: string, found?: EmailAddress[]): Suggestion[] => {
    const known = suggestKnown(typed, latest.current.read());
    const rows = (found ?? known).map(rowOfPerson);
    rows.splice(known.length, 0, ...suggestGroups(typed).map(rowOfGroup));
    const isCurrent = typed === input.current?.value.trim();
    if (isCurrent && (found ?? rows.length > 0)) Object.assign(latest.current, { typed, first: rows[0]?.value });
    return rows;
  }, []);
  const find = useCallback(
    async (typed: string) => rowsOf(typed, await suggestRecipients(typed, latest.current.read())),
    [rowsOf],
  );
  const typedText = () => input.current?.value.trim() ?? "";
  const setText = (text: string) => {
    if (input.current) input.current.value = text;
    suggestFor("");
  };
  const add = (text: string) => {
    setText("");
    if (text) write(distinct([...read(), ...parseAddresses(text)]));
  };
  const { suggestFor, field, isOpen, list } = useSuggestions({ find, findAtOnce: rowsOf, choose: add });
  const remove = (address: EmailAddress) => write(read().filter((one) => one !== address));
  const edit = (address: EmailAddress) => {
    add(typedText());
    remove(address);
    setText(formatAddress(address));
    input.current?.focus();
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (isComposing(event)) return;
    const [text, last] = [typedText(), read().at(-1)];
    if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) return add(text);
    field.onKeyDown(event);
    if (event.defaultPrevented) return;
    if (event.key === "Backspace" && input.current?.value === "" && last) return remove(last);
    if (event.key === "Escape") return add(text);
    if (text === "" || (event.key !== "Enter" && event.key !== "Tab")) return;
    const marked = document.getElementById(field["aria-activedescendant"] ?? "");
    const isSuggested = isOpen && latest.current.typed === text && !isComplete(text);
    if (event.key === "Enter" || isSuggested || marked) event.preventDefault();
    if (marked) marked.click();
    else add((isSuggested && latest.current.first) || text);
  };
  // A phone's keyboard tells no keys, so separators are looked for in the text.
  const onTyped = (event: Event) => {
    const text = typedText();
    const isDone = isComplete(text);
    setPartial(!isDone);
    if (isDone && !(event as InputEvent).isComposing && ENDED.test(text)) add(text);
    else suggestFor(text);
  };
  const onPaste = (event: ClipboardEvent) => {
    const text = event.clipboardData?.getData("text/plain") ?? "";
    if (typedText() !== "" || !isComplete(text)) return;
    event.preventDefault();
    add(text);
  };
  // Somebody who looks an address up in another window comes back to finish it.
  const onBlur = () => (document.hasFocus() || isComplete(typedText()) ? add(typedText()) : field.onBlur());
  return (
    <div class="write-row">
      <label for={id}>{label}</label>
      <div class="write-line">
        {children}
        <div class={`write-recipients ${isPartial ? "partial" : ""}`}>
          <span id={`${id}-chips`}>
            {read().map((address) => (
              <Chip key={address.email} address={address} edit={() => edit(address)} remove={() => remove(address)} />
            ))}
          </span>
          <input
            {...field}
            {...{ id, name, onKeyDown, onPaste, onBlur }}
            ref={input}
            role="combobox"
            aria-expanded={isOpen}
            aria-describedby={`${id}-chips`}
            autocomplete="off"
            autocapitalize="none"
            spellcheck={false}
            onFocus={() => void loadCorrespondents()}
            onInput={onTyped}
            // Preact knows this event only by its name in lower case.
            {...{ oncompositionend: onTyped }}
          />
          {list}
        </div>
      </div>
    </div>
  );
}
