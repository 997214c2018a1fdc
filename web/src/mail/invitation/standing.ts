// How a mailed invitation, reply or cancellation relates to the user's calendar.
import { readFields, sequenceOf } from "../calendar/event";
import { eventsOf, fieldsAt, masterOf, recurrenceIdOf } from "../calendar/series";
import { parse, textOf } from "../dav/content_lines";

/** The server's answer. docs/reference/calendars.md, "Clicks" */
export interface Receipt {
  /** "pending": applying the message would change the calendar. */
  state: "pending" | "current" | "refused";
  /** Those of the state "refused" have the text "invitation.refusal.NAME". */
  effect:
    | ("added" | "updated" | "cancelled" | "answered" | "proposed" | "proposal_taken" | "proposal_refused")
    | ("known" | "outdated" | "absent" | "own_meeting")
    | ("not_organizer" | "not_attendee" | "still_invited" | "no_meeting" | "no_proposal" | "unsupported");
  /** The address in From. */
  sender: string | null;
  /** Why the sender has no say yet. Each has the text "invitation.doubt.NAME". */
  doubt: "other_sender" | "new_organizer" | "no_organizer" | "uninvited" | null;
  proposal: { state: "open" | "taken" | "refused" | "outdated"; is_for_series: boolean } | null;
  /** The mail that this click has sent. */
  sent: { method: "REPLY" | "COUNTER" | "DECLINECOUNTER" | "REQUEST"; to: string[] }[];
  /** Of the event in the calendar. */
  href: string | null;
  /** The user's PARTSTAT. */
  answer: string | null;
}

/** Each has the text "invitation.standing.NAME". */
export type Standing =
  | "new"
  | "filed"
  | "update_pending"
  | "outdated"
  | "cancelled_since"
  | "cancel_pending"
  | "cancel_done"
  | "reply_pending"
  | "reply_done"
  | "proposal_open"
  | "proposal_for_series"
  | "proposal_taken"
  | "proposal_refused"
  | "absent"
  | "doubted"
  | "refused";

/** Compares the instance that the message is about. `stored` is the calendar's object. */
function compare(mailed: string, stored: string) {
  const [theirs, ours] = [parse(mailed), parse(stored)];
  const event = masterOf(theirs) ?? eventsOf(theirs)[0];
  const id = event && recurrenceIdOf(theirs, event);
  const own = eventsOf(ours).find((one) => recurrenceIdOf(ours, one) === id) ?? masterOf(ours);
  if (!event || !own) return { isNewer: false, differs: false, isCancelled: false, when: undefined };
  const { isCancelled, rule, when } = readFields(ours, own);
  return {
    isNewer: sequenceOf(own) > sequenceOf(event),
    // An organizer need not raise SEQUENCE for these (RFC 5546 §2.1.4).
    differs: ["summary", "location"].some((name) => textOf(own, name) !== textOf(event, name)),
    isCancelled,
    when: id === undefined ? (rule ? undefined : when) : fieldsAt(ours, id)?.when,
  };
}

/** When the event is by the calendar. Undefined for a series. */
export const storedTimeOf = (mailed: string, stored: string) => compare(mailed, stored).when;

export type Verdict = Pick<Receipt, "state" | "effect" | "doubt" | "proposal">;

/** `method` is in lower case. */
export function standingOf(method: string, verdict: Verdict, mailed: string, stored?: string): Standing {
  const { state, effect, doubt, proposal } = verdict;
  // Anybody's first invitation can be answered, which gives its sender no say in the meeting.
  if (effect === "added") return "new";
  if (doubt) return "doubted";
  if (state === "refused") return "refused";
  if (stored === undefined) return "absent";
  if (effect === "updated") return "update_pending";
  if (effect === "cancelled") return "cancel_pending";
  if (effect === "answered" || effect === "proposed") return "reply_pending";
  if (effect === "proposal_refused") return "proposal_refused";
  if (proposal?.state === "open" && proposal.is_for_series) return "proposal_for_series";
  if (proposal && proposal.state !== "outdated") return `proposal_${proposal.state}`;
  const { isNewer, differs, isCancelled } = compare(mailed, stored);
  if (method === "cancel") return isNewer && !isCancelled ? "outdated" : "cancel_done";
  if (isCancelled) return "cancelled_since";
  if (method === "reply" || method === "counter") return isNewer || proposal ? "outdated" : "reply_done";
  return isNewer || differs ? "outdated" : "filed";
}
