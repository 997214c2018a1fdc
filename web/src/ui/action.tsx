// Buttons that change something, and the message that tells how it went.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { refresh } from "../core/loading";
import { Store, useStore } from "../core/store";
import { t } from "../core/texts";
import { ErrorText } from "./states";

export const toast = new Store<{ text?: string; error?: unknown }>({});
let toastTimer = 0;

/** An error stays until it is closed. */
export function tell(message: { text?: string; error?: unknown }): void {
  toast.set(message);
  clearTimeout(toastTimer);
  if (message.text) toastTimer = setTimeout(() => toast.set({}), 6000);
}

export function Toast() {
  const { text, error } = useStore(toast);
  return (
    <div class="toast" role="status">
      {(text || error !== undefined) && (
        <div class={`notice ${text ? "good" : "bad"}`}>
          <p>{text ?? <ErrorText error={error} />}</p>
          <button onClick={() => tell({})}>{t("common.close")}</button>
        </div>
      )}
    </div>
  );
}

/** If it gives a text, that is shown as the outcome. */
export type Work = () => Promise<unknown>;

export function finish(outcome: unknown): void {
  tell(typeof outcome === "string" ? { text: outcome } : {});
  refresh();
}

export function ActionButton({
  run,
  kind,
  children,
}: {
  run: Work;
  kind?: "primary" | "danger";
  children: ComponentChildren;
}) {
  const [isBusy, setBusy] = useState(false);
  const start = () => {
    if (isBusy) return;
    setBusy(true);
    run()
      .then(finish, (error: unknown) => tell({ error }))
      .finally(() => setBusy(false));
  };
  // A button that is disabled would lose the keyboard's focus.
  return (
    <button type="button" class={kind} aria-disabled={isBusy} onClick={start}>
      {children}
    </button>
  );
}

export function Copyable({ text }: { text: string }) {
  const [isCopied, setCopied] = useState(false);
  const copy = () =>
    void navigator.clipboard.writeText(text).then(
      () => setCopied(true),
      (error: unknown) => tell({ error }),
    );
  return (
    <div class="copyable">
      <code>{text}</code>
      <button type="button" onClick={copy} onBlur={() => setCopied(false)}>
        {isCopied ? t("common.copied") : t("common.copy")}
      </button>
    </div>
  );
}
