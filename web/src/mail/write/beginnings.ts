// What a composer starts with: nothing, a mailto link, a reply, a forward, a copy, or a draft from the server.
import { locale, t } from "../../core/texts";
import { Batch, JmapError, patiently, uploadUrl } from "../jmap/client";
import type { Email, EmailAddress, EmailBody, Id } from "../jmap/types";
import { asChosen } from "../read/alternative";
import { fetchPart } from "../read/downloads";
import { asText, fileName, otherPartsOf, partWithCid, piecesOf, textsOf } from "../read/parts";
import { unflowed } from "../read/plain_text";
import { cidOf, hold, isSafeImageType } from "../read/references";
import type { MailAccount } from "../store/account";
import { ownAccount } from "../store/accounts";
import { BODY_ARGUMENTS } from "../store/bodies";
import { withoutBidiControls } from "../ui/people";
import { displayAddress, distinct, exactIdentity, identityFor, isCatchAll, keyOf, parseMailto } from "./addresses";
import { isPersonalVerdict, withoutBlindCopies } from "./blind_copies";
import { htmlToText, textToHtml } from "./conversion";
import { withoutDirection } from "./direction";
import { post } from "./draft_server";
import { foreignHtml, ownFragment, safeSignatureOf, serialised, swapHtmlSignature } from "./html";
import { identities } from "./identities";
import { MARK_PROPERTIES, type MarkFields, marksOf } from "./marks";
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
import type { Answer, Attachment, Content, Identity } from "./types";

/** An archive's or a policy's copy names all recipients there. */
const ENVELOPE = "header:X-Envelope-To";
const VERDICT = "header:X-Posthorn-Verdict";

type Original = Email & EmailBody & MarkFields & { [ENVELOPE]?: string | null; [VERDICT]?: string | null };

const NAME_LENGTH_MAX = 60;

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
  if (!isRich) return { isRich: true, body: converted, isQuoteFolded: false };
  const kept = attachments.filter(({ isInline, key }) => !isInline || body.includes(key));
  const files = kept.map((one) => ({ ...one, isInline: false }));
  return { isRich: false, body: converted, isQuoteFolded: false, attachments: files };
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
  "blobId size threadId from to cc bcc replyTo subject sentAt receivedAt messageId inReplyTo references textBody htmlBody attachments bodyValues header:List-Post:asURLs header:X-Original-To:asText:all";

/** Unlike the store's, its text is never cut off. */
function addWhole(batch: Batch, accountId: Id, id: Id): () => Original {
  const values = { ...BODY_ARGUMENTS, maxBodyValueBytes: undefined };
  const properties = [...PROPERTIES.split(" "), ...MARK_PROPERTIES, ENVELOPE, VERDICT];
  const get = batch.add("Email/get", { accountId, ids: [id], properties, ...values });
  return () => {
    if (!get.result.list[0]) throw new JmapError("notFound");
    return get.result.list[0];
  };
}

async function loadOriginal(account: MailAccount, email: Email): Promise<Original> {
  const body = account.bodies.get(email.id);
  if (body && !Object.values(body.bodyValues).some(({ isTruncated }) => isTruncated)) return { ...email, ...body };
  return fetchWhole(account, email);
}

async function fetchWhole(account: MailAccount, email: Email): Promise<Original> {
  const batch = new Batch();
  const whole = addWhole(batch, account.id, email.id);
  await batch.sendPatiently();
  return whole();
}

/** Some senders give their images no better type than "application/octet-stream". */
const isImage = ({ type, name }: Attachment) =>
  isSafeImageType(type) || isSafeImageType(name.replace(/.*\./, "image/"));

/** Where a draft in `accountId` finds a blob of the account `from`. */
const placeOf = (blobId: Id, from: Id, accountId: Id) =>
  from === accountId ? { blobId } : { origin: { accountId: from, blobId } };

/** What the reader sees of `mail` in the wanted format, and its other parts as attachments of a draft in `accountId`. */
function takeOver(mail: Original, from: Id, accountId: Id, isRich: boolean, clean = foreignHtml) {
  const parts = new Map<string | null, Attachment>();
  for (const part of otherPartsOf(mail)) {
    const { type, size, charset } = part;
    const place = placeOf(part.blobId ?? "", from, accountId);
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

async function uploadWithoutBlindCopies(blobId: Id, from: Id, accountId: Id): Promise<{ blobId: Id; size: number }> {
  const message = await withoutBlindCopies(await fetchPart(from, blobId));
  const upload = () => post(uploadUrl(accountId), message, () => undefined, new AbortController().signal);
  return { blobId: await patiently(upload), size: message.size };
}

async function asAttachment(mail: Original, from: Id, accountId: Id): Promise<Attachment> {
  const { subject, blobId, size } = mail;
  const words = withoutBidiControls(subject ?? "").replace(/[\p{Cc}\s\\/:*?"<>|]+/gu, " ");
  const name = `${[...words].slice(0, NAME_LENGTH_MAX).join("").trim() || "message"}.eml`;
  const hasSecret = !!(mail.bcc ?? mail[ENVELOPE]) || isPersonalVerdict(mail[VERDICT] ?? "");
  const place = hasSecret ? await uploadWithoutBlindCopies(blobId, from, accountId) : placeOf(blobId, from, accountId);
  return { key: crypto.randomUUID(), name, type: "message/rfc822", size, isInline: false, ...place };
}

/** The draft is always in the user's own account, where colleagues do not see it. */
export async function answerContent(kind: Answer, account: MailAccount, email: Email): Promise<Content> {
  const accountId = ownAccount().id;
  const load = kind === "attach" ? fetchWhole : loadOriginal;
  const [all, mail] = await Promise.all([ownIdentities(), load(account, email)]);
  const [isForward, isRich] = [kind === "forward" || kind === "attach", prefersRichText()];
  const { body, attachments } =
    kind === "attach"
      ? { body: undefined, attachments: [await asAttachment(mail, account.id, accountId)] }
      : takeOver(asChosen(mail), account.id, accountId, isRich);
  const quoted = body === undefined ? "" : quotation({ heading: headingOf(mail, isForward), body, isForward }, isRich);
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
    below: { accountId: account.id, emailId: email.id, kind },
    isQuoteFolded: quoted !== "",
  };
}

/** A message of the account `from` as it stands, for a draft in `accountId`. */
function editable(all: Identity[], mail: Original, from: Id, accountId: Id, address?: string): Content {
  const isRich = textsOf(mail).some(({ isHtml }) => isHtml);
  const content = emptyContent(all, address);
  // Of several identities with one address, the name tells which was chosen.
  const namesake = all.find(({ name, email }) => email === content.from.email && name === mail.from?.[0]?.name);
  return {
    ...content,
    ...(namesake && { identityId: namesake.id, from: { name: namesake.name, email: namesake.email } }),
    ...takeOver(mail, from, accountId, isRich, (html, imageUrl) =>
      serialised(ownFragment(withoutDirection(html), imageUrl)),
    ),
    ...{ to: mail.to ?? [], cc: mail.cc ?? [], subject: mail.subject ?? "", isRich },
  };
}

/** What the recipients do not see at once. */
const wishesOf = (mail: Original) => ({ bcc: mail.bcc ?? [], replyTo: mail.replyTo ?? [], ...marksOf(mail) });

/** "Edit as new". Only a message that the user has sent keeps its Bcc, its Reply-To and its marks. */
export async function copiedContent(account: MailAccount, email: Email): Promise<Content> {
  const [all, mail] = await Promise.all([ownIdentities(), fetchWhole(account, email)]);
  const place = whereaboutsOf(account, email);
  const address = answeringAddress(all, mail, place);
  return {
    ...editable(all, asChosen(mail), account.id, ownAccount().id, address),
    ...(place.isInSent && wishesOf(mail)),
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
  const [inReplyTo, references] = [writableIds(mail.inReplyTo), writableIds(mail.references)];
  const keyword = inReplyTo.length > 0 ? "$answered" : "$forwarded";
  const parentId = inReplyTo[0] ?? references.at(-1);
  const parent = relatives.resultIfAny?.list.find(({ messageId }) => parentId && messageId?.[0] === parentId);
  return {
    ...editable(all, mail, accountId, accountId, mail.from?.[0]?.email),
    ...{ ...wishesOf(mail), inReplyTo, references },
    below: parent && { accountId, emailId: parent.id },
    answers: parent && !parent.keywords[keyword] ? { accountId, emailId: parent.id, keyword } : undefined,
  };
}
