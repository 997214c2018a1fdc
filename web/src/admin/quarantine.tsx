import { useState } from "preact/hooks";
import { formatTime } from "../core/format";
import { usePaging } from "../core/loading";
import { t } from "../core/texts";
import { SearchBox } from "../ui/form";
import { Card, Lines, Page } from "../ui/layout";
import { PagedTable } from "../ui/table";
import { QuarantineActions, reasonsText } from "../user/quarantined";

export function QuarantinePage() {
  const [text, setText] = useState("");
  const paging = usePaging("/quarantine", "mails", { text });
  return (
    <Page title={t("page.quarantine")} text={t("quarantine.text")}>
      <Card>
        <div class="filters">
          <SearchBox label={t("quarantine.search")} onSearch={setText} />
        </div>
        <PagedTable
          paging={paging}
          isSearched={text !== ""}
          empty={t("quarantine.empty")}
          columns={[
            [
              t("common.mail"),
              (mail) => (
                <Lines
                  first={mail.subject ?? t("common.no_subject")}
                  second={`${mail.sender || "<>"} → ${mail.address}`}
                />
              ),
            ],
            [t("quarantine.why"), (mail) => <span class="small">{reasonsText(mail.reasons)}</span>],
            [t("common.time"), (mail) => formatTime(mail.queued_at), "short"],
          ]}
          actions={(mail) => <QuarantineActions id={mail.id} address={mail.address} mayRelease={mail.may_release} />}
        />
      </Card>
    </Page>
  );
}
