// What can be done to some conversations of a list. The toolbars, their menus and the keyboard all offer these.
import { t } from "../../core/texts";
import { ask } from "../../ui/dialog";
import * as actions from "../actions";
import type { EmailState, Id, Mailbox, Rights, Role } from "../jmap/types";
import type { MailAccount } from "../store/account";
import { allAccounts } from "../store/accounts";
import { isUnread } from "../store/folders";
import type { MailList } from "../store/list";
import type { MailIconName } from "../ui/icons";
import { withLater } from "./on_demand";
import { countOf, knownRows, type Selection, targetsOf } from "./selection";

const NAMES = ["archive", "trash", "read", "snooze", "move", "label", "flag", "junk"] as const;
export type CommandName = (typeof NAMES)[number];

export interface Command {
  name: CommandName;
  icon: MailIconName;
  label: string;
  run: () => void;
}

type Pick = (thread: EmailState[]) => EmailState[];

/** A move whose folder is still to be chosen. */
export interface Moving {
  accepts: (account: MailAccount, folder: Mailbox) => boolean;
  run: (account: MailAccount, folder: Mailbox) => void;
}

/**
 * Some conversations of a list. `onDone` is told when a command has been given for them. A command that asks first
 * takes its Emails before it asks, so it leaves out what arrives meanwhile.
 */
export class Conversations {
  constructor(
    private readonly list: MailList,
    private readonly selection: Selection,
    private readonly onDone: (name: CommandName) => void = () => undefined,
  ) {}

  get count(): number {
    return countOf(this.selection, this.list);
  }

  get areMessages(): boolean {
    return !!this.list.spec.isUnthreaded;
  }

  /** Undefined if the user lacks the right. */
  find(name: CommandName): Command | undefined {
    return (this.count > 0 && this[name]()) || undefined;
  }

  /** Those that the user has the rights for. */
  commands(): Command[] {
    return NAMES.flatMap((name) => this.find(name) ?? []);
  }

  moving(): Moving {
    const { account } = this.list;
    const emails = this.targets(this.received);
    return {
      accepts: (to, folder) => folder.role !== "drafts" && this.mayMoveTo(to, folder),
      run: (to, folder) => {
        if (to === account) actions.moveTo(account, emails, folder.id, this.origin);
        else actions.moveToAccount(account, emails, to, folder);
        this.onDone("move");
      },
    };
  }

  setRead(isRead: boolean): void {
    const pick: Pick = (thread) =>
      isRead ? thread.filter(this.list.shows).filter(isUnread) : this.listed(thread).slice(-1);
    actions.setRead(this.list.account, this.targets(pick), isRead);
    this.onDone("read");
  }

  private archive(): Command | false {
    const run = () => actions.archive(this.list.account, this.targets(this.received), this.origin);
    return (
      this.mayMoveToRole("archive") &&
      this.role !== "drafts" &&
      this.command("archive", "archive", t("mail.archive"), run)
    );
  }

  private trash(): Command | false {
    const { account, spec } = this.list;
    const from = spec.mailboxId;
    if (this.mayMoveToRole("trash"))
      return this.command("trash", "trash", t("mail.delete"), () =>
        actions.trash(account, this.targets(this.listed), from),
      );
    if (!from || !this.may("mayRemoveItems")) return false;
    const label = t("mail.erase");
    const run = () => {
      const emails = this.targets(this.listed);
      const erase = () => {
        actions.erase(account, emails, from);
        return Promise.resolve(this.onDone("trash"));
      };
      const text = t(spec.isUnthreaded ? "mail.erase_messages_text" : "mail.erase_text", { count: this.count });
      ask({ title: t("mail.erase_title"), text, submit: label, isDangerous: true, run: erase });
    };
    return { name: "trash", icon: "trash", label, run };
  }

  private read(): Command | false {
    const isRead = this.known(this.shown).some(isUnread);
    const label = t(isRead ? "mail.mark_read" : "mail.mark_unread");
    return (
      this.may("maySetSeen") && {
        name: "read",
        icon: isRead ? "opened" : "mail",
        label,
        run: () => this.setRead(isRead),
      }
    );
  }

  private snooze(): Command | false {
    const { account } = this.list;
    const run = () => {
      const emails = this.targets(this.received);
      withLater((later) =>
        later.askForSnoozeTime((time) => {
          actions.snooze(account, emails, time, this.origin);
          this.onDone("snooze");
        }),
      );
    };
    const isPossible = account.isOwn && !["drafts", "trash", "junk"].includes(this.role ?? "");
    return isPossible && { name: "snooze", icon: "clock", label: t("mail.snooze"), run };
  }

  private move(): Command | false {
    const run = () => {
      const { accepts, run } = this.moving();
      withLater((later) => later.askForFolder(t("mail.move"), this.list.account, accepts, run, { mayCreate: true }));
    };
    const hasChoice = allAccounts().some((to) => to.mailboxes().some((folder) => this.mayMoveTo(to, folder)));
    return hasChoice && { name: "move", icon: "move", label: t("mail.move"), run };
  }

  private label(): Command | false {
    const { account } = this.list;
    const isLabel = (folder: Mailbox) => this.takesMail(folder) && (!folder.role || folder.role === "inbox");
    const run = () => {
      const emails = this.targets(this.listed);
      withLater((later) =>
        later.askForLabels(account, isLabel, this.known(this.listed), (labels) => {
          actions.label(account, emails, labels);
          this.onDone("label");
        }),
      );
    };
    const hasLabels = account.mailboxes().some((folder) => !folder.role && isLabel(folder));
    return (hasLabels || account.isOwn) && { name: "label", icon: "label", label: t("mail.label"), run };
  }

  private flag(): Command | false {
    const hasFlag = ({ keywords }: EmailState) => keywords.$flagged === true;
    const isFlagged = !knownRows(this.list, this.selection).every((thread) => this.shown(thread).some(hasFlag));
    const pick: Pick = (thread) => (isFlagged ? this.listed(thread).slice(-1) : this.shown(thread).filter(hasFlag));
    const run = () => actions.setFlagged(this.list.account, this.targets(pick), isFlagged);
    return this.may("maySetKeywords") && this.command("flag", "flag", t(isFlagged ? "mail.flag" : "mail.unflag"), run);
  }

  private junk(): Command | false {
    const isJunk = this.role === "junk";
    const run = () => (isJunk ? actions.notJunk : actions.reportJunk)(this.list.account, this.targets(this.received));
    const isPossible = this.mayMoveToRole(isJunk ? "inbox" : "junk") && this.role !== "drafts" && this.role !== "sent";
    return (
      isPossible &&
      this.command("junk", isJunk ? "inbox" : "block", t(isJunk ? "mail.not_junk" : "mail.report_junk"), run)
    );
  }

  private command(name: CommandName, icon: MailIconName, label: string, act: () => void): Command {
    const run = () => {
      act();
      this.onDone(name);
    };
    return { name, icon, label, run };
  }

  private get role(): Role | null | undefined {
    return this.list.account.mailbox(this.list.spec.mailboxId)?.role;
  }

  /** The mailbox that a move takes Emails out of. */
  private get origin(): Id | undefined {
    return this.list.spec.mailboxId ?? this.list.account.withRole("inbox")?.id;
  }

  private readonly shown: Pick = (thread) => thread.filter(this.list.shows);
  private readonly listed: Pick = (thread) => thread.filter(this.list.contains);

  /** Filing a search result leaves the user's own replies in Sent and Drafts. */
  private readonly received: Pick = (thread) => {
    const { account, spec } = this.list;
    const isOwn = (id: Id) => ["sent", "drafts"].includes(account.mailbox(id)?.role ?? "");
    const others = spec.mailboxId
      ? []
      : this.listed(thread).filter((email) => !Object.keys(email.mailboxIds).every(isOwn));
    return others.length > 0 ? others : this.listed(thread);
  };

  private known(pick: Pick): EmailState[] {
    return knownRows(this.list, this.selection).flatMap(pick);
  }

  private targets(pick: Pick) {
    return targetsOf(this.list, this.selection, pick);
  }

  private may(right: keyof Rights): boolean {
    const { account, spec } = this.list;
    if (account.isOwn) return true;
    const ids = spec.mailboxId
      ? [spec.mailboxId]
      : this.known(this.listed).flatMap((email) => Object.keys(email.mailboxIds));
    return ids.every((id) => account.mailbox(id)?.myRights[right]);
  }

  private takesMail({ myRights, role }: Mailbox): boolean {
    return myRights.mayAddItems && role !== "snoozed";
  }

  private mayMoveTo(to: MailAccount, folder: Mailbox): boolean {
    const isHere = to === this.list.account && folder.id === this.list.spec.mailboxId;
    return !isHere && this.takesMail(folder) && this.may("mayRemoveItems");
  }

  private mayMoveToRole(role: Role): boolean {
    const { account } = this.list;
    const folder = account.withRole(role);
    return folder ? this.mayMoveTo(account, folder) : account.isOwn;
  }
}
