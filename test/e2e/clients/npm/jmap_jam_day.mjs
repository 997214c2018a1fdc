// Reads the one mail in an inbox with jmap-jam, and answers it with an attachment. Prints what it has read.
// Arguments: the folder node_modules, the URL of the session, and USER:PASSWORD.
import { pathToFileURL } from "node:url";

const [modules, sessionUrl, credentials] = process.argv.slice(2);
const { JamClient } = await import(pathToFileURL(`${modules}/jmap-jam/dist/index.js`));

// jmap-jam knows only bearer tokens.
const plainFetch = globalThis.fetch;
globalThis.fetch = (url, init) =>
  plainFetch(url, { ...init, headers: { ...init.headers, Authorization: `Basic ${btoa(credentials)}` } });

const jam = new JamClient({ sessionUrl, bearerToken: "" });
const accountId = await jam.getPrimaryAccount();
const [{ list: mailboxes }] = await jam.api.Mailbox.get({ accountId });
const mailbox = (role) => mailboxes.find((one) => one.role === role).id;

const [{ emails, identities }] = await jam.requestMany((t) => {
  const found = t.Email.query({ accountId, filter: { inMailbox: mailbox("inbox") } });
  const emails = t.Email.get({ accountId, ids: found.$ref("/ids"), fetchTextBodyValues: true });
  return { found, emails, identities: t.Identity.get({ accountId }) };
});
const [mail] = emails.list;
const [identity] = identities.list;
const source = await jam.downloadBlob({ accountId, blobId: mail.blobId, mimeType: "message/rfc822", fileName: "mail.eml" });

const { blobId } = await jam.uploadBlob(accountId, new Blob(["1,2\n"], { type: "text/csv" }));
const draft = {
  mailboxIds: { [mailbox("drafts")]: true },
  keywords: { $draft: true },
  from: [{ email: identity.email }],
  to: mail.from,
  subject: `Re: ${mail.subject}`,
  inReplyTo: mail.messageId,
  textBody: [{ partId: "text", type: "text/plain" }],
  bodyValues: { text: { value: "Grüße aus 東京" } },
  attachments: [{ blobId, type: "text/csv", name: "figures.csv" }],
};
const [{ sent }] = await jam.requestMany((t) => ({
  saved: t.Email.set({ accountId, create: { draft } }),
  sent: t.EmailSubmission.set({
    accountId,
    create: { submission: { identityId: identity.id, emailId: "#draft" } },
    onSuccessUpdateEmail: { "#submission": { mailboxIds: { [mailbox("sent")]: true }, "keywords/$draft": null } },
  }),
}));

const text = mail.bodyValues[mail.textBody[0].partId].value;
console.log(JSON.stringify({ subject: mail.subject, text, source: await source.text(), sent }));
