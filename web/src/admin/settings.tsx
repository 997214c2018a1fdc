// What the configuration file says. The console shows it with its keys, and does not edit it.
import type { ComponentChildren } from "preact";
import type { Settings } from "../core/api_types";
import { useGet } from "../core/loading";
import { t, word } from "../core/texts";
import { type Configured, ConfiguredValues } from "../ui/configured";
import { Card, Lines, Page } from "../ui/layout";
import { Loaded } from "../ui/states";
import { Table } from "../ui/table";

/** One row for each key, with the label "setting.KEY". `show` turns each of its values into text. */
export function rowsOf(all: Settings, keys: string[], show: (value: string) => string = String): Configured[] {
  return keys.map((key) => {
    const values = all.settings.find((setting) => setting.key === key)?.values ?? [];
    const lines = values.map((value) => <div key={value}>{show(value)}</div>);
    return [word("setting", key), key, lines.length > 0 ? lines : undefined];
  });
}

export function SettingsCard({
  title,
  text,
  rows,
  children,
}: {
  title: string;
  text?: string;
  rows: Configured[];
  children?: ComponentChildren;
}) {
  return (
    <Card title={title} text={text}>
      <ConfiguredValues rows={rows} />
      {children}
    </Card>
  );
}

const onOrOff = (value: string) => ({ true: t("common.on"), false: t("common.off") })[value] ?? value;

function SendingCard({ all }: { all: Settings }) {
  const routes = all.settings.find(({ key }) => key === "deliver.routes")?.values ?? [];
  const smarthost = routes.find((route) => route.startsWith("* "))?.slice(2);
  const hops = all.next_hops.map(({ hop, tls, username }) => (
    <Lines key={hop} first={hop} second={t(username ? "settings.hop_login" : "settings.hop", { tls, username })} />
  ));
  return (
    <SettingsCard
      title={t("settings.sending")}
      text={smarthost ? t("settings.smarthost", { smarthost }) : t("settings.direct")}
      rows={[
        ...rowsOf(all, ["deliver.routes"]),
        [t("settings.hops"), "[[next_hop]]", hops.length > 0 ? hops : undefined],
        ...rowsOf(all, ["mail.trusted_networks", "deliver.dane", "deliver.mta_sts"], onOrOff),
      ]}
    />
  );
}

function CertificatesCard({ all }: { all: Settings }) {
  const serving = useGet("/status").data?.serving;
  const isSelfSigned = serving?.certificate === "";
  return (
    <SettingsCard
      title={t("settings.certificates")}
      text={isSelfSigned ? t("settings.self_signed") : undefined}
      rows={rowsOf(all, ["tls.certificate", "acme.directory", "acme.names"])}
    >
      {serving && serving.certificates.length > 0 && (
        <Table
          rows={serving.certificates}
          empty=""
          columns={[
            [t("settings.names"), ({ names }) => names.join(", ")],
            [t("settings.until"), ({ until }) => until, "short"],
          ]}
        />
      )}
    </SettingsCard>
  );
}

const PORT_KEYS = [
  ...["smtp.listen", "submission.listen", "submission.listen_tls", "imap.listen", "imap.listen_tls"],
  ...["pop3.listen", "pop3.listen_tls", "managesieve.listen", "public.listen_tls", "http.listen"],
];

export function SettingsPage() {
  return (
    <Page title={t("page.settings")} text={t("settings.text")}>
      <Loaded from={useGet("/settings")}>
        {(all) => (
          <>
            <SendingCard all={all} />
            <CertificatesCard all={all} />
            <SettingsCard
              title={t("settings.mail")}
              rows={[
                ...rowsOf(all, ["hostname", "mail.postmaster", "mail.archive", "mail.size_max"]),
                ...rowsOf(all, ["quota.bytes"], (size) => (size === "0" ? t("settings.unlimited") : size)),
                ...rowsOf(all, ["filter.enabled", "filter.suspect_at", "filter.held_at", "filter.digest"], onOrOff),
              ]}
            />
            <SettingsCard title={t("settings.ports")} text={t("settings.ports_text")} rows={rowsOf(all, PORT_KEYS)} />
          </>
        )}
      </Loaded>
    </Page>
  );
}
