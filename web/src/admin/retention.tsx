// How long mail and records are kept.
import { formatBytes } from "../core/format";
import { useGet } from "../core/loading";
import { t, type TextKey } from "../core/texts";
import { Card, Page } from "../ui/layout";
import { Loaded } from "../ui/states";
import { Table } from "../ui/table";
import { Warnings } from "../ui/warnings";
import { rowsOf, SettingsCard } from "./settings";

/** `ifZero` is what 0 means for the key. */
export const inDays = (ifZero: TextKey) => (value: string) =>
  value === "0" ? t(ifZero) : t(value === "1" ? "retention.day" : "retention.days", { days: Number(value) });

function folderRule(rule: string): string {
  const at = rule.lastIndexOf("=");
  return `${rule.slice(0, at)}: ${inDays("retention.for_ever")(rule.slice(at + 1))}`;
}

function SpaceCard() {
  return (
    <Card
      title={t("retention.space")}
      text={t("retention.space_text")}
      actions={<a href="#/holds">{t("holds.all")}</a>}
    >
      <Loaded from={useGet("/storage", { count: true })}>
        {({ nodes, warnings }) => (
          <>
            <Warnings list={warnings} />
            <Table
              rows={nodes}
              empty=""
              columns={[
                [t("backups.node"), (node) => node.hostname],
                [t("retention.expiring"), (node) => formatBytes(node.deleted_bytes), "number"],
                [t("retention.held"), (node) => formatBytes(node.held_bytes), "number"],
              ]}
            />
          </>
        )}
      </Loaded>
    </Card>
  );
}

export function RetentionPage() {
  return (
    <Page title={t("page.retention")} text={t("settings.text")}>
      <Loaded from={useGet("/settings")}>
        {(all) => (
          <>
            <SettingsCard
              title={t("retention.folders")}
              text={t("retention.folders_text")}
              rows={[
                ...rowsOf(all, ["retention.trash_days", "retention.junk_days"], inDays("retention.for_ever")),
                ...rowsOf(all, ["retention.folders"], folderRule),
              ]}
            />
            <SettingsCard
              title={t("retention.others")}
              rows={[
                ...rowsOf(all, ["undelete.keep_days"], inDays("retention.not_kept")),
                ...rowsOf(all, ["filter.held_days"], inDays("retention.for_ever")),
                ...rowsOf(all, ["history.keep_days", "audit.keep_days"], inDays("retention.not_kept")),
              ]}
            />
          </>
        )}
      </Loaded>
      <SpaceCard />
    </Page>
  );
}
