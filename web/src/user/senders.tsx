import { api, path } from "../core/api";
import { useGet } from "../core/loading";
import { t, word } from "../core/texts";
import { ActionButton } from "../ui/action";
import { ask } from "../ui/dialog";
import { AddressInput } from "../ui/form";
import { Card } from "../ui/layout";
import { Loaded } from "../ui/states";
import { Table } from "../ui/table";

/** The two lists at this route of the API: an account's own, or the site's. */
export function SenderLists({ route }: { route: string }) {
  const listed = useGet<{ senders: { sender: string; opinion: string }[] }>(route, { site_only: true });
  const add = (opinion: string) =>
    ask({
      title: word("senders.add", opinion),
      fields: <AddressInput name="sender" label={t("senders.sender")} hint={t("senders.hint")} />,
      run: (values) => api.put(route, { sender: values.text("sender"), opinion }),
    });
  return (
    <div class="columns">
      {["good", "bad"].map((opinion) => (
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
                  <ActionButton run={() => api.delete(route, { sender })}>{t("common.remove")}</ActionButton>
                )}
              />
            )}
          </Loaded>
        </Card>
      ))}
    </div>
  );
}

export const SendersPage = ({ address }: { address: string }) => (
  <SenderLists route={path`/accounts/${address}/senders`} />
);
