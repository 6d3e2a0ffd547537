import { ArrowDown, ArrowUp, ChevronLeft, ChevronRight, ChevronsUpDown } from "lucide-preact";
import type { ComponentChildren as Children } from "preact";
import { useContext } from "preact/hooks";
import type { Page } from "../api/types";
import { count } from "../format";
import { type Phrase, t } from "../i18n/text";
import { changeFilter, changeQuery, currentRoute } from "../route";
import { Empty, LacksRingContext } from "./layout";

export const PAGE_SIZE = 50;

export interface Column<Row> {
  title: Phrase;
  cell: (row: Row) => Children;
  figure?: boolean;
  /** The value of the address's parameter `sort` that orders by this column. */
  sort?: string;
}

export const column = <Row,>(title: Phrase, cell: (row: Row) => Children, sort?: string): Column<Row> => ({
  title,
  cell,
  sort,
});

export const figure = <Row,>(title: Phrase, cell: (row: Row) => Children, sort?: string): Column<Row> => ({
  title,
  cell,
  sort,
  figure: true,
});

interface Props<Row> {
  label: string;
  rows: Row[];
  id: (row: Row) => string;
  /** The first column is the row header. */
  columns: Column<Row>[];
  empty?: Phrase;
}

export function Table<Row>({ label, rows, id, columns, empty = "Nothing was found." }: Props<Row>) {
  const lacksRing = useContext(LacksRingContext);
  if (rows.length === 0) return <Empty>{t(lacksRing ? "Unknown until every ring responds." : empty)}</Empty>;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a wide table scrolls, which must work by keyboard
    <div class="table" tabIndex={0}>
      <table aria-label={label}>
        <thead>
          <tr>
            {columns.map((each) => (
              <Header key={each.title} {...each} />
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={id(row)}>
              {columns.map(({ title, cell, figure }, n) =>
                n === 0 ? (
                  <th key={title} scope="row" data-title={t(title)}>
                    {cell(row)}
                  </th>
                ) : (
                  <td key={title} class={figure ? "figure" : undefined} data-title={t(title)}>
                    {cell(row)}
                  </td>
                ),
              )}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Header<Row>({ title, figure, sort }: Column<Row>) {
  const { query } = currentRoute();
  const sorted = sort === (query.sort ?? "name");
  const descending = query.order === "desc";
  const [Arrow, direction] = descending ? ([ArrowDown, "descending"] as const) : ([ArrowUp, "ascending"] as const);
  const order = (sorted ? !descending : figure) ? "desc" : "asc";
  return (
    <th scope="col" class={figure ? "figure" : undefined} aria-sort={sorted ? direction : undefined}>
      {sort ? (
        <button type="button" onClick={() => changeFilter({ sort, order })}>
          {t(title)}
          {sorted ? <Arrow /> : <ChevronsUpDown />}
        </button>
      ) : (
        t(title)
      )}
    </th>
  );
}

/** Returns the request parameters for the page that the URL names in `parameter`. */
export const paging = (parameter = "offset") => ({ offset: currentRoute().query[parameter], limit: PAGE_SIZE });

export function PagedTable<Row>({
  page,
  parameter = "offset",
  ...table
}: Omit<Props<Row>, "rows"> & { page: Page<Row>; parameter?: string }) {
  const { items, offset, more, total, totalExact } = page;
  const range = { from: count(offset + 1), to: count(offset + items.length), total: count(total) };
  const turn = (rows: number) => () => changeQuery({ [parameter]: Math.max(0, offset + rows) || null });
  return (
    <>
      <Table rows={items} {...table} />
      <Pager back={offset > 0 && turn(-PAGE_SIZE)} on={more && turn(PAGE_SIZE)}>
        {items.length > 0 &&
          t(totalExact || total === null ? "{from}–{to} of {total}" : "{from}–{to} of at least {total}", range)}
      </Pager>
    </>
  );
}

/** The address keeps the cursors of this many earlier pages. From the earliest, Previous leads to the first page. */
const TRAIL = 10;

/** Returns the cursor of the page that the address names, for a list with a {@link CursorPager}. */
export const cursor = () => currentRoute().query.after;

/** Turns the pages of a list that continues at the cursor `next`. */
export function CursorPager({ next, loading }: { next?: string | null; loading: boolean }) {
  const { after, before } = currentRoute().query;
  const trail = new URLSearchParams(before).getAll("c");
  const turn = (cursors: string[]) =>
    changeQuery({
      after: cursors.at(-1),
      before: new URLSearchParams(cursors.slice(-1 - TRAIL, -1).map((each) => ["c", each])).toString(),
    });
  return (
    <Pager
      back={after !== undefined && (() => turn(trail))}
      on={next != null && (() => loading || turn([...trail, ...(after ? [after] : []), next]))}
    />
  );
}

function Pager({ back, on, children }: { back: false | (() => void); on: false | (() => void); children?: Children }) {
  if (!back && !on) return null;
  const from = (turn: false | (() => void)) => (event: { currentTarget: HTMLElement }) => {
    // The next page is read from its first row.
    const list = event.currentTarget.closest(".card");
    if (list && list.getBoundingClientRect().top < 0) list.scrollIntoView();
    if (turn) turn();
  };
  return (
    <div class="row end">
      <small role="status">{children}</small>
      <button type="button" disabled={!back} onClick={from(back)}>
        <ChevronLeft />
        {t("Previous")}
      </button>
      <button type="button" disabled={!on} onClick={from(on)}>
        {t("Next")}
        <ChevronRight />
      </button>
    </div>
  );
}
