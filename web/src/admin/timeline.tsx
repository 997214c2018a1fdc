// Traced mails, each with its life as a time line.
import type { ComponentChildren } from "preact";
import type { Attempt, OutcomeAction, TracedMail, TracedRecipient, Verdict } from "../core/api_types";
import { formatBytes, formatClock, formatNumber, formatTime } from "../core/format";
import { goTo } from "../core/route";
import { hasRole } from "../core/session";
import { t, word } from "../core/texts";
import { Badge, Lines, type Tone } from "../ui/layout";
import { Subject } from "../ui/subject";
import { reasonText } from "../user/quarantined";
import { previewPlace, withdrawalPlace } from "./withdrawals";

/** An attempt has `state`, and the mail itself `now`. */
type Recipient = Pick<TracedRecipient, "address" | "now" | "hold"> & Partial<Attempt>;

const TONES: Record<string, Tone> = {
  delivered: "good",
  waiting: "warning",
  claimed: "warning",
  held: "warning",
  junk: "warning",
  withdrawn: "warning",
  bounced: "bad",
  removed: "bad",
};
const RECIPIENTS_SHOWN_MAX = 50;

function isWithdrawn(address: string, { events }: TracedMail): boolean {
  const count = (name: string) => events.filter((one) => one.event === name && one.accounts?.includes(address)).length;
  return count("withdrawn") > count("withdrawal_undone");
}

function stateOf(one: Recipient, mail: TracedMail): string {
  if (one.now && isWithdrawn(one.address, mail)) return "withdrawn";
  if (one.outcome?.filing === "junk") return "junk";
  return one.hold ?? one.state ?? one.now ?? "unknown";
}

/** `state` may also be the reason of a hold. */
export function StateBadge({ state }: { state: string }) {
  const hold = word("held_for", state, "");
  return <Badge tone={hold ? "warning" : (TONES[state] ?? "plain")} text={hold || word("state", state)} />;
}

function Step({ time, title, children }: { time?: string; title: string; children?: ComponentChildren }) {
  return (
    <li>
      <strong>{title}</strong>{" "}
      {time && (
        <time class="muted small" dateTime={time} title={formatClock(time, "medium")}>
          {formatTime(time)}
        </time>
      )}
      {children}
    </li>
  );
}

function VerdictLines({ verdict }: { verdict: Verdict }) {
  return (
    <>
      <div>{t("trace.score", { score: verdict.score, class: word("class", verdict.class) })}</div>
      {verdict.reasons.map(({ name, weight, detail }, index) => (
        <div key={index} class="small">
          <code>{`${weight > 0 ? "+" : ""}${formatNumber(weight)} ${name}`}</code> {reasonText(name, "")}{" "}
          <span class="muted" lang="en">
            {detail}
          </span>
        </div>
      ))}
    </>
  );
}

function describeAction({ kind, target, detail, rule, place, result }: OutcomeAction): string {
  if (kind === "warning") return reasonText(target ?? "");
  const origin = [rule && `"${rule}"`, place].filter(Boolean).join(", ");
  const verb = kind === "text" ? "" : kind + (kind === "calendar" || kind === "failure" ? ":" : "");
  const whom = kind === "fileinto" ? `"${target ?? ""}"` : target;
  return [verb, whom, detail, origin && `(${origin})`, result].filter(Boolean).join(" ");
}

/** The answer, and then each action. A warning of the filter becomes a sentence. */
function explainAnswer({ answer, outcome }: Recipient): string {
  if (!outcome?.actions) return answer ?? "";
  const count = outcome.actions_left_out;
  const more = count ? [t("common.and_more", { some: "…", count })] : [];
  return [outcome.text, ...outcome.actions.map(describeAction), ...more].join(" · ");
}

function RecipientLines({ recipients, mail }: { recipients: Recipient[]; mail: TracedMail }) {
  const detailsOf = (one: Recipient) => [
    one.relay,
    explainAnswer(one),
    one.next_attempt && t("queue.next", { time: formatTime(one.next_attempt) }),
  ];
  const count = recipients.length - RECIPIENTS_SHOWN_MAX;
  return (
    <>
      {recipients.slice(0, RECIPIENTS_SHOWN_MAX).map((one, index) => (
        <Lines
          key={index}
          first={
            <>
              <StateBadge state={stateOf(one, mail)} /> {one.address}
            </>
          }
          second={detailsOf(one).filter(Boolean).join(" · ")}
        />
      ))}
      {count > 0 && <div class="muted">{t("common.and_more", { some: "…", count })}</div>}
    </>
  );
}

function Timeline({ mail }: { mail: TracedMail }) {
  const mailId = mail.mail_id;
  const origin = [
    mail.sender === "" ? "<>" : mail.sender,
    mail.client_ip,
    mail.account && t("trace.logged_in", { account: mail.account }),
    mail.rule_of && t("trace.rule_of", { account: mail.rule_of }),
  ];
  return (
    <ol class="timeline">
      {mail.time && (
        <Step time={mail.time} title={t("trace.accepted")}>
          <Lines
            first={origin.filter(Boolean).join(" · ")}
            second={[formatBytes(mail.bytes ?? 0), mail.mail_id, mail.queue_id].filter(Boolean).join(" · ")}
          />
        </Step>
      )}
      {mail.footer && <Step title={word("trace.footer", mail.footer)} />}
      {mail.verdict && (
        <Step title={t("event.judged")}>
          <VerdictLines verdict={mail.verdict} />
        </Step>
      )}
      {mail.events.map((event, index) => (
        <Step key={index} time={event.time} title={word("event", event.event)}>
          {event.reason && <div lang="en">{event.reason}</div>}
          {event.by && <div>{event.by}</div>}
          {event.withdrawal && hasRole("admin") && (
            <div>
              <a href={withdrawalPlace(event.withdrawal)}>{t("withdraw.show")}</a>
            </div>
          )}
          {event.verdict && <VerdictLines verdict={event.verdict} />}
          {event.recipients && <RecipientLines recipients={event.recipients} mail={mail} />}
        </Step>
      ))}
      <Step title={t("trace.now")}>
        <RecipientLines recipients={mail.recipients} mail={mail} />
        {mailId && mail.path !== "retention" && hasRole("domain-admin") && (
          <p>
            <button onClick={() => goTo(previewPlace(mailId))}>{t("withdraw.open")}</button>
          </p>
        )}
      </Step>
    </ol>
  );
}

export function Timelines({ mails }: { mails: TracedMail[] }) {
  return (
    <div class="timelines">
      {mails.map((mail) => {
        const to =
          mail.recipients
            .slice(0, 3)
            .map((one) => one.address)
            .join(", ") + (mail.recipients.length > 3 ? ", …" : "");
        return (
          <details key={`${mail.mail_id} ${mail.queue_id} ${mail.time}`} open={mails.length === 1}>
            <summary>
              <Lines
                first={
                  <strong>
                    <Subject text={mail.subject} />
                  </strong>
                }
                second={`${mail.header_from ?? (mail.sender || "<>")} → ${to}`}
              />
              <span class="actions">
                {[...new Set(mail.recipients.map((one) => stateOf(one, mail)))].map((state) => (
                  <StateBadge key={state} state={state} />
                ))}
                <span class="muted small">{mail.time && formatTime(mail.time)}</span>
              </span>
            </summary>
            <Timeline mail={mail} />
          </details>
        );
      })}
    </div>
  );
}
