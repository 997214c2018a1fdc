// The user's choices of a message's plain alternative, and of its encoding. Its print, reply and forward follow them.
import { Store } from "../../core/store";
import type { BodyValue, EmailBody, Id } from "../jmap/types";

interface Reading {
  isPlain?: boolean;
  /** Those that were decoded anew. */
  values?: Record<string, BodyValue>;
}

export const readings = new Store<Record<Id, Reading>>({});

const choose = (id: Id, choice: Reading) =>
  readings.set({ ...readings.value, [id]: { ...readings.value[id], ...choice } });

export const choosePlain = (id: Id, isPlain: boolean) => choose(id, { isPlain });
export const chooseValues = (id: Id, values: [partId: string, BodyValue][]) =>
  choose(id, { values: Object.fromEntries(values) });

export function asChosen<Body extends EmailBody>(body: Body): Body {
  const reading = readings.value[body.id];
  if (!reading) return body;
  const htmlBody = reading.isPlain ? body.textBody : body.htmlBody;
  return { ...body, htmlBody, bodyValues: { ...body.bodyValues, ...reading.values } };
}
