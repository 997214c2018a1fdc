// What a click asks of the server, and what the page may say afterwards. docs/reference/calendars.md, "Clicks"
import { dayAfter, dayOfText, dayText, lastDayOf, utcText, type When } from "../calendar/days";
import { clockText, LOCAL } from "../calendar/zones";
import type { Receipt } from "./standing";

export const ANSWERS = ["accepted", "tentative", "declined"] as const;
export type Answer = (typeof ANSWERS)[number];

export interface Click {
  action: Answer | "show" | "apply" | "take" | "refuse";
  /** The address that the user trusts for this meeting. */
  sender?: string;
  /** The time that the answer proposes. */
  when?: When;
  /** The RECURRENCE-ID of the date that the answer is for. */
  instance?: Pick<When, "start" | "isAllDay">;
  comment?: string;
}

const wireText = (time: number, isAllDay: boolean) => (isAllDay ? dayText(time).replaceAll("-", "") : utcText(time));

export function queryOf({ action, sender, when, instance, comment }: Click): string {
  return Object.entries({
    invitation: action,
    sender,
    start: when && wireText(when.start, when.isAllDay),
    end: when && wireText(when.end, when.isAllDay),
    instance: instance && wireText(instance.start, instance.isAllDay),
    comment,
  })
    .flatMap(([name, value]) => (value ? [`${name}=${encodeURIComponent(value)}`] : []))
    .join("&");
}

/** The values of the fields for a start and an end. The end of whole days is shown as the last of them. */
export function fieldValuesOf(when: When): [start: string, end: string] {
  const clock = (time: number) => clockText(LOCAL.clockOf(time)).slice(0, 16);
  return when.isAllDay ? [dayText(when.start), dayText(lastDayOf(when))] : [clock(when.start), clock(when.end)];
}

/** The reverse of fieldValuesOf(). Undefined unless the end is later than the start. */
export function whenOfFields(first: string, last: string, isAllDay: boolean): When | undefined {
  const [start, end] = isAllDay ? [dayOfText(first), dayAfter(dayOfText(last))] : [Date.parse(first), Date.parse(last)];
  return end > start ? { start, end, isAllDay } : undefined;
}

const OUTCOMES = {
  REPLY: "read.event.sent",
  COUNTER: "invitation.sent.proposal",
  DECLINECOUNTER: "invitation.sent.refusal",
  REQUEST: "invitation.sent.update",
} as const;

/** The key of the text after a click that was not refused, and the recipients whom it names. */
export function outcomeOf({ action }: Click, { sent }: Pick<Receipt, "sent">) {
  const method = sent[0]?.method;
  const to = [...new Set(sent.filter((one) => one.method === method).flatMap((one) => one.to))];
  if (method) return { key: OUTCOMES[method], to };
  return {
    key: action === "apply" || action === "take" ? "invitation.applied" : "invitation.sent.nothing",
    to,
  } as const;
}
