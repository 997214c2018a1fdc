// What a composer starts with: nothing, a mailto link, a reply, a forward, or a draft from the server.
import { locale, t } from "../../core/texts";
import { Batch, JmapError } from "../jmap/client";
import type { Email, EmailAddress, EmailBody, Id } from "../jmap/types";
import { asChosen } from "../read/alternative";
import { asText, fileName, otherPartsOf, partWithCid, piecesOf, textsOf } from "../read/parts";
import { unflowed } from "../read/plain_text";
import { cidOf, hold, isSafeImageType } from "../read/references";
import type { MailAccount } from "../store/account";
import { ownAccount } from "../store/accounts";
import { BODY_ARGUMENTS } from "../store/bodies";
import { withoutBidiControls } from "../ui/people";
import { displayAddress, distinct, exactIdentity, identityFor, isCatchAll, keyOf, parseMailto } from "./addresses";
import { htmlToText, textToHtml } from "./conversion";
import { withoutDirection } from "./direction";
import { foreignHtml, ownFragment, safeSignatureOf, serialised, swapHtmlSignature } from "./html";
import { identities } from "./identities";
import { cidOfAttachment } from "./message";
import { prefersRichText } from "./preferences";
import {
  convertedBody,
  firstBody,
  forwardSubject,
  quotation,
  referencesAfter,
  replySubject,
  swapTextSignature,
  writableIds,
} from "./quoting";
import { answeringAddress, replyRecipients, type Whereabouts } from "./replies";
import type { Attachment, Content, Identity } from "./types";

type Original = Email & EmailBody;

const newMessageId = (address: string) =>
  `${crypto.randomUUID()}@${/@([\w.-]+)$/.exec(address)?.[1] ?? location.hostname}`;

/** With `address` if an identity allows that, and else with the account's own. */
export function emptyContent(
  all: Identity[],
  address = "",
  text = "",
  quoted = "",
  isRich = prefersRichText(),
): Content {
  const fitting = identityFor(all, address);
  const identity = fitting ?? all.find((one) => !isCatchAll(one));
  if (!identity) throw new JmapError("noIdentity");
  const email = fitting && keyOf(fitting.email) !== keyOf(address) ? address : identity.email;
  return {
    identityId: identity.id,
    from: { name: identity.name || null, email },
    ...{ to: [], cc: [], bcc: identity.bcc ?? [], replyTo: identity.replyTo ?? [] },
    ...{ subject: "", isRich, attachments: [], inReplyTo: [], references: [] },
    body: firstBody(text, safeSignatureOf(identity, isRich), quoted, isRich),
    messageId: newMessageId(email),
  };
}

/** What changes with the sender: the signature, Reply-To, and the copies that an identity always sends. */
export function senderChange(content: Content, before: Identity | undefined, after: Identity): Partial<Content> {
  const { isRich, body } = content;
  const signature = safeSignatureOf(after, isRich);
  return {
    identityId: after.id,
    from: { name: after.name || null, email: after.email },
    replyTo: after.replyTo ?? [],
    bcc: distinct([...distinct(content.bcc, before?.bcc ?? []), ...(after.bcc ?? [])]),
    body: isRich
      ? swapHtmlSignature(body, signature)
      : swapTextSignature(body, safeSignatureOf(before, false), signature),
  };
}

/** Images cannot stand in plain text, so they become attachments. */
export function formatChange({ isRich, body, attachments }: Content, sender?: Identity): Partial<Content> {
  const converted = convertedBody(body, isRich, {
    text: safeSignatureOf(sender, false),
    html: safeSignatureOf(sender, true),
  });
  if (!isRich) return { isRich: true, body: converted };
  const kept = attachments.filter(({ isInline, key }) => !isInline || body.includes(key));
  return { isRich: false, body: converted, attachments: kept.map((one) => ({ ...one, isInline: false })) };
}

const ownIdentities = () => identities.load(ownAccount().id);

/** In a team's folders, a new mail is from the team. */
export const senderIn = async (account?: MailAccount) =>
  exactIdentity(await ownIdentities(), account?.name ?? "")?.email;

export async function senderAbout(account: MailAccount, email: Email): Promise<string | undefined> {
  const [all, mail] = await Promise.all([ownIdentities(), loadOriginal(account, email)]);
  return answeringAddress(all, mail, whereaboutsOf(account, email));
}

const whereaboutsOf = (account: MailAccount, { mailboxIds }: Email): Whereabouts => ({
  team: account.isOwn ? undefined : account.name,
  isInSent: Object.keys(mailboxIds).some((id) => account.mailbox(id)?.role === "sent"),
});

export async function newContent(address?: string, url = ""): Promise<Content> {
  const { body, bcc, ...fields } = parseMailto(url);
  const content = emptyContent(await ownIdentities(), address, body);
  const inReplyTo = writableIds(fields.inReplyTo);
  return { ...content, ...fields, bcc: distinct([...bcc, ...content.bcc]), inReplyTo, references: inReplyTo };
}

const PROPERTIES =
  "threadId from to cc bcc replyTo subject sentAt receivedAt messageId inReplyTo references textBody htmlBody attachments bodyValues header:List-Post:asURLs header:X-Original-To:asText:all";

/** Unlike the store's, its text is never cut off. */
function addWhole(batch: Batch, accountId: Id, id: Id): () => Original {
  const values = { ...BODY_ARGUMENTS, maxBodyValueBytes: undefined };
  const get = batch.add("Email/get", { accountId, ids: [id], properties: PROPERTIES.split(" "), ...values });
  return () => {
    if (!get.result.list[0]) throw new JmapError("notFound");
    return get.result.list[0];
  };
}

async function loadOriginal(account: MailAccount, email: Email): Promise<Original> {
  const body = account.bodies.get(email.id);
  if (body && !Object.values(body.bodyValues).some(({ isTruncated }) => isTruncated)) return { ...email, ...body };
  const batch = new Batch();
  const whole = addWhole(batch, account.id, email.id);
  await batch.sendPatiently();
  return whole();
}

/** Some senders give their images no better type than "application/octet-stream". */
const isImage = ({ type, name }: Attachment) =>
  isSafeImageType(type) || isSafeImageType(name.replace(/.*\./, "image/"));

/** What the reader sees of `mail` in the wanted format, and its other parts as attachments of a draft in `accountId`. */
function takeOver(mail: Original, from: Id, accountId: Id, isRich: boolean, clean = foreignHtml) {
  const parts = new Map<string | null, Attachment>();
  for (const part of otherPartsOf(mail)) {
    const { type, size, charset } = part;
    const origin = { accountId: from, blobId: part.blobId ?? "" };
    const place = from === accountId ? { blobId: origin.blobId } : { origin };
    const method =
      type === "text/calendar" ? /;\s*method="?([\w-]{1,40})/i.exec(part["header:Content-Type"] ?? "")?.[1] : undefined;
    const key = crypto.randomUUID();
    parts.set(part.partId, { key, name: fileName(part), type, size, charset, method, isInline: false, ...place });
  }
  const imageUrl = (reference: string) => {
    const cid = cidOf(reference);
    const part = cid === undefined ? undefined : partWithCid(mail, cid);
    const attachment = part && parts.get(part.partId);
    // Apple Mail also refers to documents as if they were images. These stay attachments.
    if (!attachment || !isRich || !isImage(attachment)) return undefined;
    attachment.isInline = true;
    return hold(`cid:${cidOfAttachment(attachment)}`);
  };
  const texts = piecesOf(mail)
    .map(asText)
    .map(({ isHtml, whole, contentType }) => {
      if (isHtml) return isRich ? clean(whole, imageUrl) : htmlToText(clean(whole, imageUrl));
      const text = unflowed(whole, contentType);
      return isRich ? textToHtml(text.trimEnd()) : text;
    });
  return { body: texts.join(isRich ? "" : "\n"), attachments: [...parts.values()] };
}

const listed = (addresses: EmailAddress[] | null) =>
  withoutBidiControls((addresses ?? []).map(displayAddress).join(", "));

function headingOf(mail: Original, isForward: boolean): string {
  const date = new Date(mail.sentAt ?? mail.receivedAt);
  const time = date.toLocaleString(locale(), { dateStyle: "medium", timeStyle: "short" });
  if (!isForward) return t("write.wrote", { time, name: listed(mail.from) });
  const fields = [
    [t("common.from"), listed(mail.from)],
    [t("write.date"), time],
    [t("common.subject"), mail.subject],
    [t("common.to"), listed(mail.to)],
    [t("write.cc"), listed(mail.cc)],
  ];
  const lines = fields.filter(([, value]) => value).map((field) => field.join(": "));
  return [`---------- ${t("write.forwarded")} ----------`, ...lines].join("\n");
}

export type Answer = "reply" | "replyAll" | "forward";

/** The draft is always in the user's own account, where colleagues do not see it. */
export async function answerContent(kind: Answer, account: MailAccount, email: Email): Promise<Content> {
  const accountId = ownAccount().id;
  const [all, mail] = await Promise.all([ownIdentities(), loadOriginal(account, email)]);
  const [isForward, isRich] = [kind === "forward", prefersRichText()];
  const { body, attachments } = takeOver(asChosen(mail), account.id, accountId, isRich);
  const quoted = quotation({ heading: headingOf(mail, isForward), body, isForward }, isRich);
  const place = whereaboutsOf(account, email);
  const content = emptyContent(all, answeringAddress(all, mail, place), "", quoted);
  const keyword = isForward ? "$forwarded" : "$answered";
  return {
    ...content,
    ...(!isForward && replyRecipients(all, mail, content.from.email, kind === "replyAll", place)),
    subject: (isForward ? forwardSubject : replySubject)(mail.subject ?? ""),
    attachments: attachments.filter(({ isInline }) => isInline || isForward),
    inReplyTo: isForward ? [] : writableIds(mail.messageId),
    references: referencesAfter(mail),
    answers: email.keywords[keyword] ? undefined : { accountId: account.id, emailId: email.id, keyword },
  };
}

/** It gets a new Message-ID, so that this composer never takes a version of another device for one of its own. */
export async function draftContent(accountId: Id, emailId: Id): Promise<Content> {
  const batch = new Batch();
  const whole = addWhole(batch, accountId, emailId);
  const own = batch.add("Email/get", { accountId, ids: [emailId], properties: ["threadId"] });
  const thread = batch.add("Thread/get", { accountId, "#ids": own.ref("/list/*/threadId") });
  const properties = ["messageId", "keywords"];
  const relatives = batch.add("Email/get", { accountId, "#ids": thread.ref("/list/*/emailIds"), properties });
  const [all] = await Promise.all([identities.load(accountId), batch.sendPatiently()]);
  const mail = whole();
  const isRich = textsOf(mail).some(({ isHtml }) => isHtml);
  const [inReplyTo, references] = [writableIds(mail.inReplyTo), writableIds(mail.references)];
  const keyword = inReplyTo.length > 0 ? "$answered" : "$forwarded";
  const parentId = inReplyTo[0] ?? references.at(-1);
  const parent = relatives.resultIfAny?.list.find(({ messageId }) => parentId && messageId?.[0] === parentId);
  const content = emptyContent(all, mail.from?.[0]?.email);
  // Of several identities with one address, the name tells which was chosen.
  const namesake = all.find(({ name, email }) => email === content.from.email && name === mail.from?.[0]?.name);
  return {
    ...content,
    ...(namesake && { identityId: namesake.id, from: { name: namesake.name, email: namesake.email } }),
    ...takeOver(mail, accountId, accountId, isRich, (html, imageUrl) =>
      serialised(ownFragment(withoutDirection(html), imageUrl)),
    ),
    ...{ to: mail.to ?? [], cc: mail.cc ?? [], bcc: mail.bcc ?? [], replyTo: mail.replyTo ?? [] },
    ...{ subject: mail.subject ?? "", isRich, inReplyTo, references },
    answers: parent && !parent.keywords[keyword] ? { accountId, emailId: parent.id, keyword } : undefined,
  };
}
