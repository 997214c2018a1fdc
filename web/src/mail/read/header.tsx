// Who wrote a message, to whom, and when.
import type { ComponentChildren } from "preact";
import { formatFullTime } from "../../core/format";
import { t } from "../../core/texts";
import { Facts } from "../../ui/layout";
import type { Email, EmailAddress, EmailBody } from "../jmap/types";
import { nameOf, withoutBidiControls } from "../ui/people";
import type { Opened } from "./opened";

export const subjectOf = (subject: string | null | undefined) =>
  withoutBidiControls(subject?.trim() ?? "") || t("common.no_subject");

/** For a file that is made of the message. */
export const fileStemOf = ({ subject }: Email) =>
  subject
    ?.match(/[\p{L}\p{N}]{1,20}/gu)
    ?.slice(0, 6)
    .join(" ") ?? "message";

/** RFC 2156 §5.3.4, and the older field that most programs write beside it. */
export const isImportant = (body: EmailBody) =>
  /^\s*high/i.test(body["header:Importance"] ?? "") || /^\s*[12]\b/.test(body["header:X-Priority"] ?? "");

/** Always with the address, since anybody can choose any name. */
export function fullName(address: EmailAddress): string {
  const [name, email] = [nameOf(address), withoutBidiControls(address.email)];
  return name === email ? email : `${name} <${email}>`;
}

/** The addresses for replies, unless they are the author's own. */
export const otherReplyTo = ({ email, body }: Opened) =>
  (body.replyTo ?? []).filter((one) => one.email.toLowerCase() !== email.from?.[0]?.email.toLowerCase());

interface Props extends Opened {
  more?: [string, string | undefined][];
  drawName?: (address: EmailAddress) => ComponentChildren;
}

export function HeaderFacts({ more = [], drawName = (one) => <bdi>{fullName(one)}</bdi>, ...opened }: Props) {
  const listOf = (addresses: EmailAddress[] | null) =>
    addresses?.length && addresses.map((one, i) => [i > 0 && ", ", drawName(one)]);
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
