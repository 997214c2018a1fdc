// Tables. On a narrow screen each row becomes a block, with the titles of the columns as labels.
import type { ComponentChildren } from "preact";
import type { Paging } from "../core/loading";
import { t } from "../core/texts";
import { Notice } from "./layout";
import { Empty, Loaded } from "./states";

/** The first column names the row. "short" and "number" ones never wrap, and "address" ones only if they must. */
export type Column<Row> = [
  title: string,
  cell: (row: Row, index: number) => ComponentChildren,
  kind?: "short" | "number" | "address",
  /** Its name for `Sorting`, if the rows can be sorted by it. */
  order?: string,
];

interface Sorting {
  by: string;
  isDescending: boolean;
  choose: (order: string) => void;
}

interface TableProps<Row> {
  columns: Column<Row>[];
  /** Says what to do when there are no rows. */
  empty: string;
  sorting?: Sorting;
  actions?: (row: Row, index: number) => ComponentChildren;
}

function Title<Row>({ column: [title, , kind, order], sorting }: { column: Column<Row>; sorting?: Sorting }) {
  if (!order || !sorting)
    return (
      <th scope="col" class={kind}>
        {title}
      </th>
    );
  const direction = sorting.isDescending ? "descending" : "ascending";
  return (
    <th scope="col" class={kind} aria-sort={sorting.by === order ? direction : undefined}>
      <button class="only-wide" onClick={() => sorting.choose(order)}>
        {title}
      </button>
      <span class="only-narrow">{title}</span>
    </th>
  );
}

export function Table<Row>({ rows, columns, empty, sorting, actions }: TableProps<Row> & { rows: Row[] }) {
  if (rows.length === 0) return <Empty text={empty} />;
  return (
    <table class="data-table">
      <thead>
        <tr>
          {columns.map((column) => (
            <Title key={column[0]} column={column} sorting={sorting} />
          ))}
          {actions && (
            <th scope="col">
              <span class="unseen">{t("common.actions")}</span>
            </th>
          )}
        </tr>
      </thead>
      <tbody>
        {rows.map((row, index) => (
          <tr key={index}>
            {columns.map(([title, cell, kind]) => (
              <td key={title} class={kind} data-label={title}>
                {kind === "address" ? <div>{cell(row, index)}</div> : cell(row, index)}
              </td>
            ))}
            {actions && (
              <td class="row-actions">
                <div class="actions">{actions(row, index)}</div>
              </td>
            )}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

export function Pager({ paging }: { paging: Paging<unknown> }) {
  if (!paging.previous && !paging.next) return null;
  return (
    <div class="actions pager">
      <button aria-disabled={!paging.previous} onClick={paging.previous}>
        {t("common.previous")}
      </button>
      <span class="muted">{t("common.page", { number: paging.number })}</span>
      <button aria-disabled={!paging.next} onClick={paging.next}>
        {t("common.next")}
      </button>
    </div>
  );
}

/** `isSearched`: an empty table means that nothing matches. */
export function PagedTable<Row>({
  paging,
  isSearched,
  empty,
  ...table
}: TableProps<Row> & { paging: Paging<Row>; isSearched?: boolean }) {
  let why = isSearched ? t("common.no_match") : empty;
  if (paging.previous) why = t("common.no_more");
  return (
    <>
      {paging.isIncomplete && <Notice tone="warning">{t("common.incomplete")}</Notice>}
      <Loaded from={paging}>{(rows) => <Table rows={rows} empty={why} {...table} />}</Loaded>
      <Pager paging={paging} />
    </>
  );
}
