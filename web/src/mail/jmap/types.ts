// The objects and methods of JMAP (RFC 8620, RFC 8621), as far as the webmail uses them.

export type Id = string;
/** The keys are the members. */
export type IdSet = Record<string, boolean>;

export interface JmapSession {
  capabilities: Record<string, Record<string, unknown>>;
  accounts: Record<Id, { name: string; isPersonal: boolean; accountCapabilities: Record<string, unknown> }>;
  primaryAccounts: Record<string, Id>;
  username: string;
  apiUrl: string;
  downloadUrl: string;
  uploadUrl: string;
  eventSourceUrl: string;
  state: string;
}

export type Role = "inbox" | "archive" | "drafts" | "important" | "junk" | "sent" | "snoozed" | "trash";

export interface Rights {
  mayReadItems: boolean;
  mayAddItems: boolean;
  mayRemoveItems: boolean;
  maySetSeen: boolean;
  maySetKeywords: boolean;
  mayCreateChild: boolean;
  mayRename: boolean;
  mayDelete: boolean;
}

export interface Mailbox {
  id: Id;
  name: string;
  parentId: Id | null;
  role: Role | null;
  sortOrder: number;
  totalEmails: number;
  unreadEmails: number;
  myRights: Rights;
}

export interface EmailAddress {
  name: string | null;
  email: string;
}

export interface Snooze {
  until: string;
  moveToMailboxId?: Id | null;
  setKeywords?: Record<string, boolean> | null;
}

/** What can change in an Email. */
export interface EmailState {
  id: Id;
  threadId: Id;
  mailboxIds: IdSet;
  keywords: IdSet;
  snoozed?: Snooze | null;
}

/** What a list needs. The rest is in EmailBody. */
export interface Email extends EmailState {
  from: EmailAddress[] | null;
  to: EmailAddress[] | null;
  subject: string | null;
  receivedAt: string;
  size: number;
  preview: string;
  hasAttachment: boolean;
}

export interface BodyPart {
  partId: string | null;
  blobId: Id | null;
  size: number;
  name: string | null;
  type: string;
  charset: string | null;
  disposition: string | null;
  cid: string | null;
  location: string | null;
  "header:Content-Type"?: string | null;
}

export interface BodyValue {
  value: string;
  isEncodingProblem: boolean;
  isTruncated: boolean;
}

export interface Explanation {
  id: Id;
  verdict: {
    class: "known" | "normal" | "bulk" | "suspect" | "held" | "unjudged";
    score: number;
    reasons: { name: string; weight: number; detail: string }[];
  } | null;
  warnings: { name: string; detail: string }[];
  verifiedDomain: string | null;
  unsubscribeHost: string | null;
}

/** The rest of an Email, which never changes. */
export interface EmailBody {
  id: Id;
  blobId: Id;
  size: number;
  messageId: string[] | null;
  inReplyTo: string[] | null;
  references: string[] | null;
  sender: EmailAddress[] | null;
  cc: EmailAddress[] | null;
  bcc: EmailAddress[] | null;
  replyTo: EmailAddress[] | null;
  sentAt: string | null;
  textBody: BodyPart[];
  htmlBody: BodyPart[];
  attachments: BodyPart[];
  bodyValues: Record<string, BodyValue>;
  "header:List-Unsubscribe:asURLs": string[] | null;
  "header:List-Post:asURLs": string[] | null;
  "header:List-Id:asText": string | null;
  "header:Content-Type"?: string | null;
  "header:X-Original-To:asText:all"?: string[];
  "header:Importance"?: string | null;
  "header:X-Priority"?: string | null;
  "header:Disposition-Notification-To:asAddresses"?: EmailAddress[] | null;
  headers?: { name: string; value: string }[];
  explanation?: Explanation;
}

export interface Thread {
  id: Id;
  emailIds: Id[];
}

export interface Condition {
  inMailbox?: Id;
  inMailboxOtherThan?: Id[];
  before?: string;
  after?: string;
  hasKeyword?: string;
  notKeyword?: string;
  hasAttachment?: boolean;
  attachmentName?: string;
  minSize?: number;
  maxSize?: number;
  text?: string;
  body?: string;
  from?: string;
  to?: string;
  cc?: string;
  bcc?: string;
  subject?: string;
  header?: [name: string, value?: string];
}

export type Filter = Condition | { operator: "AND" | "OR" | "NOT"; conditions: Filter[] };

export interface Comparator {
  property: string;
  isAscending: boolean;
}

export interface Snippet {
  emailId: Id;
  subject: string | null;
  preview: string | null;
}

export interface Quota {
  resourceType: "octets" | "count";
  used: number;
  hardLimit: number;
}

export interface SetError {
  type: string;
  description?: string | null;
  properties?: string[];
}

/** Values by their JSON pointers. Null removes one. */
export type Patch = Record<string, unknown>;

export interface GetArguments {
  accountId: Id;
  ids?: Id[] | null;
  properties?: readonly string[];
}

export interface BodyArguments {
  bodyProperties?: readonly string[];
  fetchTextBodyValues?: boolean;
  fetchHTMLBodyValues?: boolean;
  fetchAllBodyValues?: boolean;
  maxBodyValueBytes?: number;
}

export interface GetResult<T> {
  state: string;
  list: T[];
  notFound: Id[];
}

export interface SetArguments {
  accountId: Id;
  ifInState?: string;
  create?: Record<string, object>;
  update?: Record<Id, Patch>;
  destroy?: Id[];
}

export interface SetResult<T> {
  oldState: string | null;
  newState: string;
  created?: Record<string, Partial<T> & { id: Id }> | null;
  updated?: Record<Id, Partial<T> | null> | null;
  destroyed?: Id[] | null;
  notCreated?: Record<string, SetError> | null;
  notUpdated?: Record<Id, SetError> | null;
  notDestroyed?: Record<Id, SetError> | null;
}

export interface ChangesArguments {
  accountId: Id;
  sinceState: string;
  maxChanges?: number;
}

export interface ChangesResult {
  newState: string;
  hasMoreChanges: boolean;
  created: Id[];
  updated: Id[];
  destroyed: Id[];
}

export interface EmailQuery {
  accountId: Id;
  filter?: Filter | null;
  sort?: Comparator[];
  collapseThreads?: boolean;
  calculateTotal?: boolean;
}

export interface QueryResult {
  queryState: string;
  position: number;
  ids: Id[];
  total?: number;
}

export interface QueryChangesResult {
  newQueryState: string;
  removed: Id[];
  added: { id: Id; index: number }[];
  total?: number;
}

/** The arguments and the result of each method. The module that alone uses a method adds it by declaration merging. */
export interface Methods {
  "Mailbox/get": [GetArguments, GetResult<Mailbox>];
  "Mailbox/changes": [ChangesArguments, ChangesResult];
  "Mailbox/set": [SetArguments & { onDestroyRemoveEmails?: boolean }, SetResult<Mailbox>];
  "Thread/get": [GetArguments, GetResult<Thread>];
  "Thread/changes": [ChangesArguments, ChangesResult];
  /** The objects have only the properties that were asked for. */
  "Email/get": [GetArguments & BodyArguments, GetResult<Email & EmailBody>];
  "Email/changes": [ChangesArguments, ChangesResult];
  "Email/set": [SetArguments, SetResult<Email & EmailBody>];
  "Email/query": [EmailQuery & { position?: number; anchor?: Id; anchorOffset?: number; limit?: number }, QueryResult];
  "Email/queryChanges": [EmailQuery & { sinceQueryState: string; maxChanges?: number }, QueryChangesResult];
  "SearchSnippet/get": [{ accountId: Id; filter: Filter; emailIds?: Id[] }, { list: Snippet[] }];
  "Explanation/get": [GetArguments, { list: Explanation[] }];
  "Quota/get": [GetArguments, GetResult<Quota>];
}
