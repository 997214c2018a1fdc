// The quarantine of one account, or of all that the role may manage.
import { useState } from "preact/hooks";
import type { QuarantinedMail } from "../core/api_types";
import { formatTime } from "../core/format";
import { usePaging } from "../core/loading";
import { t } from "../core/texts";
import { SearchBox } from "../ui/form";
import { Badge, Card, Lines } from "../ui/layout";
import { Subject } from "../ui/subject";
import { PagedTable } from "../ui/table";
import { isDangerous, QuarantineActions, reasonsText } from "./quarantined";

function Why({ mail }: { mail: QuarantinedMail }) {
  return (
    <div class="small">
      {!mail.may_release && <Badge tone="bad" text={t("quarantine.virus")} />}
      {mail.may_release && isDangerous(mail.reasons) && <Badge tone="warning" text={t("quarantine.dangerous")} />}{" "}
      {reasonsText(mail.reasons)}
    </div>
  );
}

export function QuarantineList({ address }: { address?: string }) {
  const [text, setText] = useState("");
  const paging = usePaging("/quarantine", "mails", { address, text });
  const route = (mail: QuarantinedMail) =>
    address ? (mail.from ?? (mail.sender || "<>")) : `${mail.sender || "<>"} → ${mail.address}`;
  return (
    <Card>
      <div class="filters">
        <SearchBox label={address ? t("where.search") : t("quarantine.search")} onSearch={setText} />
      </div>
      <PagedTable
        paging={paging}
        isSearched={text !== ""}
        empty={t("quarantine.empty")}
        columns={[
          [t("common.mail"), (mail) => <Lines first={<Subject text={mail.subject} />} second={route(mail)} />],
          [t("quarantine.why"), (mail) => <Why mail={mail} />],
          [t("common.time"), (mail) => formatTime(mail.queued_at), "short"],
        ]}
        actions={(mail) => (
          <QuarantineActions id={mail.id} address={mail.address} mayRelease={mail.may_release} reasons={mail.reasons} />
        )}
      />
    </Card>
  );
}
