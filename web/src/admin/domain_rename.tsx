// Renaming a domain: the new name, a preview, the progress, and what remains to be done.
import { useEffect, useState } from "preact/hooks";
import { api, path } from "../core/api";
import type { DomainRename } from "../core/api_types";
import { formatNumber } from "../core/format";
import { useGet, useRefreshEvery } from "../core/loading";
import { reloadSession } from "../core/session";
import { t } from "../core/texts";
import { ActionButton } from "../ui/action";
import { Form, Input } from "../ui/form";
import { Card, Facts, Notice, Page } from "../ui/layout";
import { Loaded } from "../ui/states";
import { Warnings } from "../ui/warnings";

function RemainingSteps({ rename }: { rename: DomainRename }) {
  const names = { from: rename.domain, to: rename.to };
  const isDone = rename.state === "done";
  return (
    <Card
      title={t("domain_rename.remaining")}
      actions={
        isDone && (
          <a class="button primary" href={path`#/domains/${rename.to}`}>
            {t("domain_rename.open_dns", names)}
          </a>
        )
      }
    >
      <ol>
        {!rename.has_key && <li>{t("domain_rename.step_key", names)}</li>}
        <li>{t("domain_rename.step_dns", names)}</li>
        <li>{t("domain_rename.step_keep", names)}</li>
        {rename.configuration_keys.length > 0 && (
          <li>
            {t("domain_rename.step_configuration", names)} <code>{rename.configuration_keys.join(", ")}</code>
          </li>
        )}
        <li>{t("domain_rename.step_elsewhere", names)}</li>
      </ol>
    </Card>
  );
}

function Preview({ plan, cancel }: { plan: DomainRename; cancel: () => void }) {
  const names = { from: plan.domain, to: plan.to };
  return (
    <>
      <Card title={t("domain_rename.preview", names)}>
        <div class="form">
          <Facts
            facts={[
              [t("page.accounts"), formatNumber(plan.accounts)],
              [t("page.aliases"), formatNumber(plan.aliases ?? 0)],
              [t("page.lists"), formatNumber(plan.lists ?? 0)],
              [t("domain_rename.scopes"), formatNumber((plan.roles ?? 0) + (plan.tokens ?? 0))],
            ]}
          />
          <p>{t("domain_rename.preview_text", names)}</p>
          <Warnings list={plan.obstacles} />
          <div class="actions">
            {plan.obstacles.length === 0 && (
              <ActionButton
                kind="primary"
                run={() => api.post("/domains/{domain}/rename", { domain: plan.domain, to: plan.to })}
              >
                {t("domain_rename.submit")}
              </ActionButton>
            )}
            <button onClick={cancel}>{t("common.cancel")}</button>
          </div>
        </div>
      </Card>
      <RemainingSteps rename={plan} />
    </>
  );
}

function Planning({ domain }: { domain: string }) {
  const [plan, setPlan] = useState<DomainRename>();
  if (plan) return <Preview plan={plan} cancel={() => setPlan(undefined)} />;
  return (
    <Card>
      <Form
        submit={t("domain_rename.show_preview")}
        run={async (values) =>
          setPlan(await api.post("/domains/{domain}/rename", { domain, to: values.text("to"), dry_run: true }))
        }
      >
        <Input
          name="to"
          label={t("domain_rename.new_name")}
          hint={t("domain_rename.hint")}
          autocapitalize="none"
          required
        />
      </Form>
    </Card>
  );
}

function Running({ rename }: { rename: DomainRename }) {
  useRefreshEvery(1);
  const done = rename.accounts - rename.accounts_left;
  return (
    <Card title={t("domain_rename.running", { to: rename.to })} text={t("domain_rename.running_text")}>
      <div class="form">
        <label class="field">
          {t("common.progress", { done, total: rename.accounts })}
          <progress value={done} max={rename.accounts} />
        </label>
        <Warnings list={rename.obstacles} />
      </div>
    </Card>
  );
}

function Done({ rename }: { rename: DomainRename }) {
  useEffect(() => void reloadSession(), []); // The user's own address may be in the domain.
  return (
    <Notice tone="good">
      <p>{t("domain_rename.done", { from: rename.domain, to: rename.to })}</p>
    </Notice>
  );
}

const Progress = ({ domain }: { domain: string }) => (
  <Loaded from={useGet("/domains/{domain}/rename", { domain })}>
    {(rename) => (
      <>
        {rename.state === "done" ? <Done rename={rename} /> : <Running rename={rename} />}
        <RemainingSteps rename={rename} />
      </>
    )}
  </Loaded>
);

export function DomainRenamePage({ domain }: { domain: string }) {
  return (
    <Page title={t("domain_rename.title", { domain })}>
      <Loaded from={useGet("/domains/{domain}", { domain })}>
        {(its) => (its.renamed_to ? <Progress domain={its.domain} /> : <Planning domain={its.domain} />)}
      </Loaded>
    </Page>
  );
}
