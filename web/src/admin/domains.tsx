import { useState } from "preact/hooks";
import { api, path } from "../core/api";
import type { Domain } from "../core/api_types";
import { useGet, usePaging } from "../core/loading";
import { goTo } from "../core/route";
import { hasRole } from "../core/session";
import { t } from "../core/texts";
import { ask } from "../ui/dialog";
import { Input, SearchBox } from "../ui/form";
import { Card, Page } from "../ui/layout";
import { PagedTable } from "../ui/table";
import { Warnings } from "../ui/warnings";

export function kindOf({ alias_of, renamed_to, source }: Domain): string {
  if (renamed_to) return t(alias_of ? "domains.renamed" : "domains.renaming", { domain: renamed_to });
  if (alias_of) return t("domains.alias_of", { domain: alias_of });
  return source === "configuration" ? t("domains.configured") : t("domains.added");
}

const addDomain = () =>
  ask({
    title: t("domains.add"),
    submit: t("common.create"),
    fields: (
      <>
        <Input name="domain" label={t("common.domain")} autocapitalize="none" required />
        <Input name="alias_of" label={t("domains.same_as")} hint={t("domains.same_as_hint")} autocapitalize="none" />
      </>
    ),
    run: async (values) => {
      const { domain } = await api.post("/domains", {
        domain: values.text("domain"),
        alias_of: values.text("alias_of"),
      });
      goTo(path`/domains/${domain}`);
    },
  });

export function DomainsPage() {
  const [text, setText] = useState("");
  const paging = usePaging("/domains", "domains", { text }, text ? 1000 : undefined);
  const keys = useGet(hasRole("admin") ? "/keys" : undefined).data;
  return (
    <Page
      title={t("page.domains")}
      text={t("domains.text")}
      actions={
        hasRole("admin") && (
          <button class="primary" onClick={addDomain}>
            {t("domains.add")}
          </button>
        )
      }
    >
      <Warnings list={keys?.warnings} />
      <Card>
        <div class="filters">
          <SearchBox label={t("common.search")} onSearch={setText} />
        </div>
        <PagedTable
          paging={paging}
          isSearched={text !== ""}
          empty={t("domains.empty")}
          columns={[
            [t("common.domain"), ({ domain }) => <a href={path`#/domains/${domain}`}>{domain}</a>],
            [t("domains.kind"), kindOf],
            [t("domain.archive"), (domain) => domain.archive],
          ]}
        />
      </Card>
    </Page>
  );
}
