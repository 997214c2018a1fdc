// What is shown while something loads, when it has failed, and when there is nothing.
import type { ComponentChildren } from "preact";
import { ApiError } from "../core/api";
import { type Loading, refresh } from "../core/loading";
import { t, word } from "../core/texts";

/** What to do, in the user's language, and then the server's own sentence, which is in English. */
export function ErrorText({ error }: { error: unknown }) {
  const detail = error instanceof Error ? error.message : "";
  if (error instanceof DOMException)
    return (
      <>
        {t("error.browser")} <span class="small">{detail}</span>
      </>
    );
  if (!(error instanceof ApiError)) return <>{detail}</>;
  return (
    <>
      {word("error", error.code, t("error.other"))}
      {detail && <span lang="en"> {detail.charAt(0).toUpperCase() + detail.slice(1)}.</span>}
    </>
  );
}

export const Failure = ({ error, children }: { error: unknown; children?: ComponentChildren }) => (
  <div class="notice bad" role="alert">
    <p>
      <ErrorText error={error} />
    </p>
    {children}
  </div>
);

export const Empty = ({ text }: { text: string }) => <p class="empty">{text}</p>;

export function Loaded<T>({ from, children }: { from: Loading<T>; children: (data: T) => ComponentChildren }) {
  if (from.data === undefined && from.error === undefined)
    return (
      <p class="empty loading" role="status">
        {t("common.loading")}
      </p>
    );
  return (
    <>
      {from.error !== undefined && (
        <Failure error={from.error}>
          <button onClick={refresh}>{t("common.retry")}</button>
        </Failure>
      )}
      {from.data !== undefined && children(from.data)}
    </>
  );
}
