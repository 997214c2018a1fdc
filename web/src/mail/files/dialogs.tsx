// The dialogs of a folder's import and export. One runs at a time, and goes on when its dialog is closed.
import { useEffect } from "preact/hooks";
import { saveFile } from "../../core/download";
import { formatBytes } from "../../core/format";
import { useStore } from "../../core/store";
import { t, word } from "../../core/texts";
import { closeDialog, DialogForm, openDialog } from "../../ui/dialog";
import { Input } from "../../ui/form";
import { folderName } from "../folder_names";
import { JmapError } from "../jmap/client";
import { isLeaving } from "../lifecycle";
import type { MailAccount } from "../store/account";
import type { Folder } from "../store/folders";
import { FailureText, notify } from "../ui/toasts";
import { exportFolder, FILE_BYTES } from "./export";
import { JmapFolder } from "./folder";
import { importFiles } from "./import";
import { Job, type Omission } from "./job";

interface Running {
  kind: "import" | "export";
  title: string;
  job: Job;
  folder: JmapFolder;
  isShown: boolean;
}

/** The user may be away when it ends. */
const PROBLEM_SECONDS = 86_400;

let running: Running | undefined;

const isOfType = (error: unknown, type: string) => error instanceof JmapError && error.type === type;

function Reason({ reason, folder }: Pick<Omission, "reason"> & Pick<Running, "folder">) {
  if (typeof reason === "string") return <>{word("files.problem", reason)}</>;
  if (isOfType(reason, "invalidEmail")) return <>{t("files.problem.no_mail")}</>;
  if (isOfType(reason, "tooLarge")) return <>{t("files.too_large", { limit: formatBytes(folder.messageBytesMax) })}</>;
  return <FailureText error={reason} />;
}

function countsOf({ kind, job }: Running): string[] {
  // The unsaved part of an export is dropped when that ends early.
  if (kind === "export" && job.end && job.end !== "finished") return [];
  return [
    t(kind === "import" ? "files.imported" : "files.exported", { count: job.doneCount }),
    job.presentCount > 0 ? t("files.present", { count: job.presentCount }) : "",
    job.deletedCount > 0 ? t("files.deleted", { count: job.deletedCount }) : "",
  ].filter(Boolean);
}

function Outcome({ kind, job }: Running) {
  if (!job.end) return <progress value={job.share} aria-label={t("files.progress")} />;
  if (job.end === "finished" && job.omittedCount > 0) return <p class="notice warning">{t("files.finished_partly")}</p>;
  if (job.end === "finished") return <p class="notice good">{t("files.finished")}</p>;
  return (
    <p class={`notice ${job.end === "failed" ? "bad" : "plain"}`}>
      <span>
        {job.end === "canceled" ? t("files.canceled") : <FailureText error={job.error} />}{" "}
        {isOfType(job.error, "overQuota") && t("files.make_room")} {kind === "import" && t("files.repeat")}
      </span>
    </p>
  );
}

function Progress({ of }: { of: Running }) {
  const { job, folder } = of;
  useStore(job.changes);
  useEffect(() => {
    of.isShown = true;
    return () => void (of.isShown = false);
  }, [of]);
  return (
    <div class="form">
      <div role="status">
        <Outcome {...of} />
      </div>
      <div>
        {[...countsOf(of), ...job.savedFiles.map((name) => t("files.saved", { name }))].map((line) => (
          <p key={line}>{line}</p>
        ))}
      </div>
      {job.omittedCount > 0 && (
        <div>
          <strong>{t("files.omitted", { count: job.omittedCount })}</strong>
          <ul class="items">
            {job.omissions.map(({ name, reason }, index) => (
              <li key={index}>
                <bdi>{name}</bdi>
                <p class="muted small">
                  <Reason reason={reason} folder={folder} />
                </p>
              </li>
            ))}
          </ul>
        </div>
      )}
      {!job.end && <p class="muted small">{t("files.keep_open")}</p>}
      <div class="actions">
        <button onClick={closeDialog}>{t(job.end ? "common.close" : "files.hide")}</button>
        {!job.end && <button onClick={job.cancel}>{t("common.cancel")}</button>}
      </div>
    </div>
  );
}

const show = (its: Running) => openDialog(its.title, <Progress of={its} />);

const askToStay = (event: Event) => isLeaving || event.preventDefault();

async function run(its: Running, work: () => Promise<void>): Promise<void> {
  const { job, title } = its;
  running = its;
  show(its);
  addEventListener("beforeunload", askToStay);
  await job.run(work);
  removeEventListener("beforeunload", askToStay);
  running = undefined;
  if (its.isShown || job.end === "canceled") return;
  const isWhole = job.end === "finished" && job.omittedCount === 0;
  const text = t(isWhole ? "files.has_finished" : "files.has_problems", { title });
  notify({
    text,
    action: { label: t("common.show"), run: () => show(its) },
    seconds: isWhole ? undefined : PROBLEM_SECONDS,
  });
}

function prepare(kind: Running["kind"], title: string, account: MailAccount, { id }: Folder): Running {
  const job = new Job();
  return { kind, title, job, folder: new JmapFolder(account.id, id, job.signal), isShown: true };
}

export function askToImport(account: MailAccount, folder: Folder): void {
  if (running) return show(running);
  const its = prepare("import", t("files.import_title", { folder: folderName(folder) }), account, folder);
  const start = (files: File[]) =>
    Promise.resolve(void run(its, () => importFiles(files, its.folder, its.job)).then(() => account.sync()));
  openDialog(
    its.title,
    <DialogForm submit={t("files.start_import")} run={(values) => start(values.files("files"))}>
      <p>{t("files.import_text")}</p>
      <Input name="files" type="file" multiple required label={t("files.files")} hint={t("files.import_hint")} />
    </DialogForm>,
  );
}

export function askToExport(account: MailAccount, folder: Folder): void {
  if (running) return show(running);
  const its = prepare("export", t("files.export_title", { folder: folderName(folder) }), account, folder);
  const save = (content: Blob, number: number) => {
    const name = `${folder.name}${number ? `-${number}` : ""}.mbox`;
    saveFile(name, content.slice(0, content.size, "application/mbox"));
    its.job.savedFiles.push(name);
  };
  const start = () => Promise.resolve(void run(its, () => exportFolder(its.folder, its.job, save)));
  openDialog(
    its.title,
    <DialogForm submit={t("files.start_export")} run={start}>
      <p>{t("files.export_text")}</p>
      <p class="muted small">{t("files.export_hint", { size: formatBytes(FILE_BYTES) })}</p>
    </DialogForm>,
  );
}
