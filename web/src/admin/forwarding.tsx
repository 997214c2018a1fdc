// Who forwards mail, and where to.
import { useState } from "preact/hooks";
import { api } from "../core/api";
import { usePaging } from "../core/loading";
import { t } from "../core/texts";
import { tell } from "../ui/action";
import { Select } from "../ui/form";
import { Card, Page } from "../ui/layout";
import { PagedTable } from "../ui/table";
import { askToStop, canStop, forwardColumns } from "../user/forwarding";

/** The question names all forwarding of the account, of which the page may show only a part. */
const stop = (address: string) =>
  api.get("/accounts/{address}/forwarding", { address }).then(
    ({ forwarding }) => askToStop(address, forwarding),
    (error: unknown) => tell({ error }),
  );

export function ForwardingPage() {
  const [outside, setOutside] = useState(true);
  const paging = usePaging("/forwarding", "forwarding", { outside }, 1000);
  return (
    <Page title={t("page.forwarding")} text={t("forwarding.text")}>
      <Card>
        <div class="filters">
          <Select
            name="which"
            label={t("common.show")}
            options={[
              ["outside", t("forwarding.only_outside")],
              ["all", t("forwarding.all")],
            ]}
            onChoice={(which) => setOutside(which === "outside")}
          />
        </div>
        <PagedTable
          paging={paging}
          empty={t(outside ? "forwarding.none_outside" : "forwarding.none")}
          columns={[
            [
              t("forwarding.account"),
              ({ address }) => <a href={`#/accounts/${encodeURIComponent(address)}`}>{address}</a>,
            ],
            ...forwardColumns(),
          ]}
          actions={(row) =>
            canStop(row) && <button onClick={() => void stop(row.address)}>{t("forwarding.stop")}</button>
          }
        />
      </Card>
    </Page>
  );
}
