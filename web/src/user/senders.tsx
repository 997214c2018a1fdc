import { api } from "../core/api";
import type { Sender } from "../core/api_types";
import { useGet } from "../core/loading";
import { t, word } from "../core/texts";
import { ActionButton } from "../ui/action";
import { ask } from "../ui/dialog";
import { AddressInput } from "../ui/form";
import { Card } from "../ui/layout";
import { Loaded } from "../ui/states";
import { Table } from "../ui/table";

const OPINIONS: Sender["opinion"][] = ["good", "bad"];

/** The two lists of an account, or without one the site's. */
export function SenderLists({ address }: { address?: string }) {
  const route = address === undefined ? "/senders" : "/accounts/{address}/senders";
  const listed = useGet(route, { address, site_only: true });
  const add = (opinion: Sender["opinion"]) =>
    ask({
      title: word("senders.add", opinion),
      fields: <AddressInput name="sender" label={t("senders.sender")} hint={t("senders.hint")} />,
      run: (values) => api.put(route, { address, sender: values.text("sender"), opinion }),
    });
  return (
    <div class="columns">
      {OPINIONS.map((opinion) => (
        <Card
          key={opinion}
          title={word("senders.title", opinion)}
          text={word("senders.text", opinion)}
          actions={
            <button class="primary" onClick={() => add(opinion)}>
              {word("senders.add", opinion)}
            </button>
          }
        >
          <Loaded from={listed}>
            {({ senders }) => (
              <Table
                rows={senders.filter((row) => row.opinion === opinion)}
                empty={word("senders.empty", opinion)}
                columns={[[t("senders.sender"), (row) => row.sender]]}
                actions={({ sender }) => (
                  <ActionButton run={() => api.delete(route, { address, sender })}>{t("common.remove")}</ActionButton>
                )}
              />
            )}
          </Loaded>
        </Card>
      ))}
    </div>
  );
}

export const SendersPage = ({ address }: { address: string }) => <SenderLists address={address} />;
