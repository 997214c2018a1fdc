// What a search finds outside of the folders: in the quarantine, and among mail that can still be undeleted.
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { api } from "../../core/api";
import type { DeletedItem } from "../../core/api_types";
import { formatTime } from "../../core/format";
import { type Paging, refresh, usePaging } from "../../core/loading";
import { myAddress } from "../../core/session";
import { t } from "../../core/texts";
import { ActionButton } from "../../ui/action";
import { QuarantineActions, reasonsText } from "../../user/quarantined";
import { MailIcon, type MailIconName } from "../ui/icons";
import { withoutBidiControls } from "../ui/people";
import { subjectOf } from "./header";

/** These two listings have no index, so they are not asked at each key. */
const PAUSE_MILLISECONDS = 400;
const SCANNED_DELETED_ROWS = 1000;
const FIRST_ROWS = 5;

interface Found {
  key: string | number;
  from?: string;
  subject?: string;
  time: string;
  why: string;
  actions: ComponentChildren;
}

interface SectionProps {
  icon: MailIconName;
  title: string;
  paging: Paging<unknown>;
  rows: Found[];
}

function Section({ icon, title, paging, rows }: SectionProps) {
  const [showsAll, setShowsAll] = useState(false);
  const isFaulty = paging.error !== undefined || paging.isIncomplete;
  const isCut = !showsAll && rows.length > FIRST_ROWS;
  if (rows.length === 0 && !isFaulty && !paging.next && !paging.previous) return null;
  return (
    <section class="read-found" aria-label={title}>
      <h2>
        <MailIcon name={icon} /> {title}
      </h2>
      <ul>
        {rows.slice(0, isCut ? FIRST_ROWS : undefined).map(({ key, from, subject, time, why, actions }) => (
          <li key={key}>
            <div>
              <bdi class="read-cut">{withoutBidiControls(from ?? "") || t("read.no_sender")}</bdi>
              <time class="muted small">{formatTime(time)}</time>
            </div>
            <strong dir="auto">{subjectOf(subject)}</strong>
            <p class="muted small">{why}</p>
            <div class="actions">{actions}</div>
          </li>
        ))}
      </ul>
      <div class="actions">
        {isFaulty && <p class="muted small">{t("read.found.failed")}</p>}
        {isFaulty && <button onClick={refresh}>{t("common.retry")}</button>}
        {isCut && <button onClick={() => setShowsAll(true)}>{t("read.found.more")}</button>}
        {!isCut && paging.previous && <button onClick={paging.previous}>{t("common.previous")}</button>}
        {!isCut && paging.next && <button onClick={paging.next}>{t("common.next")}</button>}
      </div>
    </section>
  );
}

/** Each save of a draft deletes the one before. */
const isMail = ({ what, flags }: DeletedItem) => what !== "folder" && what !== "staged" && !flags?.includes("\\Draft");

function Results({ text }: { text: string }) {
  const address = myAddress();
  const held = usePaging("/quarantine", "mails", { address, text });
  const deleted = usePaging("/accounts/{address}/deleted", "items", { address, text }, SCANNED_DELETED_ROWS);
  const undelete = async (id: number) => {
    await api.post("/accounts/{address}/undelete", { address, ids: [id], into: "INBOX" });
    return t("where.restored");
  };
  return (
    <>
      <Section
        icon="quarantine"
        title={t("read.found.quarantine")}
        paging={held}
        rows={(held.data ?? []).map(({ id, from, sender, subject, queued_at, reasons, may_release }) => ({
          key: id,
          from: from ?? sender,
          subject,
          time: queued_at,
          why: reasonsText(reasons),
          actions: <QuarantineActions {...{ id, address, reasons }} mayRelease={may_release} />,
        }))}
      />
      <Section
        icon="trash"
        title={t("read.found.deleted")}
        paging={deleted}
        rows={(deleted.data ?? []).filter(isMail).map((item) => ({
          key: item.id,
          from: item.from,
          subject: item.subject,
          time: item.date ?? item.deleted,
          why: t(item.what === "discarded" ? "read.found.discarded_at" : "read.found.deleted_at", {
            time: formatTime(item.deleted),
          }),
          actions: <ActionButton run={() => undelete(item.id)}>{t("where.undelete")}</ActionButton>,
        }))}
      />
    </>
  );
}

/** `text` is looked for in senders and subjects. */
export function FoundElsewhere({ text }: { text: string }) {
  const [settled, setSettled] = useState("");
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text), PAUSE_MILLISECONDS);
    return () => clearTimeout(timer);
  }, [text]);
  return text.trim() && text === settled ? <Results text={text.trim()} /> : null;
}
