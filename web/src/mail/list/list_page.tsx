// A folder or a search: its list, and the pane beside it.
import { useLayoutEffect } from "preact/hooks";
import { useChoice } from "../../core/choices";
import { formatNumber } from "../../core/format";
import { t } from "../../core/texts";
import { listWidth, readingPane } from "../choices";
import type { Id } from "../jmap/types";
import type { Place } from "../place";
import { FoundElsewhere } from "../read/on_demand";
import { folderMenu } from "../shell/folder_menu";
import { findAccount } from "../store/accounts";
import type { MailList } from "../store/list";
import { Divider } from "../ui/divider";
import { Menu } from "../ui/menu";
import { Blank, Problem, Waiting } from "../ui/states";
import { useIsNarrow } from "../ui/width";
import { type Controller, useController } from "./controller";
import { useListShortcuts } from "./list_shortcuts";
import { Pane } from "./pane";
import { ListRows } from "./rows";
import { everything, NOTHING } from "./selection";
import type { Source } from "./source";
import { CommandButtons } from "./toolbar";

function ListHeading({ controller, source }: { controller: Controller; source: Source }) {
  const { list, selectedCount, selected, setSelection } = controller;
  const { account } = list;
  const { total = 0 } = list.view();
  const { folder, title } = source;
  const count = folder
    ? folder.unreadEmails > 0 && t("mail.unread_count", { count: folder.unreadEmails })
    : total > 0 && formatNumber(total);
  return (
    <div class="toolbar">
      <label class="checkbox">
        <input
          type="checkbox"
          aria-label={t("mail.select_all")}
          disabled={total === 0}
          checked={selectedCount > 0}
          indeterminate={selectedCount > 0 && selectedCount < total}
          onChange={() => setSelection(selectedCount > 0 ? NOTHING : everything(list))}
        />
      </label>
      <p class="title" role="status">
        <strong>{selectedCount > 0 ? t("mail.selected", { count: selectedCount }) : title}</strong>{" "}
        {selectedCount === 0 && (
          <span class="muted small">{[!account.isOwn && account.name, count].filter(Boolean).join(" · ")}</span>
        )}
      </p>
      {selectedCount > 0 && <CommandButtons commands={selected.commands()} buttonCount={3} />}
      {selectedCount === 0 && folder && <Menu label={t("mail.folder_actions")} items={folderMenu(list, folder)} />}
    </div>
  );
}

function ListState({ list, source }: { list: MailList; source: Source }) {
  const error = list.error ?? list.account.error;
  const { total } = list.view();
  if (error !== undefined) return <Problem text={t("mail.list_failed")} error={error} retry={() => list.retry()} />;
  if (total === undefined) return <Waiting />;
  if (total > 0) return null;
  if (!source.folder)
    return (
      <Blank
        icon="search"
        text={t("mail.no_results")}
        hint={list.spec.hiddenMailboxIds.length > 0 && !list.spec.mailboxId ? t("mail.no_results_hint") : undefined}
      />
    );
  return source.folder.role === "inbox" ? (
    <Blank icon="inbox" text={t("mail.inbox_empty")} />
  ) : (
    <Blank icon="folder" text={t("mail.folder_empty")} />
  );
}

function ListWithPane({ list, source, openId }: { list: MailList; source: Source; openId?: Id }) {
  const controller = useController(list, openId);
  useListShortcuts(controller);
  useLayoutEffect(() => list.account.show(list, openId), [list, openId]);
  useLayoutEffect(() => () => list.account.show(undefined), [list]);
  return (
    <>
      <div class="mail-list">
        <ListHeading controller={controller} source={source} />
        <ListState list={list} source={source} />
        <ListRows controller={controller}>
          {source.words && list.account.isOwn && <FoundElsewhere text={source.words} />}
        </ListRows>
        <Divider choice={listWidth} label={t("mail.list_width")} />
      </div>
      <Pane controller={controller} />
    </>
  );
}

export function ListPage({ at, source }: { at: Place; source: Source }) {
  const account = findAccount(at.accountId);
  const list = source.spec && account?.list(source.spec);
  useLayoutEffect(() => account?.wake(), [account]);
  const hasPane = useChoice(readingPane) !== "off";
  const isSingle = useIsNarrow() || !hasPane;
  return (
    <div class={`mail-columns ${isSingle ? "single" : ""} ${at.threadId && list ? "reading" : ""}`}>
      {list ? (
        <ListWithPane key={account?.id + JSON.stringify(list.spec)} list={list} source={source} openId={at.threadId} />
      ) : (
        <div class="mail-list">
          {source.problem ? (
            <Blank icon={at.search ? "search" : "folder"} text={source.problem} />
          ) : account?.error !== undefined ? (
            <Problem text={t("mail.list_failed")} error={account.error} retry={() => account.sync()} />
          ) : (
            <Waiting />
          )}
        </div>
      )}
    </div>
  );
}
