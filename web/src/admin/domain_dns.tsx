// A domain's DNS records as other servers see them, and its DKIM keys.
import { api } from "../core/api";
import type { DnsRecord, Key } from "../core/api_types";
import { formatTime } from "../core/format";
import { refresh, useGet } from "../core/loading";
import { t, word } from "../core/texts";
import { ActionButton, Copyable } from "../ui/action";
import { ask, askToRemove } from "../ui/dialog";
import { Badge, Card, Lines } from "../ui/layout";
import { Loaded } from "../ui/states";
import { Table } from "../ui/table";
import { Warnings } from "../ui/warnings";

export const needsAction = (record: DnsRecord) =>
  record.state === "other" || (record.state === "missing" && !record.optional);

function Records({ records }: { records: DnsRecord[] }) {
  return (
    <ul class="records">
      {records.map((record, index) => (
        <li key={index}>
          <div class="actions">
            <strong>{record.record}</strong>
            <Badge
              tone={record.state === "ok" ? "good" : needsAction(record) ? "bad" : "plain"}
              text={word("dns", record.state)}
            />
          </div>
          <div>
            <div>{`${record.name} (${record.type})`}</div>
            {record.state !== "ok" && record.value && <Copyable text={record.value} />}
            <Warnings list={record.warnings} />
            {record.found && <div class="muted small">{t("dns.found", { found: record.found })}</div>}
            {record.advice && record.state !== "missing" && (
              <div class="small" lang="en">
                {record.advice}
              </div>
            )}
          </div>
        </li>
      ))}
    </ul>
  );
}

export function DnsCard({ domain }: { domain: string }) {
  return (
    <Card title={t("dns.title")} text={t("dns.text")} actions={<button onClick={refresh}>{t("dns.again")}</button>}>
      <Loaded from={useGet("/domains/{domain}/dns", { domain })}>
        {({ records }) => {
          const optional = records.filter((record) => record.optional && !needsAction(record));
          return (
            <>
              <Records records={records.filter((record) => !optional.includes(record))} />
              {optional.length > 0 && (
                <details>
                  <summary>{t("dns.optional")}</summary>
                  <Records records={optional} />
                </details>
              )}
            </>
          );
        }}
      </Loaded>
    </Card>
  );
}

export function KeysCard({ domain }: { domain: string }) {
  const listed = useGet("/domains/{domain}/keys", { domain });
  const keys = listed.data?.keys;
  const rotate = () =>
    ask({
      title: t("keys.rotate"),
      text: t("keys.rotate_text"),
      submit: t("keys.rotate"),
      run: () => api.post("/domains/{domain}/keys/roll", { domain }),
    });
  const remove = ({ selector }: Key) =>
    askToRemove(selector, t("keys.remove_text"), () =>
      api.delete("/domains/{domain}/keys/{selector}", { domain, selector }),
    );
  const actions = keys && (
    <>
      {keys.some((key) => key.state === "waiting") && (
        <ActionButton run={() => api.post("/domains/{domain}/keys/check", { domain })}>{t("keys.check")}</ActionButton>
      )}
      {keys.length > 0 ? (
        <button onClick={rotate}>{t("keys.rotate")}</button>
      ) : (
        <ActionButton kind="primary" run={() => api.post("/domains/{domain}/keys", { domain })}>
          {t("keys.add")}
        </ActionButton>
      )}
    </>
  );
  return (
    <Card title={t("keys.title")} actions={actions}>
      <Loaded from={listed}>
        {(all) => (
          <Table
            rows={all.keys}
            empty={t("keys.empty")}
            columns={[
              [t("keys.selector"), (key) => <Lines first={key.selector} second={key.type.toUpperCase()} />],
              [
                t("common.state"),
                (key) => <Badge tone={key.state === "signing" ? "good" : "warning"} text={word("key", key.state)} />,
              ],
              [t("common.created"), (key) => formatTime(key.made), "short"],
            ]}
            actions={(key) => (
              <button class="danger" onClick={() => remove(key)}>
                {t("common.remove")}
              </button>
            )}
          />
        )}
      </Loaded>
    </Card>
  );
}
