// Short messages about what has been done, with a way to undo it, and about what has failed.
import { Store, useStore } from "../../core/store";
import { t, word } from "../../core/texts";
import { tell, toast } from "../../ui/action";
import { ErrorText } from "../../ui/states";
import { JmapError } from "../jmap/client";
import { ToolButton } from "./icons";

export interface Message {
  text: string;
  /** Takes the place of the text when it is known. */
  finalText?: Promise<string>;
  undo?: () => void;
  action?: { label: string; run: () => void };
  /** Such a message stays for just this long, also when others follow. */
  seconds?: number;
}

interface Shown extends Message {
  key: number;
  error?: unknown;
  isFailure?: boolean;
}

const USUAL_SECONDS = 8;
const SHOWN_MAX = 4;
const UNDOABLE_MAX = 20;

const shown = new Store<Shown[]>([]);
/** The newest is last. The key z can undo these also when they are no longer shown. */
let undoable: Shown[] = [];
let messageCount = 0;

const hide = (message: Shown) => shown.set(shown.value.filter((one) => one !== message));

function withdraw(message: Shown): void {
  undoable = undoable.filter((one) => one !== message);
  hide(message);
}

function undo(message: Shown): void {
  withdraw(message);
  message.undo?.();
}

/** Gives the function that withdraws the message, and with it the chance to undo. */
export function notify(given: Message): () => void {
  const message = { ...given, key: ++messageCount };
  shown.set([...shown.value.filter((one) => one.isFailure || one.seconds), message].slice(-SHOWN_MAX));
  if (message.undo) undoable = [...undoable, message].slice(-UNDOABLE_MAX);
  void message.finalText?.then((text) => {
    message.text = text;
    shown.set([...shown.value]);
  });
  setTimeout(() => (message.seconds ? withdraw : hide)(message), (message.seconds ?? USUAL_SECONDS) * 1000);
  return () => withdraw(message);
}

/** It stays until it is closed. */
export function notifyFailure(text: string, error?: unknown): void {
  const others = shown.value.filter((one) => one.text !== text);
  shown.set([...others, { key: ++messageCount, text, error, isFailure: true }].slice(-SHOWN_MAX));
}

export function undoLast(): void {
  const last = undoable.at(-1);
  if (last) undo(last);
  else notify({ text: t("mail.nothing_to_undo") });
}

/** For the user, they all mean what stateMismatch does. */
const OUTDATED = ["anchorNotFound", "cannotCalculateChanges", "mailboxHasEmail", "tooManyChanges"];

/** In the user's language. Empty if there is no text for it. */
export const reasonOf = ({ type }: JmapError) =>
  word("jmap_error", OUTDATED.includes(type) ? "stateMismatch" : type, "");

/** The reason in the user's language if there is a text for it, and else in the server's English. */
export function FailureText({ error }: { error: unknown }) {
  if (!(error instanceof JmapError)) return <ErrorText error={error} />;
  const known = reasonOf(error);
  return known ? <>{known}</> : <span lang="en">{error.message || error.type}</span>;
}

function Toast({ message, close = () => hide(message) }: { message: Shown; close?: () => void }) {
  const { text, error, action } = message;
  const runAction = () => {
    hide(message);
    action?.run();
  };
  return (
    <div class={`mail-toast ${message.isFailure ? "failure" : ""}`}>
      <p>
        {text} {error !== undefined && <FailureText error={error} />}
      </p>
      {action && <button onClick={runAction}>{action.label}</button>}
      {message.undo && <button onClick={() => undo(message)}>{t("mail.undo")}</button>}
      <ToolButton icon="close" label={t("common.close")} onClick={close} />
    </div>
  );
}

/** Also what the console's pages in the settings tell. */
export function Toasts() {
  const { text = "", error } = useStore(toast);
  return (
    <div class="mail-toasts" role="status" aria-atomic="false">
      {useStore(shown).map((message) => (
        <Toast key={message.key} message={message} />
      ))}
      {(text || error !== undefined) && (
        <Toast message={{ key: 0, text, error, isFailure: !text }} close={() => tell({})} />
      )}
    </div>
  );
}
