// Whether each node has a recent backup, and how to make one.
import type { NodeStorage } from "../core/api_types";
import { formatTime } from "../core/format";
import { useGet } from "../core/loading";
import { t, word } from "../core/texts";
import { Copyable } from "../ui/action";
import { Badge, Card, Page } from "../ui/layout";
import { Loaded } from "../ui/states";
import { Table } from "../ui/table";
import { Warnings } from "../ui/warnings";

/** One sentence about the node whose backup is the worst. */
export function judgeBackups(nodes: NodeStorage[]): { isRecent: boolean; text: string } {
  const never = nodes.filter((node) => node.last_backup === undefined).map((node) => node.hostname);
  if (never.length === nodes.length) return { isRecent: false, text: t("backups.none") };
  if (never.length > 0) return { isRecent: false, text: t("backups.none_of", { nodes: never.join(", ") }) };
  if (nodes.some((node) => node.backup === "unknown")) return { isRecent: false, text: t("backups.future") };
  const time = formatTime(nodes.map((node) => node.last_backup ?? "").sort()[0] ?? "");
  const isRecent = nodes.every((node) => node.backup === "recent");
  return { isRecent, text: t(isRecent ? "backups.recent" : "backups.old", { time }) };
}

export function BackupsPage() {
  return (
    <Page title={t("page.backups")}>
      <Loaded from={useGet("/storage")}>
        {({ nodes, is_cluster, warnings }) => {
          const { isRecent, text } = judgeBackups(nodes);
          return (
            <>
              <Warnings list={warnings} />
              <section class={`card health ${isRecent ? "good" : "warning"}`}>
                <h2>{text}</h2>
                <Table
                  rows={nodes}
                  empty=""
                  columns={[
                    [t("backups.node"), (node) => node.hostname],
                    [
                      t("backups.last"),
                      ({ backup, last_backup }) => (
                        <div>
                          {last_backup && `${formatTime(last_backup)} `}
                          {backup !== "recent" && <Badge tone="warning" text={word("backup", backup)} />}
                        </div>
                      ),
                    ],
                  ]}
                />
              </section>
              <Card title={t("backups.how")} text={t("backups.how_text")}>
                <Copyable text={`posthorn backup FOLDER${is_cluster ? " --cluster" : ""}`} />
              </Card>
            </>
          );
        }}
      </Loaded>
    </Page>
  );
}
