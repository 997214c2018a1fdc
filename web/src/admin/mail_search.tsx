// The search across mailboxes, and the download of what it finds.
import { useEffect, useRef, useState } from "preact/hooks";
import { api, ApiError, type ArgumentsOf } from "../core/api";
import type { ExportPage, SearchHit, SearchHits } from "../core/api_types";
import { saveFile } from "../core/download";
import { formatTime } from "../core/format";
import { useGet } from "../core/loading";
import { hasRole, myAddress } from "../core/session";
import { Store } from "../core/store";
import { t } from "../core/texts";
import { type Bytes, Zip } from "../core/zip";
import { ActionButton } from "../ui/action";
import { ColleaguesInput } from "../ui/colleagues";
import { Form, Input, type Values } from "../ui/form";
import { Badge, Card, Lines } from "../ui/layout";
import { Empty, Loaded } from "../ui/states";
import { Table } from "../ui/table";
import { type Progress, ProgressBar } from "./progress";

type Query = ArgumentsOf<"POST", "/accounts/{address}/compliance/search">;

interface Found {
  query: Query;
  mails: SearchHit[];
  next?: string;
  accounts: number;
}

const SHOWN_AT_ONCE = 100;
const RATE_LIMIT_WAIT_MS = 1000;

function queryOf(values: Values): Query {
  const places = values.list("places");
  const texts = ["from", "to", "subject", "text", "since", "until", "reason"].map((name) => [name, values.text(name)]);
  return {
    ...(Object.fromEntries(texts) as Record<string, string>),
    address: myAddress(),
    accounts: places.filter((place) => place.indexOf("@") > 0),
    domains: places.filter((place) => place.indexOf("@") <= 0),
  };
}

/** The pages of a search or an export. It ends early once `isWanted` says no. */
async function* pagesOf<Page extends SearchHits | ExportPage>(
  fetchPage: (after?: string) => Promise<Page>,
  { after, progress, isWanted }: { after?: string; progress: Progress; isWanted: () => boolean },
): AsyncGenerator<Page> {
  try {
    while (isWanted()) {
      const page = await fetchPage(after).catch((error: unknown) => {
        if (!(error instanceof ApiError && error.code === "rate_limit")) throw error;
        return new Promise<void>((resolve) => setTimeout(resolve, RATE_LIMIT_WAIT_MS));
      });
      if (!page) continue;
      progress.set({ done: page.accounts_searched, total: page.accounts });
      yield page;
      after = page.next;
      if (after === undefined) return;
    }
  } finally {
    progress.set({ done: 0, total: 0 });
  }
}

/** The same files as `posthorn compliance export` writes. Nothing: it was given up. */
async function exportMail(query: Query, progress: Progress, isWanted: () => boolean): Promise<Blob | undefined> {
  const zip = new Zip();
  let digests = "";
  const add = async (name: string, parts: (Bytes | string)[]) => {
    const content = new Uint8Array(await new Blob(parts).arrayBuffer());
    const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", content));
    digests += `${Array.from(digest, (byte) => byte.toString(16).padStart(2, "0")).join("")}  ${name}\n`;
    zip.add(name, content);
  };
  const manifest: string[] = [];
  const message: Bytes[] = [];
  const warnings = new Set<string>();
  const fetchPage = (after?: string) => api.post("/accounts/{address}/compliance/export", { ...query, after });
  for await (const page of pagesOf(fetchPage, { progress, isWanted })) {
    manifest.push(page.manifest);
    for (const warning of page.warnings ?? []) warnings.add(`${warning}\n`);
    for (const { file, base64, is_last } of page.pieces) {
      if (zip.isFull) throw new Error(t("mail_search.too_large"));
      message.push(Uint8Array.from(atob(base64), (character) => character.charCodeAt(0)));
      if (is_last) await add(file, message.splice(0));
    }
  }
  if (warnings.size > 0) await add("INCOMPLETE.txt", [...warnings]);
  await add("manifest.csv", manifest);
  zip.add("SHA256SUMS", new TextEncoder().encode(digests));
  return isWanted() ? zip.finish() : undefined;
}

function Hits({ mails }: { mails: SearchHit[] }) {
  return (
    <Table
      rows={mails}
      empty={t("mail_search.none")}
      columns={[
        [
          t("common.mail"),
          (mail) => <Lines first={mail.subject || t("common.no_subject")} second={`${mail.from} → ${mail.to}`} />,
        ],
        [
          t("mail_search.where"),
          (mail) => (
            <Lines
              first={
                <>
                  {mail.address} {mail.is_of_removed_account && <Badge tone="plain" text={t("hold.removed_account")} />}
                </>
              }
              second={mail.is_deleted ? t("mail_search.deleted", { folder: mail.folder }) : mail.folder}
            />
          ),
        ],
        [t("mail_search.received"), (mail) => formatTime(mail.received), "short"],
      ]}
    />
  );
}

function SearchForm() {
  const [found, setFound] = useState<Found>();
  const [progress] = useState<Progress>(() => new Store({ done: 0, total: 0 }));
  // A new search, or leaving the page, gives up the one that is running.
  const round = useRef(0);
  useEffect(() => () => void round.current++, []);
  const beginRound = () => {
    const own = ++round.current;
    return () => round.current === own;
  };
  const searchOn = async ({ query, mails: before, next }: Found) => {
    const isWanted = beginRound();
    const fetchPage = (after?: string) => api.post("/accounts/{address}/compliance/search", { ...query, after });
    let mails = before;
    for await (const page of pagesOf(fetchPage, { after: next, progress, isWanted })) {
      mails = [...mails, ...page.mails];
      if (isWanted() && (mails.length > 0 || page.next === undefined))
        setFound({ query, mails, next: page.next, accounts: page.accounts_searched });
      if (mails.length >= before.length + SHOWN_AT_ONCE) break;
    }
  };
  const download = async ({ query }: Found) => {
    const archive = await exportMail(query, progress, beginRound());
    if (archive) saveFile(`mail-export-${new Date().toISOString().slice(0, 10)}.zip`, archive);
  };
  return (
    <>
      <Form
        submit={t("common.search")}
        run={(values) => {
          setFound(undefined);
          return searchOn({ query: queryOf(values), mails: [], accounts: 0 });
        }}
      >
        <ColleaguesInput name="places" label={t("mail_search.places")} hint={t("mail_search.places_hint")} rows={2} />
        <div class="side-by-side">
          <Input name="from" label={t("common.from")} maxLength={60} />
          <Input name="to" label={t("common.to")} maxLength={60} />
        </div>
        <div class="side-by-side">
          <Input name="subject" label={t("common.subject")} maxLength={60} />
          <Input name="text" label={t("mail_search.words")} maxLength={60} />
        </div>
        <div class="side-by-side">
          <Input name="since" type="date" label={t("mail_search.since")} />
          <Input name="until" type="date" label={t("mail_search.until")} />
        </div>
        <Input name="reason" label={t("mail_search.reason")} maxLength={60} />
      </Form>
      <ProgressBar progress={progress} />
      {found && (
        <>
          <div class="heading">
            <p role="status">
              {t(found.next === undefined ? "mail_search.found" : "mail_search.found_so_far", {
                mails: found.mails.length,
                accounts: found.accounts,
              })}
            </p>
            <div class="actions">
              {found.next !== undefined && (
                <ActionButton run={() => searchOn(found)}>{t("mail_search.more")}</ActionButton>
              )}
              {found.mails.length > 0 && (
                <ActionButton run={() => download(found)}>{t("mail_search.export")}</ActionButton>
              )}
            </div>
          </div>
          <Hits mails={found.mails} />
        </>
      )}
    </>
  );
}

export function MailSearchCard() {
  const right = useGet("/accounts/{address}/search-right", { address: myAddress() });
  const domains = right.data?.domains.join(", ");
  return (
    <Card title={t("mail_search.title")} text={t("mail_search.text")}>
      {domains && <p class="muted">{t("mail_search.only", { domains })}</p>}
      <Loaded from={right}>
        {({ is_granted }) =>
          is_granted ? (
            <SearchForm />
          ) : (
            <Empty text={t(hasRole("admin") ? "mail_search.grant" : "mail_search.no_right")} />
          )
        }
      </Loaded>
    </Card>
  );
}
