// Keeps Back, a reload and one press of Escape from discarding a dialog's changes. A browser lets no page refuse a second
// Escape.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { t } from "../../core/texts";
import { holdDialog } from "../../ui/dialog";
import { isLeaving } from "../lifecycle";

/** `fields` is a new object after each change. */
export function UnsavedWarning({ fields }: { fields: object }) {
  const initial = useRef(fields);
  const [warning, setWarning] = useState<{ fields: object; isOfEscape: boolean }>();
  const isShown = fields === warning?.fields;
  const mayEscape = isShown && warning.isOfEscape;
  useLayoutEffect(() => {
    if (fields === initial.current) return;
    const warn = (event: Event) => {
      // A file input has an event of the same name.
      if (mayEscape || !(event.target instanceof HTMLDialogElement)) return;
      event.preventDefault();
      setWarning({ fields, isOfEscape: true });
    };
    const askToStay = (event: Event) => void (isLeaving || event.preventDefault());
    const release = holdDialog(() => setWarning({ fields, isOfEscape: false }));
    addEventListener("cancel", warn, true);
    addEventListener("beforeunload", askToStay);
    return () => {
      release();
      removeEventListener("cancel", warn, true);
      removeEventListener("beforeunload", askToStay);
    };
  }, [fields, mayEscape]);
  const element = useRef<HTMLParagraphElement>(null);
  useLayoutEffect(() => element.current?.scrollIntoView({ block: "nearest" }), [warning]);
  return isShown ? (
    <p ref={element} class="notice warning" role="alert">
      {t(mayEscape ? "mail.unsaved_changes" : "mail.unsaved_kept")}
    </p>
  ) : null;
}
