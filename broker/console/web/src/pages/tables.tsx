import type { ComponentChildren as Children } from "preact";
import { useMemo } from "preact/hooks";
import { get, url } from "../api/client";
import { EVERY_MS, useApi, useResource } from "../api/hooks";
import type { Entry, Range, TableSummary, WatchEvent, WatchEvents } from "../api/table-types";
import { Search, useSettled } from "../components/controls";
import { Badge, Card, Facts, Heading, Loaded, Notice } from "../components/layout";
import { BodyPreview } from "../components/message-list";
import { CursorPager, column, cursor, figure, PAGE_SIZE, Table } from "../components/table";
import { bytes, count, dateTime, instant, visible } from "../format";
import { t } from "../i18n/text";
import { lastAddress } from "../place";
import { currentRoute, href, type Query } from "../route";
import { Body } from "./message";
import { CreateTable, KeyActions, TableActions } from "./table-actions";

const SHOWN_CHANGES = 50;

/** This is shorter than the page's request timeout. */
const WAIT_SECONDS = 4;

/** Paginates a list whose cursor is a name.  */
function Pages<T>({ path, query, children }: { path: string; query?: Query; children: (items: T[]) => Children }) {
  const page = useApi<Range<T>>(path, { ...query, after: cursor(), limit: PAGE_SIZE }, EVERY_MS.lists);

  return (
    <>
      <Loaded from={page}>{({ items }) => children(items)}</Loaded>
      <CursorPager next={page.response?.data.next} loading={page.loading} />
    </>
  );
}

export function TablesPage() {
  return (
    <>
      <Heading title={t("Tables")}>
        <CreateTable />
      </Heading>
      <Card>
        <Pages<TableSummary> path="tables">
          {(tables) => (
            <Table<TableSummary>
              label={t("Tables")}
              rows={tables}
              id={({ ring, name }) => `${ring} ${name}`}
              empty="There are no tables. A table keeps the last value of each key."
              columns={[
                column("Table", ({ name }) => <a href={href(["tables", name])}>{name}</a>),
                column("Ring", ({ ring }) => ring),
                figure("Number of keys", (table) => count(table.keys)),
                figure("Size", (table) => bytes(table.bytes)),
                figure("Latest version", ({ revision }) => revision),
              ]}
            />
          )}
        </Pages>
      </Card>
    </>
  );
}

export function TablePage({ name }: { name: string }) {
  const { key } = currentRoute().query;
  return key ? <KeyPage table={name} name={key} /> : <Contents table={name} />;
}

function Contents({ table }: { table: string }) {
  const summary = useApi<TableSummary>("table", { name: table }, EVERY_MS.lists);
  const prefix = useSettled(currentRoute().query.prefix ?? "");
  return (
    <>
      <Heading title={table} parent={["Tables", ["tables"]]} subject={summary}>
        <TableActions table={table} />
      </Heading>
      <Loaded from={summary}>
        {(its) => (
          <>
            <Facts
              large
              items={[
                [t("Ring"), its.ring],
                [t("Number of keys"), count(its.keys)],
                [t("Size"), bytes(its.bytes)],
                [t("Latest version"), its.revision],
              ]}
            />
            <Card title={t("Keys and values")} aside={<Search name="prefix" label="Keys that begin with" />}>
              <Keys key={prefix} table={table} prefix={prefix} />
            </Card>
            <Card title={t("Live changes")}>
              <Changes table={table} prefix={prefix} />
            </Card>
          </>
        )}
      </Loaded>
    </>
  );
}

const KeyLink = ({ table, name }: { table: string; name: string }) => (
  <a class="clipped" href={href(["tables", table], { key: name })}>
    {visible(name)}
  </a>
);

function Keys({ table, prefix }: { table: string; prefix: string }) {
  return (
    <Pages<Entry> path="table/keys" query={{ table, prefix, preview: true }}>
      {(entries) => (
        <Table<Entry>
          label={t("Keys and values")}
          rows={entries}
          id={({ key }) => key}
          columns={[
            column("Key", ({ key }) => <KeyLink table={table} name={key} />),
            column("Value", ({ value }) => <BodyPreview body={value} />),
            figure("Size", ({ value }) => bytes(value.bytes)),
            figure("Version", ({ version }) => version),
            figure("Written", ({ writtenAt }) => dateTime(writtenAt)),
            figure("Expires", ({ expiresAt }) => (expiresAt === null ? "–" : dateTime(expiresAt))),
          ]}
        />
      )}
    </Pages>
  );
}

interface Seen {
  /** Newest first. */
  changes: (WatchEvent & { entry: Entry })[];
  /** The reason why the watch restarted. */
  gap: string | null;
}

/** Each call resumes where the last response ended. */
function watch(table: string, prefix: string) {
  let cursor: string | undefined;
  let seen: Seen = { changes: [], gap: null };
  return async (signal: AbortSignal) => {
    const query = { table, prefix, cursor, image: "false", preview: true, waitSeconds: WAIT_SECONDS };
    const response = await get<WatchEvents>(url("table/watch", query), signal);
    cursor = response.data.cursor;
    for (const { entry, ...event } of response.data.events) {
      if (event.kind === "begin") seen = { changes: [], gap: event.reason };
      if (entry) seen = { ...seen, changes: [{ ...event, entry }, ...seen.changes].slice(0, SHOWN_CHANGES) };
    }
    return { ...response, data: seen };
  };
}

function Changes({ table, prefix }: { table: string; prefix: string }) {
  const seen = useResource(
    useMemo(() => watch(table, prefix), [table, prefix]),
    EVERY_MS.statistics,
  );
  return (
    <Loaded from={seen}>
      {({ changes, gap }) => (
        <>
          {gap && (
            <Notice tone="warn" role="status">
              {t("Changes were missed, so this list has restarted: {reason}", { reason: gap })}
            </Notice>
          )}
          <Table<Seen["changes"][number]>
            label={t("Live changes")}
            rows={changes}
            id={({ version }) => version}
            empty="Waiting for changes…"
            columns={[
              column("Key", ({ entry }) => <KeyLink table={table} name={entry.key} />),
              column("Value", ({ kind, entry }) =>
                kind === "delete" ? (
                  <Badge tone="warn">{t("Deleted or expired")}</Badge>
                ) : (
                  <BodyPreview body={entry.value} />
                ),
              ),
              figure("Version", ({ version }) => version),
              figure("Time", ({ entry }) => instant(entry.writtenAt)),
            ]}
          />
        </>
      )}
    </Loaded>
  );
}

function KeyPage({ table, name }: { table: string; name: string }) {
  const entry = useApi<Entry>("table/key", { table, key: name }, EVERY_MS.lists);
  return (
    <>
      <Heading title={table} parent={["Tables", ["tables"]]}>
        <a class="button" href={lastAddress(["tables", table])}>
          {t("All keys")}
        </a>
        {entry.response && <KeyActions table={table} entry={entry.response.data} />}
      </Heading>
      <Loaded from={entry}>
        {({ key, version, writtenAt, expiresAt, value }) => (
          <>
            <Card>
              <Facts
                items={[
                  [t("Key"), visible(key)],
                  [t("Version"), version],
                  [t("Written"), instant(writtenAt)],
                  [t("Expires"), expiresAt === null ? t("never") : instant(expiresAt)],
                ]}
              />
            </Card>
            <Body key={version} title="Value" file={`${table}-${version}`} body={value} />
          </>
        )}
      </Loaded>
    </>
  );
}
