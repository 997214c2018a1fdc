import type { ComponentChildren } from "preact";
import { useRef } from "preact/hooks";
import { api } from "../core/api";
import type { Rules, Vacation } from "../core/api_types";
import { useGet } from "../core/loading";
import { t } from "../core/texts";
import { ColleaguesInput } from "../ui/colleagues";
import { Checkbox, Form, Input, TextArea, type Values } from "../ui/form";
import { Badge, Card } from "../ui/layout";
import { Loaded } from "../ui/states";
import { ForwardingCard, useForwarding } from "./forwarding";
import { mayEditRules, saveRuleSettings, ScriptNotice, useRuleSettings } from "./rule_settings";
import { TeamChoice } from "./team_choice";

/** The browser's time zone as Sieve takes it: "+0800". The days of an absence are meant in that zone. */
function ownZone(): string {
  const minutes = -new Date().getTimezoneOffset();
  const digits = Math.floor(Math.abs(minutes) / 60) * 100 + (Math.abs(minutes) % 60);
  return (minutes < 0 ? "-" : "+") + String(digits).padStart(4, "0");
}

function VacationState({ vacation }: Pick<Rules, "vacation">) {
  const today = new Date(Date.now() - new Date().getTimezoneOffset() * 60000).toISOString().slice(0, 10);
  if (!vacation?.enabled) return <Badge tone="plain" text={t("common.off")} />;
  if (vacation.last_day && vacation.last_day < today) return <Badge tone="plain" text={t("away.over")} />;
  if (vacation.first_day > today) return <Badge tone="warning" text={t("away.planned")} />;
  return <Badge tone="good" text={t("common.on")} />;
}

/** A JMAP client may have set HTML and exact times. They stay unless the user changes what stands for them here. */
const vacationOf = (values: Values, old: Vacation) => ({
  enabled: values.flag("enabled"),
  subject: values.text("subject"),
  text: values.text("text"),
  first_day: values.text("first_day"),
  last_day: values.text("last_day"),
  zone: ownZone(),
  html: values.text("text") === old.text ? old.html : undefined,
  starts: values.text("first_day") === old.first_day ? old.starts : undefined,
  ends: values.text("last_day") === old.last_day ? old.ends : undefined,
});

/** Writing a reply ticks its box, unless the user has used that. Otherwise it is easily saved, and never sent. */
function VacationFields({ vacation }: { vacation: Vacation }) {
  const isDecided = useRef(false);
  const tick = ({ target }: Event) => {
    const box = (target as HTMLInputElement).form?.elements.namedItem("enabled") as HTMLInputElement;
    if (target !== box && !isDecided.current) box.checked = true;
    isDecided.current = true;
  };
  return (
    <div class="form" onInput={tick}>
      <Checkbox name="enabled" label={t("away.enabled")} initial={vacation.enabled} />
      <div class="side-by-side">
        <Input name="first_day" type="date" label={t("away.first_day")} initial={vacation.first_day} />
        <Input name="last_day" type="date" label={t("away.last_day")} initial={vacation.last_day} />
      </div>
      <Input name="subject" label={t("away.subject")} initial={vacation.subject} />
      <TextArea name="text" label={t("away.text")} initial={vacation.text} />
    </div>
  );
}

export function VacationCard({ address }: { address: string }) {
  const save = (values: Values, old: Vacation) =>
    api.put("/accounts/{address}/vacation", { address, ...vacationOf(values, old) }).then(() => t("common.saved"));
  return (
    <Loaded from={useGet("/accounts/{address}/vacation", { address })}>
      {(vacation) => (
        <Card title={t("away.reply")} text={t("away.reply_text")} actions={<VacationState vacation={vacation} />}>
          <Form submit={t("away.save_reply")} run={(values) => save(values, vacation)}>
            <VacationFields key={vacation.enabled} vacation={vacation} />
          </Form>
        </Card>
      )}
    </Loaded>
  );
}

/** With the warning that a script of the user's own may be in force. */
function WithRules({ address, children }: { address: string; children: (settings: Rules) => ComponentChildren }) {
  return (
    <Loaded from={useRuleSettings(address)}>
      {(settings) => (
        <>
          <ScriptNotice address={address} settings={settings} />
          {children(settings)}
        </>
      )}
    </Loaded>
  );
}

const CurrentForwarding = ({ address }: { address: string }) => (
  <ForwardingCard address={address} forwards={useForwarding(address)} />
);

function ForwardingForm({ address, settings }: { address: string; settings: Rules }) {
  const save = (values: Values) =>
    saveRuleSettings(address, { forward: { to: values.list("to"), keep: values.flag("keep") } });
  return (
    <Card
      title={t("away.forwarding")}
      text={t("away.forwarding_text")}
      actions={settings.forward?.to.length ? <Badge tone="good" text={t("common.on")} /> : undefined}
    >
      <Form
        key={settings.forward?.to.join()}
        submit={t("away.save_forwarding")}
        isReadOnly={!mayEditRules(address)}
        run={save}
      >
        <ColleaguesInput
          name="to"
          rows={2}
          label={t("away.to")}
          hint={t("away.to_hint")}
          initial={settings.forward?.to}
        />
        <Checkbox name="keep" label={t("away.keep")} initial={settings.forward?.keep ?? true} />
      </Form>
    </Card>
  );
}

const OwnOrTeam = ({ address, children }: Parameters<typeof WithRules>[0]) => (
  <TeamChoice
    address={address}
    needs="may_send"
    own={<WithRules address={address}>{children}</WithRules>}
    team={(team) => <VacationCard key={team} address={team} />}
  />
);

export const AwayPage = ({ address }: { address: string }) => (
  <OwnOrTeam address={address}>
    {(settings) => (
      <>
        <CurrentForwarding address={address} />
        <VacationCard address={address} />
        <ForwardingForm address={address} settings={settings} />
      </>
    )}
  </OwnOrTeam>
);

/** The webmail has that page as two. */
export const ReplyPage = ({ address }: { address: string }) => (
  <OwnOrTeam address={address}>{() => <VacationCard address={address} />}</OwnOrTeam>
);

export const ForwardingPage = ({ address }: { address: string }) => (
  <WithRules address={address}>
    {(settings) => (
      <>
        <ForwardingForm address={address} settings={settings} />
        <CurrentForwarding address={address} />
      </>
    )}
  </WithRules>
);
