// One account as an administrator sees it: what can be done to it, and the user's own pages.
import { Fragment } from "preact";
import { api, path } from "../core/api";
import type { Person } from "../core/api_types";
import { formatNumber } from "../core/format";
import { useGet } from "../core/loading";
import { goTo, route } from "../core/route";
import { hasRole, type RoleName, ROLES } from "../core/session";
import { Store, useStore } from "../core/store";
import { t, word } from "../core/texts";
import { ActionButton } from "../ui/action";
import { ColleagueInput } from "../ui/colleagues";
import { ask } from "../ui/dialog";
import { AddressInput, Checkbox, Input, Select } from "../ui/form";
import { Card, Facts, Lines, Page } from "../ui/layout";
import { Loaded } from "../ui/states";
import { usageText } from "../user/folders";
import { findUserPage, USER_PAGES } from "../user/pages";
import { AccountState } from "./accounts";
import { PERSON_SECTIONS, PERSON_STEPS } from "./person_parts";
import { type Progress, ProgressBar } from "./progress";
import { bytesIn, SizeInput } from "./size_input";

const edit = (person: Person) =>
  ask({
    title: person.address,
    fields: (
      <>
        <Input name="name" label={t("accounts.full_name")} initial={person.name} />
        <SizeInput
          name="quota"
          label={t("account.quota")}
          hint={t("account.quota_hint")}
          bytes={person.own_bytes_max ? person.bytes_max : undefined}
        />
      </>
    ),
    run: async (values) => {
      const bytes = bytesIn(values, "quota");
      await api.put("/accounts/{address}/quota", {
        address: person.address,
        bytes_max: bytes === 0 ? "none" : (bytes ?? "default"),
      });
      await api.patch("/accounts/{address}", { address: person.address, name: values.text("name") });
    },
  });

const setRole = (person: Person) =>
  ask({
    title: t("account.set_role"),
    fields: (
      <>
        <Select
          name="role"
          label={t("account.role")}
          options={ROLES.map((role) => [role, word("role", role)])}
          initial={person.role}
        />
        <Input
          name="domains"
          label={t("page.domains")}
          hint={t("account.domains_hint")}
          initial={person.domains.join(", ")}
        />
      </>
    ),
    run: (values) => {
      const role = values.text("role") as RoleName;
      return api.put("/accounts/{address}/role", {
        address: person.address,
        role,
        domains: role === "user" || role === "admin" ? [] : values.list("domains"),
      });
    },
  });

const rename = (person: Person) =>
  ask({
    title: t("account.rename"),
    text: t("account.rename_text"),
    submit: t("account.rename"),
    fields: <AddressInput name="to" label={t("account.new_address")} />,
    run: async (values) => {
      const { address } = await api.post("/accounts/{address}/rename", {
        address: person.address,
        to: values.text("to"),
      });
      goTo(path`/accounts/${address}`);
    },
  });

function handOver(person: Person): void {
  const progress: Progress = new Store({ done: 0, total: 0 });
  ask({
    title: t("account.hand_over"),
    text: t("account.hand_over_text"),
    submit: t("account.hand_over"),
    fields: (
      <>
        <ColleagueInput name="to" label={t("folders.with")} />
        <ProgressBar progress={progress} />
      </>
    ),
    run: async (values) => {
      const accounts = { address: person.address, to: values.text("to") };
      for (let done = 0, after = ""; ;) {
        const { mails, total, next, folder, to } = await api.post("/accounts/{address}/handover", {
          ...accounts,
          after,
        });
        progress.set({ done: (done += mails), total });
        if (next === undefined) return t("account.handed_over", { folder, to });
        after = next;
      }
    },
  });
}

const remove = ({ address }: Person) =>
  ask({
    title: t("common.remove_title", { name: address }),
    text: t("account.remove_text"),
    submit: t("common.remove"),
    isDangerous: true,
    fields: (
      <>
        <AddressInput name="confirmation" label={t("account.confirm")} />
        <Checkbox name="erase" label={t("account.erase")} />
      </>
    ),
    run: async (values) => {
      if (values.text("confirmation") !== address) throw new Error(t("account.wrong_confirmation"));
      await (values.flag("erase")
        ? api.post("/accounts/{address}/erase", { address })
        : api.delete("/accounts/{address}", { address }));
      goTo("/accounts");
      return t(values.flag("erase") ? "account.erasing" : "account.removed");
    },
  });

function Manage({ person }: { person: Person }) {
  const lock = person.locked ? "unlock" : "lock";
  const actions = (
    <>
      {hasRole("domain-admin") && <button onClick={() => edit(person)}>{t("common.edit")}</button>}
      {hasRole("admin") && <button onClick={() => setRole(person)}>{t("account.set_role")}</button>}
    </>
  );
  return (
    <>
      <Card title={t("page.manage")} actions={actions}>
        <Facts
          facts={[
            [t("common.state"), <AccountState key="state" account={person} />],
            [t("accounts.full_name"), person.name],
            [
              t("account.role"),
              <Lines key="role" first={word("role", person.role)} second={person.domains.join(", ")} />,
            ],
            [t("common.mails"), formatNumber(person.mails)],
            [t("folders.space"), usageText(person)],
            [t("account.former"), person.former_addresses.join(", ")],
          ]}
        />
      </Card>
      {PERSON_SECTIONS.map(({ name, role, part: Section }) => hasRole(role) && <Section key={name} person={person} />)}
      <Card title={t("account.changes")}>
        <div class="choices">
          {PERSON_STEPS.filter(({ role }) => hasRole(role)).map(({ name }) => (
            <Fragment key={name}>
              <a class="button" href={path`#/accounts/${person.address}/${name}`}>
                {word("step", name)}
              </a>
              <p>{word("step", `${name}_text`)}</p>
            </Fragment>
          ))}
          <ActionButton run={() => api.post(`/accounts/{address}/${lock}`, { address: person.address })}>
            {word("account", lock)}
          </ActionButton>
          <p>{t("account.lock_text")}</p>
          {hasRole("domain-admin") && (
            <>
              <button onClick={() => rename(person)}>{t("account.rename")}</button>
              <p>{t("account.rename_text")}</p>
              <button onClick={() => handOver(person)}>{t("account.hand_over")}</button>
              <p>{t("account.hand_over_text")}</p>
              <button class="danger" onClick={() => remove(person)}>
                {t("common.remove")}
              </button>
              <p>{t("account.remove_text")}</p>
            </>
          )}
        </div>
      </Card>
    </>
  );
}

export function AccountPage({ subject: address }: { subject: string }) {
  const [, , tab = "manage"] = useStore(route);
  const person = useGet("/accounts/{address}", { address });
  const UserPage = findUserPage(tab);
  const Step = PERSON_STEPS.find(({ name, role }) => name === tab && hasRole(role))?.part ?? Manage;
  return (
    <Page title={address}>
      <nav class="tabs" aria-label={address}>
        {["manage", ...USER_PAGES.map(({ name }) => name)].map((name) => (
          <a key={name} href={path`#/accounts/${address}/${name}`} aria-current={name === tab ? "page" : undefined}>
            {name === "mail" ? t("account.find_mail") : word("page", name)}
          </a>
        ))}
      </nav>
      <Loaded from={person}>{(its) => (UserPage ? <UserPage address={its.address} /> : <Step person={its} />)}</Loaded>
    </Page>
  );
}
