// The API tokens that act as one account, and the parts that the site's page of tokens shares.
import type { ComponentChildren } from "preact";
import { api } from "../core/api";
import type { Token } from "../core/api_types";
import { formatTime } from "../core/format";
import { useGet } from "../core/loading";
import { hasRole, type RoleName } from "../core/session";
import { t, word } from "../core/texts";
import { Copyable } from "../ui/action";
import { ask, showDialog } from "../ui/dialog";
import { Input, type Values } from "../ui/form";
import { Badge, Card, Lines } from "../ui/layout";
import { Loaded } from "../ui/states";
import { Table } from "../ui/table";

export const LastUse = ({ of }: { of: { last_used?: string; last_client?: string } }) => (
  <Lines first={of.last_used ? formatTime(of.last_used) : t("common.never")} second={of.last_client} />
);

function Creator({ token }: { token: Token }) {
  const name = token.creator ?? word("tokens.origin", token.origin);
  return (
    <Lines
      first={token.origin === "unknown" ? <Badge tone="warning" text={name} /> : name}
      second={[formatTime(token.created), token.parent && t("tokens.by_token", { name: token.parent })]
        .filter(Boolean)
        .join(", ")}
    />
  );
}

function Expiry({ token: { expires } }: { token: Token }) {
  if (expires === undefined) return <>{t("common.never")}</>;
  return new Date(expires) > new Date() ? (
    <>{formatTime(expires)}</>
  ) : (
    <Badge tone="plain" text={t("tokens.expired")} />
  );
}

export function TokenTable(props: { tokens: Token[]; empty: string; revoke: (name: string) => Promise<unknown> }) {
  const askToRevoke = (name: string) =>
    ask({
      title: t("tokens.revoke_title", { name }),
      text: t("tokens.revoke_text"),
      submit: t("tokens.revoke"),
      isDangerous: true,
      run: () => props.revoke(name),
    });
  const rightsOf = ({ role, domains }: Token) =>
    role === "user" ? "" : [word("role", role), domains.join(", ")].filter(Boolean).join(": ");
  return (
    <Table
      rows={props.tokens}
      empty={props.empty}
      columns={[
        [t("common.name"), (token) => <Lines first={token.name} second={rightsOf(token)} />],
        [t("tokens.creator"), (token) => <Creator token={token} />],
        [t("apps.last_used"), (token) => <LastUse of={token} />, "short"],
        [t("tokens.expires"), (token) => <Expiry token={token} />, "short"],
      ]}
      actions={({ name }) => (
        <button class="danger" onClick={() => askToRevoke(name)}>
          {t("tokens.revoke")}
        </button>
      )}
    />
  );
}

/** `fields` ask for what `rightsIn` needs. */
export function askForToken(
  rightsIn: (values: Values) => { role: RoleName; domains?: string[]; address?: string },
  fields?: ComponentChildren,
): void {
  ask({
    title: t("tokens.add"),
    text: t("tokens.add_text"),
    submit: t("common.create"),
    fields: (
      <>
        <Input name="name" label={t("tokens.program")} maxLength={20} required />
        {fields}
        <Input name="days" label={t("tokens.days")} hint={t("tokens.days_hint")} type="number" min={1} max={36500} />
      </>
    ),
    run: async (values) => {
      const { name, token } = await api.post("/tokens", {
        name: values.text("name"),
        days: values.number("days") || undefined,
        ...rightsIn(values),
      });
      showDialog(
        name,
        <>
          <p>{t("tokens.made")}</p>
          <Copyable text={token} />
        </>,
      );
    },
  });
}

/** Most users have no token and cannot create one, so they do not get the card. */
export function AccountTokens({ address }: { address: string }) {
  const route = "/accounts/{address}/tokens";
  const listed = useGet(route, { address });
  const named = listed.data?.tokens.filter(({ origin }) => origin !== "login") ?? [];
  if (named.length === 0 && !hasRole("admin")) return null;
  const add = () => askForToken(() => ({ role: "user", address }));
  return (
    <Card title={t("tokens.title")} actions={hasRole("admin") && <button onClick={add}>{t("tokens.add")}</button>}>
      <Loaded from={listed}>
        {() => (
          <TokenTable
            tokens={named}
            empty={t("tokens.own_empty")}
            revoke={(name) => api.delete(`${route}/{name}`, { address, name })}
          />
        )}
      </Loaded>
    </Card>
  );
}
