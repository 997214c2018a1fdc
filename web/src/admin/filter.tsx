// The filter's reasons, and how often users have corrected it.
import { useState } from "preact/hooks";
import { formatNumber, formatShare } from "../core/format";
import { useGet } from "../core/loading";
import { hasRole } from "../core/session";
import { t } from "../core/texts";
import { Select } from "../ui/form";
import { Card, Figures, Lines, Page } from "../ui/layout";
import { Loaded } from "../ui/states";
import { Table } from "../ui/table";
import { reasonText } from "../user/quarantined";
import { SenderLists } from "../user/senders";
import { DnsListsCard } from "./filter_dns_lists";
import { FilterModelCard } from "./filter_model";

const withShare = (count: number, all: number) =>
  all > 0 ? `${formatNumber(count)} (${formatShare(Math.min(count / all, 1))})` : formatNumber(count);

export function PeriodChoice({ initial, onChoice }: { initial: number; onChoice: (days: number) => void }) {
  const options = [
    ["1", t("period.today")],
    ["7", t("period.week")],
    ["30", t("period.month")],
  ] as const;
  return (
    <Select
      name="days"
      label={t("period.label")}
      options={[...options]}
      initial={String(initial)}
      onChoice={(days) => onChoice(Number(days))}
    />
  );
}

export function FilterPage() {
  const [days, setDays] = useState(7);
  const counts = useGet("/statistics/reasons", { days });
  return (
    <Page title={t("page.filter")} text={t("filter.text")} actions={<PeriodChoice initial={days} onChoice={setDays} />}>
      <Loaded from={counts}>
        {({ total, reasons }) => (
          <>
            <Figures
              figures={[
                [t("filter.judged"), formatNumber(total.mails)],
                [t("filter.spam"), withShare(total.spam, total.mails)],
                [t("filter.false_positives"), withShare(total.false_positives, total.spam)],
                [t("filter.false_negatives"), withShare(total.false_negatives, total.mails - total.spam)],
              ]}
            />
            <Card title={t("filter.reasons")} text={t("filter.reasons_text")}>
              <Table
                rows={reasons}
                empty={t("filter.empty")}
                columns={[
                  [
                    t("filter.reason"),
                    ({ name }) => <Lines first={<code>{name}</code>} second={reasonText(name, "")} />,
                  ],
                  [t("common.mails"), (row) => formatNumber(row.mails), "number"],
                  [t("filter.spam"), (row) => withShare(row.spam, row.mails), "number"],
                  [t("filter.false_positives"), (row) => formatNumber(row.false_positives), "number"],
                  [t("filter.false_negatives"), (row) => formatNumber(row.false_negatives), "number"],
                ]}
              />
            </Card>
          </>
        )}
      </Loaded>
      {hasRole("admin") && <FilterModelCard />}
      {hasRole("admin") && <DnsListsCard />}
      {hasRole("admin") && <SenderLists />}
    </Page>
  );
}
