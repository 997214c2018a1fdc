// "Where is my mail?"
import { useState } from "preact/hooks";
import { api } from "../core/api";
import type { FoundMail } from "../core/api_types";
import { formatTime } from "../core/format";
import { useGet } from "../core/loading";
import { t, word } from "../core/texts";
import { ActionButton } from "../ui/action";
import { SearchBox, Select } from "../ui/form";
import { Badge, Card, Lines, Notice, type Tone } from "../ui/layout";
import { Empty, Loaded } from "../ui/states";
import { Subject } from "../ui/subject";
import { FloodCard } from "./flood";
import { folderName } from "./folders";
import { QuarantineActions, reasonText, reasonsText } from "./quarantined";
import { TeamChoice } from "./team_choice";

function toneOf(state: string): Tone {
  if (["delivered", "filed", "sent", "forwarded"].includes(state)) return "good";
  if (["junk", "quarantined", "held", "moderated", "deferred", "sending", "arriving"].includes(state)) return "warning";
  return ["refused", "bounced", "failed", "removed"].includes(state) ? "bad" : "plain";
}

function explain(mail: FoundMail): string {
  const folder = folderName(mail.folder ?? "");
  if (mail.reasons) return reasonsText(mail.reasons);
  if (mail.rule) return t("where.by_rule", { rule: mail.rule, folder });
  if (mail.state === "junk") return t("where.moved_to_junk");
  if (mail.state === "deleted" && mail.deleted)
    return t("where.deleted_at", { folder, time: formatTime(mail.deleted) });
  if (mail.next_attempt) return t("where.next_attempt", { time: formatTime(mail.next_attempt) });
  return word("why", mail.state, folder && t("where.in_folder", { folder }));
}

function MailActions({ mail, address }: { mail: FoundMail; address: string }) {
  if (mail.queue_id)
    return (
      <QuarantineActions
        id={mail.queue_id}
        address={address}
        mayRelease={mail.may_release ?? false}
        reasons={mail.reasons ?? []}
      />
    );
  const { folder = "", uid = 0, deleted_id } = mail;
  const restored = () => t("where.restored");
  if (deleted_id) {
    const undelete = () =>
      api.post("/accounts/{address}/undelete", { address, ids: [deleted_id], into: "INBOX" }).then(restored);
    return <ActionButton run={undelete}>{t("where.undelete")}</ActionButton>;
  }
  if (mail.state !== "junk" && mail.state !== "trash") return null;
  const move = () => api.post("/accounts/{address}/mail/move-to-inbox", { address, folder, uid }).then(restored);
  return <ActionButton run={move}>{mail.state === "junk" ? t("where.not_spam") : t("where.undelete")}</ActionButton>;
}

const GROUPS = ["delivered", "junk", "quarantined", "deleted", "refused", "sent"] as const;

/** The members of a team only search here. They move its mail in their mail clients. */
function MailSearch({ address, isOfTeam }: { address: string; isOfTeam?: boolean }) {
  const [text, setText] = useState("");
  const [state, setState] = useState("");
  const found = useGet("/accounts/{address}/mail", { address, text, state: GROUPS.find((name) => name === state) });
  const unfiltered = text ? t("where.no_match") : t("where.empty");
  const nothing = state ? t("where.none_in_state") : unfiltered;
  return (
    <Card>
      <div class="filters">
        <SearchBox label={t("where.search")} onSearch={setText} />
        <Select
          name="state"
          label={t("common.state")}
          options={[["", t("common.all")], ...GROUPS.map((name) => [name, word("state", name)] as const)]}
          onChoice={setState}
        />
      </div>
      <Loaded from={found}>
        {({ mails, more, incomplete }) => (
          <>
            {incomplete && <Notice tone="warning">{t("where.incomplete")}</Notice>}
            {mails.length === 0 && <Empty text={nothing} />}
            <ul class="mails">
              {mails.map((mail, index) => (
                <li key={index}>
                  <Lines
                    first={
                      <strong>
                        <Subject text={mail.subject} />
                      </strong>
                    }
                    second={`${mail.to ? t("where.to", { to: mail.to }) : mail.from} · ${formatTime(mail.time)}`}
                  />
                  <div>
                    <Badge tone={toneOf(mail.state)} text={word("state", mail.state)} />
                    <div class="small">{explain(mail)}</div>
                    {mail.warnings?.map((name) => (
                      <div key={name} class="small">
                        <strong>{reasonText(name)}</strong>
                      </div>
                    ))}
                    {mail.detail && (
                      <div class="muted small" lang="en">
                        {mail.detail}
                      </div>
                    )}
                  </div>
                  <div class="actions">{!isOfTeam && <MailActions mail={mail} address={address} />}</div>
                </li>
              ))}
            </ul>
            {more && <Empty text={t("where.more")} />}
          </>
        )}
      </Loaded>
    </Card>
  );
}

export const MailPage = ({ address }: { address: string }) => (
  <>
    <FloodCard address={address} />
    <TeamChoice
      address={address}
      needs="may_search"
      own={<MailSearch address={address} />}
      team={(team) => <MailSearch key={team} address={team} isOfTeam />}
    />
  </>
);
