// Who sends as our domains, and whether TLS with us works, by the reports of other servers.
import { useState } from "preact/hooks";
import { path } from "../core/api";
import type { ReportedSource } from "../core/api_types";
import { formatNumber, formatShare } from "../core/format";
import { useGet } from "../core/loading";
import { goTo } from "../core/route";
import { t } from "../core/texts";
import { Copyable } from "../ui/action";
import { Badge, Card, Figures, Lines, Page } from "../ui/layout";
import { Empty, Loaded } from "../ui/states";
import { Table } from "../ui/table";
import { DomainChoice, useDomainNames } from "./domain_choice";
import { PeriodChoice } from "./filter";

const passes = (source: ReportedSource) => source.dkim || source.spf;
const mailsOf = (sources: ReportedSource[]) => sources.reduce((sum, source) => sum + source.mails, 0);

function adviceFor(source: ReportedSource): string {
  if (source.dkim) return source.spf ? "SPF, DKIM" : t("reports.dkim_only");
  if (source.spf) return t("reports.spf_only");
  if (source.dkim_domain || source.spf_domain) return t("reports.service");
  return t("reports.forged");
}

function AskForReports({ name, value }: { name: string; value: string }) {
  return (
    <>
      <p>{t("reports.empty", { name })}</p>
      <Copyable text={value} />
    </>
  );
}

function DomainReports({ domain, days }: { domain: string; days: number }) {
  return (
    <Loaded from={useGet("/domains/{domain}/reports", { domain, days })}>
      {({ reports, sources, other_mails, tls }) => (
        <>
          {sources.length > 0 && (
            <Figures
              figures={[
                [t("reports.count"), formatNumber(reports)],
                [t("common.mails"), formatNumber(mailsOf(sources) + other_mails)],
                [t("reports.passed"), formatShare(mailsOf(sources.filter(passes)) / mailsOf(sources))],
                [t("reports.failing"), formatNumber(sources.filter((source) => !passes(source)).length)],
              ]}
            />
          )}
          <Card title={t("reports.dmarc", { domain })}>
            {sources.length === 0 ? (
              <AskForReports name={`_dmarc.${domain}`} value={`v=DMARC1; p=none; rua=mailto:postmaster@${domain}`} />
            ) : (
              <Table
                rows={sources}
                empty=""
                columns={[
                  [
                    t("clients.server"),
                    (source) => <Lines first={source.ip} second={source.dkim_domain || source.spf_domain} />,
                  ],
                  [
                    "DMARC",
                    (source) => (
                      <Lines
                        first={
                          <Badge
                            tone={passes(source) ? "good" : "bad"}
                            text={passes(source) ? t("reports.pass") : t("reports.fail")}
                          />
                        }
                        second={adviceFor(source)}
                      />
                    ),
                  ],
                  [t("common.mails"), (source) => formatNumber(source.mails), "number"],
                  [t("reports.blocked"), (source) => formatNumber(source.blocked), "number"],
                ]}
              />
            )}
          </Card>
          <Card title={t("reports.tls")}>
            {tls.length === 0 ? (
              <AskForReports name={`_smtp._tls.${domain}`} value={`v=TLSRPTv1; rua=mailto:postmaster@${domain}`} />
            ) : (
              <Table
                rows={tls}
                empty=""
                columns={[
                  [t("reports.reporter"), (row) => row.reporter],
                  [
                    t("common.result"),
                    (row) => (
                      <Lines
                        first={<Badge tone={row.failure ? "bad" : "good"} text={row.failure || t("reports.tls_ok")} />}
                        second={[row.host, row.advice].filter(Boolean).join(": ")}
                      />
                    ),
                  ],
                  [t("reports.sessions"), (row) => formatNumber(row.sessions), "number"],
                ]}
              />
            )}
          </Card>
        </>
      )}
    </Loaded>
  );
}

/** `subject` is the domain. */
export function ReportsPage({ subject }: { subject: string }) {
  const [days, setDays] = useState(30);
  const names = useDomainNames();
  const domain = subject || names.data?.[0];
  const choices = domain && names.data && (
    <>
      <DomainChoice names={names.data} chosen={domain} onChoice={(name) => goTo(path`/reports/${name}`)} />
      <PeriodChoice initial={days} onChoice={setDays} />
    </>
  );
  return (
    <Page title={t("page.reports")} text={t("reports.text")} actions={choices}>
      <Loaded from={names}>
        {() => (domain ? <DomainReports domain={domain} days={days} /> : <Empty text={t("domains.empty")} />)}
      </Loaded>
    </Page>
  );
}
