// Importing accounts and their aliases from a spreadsheet or another server's export. The server reads the file.
import { api } from "../core/api";
import type { AccountFile } from "../core/api_types";
import { toBase64 } from "../core/format";
import { myAddress, session } from "../core/session";
import { Store } from "../core/store";
import { t } from "../core/texts";
import { warn } from "../core/warnings";
import { ask } from "../ui/dialog";
import { Input } from "../ui/form";
import { askToInvite } from "./invitations";
import { warnOfLeavers } from "./people_bulk";
import { type Progress, ProgressBar } from "./progress";

const FILE_BYTES_MAX = 350 * 1024; // In base64 it has to fit into one request.
const BATCH_ENTRIES = 50;
const ERRORS_SHOWN_MAX = 10;
const COLUMNS_SHOWN_MAX = 5; // Google's export has thirty.

/** The accounts go first, because an address whose mail is forwarded cannot get one. */
async function sendBatches(file: AccountFile, isDryRun: boolean, progress?: Progress) {
  const { accounts, aliases = [] } = file;
  const total = accounts.length + aliases.length;
  const sum = { created: 0, existing: 0, aliases: 0, unknownTargets: new Set<string>(), leavers: [] as string[] };
  const errors = [...file.errors];
  for (let done = 0; done < accounts.length; done += BATCH_ENTRIES) {
    progress?.set({ done, total });
    const batch = { accounts: accounts.slice(done, done + BATCH_ENTRIES), dry_run: isDryRun };
    const answer = await api.post("/account-imports", batch);
    sum.created += answer.created;
    sum.existing += answer.existing;
    sum.leavers.push(...(answer.offboarded ?? []));
    errors.push(...answer.errors.map(({ index, error }) => ({ line: file.lines[done + index] ?? 0, error })));
  }
  for (let done = 0; done < aliases.length && (isDryRun || errors.length === 0); done += BATCH_ENTRIES) {
    progress?.set({ done: accounts.length + done, total });
    const batch = aliases.slice(done, done + BATCH_ENTRIES).map(({ address, targets }) => ({ address, targets }));
    const answer = await api.post("/alias-imports", { aliases: batch, keep_existing: true, dry_run: isDryRun });
    sum.aliases += answer.created;
    answer.unknown_targets?.forEach((target) => sum.unknownTargets.add(target));
    errors.push(...answer.errors.map(({ index, error }) => ({ line: aliases[done + index]?.line ?? 0, error })));
  }
  for (const alias of aliases) sum.unknownTargets.delete(alias.address);
  if (errors.length === 0) return sum;
  const lines = errors.sort((a, b) => a.line - b.line).map(({ line, error }) => t("import.line", { line, error }));
  throw new Error([t("import.errors", { count: errors.length }), ...lines.slice(0, ERRORS_SHOWN_MAX)].join("\n"));
}

function notesOn({ accounts, ignored_columns: ignored }: AccountFile): string[] {
  const count = accounts.filter((one) => !one.password && !one.password_hash && !one.locked).length;
  const locked = accounts.filter((one) => one.locked).length;
  const names = ignored.slice(0, COLUMNS_SHOWN_MAX).join(", ") + (ignored.length > COLUMNS_SHOWN_MAX ? ", …" : "");
  return [
    ...(locked > 0 ? [t("import.locked", { count: locked })] : []),
    ...(count > 0 ? [t("import.without_password", { count })] : []),
    ...(ignored.length > 0 ? [t("import.ignored", { names })] : []),
  ];
}

export function importAccounts(): void {
  const progress: Progress = new Store({ done: 0, total: 0 });
  ask({
    title: t("import.title"),
    text: t("import.text"),
    submit: t("import.submit"),
    fields: (
      <>
        <Input name="file" type="file" label={t("import.file")} required />
        <Input
          name="domain"
          label={t("import.domain")}
          initial={session.value.me?.domains[0] ?? myAddress().split("@").pop()}
          required
        />
        <ProgressBar progress={progress} />
      </>
    ),
    run: async (values) => {
      if (values.file("file").size > FILE_BYTES_MAX) throw new Error(t("import.too_large"));
      const base64 = toBase64(await values.file("file").arrayBuffer());
      const file = await api.post("/account-files", { base64, domain: values.text("domain") });
      await sendBatches(file, true);
      const { created, existing, aliases, unknownTargets, leavers } = await sendBatches(file, false, progress);
      warn([...(file.notes ?? []), ...[...unknownTargets].map((address) => t("import.no_account", { address }))]);
      warnOfLeavers(leavers);
      const ofAliases = aliases > 0 ? [t("import.aliases", { count: aliases })] : [];
      const summary = [t("import.done", { created, existing }), ...ofAliases, ...notesOn(file)].join(" ");
      if (!file.invitees?.length) return summary;
      askToInvite(file.invitees, summary);
    },
  });
}
