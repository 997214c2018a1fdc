// What stands above a list: its name or the actions for its selection, its filter, its order and its menus.
import { useLayoutEffect, useRef } from "preact/hooks";
import type { Choice } from "../../core/choices";
import { formatNumber } from "../../core/format";
import { t } from "../../core/texts";
import { conversations, density, folderOrders, readingPane } from "../choices";
import { chooseFor } from "../folder_choices";
import { goToList, place, searchFor } from "../place";
import { askToEmpty, folderMenu, mayEmpty } from "../shell/folder_menu";
import type { MailList } from "../store/list";
import { MailIcon } from "../ui/icons";
import { Menu, type MenuItem, type MenuItems } from "../ui/menu";
import { steady } from "../ui/steady";
import { useIsNarrow } from "../ui/width";
import { arrange, type Order, ORDERS } from "./arrangement";
import type { Controller } from "./controller";
import { everything, NOTHING } from "./selection";
import { LARGE_SEARCH, type Source } from "./source";
import { CommandButtons } from "./toolbar";

function alternatives<Value extends string>(choice: Choice<Value>, group: string, labels: Record<Value, string>) {
  return (choice.values ?? []).map<MenuItem>((value, index) => ({
    label: labels[value],
    group: index === 0 ? group : undefined,
    isChosen: value === choice.value,
    run: () => {
      if (choice.name === conversations.name) goToList();
      choice.set(value);
    },
  }));
}

function ViewMenu() {
  const isNarrow = useIsNarrow();
  const items = [
    ...alternatives(density, t("mail.view.rows"), {
      comfortable: t("mail.view.comfortable"),
      compact: t("mail.view.compact"),
    }),
    ...alternatives(conversations, t("mail.conversations"), {
      on: t("mail.view.grouped"),
      off: t("mail.view.ungrouped"),
    }),
    ...(isNarrow
      ? []
      : alternatives(readingPane, t("mail.view.pane"), {
          right: t("mail.view.pane_right"),
          off: t("mail.view.pane_off"),
        })),
  ];
  return <Menu icon="columns" label={t("mail.view.menu")} hasText items={items} />;
}

/** Another filter or order is another list, with new buttons. This is the index of the one that had the focus. */
let pressedIndex: number | undefined;

/** Terms that a button adds to a search, or takes out of it. */
const SEARCH_TERMS = [
  ["has:attachment", "mail.has_attachment"],
  ["after:30d", "mail.filter_recent"],
  ["in:anywhere", "mail.filter_anywhere"],
] as const;
const FIRST_TERM_INDEX = 3;

function SearchTerms() {
  const words = (place.value.search ?? "").split(" ");
  const toggle = (term: string, index: number) => {
    pressedIndex = FIRST_TERM_INDEX + index;
    searchFor((words.includes(term) ? words.filter((one) => one !== term) : [...words, term]).join(" "));
  };
  return (
    <div class="terms">
      {SEARCH_TERMS.map(([term, label], index) => (
        <button key={term} aria-pressed={words.includes(term)} onClick={() => toggle(term, index)}>
          {t(label)}
        </button>
      ))}
    </div>
  );
}

function Filters({ list, source: { folder, order = "newest" } }: { list: MailList; source: Source }) {
  const element = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    element.current?.querySelectorAll("button")[pressedIndex ?? -1]?.focus();
    pressedIndex = undefined;
  }, []);
  const filter = (isUnreadOnly: boolean, label: string) => {
    const isOn = isUnreadOnly === !!list.spec.isUnreadOnly;
    const press = () => {
      pressedIndex = Number(isUnreadOnly);
      arrange({ isUnreadOnly });
    };
    return (
      <button aria-pressed={isOn} onClick={isOn ? undefined : press}>
        {label}
      </button>
    );
  };
  const sortBy = (chosen: Order) => {
    if (chosen !== order) pressedIndex = 2;
    if (folder) chooseFor(folderOrders, list.account.id, folder.id, chosen === "newest" ? undefined : chosen);
    else arrange({ searchOrder: chosen });
  };
  const unwanted = folder?.role === "sent" || folder?.role === "drafts" ? "sender" : "recipient";
  const items: MenuItems = [
    ...ORDERS.filter((one) => one !== unwanted).map((one) => ({
      label: t(`mail.order.${one}`),
      group: one === "newest" ? t("mail.sort") : undefined,
      isChosen: one === order,
      run: () => sortBy(one),
    })),
    { icon: "search", group: "", label: t("mail.find_large"), run: () => searchFor(LARGE_SEARCH) },
  ];
  return (
    <div ref={element} class="mail-filters">
      {filter(false, t("mail.filter_all"))}
      {filter(true, t("mail.filter_unread"))}
      <Menu icon="sort" label={t(`mail.order.${order}`)} hasText items={items} />
      {!folder && <SearchTerms />}
    </div>
  );
}

export function ListHeading({ controller, source }: { controller: Controller; source: Source }) {
  const { list, selectedCount, selected, setSelection } = controller;
  const { account } = list;
  const { total = 0 } = list.view();
  const { folder, title } = source;
  const count = folder
    ? folder.unreadEmails > 0 && t("mail.unread_count", { count: folder.unreadEmails })
    : total > 0 && formatNumber(total);
  const hasRoom = !useIsNarrow() && readingPane.value === "off";
  const viewMenu = steady(() => <ViewMenu />, []);
  const filters = steady(
    () => <Filters list={list} source={source} />,
    [list, source.order, folder?.role, place.value.search],
  );
  return (
    <>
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
        {selectedCount > 0 && (
          <CommandButtons commands={selected.commands()} buttonCount={hasRoom ? 5 : 3} textCount={hasRoom ? 5 : 0} />
        )}
        {selectedCount === 0 && viewMenu}
        {selectedCount === 0 && folder && (
          <Menu label={t("mail.folder_actions")} items={folderMenu(account, folder, list)} />
        )}
      </div>
      {filters}
      {(folder?.role === "trash" || folder?.role === "junk") && mayEmpty(folder) && (
        <button class="mail-emptying" onClick={() => askToEmpty(account, folder, list)}>
          <MailIcon name="trash" />
          {t(folder.role === "trash" ? "mail.empty_trash" : "mail.empty_junk")}
        </button>
      )}
    </>
  );
}
