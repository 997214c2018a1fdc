// The policies of the site, a domain and an account, with what each inherits.
import type { ComponentType } from "preact";
import { type Arguments, path, request } from "../core/api";
import type { Affected, ChangedPolicy, Person, Policy, PolicySetting, PolicyValues } from "../core/api_types";
import { formatTime } from "../core/format";
import { useGet, useLoading } from "../core/loading";
import { goTo } from "../core/route";
import { hasRole, loadSession } from "../core/session";
import { t, word } from "../core/texts";
import { ask } from "../ui/dialog";
import { Checkbox, Form, Input, Select, type Values } from "../ui/form";
import { Card, Facts, Lines, Page } from "../ui/layout";
import { Loaded } from "../ui/states";
import { Table } from "../ui/table";
import { Warnings } from "../ui/warnings";
import { useDomainNames } from "./domain_choice";

type Name = keyof PolicyValues;

const INHERIT = "inherit";
const AFFECTED_SHOWN_MAX = 20;
const PERMISSION = ["allowed", "forbidden"];
const SWITCH = ["off", "on"];

/** A setting takes a number, a line of text, or one of some words, which run from the loosest to the strictest. */
type Kind = "number" | "text" | string[];

const SECTIONS: Record<string, Partial<Record<Name, Kind>>> = {
  logins: {
    second_factor: ["nobody", "enrolled", "administrators", "everybody"],
    enrolment_days: "number",
    login_networks: "text",
    notices: SWITCH,
  },
  passwords: {
    password_length: "number",
    guessable_passwords: PERMISSION,
    temporary_passwords: SWITCH,
    password_reset: PERMISSION,
  },
  sending: {
    forwarding: ["allowed", "reported", "forbidden"],
    from_check: SWITCH,
    mails_per_hour: "number",
    recipients_per_hour: "number",
    recipients: ["anybody", "colleagues"],
    hide_client_ip: SWITCH,
    sent_copy: "text",
  },
  receiving: { receiving: PERMISSION, outside_mark: ["off", "webmail", "subject"] },
  protocols: {
    imap: PERMISSION,
    pop3: PERMISSION,
    smtp: PERMISSION,
    sieve: PERMISSION,
    jmap: PERMISSION,
    dav: PERMISSION,
    feeds: PERMISSION,
  },
};

/** The keys of the configuration file that the site's policy inherits from. */
const KEYS: Partial<Record<Name, string>> = {
  from_check: "submission.check_sender",
  mails_per_hour: "submission.mails_per_hour",
  recipients_per_hour: "submission.recipients_per_hour",
};

/** The settings of a section that this holder can have. */
function settingsOf(section: string, holder: string): [Name, Kind][] {
  const all = Object.entries(SECTIONS[section] ?? {}) as [Name, Kind][];
  return all.filter(([name]) => name !== "sent_copy" || holder.includes("@"));
}

/** `holder` is an address, a domain, or empty for the site. */
export function routeOf(holder: string): string {
  if (holder === "") return "/policy";
  return holder.includes("@") ? path`/accounts/${holder}/policy` : path`/domains/${holder}/policy`;
}

function valueText(value: string | number): string {
  if (typeof value === "string") return word("policy.value", value, value.split("\n")[0]);
  return value === 0 ? t("policy.value.none") : String(value);
}

function hintOf(policy: Policy, setting: PolicySetting, isSite: boolean): string {
  const name = setting.name as Name;
  const sentences = [word("policy.hint", name, "")];
  const key = KEYS[name];
  if (key && isSite) sentences.push(t("policy.key", { key }));
  if (setting.exception) sentences.push(t("policy.is_exception", { value: valueText(setting.loosest) }));
  if (policy[name] !== INHERIT && policy[name] !== policy.effective[name])
    sentences.push(t("policy.is_overruled", { value: valueText(policy.effective[name]) }));
  return sentences.filter(Boolean).join(" ");
}

function SettingField(props: { policy: Policy; setting: PolicySetting; kind: Kind; isSite: boolean }) {
  const { policy, setting, kind, isSite } = props;
  const own = policy[setting.name as Name];
  const labelled = {
    name: setting.name,
    label: word("policy.setting", setting.name),
    hint: hintOf(policy, setting, isSite),
  };
  const inherited = t(isSite ? "policy.default" : "policy.inherited", { value: valueText(setting.inherited) });
  const typed = { ...labelled, placeholder: inherited, initial: own === INHERIT ? "" : own };
  if (kind === "number") return <Input {...typed} type="number" min={0} />;
  if (kind === "text") return <Input {...typed} autocapitalize="none" spellcheck={false} />;
  const loosest = hasRole("admin") ? 0 : kind.indexOf(String(setting.loosest));
  const offered = kind.filter((one, index) => index >= loosest || one === own);
  return (
    <Select
      {...labelled}
      initial={String(own)}
      options={[[INHERIT, inherited], ...offered.map((one) => [one, valueText(one)] as const)]}
    />
  );
}

async function preview(route: string, change: Arguments): Promise<ChangedPolicy> {
  const affected: Affected[] = [];
  for (let after: string | undefined; ;) {
    const page = await request<ChangedPolicy>("PATCH", route, { ...change, dry_run: true, after });
    affected.push(...page.affected);
    after = page.next;
    if (after === undefined) return { ...page, affected };
  }
}

function AffectedAccounts({ affected }: { affected: Affected[] }) {
  const effectsOf = ({ effects, enrol_by }: Affected) =>
    effects
      .map((effect) =>
        effect === "must_enrol" && enrol_by
          ? t("policy.must_enrol_by", { time: formatTime(enrol_by) })
          : word("policy.effect", effect),
      )
      .join(" ");
  return (
    <>
      <Table
        rows={affected.slice(0, AFFECTED_SHOWN_MAX)}
        empty=""
        columns={[[t("common.address"), (row) => <Lines first={row.address} second={effectsOf(row)} />]]}
      />
      {affected.length > AFFECTED_SHOWN_MAX && (
        <p class="muted">{t("policy.more", { count: affected.length - AFFECTED_SHOWN_MAX })}</p>
      )}
    </>
  );
}

/** Asks first if somebody's logins would change. */
async function save(holder: string, policy: Policy, values: Values): Promise<string | undefined> {
  const route = routeOf(holder);
  // Only what has changed is sent, so that two administrators do not undo each other's work.
  const change: Arguments = values.flag("exception") ? { exception: true } : {};
  for (const [name] of Object.keys(SECTIONS).flatMap((section) => settingsOf(section, holder))) {
    const value = values.text(name) || INHERIT;
    if (value !== String(policy[name])) change[name] = value;
  }
  const apply = async () => {
    await request("PATCH", route, change);
    await loadSession(); // The new policy may require a second factor of this very user.
    return t("common.saved");
  };
  const { affected, warnings } = await preview(route, change);
  if (affected.length === 0) return apply();
  ask({
    title: t("policy.preview"),
    text: t("policy.preview_text", { count: affected.length }),
    submit: t("policy.apply"),
    fields: (
      <>
        <Warnings list={warnings} />
        <AffectedAccounts affected={affected} />
      </>
    ),
    run: apply,
  });
}

function PolicyForm({ holder, policy }: { holder: string; policy: Policy }) {
  return (
    <div class="policy">
      <Form
        submit={t("common.save")}
        isReadOnly={!hasRole("domain-admin")}
        run={(values) => save(holder, policy, values)}
      >
        {Object.keys(SECTIONS).map((section) => (
          <Card key={section} title={word("policy.section", section)}>
            <div class="columns">
              {settingsOf(section, holder).map(([name, kind]) => {
                const setting = policy.settings.find((one) => one.name === name);
                return setting && <SettingField key={name} {...{ policy, setting, kind }} isSite={!holder} />;
              })}
            </div>
          </Card>
        ))}
        {hasRole("admin") && <Checkbox name="exception" label={t(holder ? "policy.except" : "policy.except_site")} />}
      </Form>
    </div>
  );
}

function HolderChoice({ page, holder, domains }: { page: string; holder: string; domains: string[] }) {
  const options = [...new Set([...(hasRole("admin") ? [""] : []), ...domains, holder])];
  return (
    <Select
      key={holder}
      name="holder"
      label={t("policy.holder")}
      initial={holder}
      options={options.map((name) => [name, name || t("policy.site")] as const)}
      onChoice={(name) => goTo(path`#/${page}/${name}`)}
    />
  );
}

interface HolderPageProps {
  name: string;
  text: string;
  subject: string;
  form: ComponentType<{ holder: string; policy: Policy }>;
}

/** A page with a form for the policy of the site, or of the domain or account that `subject` names. */
export function HolderPage({ name, text, subject, form: HolderForm }: HolderPageProps) {
  const domains = useDomainNames().data;
  const holder = subject || (hasRole("admin") ? "" : domains?.[0]);
  const route = holder === undefined ? undefined : routeOf(holder);
  const loading = useLoading(route, () => request<Policy>("GET", route ?? ""));
  return (
    <Page
      title={word("page", name)}
      text={text}
      actions={domains && holder !== undefined && <HolderChoice page={name} holder={holder} domains={domains} />}
    >
      <Loaded from={loading}>
        {(policy) => <HolderForm key={JSON.stringify([holder, policy])} holder={holder ?? ""} policy={policy} />}
      </Loaded>
    </Page>
  );
}

export const PoliciesPage = ({ subject }: { subject: string }) => (
  <HolderPage name="policies" text={t("policy.text")} subject={subject} form={PolicyForm} />
);

/** What is set for this account alone. */
export function PolicySection({ person: { address } }: { person: Person }) {
  const policy = useGet("/accounts/{address}/policy", { address }).data;
  if (!policy) return null;
  const own = policy.settings.map(({ name }) => name as Name).filter((name) => policy[name] !== INHERIT);
  return (
    <Card
      title={t("policy.title")}
      text={t(own.length === 0 ? "policy.all_inherited" : "policy.own")}
      actions={
        <>
          <a class="button" href={path`#/footers/${address}`}>
            {t("page.footers")}
          </a>
          <a class="button" href={path`#/policies/${address}`}>
            {t(hasRole("domain-admin") ? "policy.change" : "policy.show")}
          </a>
        </>
      }
    >
      {own.length > 0 && (
        <Facts facts={own.map((name) => [word("policy.setting", name), valueText(policy.effective[name])])} />
      )}
    </Card>
  );
}
