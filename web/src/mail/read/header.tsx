// Who wrote a message, to whom, and when.
import { formatFullTime } from "../../core/format";
import { t } from "../../core/texts";
import { Facts } from "../../ui/layout";
import type { EmailAddress } from "../jmap/types";
import { nameOf, withoutBidiControls } from "../ui/people";
import type { Opened } from "./opened";

export const subjectOf = (subject: string | null | undefined) =>
  withoutBidiControls(subject?.trim() ?? "") || t("common.no_subject");

/** Always with the address, since anybody can choose any name. */
export function fullName(address: EmailAddress): string {
  const [name, email] = [nameOf(address), withoutBidiControls(address.email)];
  return name === email ? email : `${name} <${email}>`;
}

const listOf = (addresses: EmailAddress[] | null) =>
  addresses?.length && addresses.map((address, i) => [i > 0 && ", ", <bdi key={i}>{fullName(address)}</bdi>]);

/** The addresses for replies, unless they are the author's own. */
export const otherReplyTo = ({ email, body }: Opened) =>
  (body.replyTo ?? []).filter((one) => one.email.toLowerCase() !== email.from?.[0]?.email.toLowerCase());

export function HeaderFacts({ more = [], ...opened }: Opened & { more?: [string, string | undefined][] }) {
  const { email, body } = opened;
  const date = body.sentAt ?? email.receivedAt;
  return (
    <Facts
      facts={[
        [t("common.from"), listOf(email.from)],
        [t("read.header.sender"), listOf(body.sender)],
        [t("read.header.reply_to"), listOf(otherReplyTo(opened))],
        [t("common.to"), listOf(email.to)],
        [t("read.header.cc"), listOf(body.cc)],
        [t("read.header.bcc"), listOf(body.bcc)],
        [t("read.header.date"), date && formatFullTime(date)],
        ...more,
      ]}
    />
  );
}
