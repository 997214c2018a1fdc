// The version of an object that an undo writes. It has only answers that the guests' own calendars have too.
import { type Component, propertiesOf, propertyOf } from "../dav/content_lines";
import { emailOf, guestsOf, isSame, raiseSequence, readFields, resetAnswer, sequenceOf } from "./event";
import { eventsOf, fieldsAt, masterOf, overrideAt, overridesOf, recurrenceIdOf } from "./series";
import { readWhen } from "./times";

/** `current` is what the write has made of `older`, with the answers that have come since. A deletion leaves none. */
export function restored(older: Component, current: Component | undefined, isOrganizer: boolean): Component {
  const object = structuredClone(older);
  if (current) keepAnsweredDates(object, current);
  for (const event of eventsOf(object)) keepAnswers(object, event, current, isOrganizer);
  if (isOrganizer) {
    // Attendees have got a higher SEQUENCE, or a cancellation, and would ignore the old version.
    const latest = Math.max(highestSequenceOf(older), current ? highestSequenceOf(current) : 0);
    if (!current || latest > highestSequenceOf(older))
      for (const event of eventsOf(object)) raiseSequence(event, latest + Number(!current));
  } else if (!current || hasLostDates(older, current)) {
    // The deletion has declined, and for somebody who had not answered the server would see nothing to take that back with.
    forceReply(object);
  }
  return object;
}

/** Makes the server send the user's answers although they have not changed (RFC 6638 §7.2). */
export function forceReply(object: Component): void {
  for (const event of eventsOf(object))
    Object.assign(propertyOf(event, "organizer")?.[1] ?? {}, { "schedule-force-send": "REPLY" });
}

const highestSequenceOf = (object: Component) => Math.max(...eventsOf(object).map(sequenceOf));

function hasLostDates(older: Component, current: Component): boolean {
  const excludedCount = (object: Component) => eventsOf(object).flatMap((one) => propertiesOf(one, "exdate")).length;
  return excludedCount(current) > excludedCount(older) || eventsOf(current).length < eventsOf(older).length;
}

/** A date that only the write had set apart stays apart if somebody has answered for it alone. */
function keepAnsweredDates(older: Component, current: Component): void {
  const [master, latest] = [masterOf(older), masterOf(current)];
  if (!master || !latest || !isSame(readWhen(older, master), readWhen(current, latest))) return;
  const usual = readFields(current, latest).attendees;
  for (const { id, event } of overridesOf(current)) {
    const { when, attendees } = readFields(current, event);
    const hasOwnAnswer = attendees.some((own) =>
      usual.some((one) => one.email === own.email && one.status !== own.status),
    );
    if (hasOwnAnswer && isSame(when, fieldsAt(older, id)?.when)) overrideAt(older, id);
  }
}

function keepAnswers(older: Component, event: Component, current: Component | undefined, isOrganizer: boolean): void {
  const id = recurrenceIdOf(older, event);
  const latest = current && eventsOf(current).find((one) => recurrenceIdOf(current, one) === id);
  const hasStayed = latest && isSame(readWhen(older, event), readWhen(current, latest));
  const answers = hasStayed ? propertiesOf(latest, "attendee") : [];
  const guests = isOrganizer ? guestsOf(event) : [];
  for (const attendee of propertiesOf(event, "attendee")) {
    const partstat = answers.find((one) => emailOf(one) === emailOf(attendee))?.[1].partstat;
    if (partstat) attendee[1].partstat = partstat;
    // After a cancellation or a move the guest is asked again, unless they had declined.
    else if (guests.includes(attendee) && !/^declined$/i.test(String(attendee[1].partstat))) resetAnswer(attendee);
  }
}
