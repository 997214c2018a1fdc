// The one modal dialog. The browser keeps the focus in it, closes it at Escape, and gives the focus back.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { Store, useStore } from "../core/store";
import { t } from "../core/texts";
import { Form, type FormProps } from "./form";

interface Shown {
  key: number;
  title: string;
  content: ComponentChildren;
}

const shown = new Store<Shown | undefined>(undefined);
let dialogCount = 0;

export const closeDialog = () => shown.set(undefined);

let onHeld: (() => void) | undefined;
addEventListener("hashchange", () => (onHeld ?? closeDialog)());

/** Keeps the dialog open when the page goes to another place, and calls `tell` then. Gives the function that ends it. */
export function holdDialog(tell: () => void): () => void {
  onHeld = tell;
  return () => void (onHeld === tell && (onHeld = undefined));
}

export function openDialog(title: string, content: ComponentChildren): void {
  shown.set({ key: ++dialogCount, title, content });
}

/** A dialog with something to read. `actions` stand before its button Close. */
export function showDialog(title: string, content: ComponentChildren, actions?: ComponentChildren): void {
  openDialog(
    title,
    <div class="form">
      {content}
      <div class="actions">
        {actions}
        <button onClick={closeDialog}>{t("common.close")}</button>
      </div>
    </div>,
  );
}

/** It closes its dialog when it has succeeded, unless `run` has opened another one. */
export function DialogForm(props: FormProps) {
  const own = useRef(dialogCount);
  const cancel = (
    <button type="button" onClick={closeDialog}>
      {t("common.cancel")}
    </button>
  );
  return <Form {...props} extra={cancel} onDone={() => own.current === dialogCount && closeDialog()} />;
}

interface Question extends Omit<FormProps, "submit" | "children"> {
  title: string;
  text?: string;
  submit?: string;
  fields?: ComponentChildren;
}

export function ask({ title, text, fields, submit, ...form }: Question): void {
  openDialog(
    title,
    <DialogForm submit={submit ?? t("common.save")} {...form}>
      {text && <p>{text}</p>}
      {fields}
    </DialogForm>,
  );
}

/** Asks before something is removed. */
export function askToRemove(name: string, text: string, run: FormProps["run"], fields?: ComponentChildren): void {
  ask({ title: t("common.remove_title", { name }), text, submit: t("common.remove"), isDangerous: true, run, fields });
}

export function Dialog() {
  const now = useStore(shown);
  const element = useRef<HTMLDialogElement>(null);
  // Opened anew for each content, so that the focus goes to its first field.
  useLayoutEffect(() => {
    element.current?.close();
    if (!now) return;
    element.current?.showModal();
    // Without a field the focus goes to a button at the end, and the beginning of a long text would be out of sight.
    element.current?.scrollTo(0, 0);
  }, [now]);
  return (
    <dialog ref={element} aria-labelledby="dialog-title" onClose={(event) => event.currentTarget.open || closeDialog()}>
      {now && (
        <div key={now.key}>
          <h2 id="dialog-title">{now.title}</h2>
          {now.content}
        </div>
      )}
    </dialog>
  );
}
