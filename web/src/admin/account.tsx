// One account as an administrator sees it: what can be done to it, and the user's own pages.
import { Fragment } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { api, path } from "../core/api";
import type { Person } from "../core/api_types";
import { formatNumber, formatTime } from "../core/format";
import { useGet } from "../core/loading";
import { goTo, route } from "../core/route";
import { hasRole, myAddress, reloadSession, type RoleName, ROLES } from "../core/session";
import { Store, useStore } from "../core/store";
import { t, word } from "../core/texts";
import { ColleagueInput } from "../ui/colleagues";
import { ask } from "../ui/dialog";
import { AddressInput, Checkbox, Input, Select } from "../ui/form";
import { Badge, Bar, Card, Facts, Lines, Notice, Page } from "../ui/layout";
import { Loaded } from "../ui/states";
import { usageText } from "../user/folders";
import { findUserPage, USER_PAGES } from "../user/pages";
import { AccountBadges } from "./people_list";
import { Addresses, Devices, Rights } from "./person_overview";
import { PERSON_SECTIONS, PERSON_STEPS } from "./person_parts";
import { type Progress, ProgressBar } from "./progress";
import { resetPassword } from "./reset_password";
import { quotaIn, SizeInput } from "./size_input";

/** Footers and managed signatures are filled from these. */
const DETAILS = ["title", "department", "company", "phone", "mobile"] as const;

const edit = (person: Person) =>
  ask({
    title: person.address,
    fields: (
      <>
        <Input name="name" label={t("accounts.full_name")} initial={person.name} />
        <div class="columns">
          {DETAILS.map((name) => (
            <Input key={name} name={name} label={word("account.detail", name)} initial={person[name]} />
          ))}
        </div>
        <SizeInput
          name="quota"
          label={t("account.quota")}
          hint={t("account.quota_hint")}
          bytes={person.own_bytes_max ? person.bytes_max : undefined}
        />
      </>
    ),
    run: async (values) => {
      await api.put("/accounts/{address}/quota", { address: person.address, bytes_max: quotaIn(values, "quota") });
      // A node of an older release refuses these arguments, so they are sent only if they have changed.
      const changed = DETAILS.filter((name) => values.text(name) !== (person[name] ?? ""));
      const details = Object.fromEntries(changed.map((name) => [name, values.text(name)]));
      await api.patch("/accounts/{address}", { address: person.address, name: values.text("name"), ...details });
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
      if (person.address === myAddress()) await reloadSession();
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
      const keptDays = values.flag("erase")
        ? await api.post("/accounts/{address}/erase", { address }).then(() => undefined)
        : (await api.delete("/accounts/{address}", { address })).kept_days;
      goTo("/accounts");
      if (keptDays === undefined) return t("account.erasing");
      return keptDays > 0 ? t("account.removed_for", { days: keptDays }) : t("account.removed");
    },
  });

function setLocked({ address, locked }: Person): void {
  const action = locked ? "unlock" : "lock";
  ask({
    title: t(`account.${action}_title`, { address }),
    text: t(`account.${action}_text`),
    submit: t(`account.${action}`),
    isDangerous: !locked,
    fields: address === myAddress() && <Notice tone="warning">{t("account.lock_own")}</Notice>,
    run: () => api.post(`/accounts/{address}/${action}`, { address }),
  });
}

function bringBack({ address }: Person): void {
  ask({
    title: t("account.bring_back_title", { address }),
    text: t("account.bring_back_text"),
    submit: t("account.bring_back"),
    isDangerous: true,
    run: () => api.post("/accounts/{address}/unlock", { address }),
  });
}

function AccountFacts({ person }: { person: Person }) {
  const logins = useGet("/accounts/{address}/logins", { address: person.address }).data;
  const space = (
    <>
      {usageText(person)}
      {person.bytes_max > 0 && <Bar share={person.bytes / person.bytes_max} isLimit />}
    </>
  );
  return (
    <Card title={t("page.manage")}>
      <Facts
        facts={[
          [
            t("account.role"),
            <Lines key="role" first={word("role", person.role)} second={person.domains.join(", ")} />,
          ],
          [t("common.password"), person.password !== "own" && word("account.password", person.password)],
          [
            t("people.last_login"),
            logins && (logins.last_login ? formatTime(logins.last_login) : t("people.no_login")),
          ],
          [t("common.mails"), formatNumber(person.mails)],
          [t("folders.space"), space],
          [t("account.former"), person.former_addresses.join(", ")],
          [t("account.id"), person.id],
        ]}
      />
      {hasRole("domain-admin") && (
        <div class="actions">
          <button onClick={() => edit(person)}>{t("common.edit")}</button>
          <button onClick={() => rename(person)}>{t("account.rename")}</button>
          {hasRole("admin") && <button onClick={() => setRole(person)}>{t("account.set_role")}</button>}
          <button onClick={() => handOver(person)}>{t("account.hand_over")}</button>
          <button class="danger" onClick={() => remove(person)}>
            {t("common.remove")}
          </button>
        </div>
      )}
    </Card>
  );
}

function Steps({ person }: { person: Person }) {
  const isTeam = useGet("/accounts/{address}/acl", { address: person.address }).data?.team;
  const isOtherPerson = !isTeam && person.address !== myAddress();
  const steps = PERSON_STEPS.filter(({ role }) => isOtherPerson && hasRole(role));
  if (steps.length === 0) return null;
  return (
    <Card title={t("account.changes")}>
      <div class="choices">
        {steps.map(({ name }) => (
          <Fragment key={name}>
            <a class="button" href={path`#/accounts/${person.address}/${name}`}>
              {word("step", name)}
            </a>
            <p>{word("step", `${name}_text`)}</p>
          </Fragment>
        ))}
      </div>
    </Card>
  );
}

function Manage({ person }: { person: Person }) {
  const overview = useGet("/accounts/{address}/overview", { address: person.address });
  return (
    <>
      <div class="columns">
        <AccountFacts person={person} />
        <Loaded from={overview}>
          {(its) => (
            <>
              <Devices overview={its} />
              <Addresses overview={its} />
              <Rights overview={its} />
            </>
          )}
        </Loaded>
      </div>
      <Steps person={person} />
      {PERSON_SECTIONS.map(({ name, role, part: Section }) => hasRole(role) && <Section key={name} person={person} />)}
    </>
  );
}

function Tabs({ address, current }: { address: string; current: string }) {
  const tabs = useRef<HTMLElement>(null);
  // On a phone they are one row that scrolls.
  useEffect(() => {
    tabs.current?.querySelector("[aria-current]")?.scrollIntoView({ block: "nearest", inline: "center" });
  }, [current]);
  return (
    <nav ref={tabs} class="tabs" aria-label={address}>
      {["manage", ...USER_PAGES.map(({ name }) => name)].map((name) => (
        <a key={name} href={path`#/accounts/${address}/${name}`} aria-current={name === current ? "page" : undefined}>
          {name === "mail" ? t("account.find_mail") : word("page", name)}
        </a>
      ))}
    </nav>
  );
}

function MainActions({ person }: { person: Person }) {
  if (person.offboarded)
    return hasRole("domain-admin") && <button onClick={() => bringBack(person)}>{t("account.bring_back")}</button>;
  // One's own password is changed under Security, which asks for the current one.
  const mayReset = person.password !== "directory" && person.address !== myAddress();
  return (
    <>
      <button onClick={() => setLocked(person)}>{t(person.locked ? "account.unlock" : "account.lock")}</button>
      {mayReset && (
        <button class="primary" onClick={() => resetPassword(person.address)}>
          {t("reset.title")}
        </button>
      )}
    </>
  );
}

export function AccountPage({ subject: address }: { subject: string }) {
  const [, , tab = "manage"] = useStore(route);
  const loading = useGet("/accounts/{address}", { address });
  const person = loading.data;
  const isTeam = useGet("/accounts/{address}/acl", { address }).data?.team;
  const UserPage = findUserPage(tab);
  const Step = PERSON_STEPS.find(({ name, role }) => name === tab && hasRole(role))?.part ?? Manage;
  const subtitle = person && (
    <>
      {person.name && person.address}
      {isTeam && <Badge tone="plain" text={t("people.team")} />}
      <AccountBadges account={person} />
    </>
  );
  return (
    <Page
      title={person?.name || address}
      subtitle={subtitle}
      actions={person && isTeam === false && Step === Manage && <MainActions person={person} />}
    >
      <Tabs address={address} current={UserPage ? tab : "manage"} />
      <Loaded from={loading}>{(its) => (UserPage ? <UserPage address={its.address} /> : <Step person={its} />)}</Loaded>
    </Page>
  );
}
