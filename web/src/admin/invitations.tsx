// Inviting many users at once, from a selection of the list of people or after an import.
import { api } from "../core/api";
import type { Invitee } from "../core/api_types";
import { saveFile } from "../core/download";
import { Store } from "../core/store";
import { t } from "../core/texts";
import { Copyable } from "../ui/action";
import { ask, showDialog } from "../ui/dialog";
import { Checkbox } from "../ui/form";
import { Lines, Notice } from "../ui/layout";
import { Table } from "../ui/table";
import { type Progress, ProgressBar } from "./progress";

const BATCH_INVITEES = 25;

/** One with none of the three last members was skipped. */
interface Outcome {
  address: string;
  isLeaver?: boolean;
  error?: string;
  link?: string;
  sent_to?: string;
}

/** A request that fails becomes the error of its users, so that the links of the earlier ones are still shown. */
async function inviteBatch(accounts: Invitee[], only_new: boolean): Promise<Outcome[]> {
  try {
    const { errors, invitations, offboarded = [] } = await api.post("/account-invitations", { accounts, only_new });
    const answered: Outcome[] = [
      ...errors,
      ...invitations,
      ...offboarded.map((address) => ({ address, isLeaver: true })),
    ];
    return accounts.map(({ address }) => answered.find((one) => one.address === address) ?? { address });
  } catch (error) {
    return accounts.map(({ address }) => ({ address, error: error instanceof Error ? error.message : String(error) }));
  }
}

function outcomeText({ isLeaver, error, link, sent_to }: Outcome) {
  if (isLeaver) return t("invite.leaver");
  if (sent_to) return t("invite.mailed", { address: sent_to });
  return link ? <Copyable text={link} /> : (error ?? t("invite.skipped"));
}

function showOutcomes(outcomes: Outcome[]): void {
  const failed = outcomes.filter((one) => one.error);
  const toHandOver = outcomes.filter((one) => one.link && !one.sent_to);
  const mailed = outcomes.filter((one) => one.sent_to);
  const skipped = outcomes.filter((one) => !one.error && !one.link);
  const counts = { mailed: mailed.length, links: toHandOver.length, skipped: skipped.length, failed: failed.length };
  const save = () =>
    saveFile("invitations.txt", new Blob(toHandOver.map(({ address, link = "" }) => `${address}: ${link}\n`)));
  showDialog(
    t("invite.title"),
    <>
      <p>{t("invite.done", counts)}</p>
      {toHandOver.length > 0 && <Notice tone="warning">{t("invite.hand_over")}</Notice>}
      <Table
        rows={[...failed, ...toHandOver, ...mailed, ...skipped]}
        empty=""
        columns={[[t("common.address"), (one) => <Lines first={one.address} second={outcomeText(one)} />]]}
      />
    </>,
    toHandOver.length > 0 && <button onClick={save}>{t("invite.save")}</button>,
  );
}

/** `text` stands first in the dialog. */
export function askToInvite(invitees: Invitee[], text: string): void {
  const progress: Progress = new Store({ done: 0, total: 0 });
  ask({
    title: t("invite.title"),
    text,
    submit: t("invite.submit"),
    fields: (
      <>
        <p>{t("invite.text")}</p>
        <Checkbox name="only_new" label={t("invite.only_new")} initial />
        <ProgressBar progress={progress} />
      </>
    ),
    run: async (values) => {
      const outcomes: Outcome[] = [];
      for (let done = 0; done < invitees.length; done += BATCH_INVITEES) {
        progress.set({ done, total: invitees.length });
        outcomes.push(...(await inviteBatch(invitees.slice(done, done + BATCH_INVITEES), values.flag("only_new"))));
      }
      showOutcomes(outcomes);
    },
  });
}
