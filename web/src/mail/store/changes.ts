// What actions do to an Email. A change is a function and not a patch, so that it still does what the user meant if an
// earlier one has failed.
import type { EmailState, Id, IdSet, Patch, Snooze } from "../jmap/types";

/** Null: the Email leaves the account. */
export type Change = (email: EmailState) => EmailState | null;

function withMembers(set: IdSet, members: IdSet): IdSet {
  return Object.fromEntries(Object.entries({ ...set, ...members }).filter(([, isMember]) => isMember));
}

/** The members that `after` has gained (true) and lost (false). */
function differenceOf(before: IdSet, after: IdSet): IdSet {
  const changed = Object.keys({ ...before, ...after }).filter((key) => before[key] !== after[key]);
  return Object.fromEntries(changed.map((key) => [key, after[key] === true]));
}

export const isSnoozed = ({ snoozed }: EmailState) => !!snoozed && Date.parse(snoozed.until) > Date.now();

export const settingKeyword =
  (keyword: string, isSet: boolean): Change =>
  (email) => ({ ...email, keywords: withMembers(email.keywords, { [keyword]: isSet }) });

/** Out of `from` if the Email is there, and else out of all its mailboxes. */
export const moving =
  (to: Id, from?: Id) =>
  (email: EmailState): EmailState => ({
    ...email,
    mailboxIds:
      from && email.mailboxIds[from] ? withMembers(email.mailboxIds, { [from]: false, [to]: true }) : { [to]: true },
    snoozed: isSnoozed(email) ? null : email.snoozed,
  });

export const isAlsoElsewhere = ({ mailboxIds }: EmailState, mailboxId: Id | undefined) =>
  !!mailboxId && !!mailboxIds[mailboxId] && Object.keys(mailboxIds).length > 1;

/** A copy that was made over IMAP is the same Email, so one that is in other mailboxes too only leaves `from`. */
export const trashing =
  (trashId: Id, from?: Id): Change =>
  (email) =>
    from && isAlsoElsewhere(email, from) ? erasingFrom(from)(email) : moving(trashId)(email);

export const snoozing =
  (snoozed: Snooze, to: Id, from?: Id): Change =>
  (email) => ({ ...moving(to, from)(email), snoozed });

/** An Email keeps its last mailbox. */
export const labelling =
  (labels: IdSet): Change =>
  (email) => {
    const mailboxIds = withMembers(email.mailboxIds, labels);
    return Object.keys(mailboxIds).length > 0 ? { ...email, mailboxIds } : email;
  };

/** An Email that is in other mailboxes too stays in those. */
export const erasingFrom =
  (mailboxId: Id): Change =>
  (email) => {
    const mailboxIds = withMembers(email.mailboxIds, { [mailboxId]: false });
    return Object.keys(mailboxIds).length > 0 ? { ...email, mailboxIds } : null;
  };

/** Takes back the step from `before` to `after`, and keeps what else has changed since. */
export function reverted(email: EmailState, before: EmailState, after: EmailState): EmailState {
  const mailboxIds = withMembers(email.mailboxIds, differenceOf(after.mailboxIds, before.mailboxIds));
  const formerSnooze = isSnoozed(before) ? before.snoozed : null;
  return {
    ...email,
    mailboxIds: Object.keys(mailboxIds).length > 0 ? mailboxIds : before.mailboxIds,
    keywords: withMembers(email.keywords, differenceOf(after.keywords, before.keywords)),
    snoozed: before.snoozed?.until === after.snoozed?.until ? email.snoozed : formerSnooze,
  };
}

/** It names single members, so that it is idempotent and keeps what another client has changed meanwhile. */
export function patchBetween(before: EmailState, after: EmailState): Patch {
  const patch: Patch = {};
  for (const property of ["mailboxIds", "keywords"] as const) {
    for (const [key, isMember] of Object.entries(differenceOf(before[property], after[property])))
      patch[`${property}/${key}`] = isMember || null;
  }
  if (before.snoozed?.until !== after.snoozed?.until) patch.snoozed = after.snoozed ?? null;
  return patch;
}
