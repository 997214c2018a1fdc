// The mailboxes of one account, as the server last told them.
import type { Batch } from "../jmap/client";
import type { EmailState, Id, Mailbox, Role } from "../jmap/types";
import type { Receiver } from "./email_cache";

const PROPERTIES = ["name", "parentId", "role", "sortOrder", "totalEmails", "unreadEmails", "myRights"];
const ROLE_ORDER: (Role | null)[] = [
  "inbox",
  "important",
  "snoozed",
  "archive",
  "drafts",
  "sent",
  "junk",
  "trash",
  null,
];

export interface Folder extends Mailbox {
  depth: number;
  hasChildren: boolean;
}

/** localeCompare() with options would make one at each call. */
const collator = new Intl.Collator(undefined, { numeric: true });

const compare = (a: Mailbox, b: Mailbox) =>
  ROLE_ORDER.indexOf(a.role) - ROLE_ORDER.indexOf(b.role) ||
  a.sortOrder - b.sortOrder ||
  collator.compare(a.name, b.name);

/** RFC 8621 §2: a draft is never unread. */
export const isUnread = ({ keywords }: EmailState) => !keywords.$seen && !keywords.$draft;

export class Folders {
  private all = new Map<Id, Mailbox>();
  state?: string;
  isLoaded = false;

  constructor(private readonly accountId: Id) {}

  /** Each before its children, with the counts that they have once the `pending` Emails are as `shown`. */
  tree(pending: EmailState[], shown: (email: EmailState) => EmailState | undefined): Map<Id, Folder> {
    const children = new Map<Id | null, Mailbox[]>();
    for (const mailbox of [...this.all.values()].sort(compare)) {
      const parentId = mailbox.parentId && this.all.has(mailbox.parentId) ? mailbox.parentId : null;
      if (!children.get(parentId)?.push(mailbox)) children.set(parentId, [mailbox]);
    }
    const tree = new Map<Id, Folder>();
    const visit = (parentId: Id | null, depth: number) => {
      for (const mailbox of children.get(parentId) ?? []) {
        tree.set(mailbox.id, { ...mailbox, depth, hasChildren: children.has(mailbox.id) });
        visit(mailbox.id, depth + 1);
      }
    };
    visit(null, 0);
    const count = (email: EmailState | undefined, step: number) => {
      for (const id in email?.mailboxIds) {
        const folder = tree.get(id);
        if (folder) folder.totalEmails += step;
        if (folder && isUnread(email)) folder.unreadEmails += step;
      }
    };
    for (const email of pending) {
      count(email, -1);
      count(shown(email), 1);
    }
    return tree;
  }

  addChanges(batch: Batch): Receiver {
    const { accountId, state: sinceState } = this;
    if (sinceState === undefined) {
      const get = batch.add("Mailbox/get", { accountId, ids: null, properties: PROPERTIES });
      return () => {
        this.all = new Map(get.result.list.map((mailbox) => [mailbox.id, mailbox]));
        this.state = get.result.state;
        this.isLoaded = true;
      };
    }
    const changes = batch.add("Mailbox/changes", { accountId, sinceState, maxChanges: 500 });
    const gets = ["/created", "/updated"].map((path) =>
      batch.add("Mailbox/get", { accountId, "#ids": changes.ref(path), properties: PROPERTIES }),
    );
    return () => {
      if (changes.error?.type === "cannotCalculateChanges" || changes.result.hasMoreChanges) {
        this.state = undefined;
        return;
      }
      for (const mailbox of gets.flatMap((get) => get.result.list)) this.all.set(mailbox.id, mailbox);
      for (const id of changes.result.destroyed) this.all.delete(id);
      this.state = changes.result.newState;
    };
  }
}
