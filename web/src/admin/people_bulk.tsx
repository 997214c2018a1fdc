// What is done to many accounts at once: the export, and the changes of a selection.
import { api, type ResultOf } from "../core/api";
import { saveFile } from "../core/download";
import { Store } from "../core/store";
import { t } from "../core/texts";
import { warn } from "../core/warnings";
import { ask } from "../ui/dialog";
import { Checkbox } from "../ui/form";
import type { PeopleQuery } from "./people_filters";
import { type Progress, ProgressBar } from "./progress";
import { quotaIn, SizeInput } from "./size_input";

const PAGE_ACCOUNTS = 1000;
const BATCH_ACCOUNTS = 25;
const FAILURES_SHOWN_MAX = 10;

async function allPages(query: PeopleQuery) {
  const pages = [];
  for (let after: string | undefined = ""; after !== undefined;) {
    const page: ResultOf<"GET", "/people"> = await api.get("/people", { ...query, after, limit: PAGE_ACCOUNTS });
    pages.push(page);
    after = page.next;
  }
  return pages;
}

/** Only those that the caller may manage, which are the ones with a role. */
export async function allAddresses(query: PeopleQuery): Promise<string[]> {
  const people = (await allPages(query)).flatMap((page) => page.accounts);
  return people.filter((person) => person.role).map((person) => person.address);
}

export async function exportPeople(query: PeopleQuery): Promise<void> {
  const parts = (await allPages({ ...query, csv: true })).map((page) => page.csv ?? "");
  saveFile("accounts.csv", new Blob(parts, { type: "text/csv" }));
}

type SendBatch = (accounts: { address: string }[]) => Promise<ResultOf<"POST", "/account-locks">>;

/** Names the leavers that a bulk step has left out. */
export function warnOfLeavers(leavers: string[]): void {
  if (leavers.length > 0) warn([t("people.leavers_skipped", { names: leavers.join(", ") })]);
}

async function changeAll(addresses: string[], progress: Progress, send: SendBatch): Promise<string | undefined> {
  const sum = { changed: 0, skipped: 0 };
  const failures: string[] = [];
  const leavers: string[] = [];
  for (let done = 0; done < addresses.length; done += BATCH_ACCOUNTS) {
    progress.set({ done, total: addresses.length });
    const batch = addresses.slice(done, done + BATCH_ACCOUNTS);
    try {
      const { changed, skipped, errors, offboarded = [] } = await send(batch.map((address) => ({ address })));
      sum.changed += changed;
      sum.skipped += skipped - offboarded.length;
      leavers.push(...offboarded);
      failures.push(...errors.map(({ address, error }) => `${address}: ${error}`));
    } catch (error) {
      // An error of the first request is probably one of the form, which then stays open.
      if (done === 0) {
        progress.set({ done: 0, total: 0 });
        throw error;
      }
      failures.push(...batch.map((address) => `${address}: ${error instanceof Error ? error.message : String(error)}`));
    }
  }
  warnOfLeavers(leavers);
  if (failures.length === 0) return t(sum.skipped > 0 ? "people.changed_and_skipped" : "people.changed", sum);
  warn([t("people.failed", { ...sum, failed: failures.length }), ...failures.slice(0, FAILURES_SHOWN_MAX)]);
}

export function askForQuota(addresses: string[]): void {
  const progress: Progress = new Store({ done: 0, total: 0 });
  ask({
    title: t("people.set_quota"),
    text: t("people.selected", { count: addresses.length }),
    fields: (
      <>
        <SizeInput name="quota" label={t("account.quota")} hint={t("account.quota_hint")} />
        <Checkbox name="only_raise" label={t("people.only_raise")} initial />
        <ProgressBar progress={progress} />
      </>
    ),
    run: (values) =>
      changeAll(addresses, progress, (accounts) =>
        api.post("/account-quotas", {
          accounts,
          bytes_max: quotaIn(values, "quota"),
          only_raise: values.flag("only_raise"),
        }),
      ),
  });
}

export function askToLock(addresses: string[], unlock: boolean, text: string): void {
  const progress: Progress = new Store({ done: 0, total: 0 });
  const title = t(unlock ? "account.unlock" : "account.lock");
  ask({
    title,
    text,
    submit: title,
    isDangerous: !unlock,
    fields: (
      <>
        {!unlock && <p>{t("account.lock_text")}</p>}
        <ProgressBar progress={progress} />
      </>
    ),
    run: () => changeAll(addresses, progress, (accounts) => api.post("/account-locks", { accounts, unlock })),
  });
}
