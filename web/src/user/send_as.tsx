// Who may send mail with an account's address, and whose addresses that account may use.
import { api } from "../core/api";
import type { Person } from "../core/api_types";
import { useGet } from "../core/loading";
import { hasRole, myAddress } from "../core/session";
import { t } from "../core/texts";
import { ActionButton } from "../ui/action";
import { ColleagueInput } from "../ui/colleagues";
import { ask } from "../ui/dialog";
import { Card } from "../ui/layout";
import { Loaded } from "../ui/states";
import { Table } from "../ui/table";

const askToGrant = (address: string) =>
  ask({
    title: t("send_as.grant"),
    text: t("send_as.grant_text", { address }),
    fields: <ColleagueInput name="user" label={t("folders.with")} />,
    submit: t("send_as.allow"),
    run: (values) =>
      api
        .put("/accounts/{address}/send-as/{user}", { address, user: values.text("user") })
        .then(({ user }) => t("send_as.granted", { user, address })),
  });

export function SendAsCard({ address }: { address: string }) {
  const listing = useGet("/send-as", { address });
  const mayGrant = hasRole("domain-admin");
  if (!mayGrant && !listing.data?.rights.length) return null;
  return (
    <Card
      title={t("send_as.title")}
      actions={mayGrant && <button onClick={() => askToGrant(address)}>{t("send_as.grant")}</button>}
    >
      <Loaded from={listing}>
        {({ rights }) => (
          <Table
            rows={rights}
            empty={t("send_as.empty")}
            columns={[
              [t("folders.with"), (right) => right.user],
              [t("send_as.address"), (right) => right.address],
            ]}
            actions={(right) =>
              (mayGrant || right.address === myAddress()) && (
                <ActionButton run={() => api.delete("/accounts/{address}/send-as/{user}", right)}>
                  {t("send_as.revoke")}
                </ActionButton>
              )
            }
          />
        )}
      </Loaded>
    </Card>
  );
}

export const SendAsSection = ({ person }: { person: Person }) => <SendAsCard address={person.address} />;
