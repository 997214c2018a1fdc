import { api, path } from "../core/api";
import type { Domain, DomainDetails } from "../core/api_types";
import { formatBytes, formatNumber } from "../core/format";
import { useGet } from "../core/loading";
import { goTo, route } from "../core/route";
import { hasRole } from "../core/session";
import { useStore } from "../core/store";
import { t } from "../core/texts";
import { ColleagueInput } from "../ui/colleagues";
import { ask, askToRemove } from "../ui/dialog";
import { Input } from "../ui/form";
import { Card, Facts, Page } from "../ui/layout";
import { Loaded } from "../ui/states";
import { DnsCard, KeysCard } from "./domain_dns";
import { DomainRenamePage } from "./domain_rename";
import { kindOf } from "./domains";
import { bytesIn, SizeInput } from "./size_input";

const edit = (domain: Domain) =>
  ask({
    title: domain.domain,
    text: t("domain.edit_text"),
    fields: (
      <>
        <div class="side-by-side">
          <SizeInput name="quota_bytes" label={`${t("domain.quota")} (GiB)`} bytes={domain.quota_bytes || undefined} />
          <SizeInput
            name="quota_bytes_max"
            label={`${t("domain.quota_max")} (GiB)`}
            bytes={domain.quota_bytes_max || undefined}
          />
        </div>
        <div class="side-by-side">
          <Input
            name="accounts_max"
            type="number"
            min={0}
            label={t("domain.accounts_max")}
            initial={domain.accounts_max || ""}
          />
          <Input
            name="aliases_max"
            type="number"
            min={0}
            label={t("domain.aliases_max")}
            initial={domain.aliases_max || ""}
          />
        </div>
        <ColleagueInput
          name="archive"
          label={t("domain.archive")}
          hint={t("domain.archive_hint")}
          initial={domain.archive}
          required={false}
        />
      </>
    ),
    run: (values) =>
      api.patch("/domains/{domain}", {
        domain: domain.domain,
        quota_bytes: bytesIn(values, "quota_bytes") ?? 0,
        quota_bytes_max: bytesIn(values, "quota_bytes_max") ?? 0,
        accounts_max: values.number("accounts_max"),
        aliases_max: values.number("aliases_max"),
        archive: values.text("archive"),
      }),
  });

const remove = ({ domain }: Domain) =>
  askToRemove(domain, t("domain.remove_text"), async () => {
    await api.delete("/domains/{domain}", { domain });
    goTo("/domains");
  });

function Settings({ domain }: { domain: DomainDetails }) {
  const actions = hasRole("admin") && (
    <>
      <button onClick={() => edit(domain)}>{t("common.edit")}</button>
      {(domain.renamed_to || !(domain.alias_of || domain.directory)) && (
        <a class="button" href={path`#/domains/${domain.domain}/rename`}>
          {domain.renamed_to ? t("domain_rename.show") : t("domain_rename.link")}
        </a>
      )}
      {domain.source === "command" && (
        <button class="danger" onClick={() => remove(domain)}>
          {t("common.remove")}
        </button>
      )}
    </>
  );
  return (
    <Card title={t("domain.settings")} text={kindOf(domain)} actions={actions}>
      <Facts
        facts={[
          [t("page.accounts"), formatNumber(domain.accounts)],
          [t("domain.quota"), domain.quota_bytes && formatBytes(domain.quota_bytes)],
          [t("domain.quota_max"), domain.quota_bytes_max && formatBytes(domain.quota_bytes_max)],
          [t("domain.accounts_max"), domain.accounts_max],
          [t("domain.aliases_max"), domain.aliases_max],
          [t("domain.archive"), domain.archive],
          [t("domain.id"), domain.id],
        ]}
      />
    </Card>
  );
}

export function DomainPage({ domain }: { domain: string }) {
  const isRename = useStore(route)[2] === "rename" && hasRole("admin");
  return isRename ? <DomainRenamePage domain={domain} /> : <DomainOverview domain={domain} />;
}

function DomainOverview({ domain }: { domain: string }) {
  return (
    <Page
      title={domain}
      actions={
        <a class="button" href={path`#/reports/${domain}`}>
          {t("page.reports")}
        </a>
      }
    >
      <Loaded from={useGet("/domains/{domain}", { domain })}>
        {(its) => (
          <>
            <DnsCard domain={its.domain} />
            {hasRole("domain-admin") && <KeysCard domain={its.domain} />}
            <Settings domain={its} />
          </>
        )}
      </Loaded>
    </Page>
  );
}
