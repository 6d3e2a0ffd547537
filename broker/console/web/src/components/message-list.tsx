import type { ComponentChildren } from "preact";
import { type Resource, useApi } from "../api/hooks";
import type { Message, Messages } from "../api/types";
import { bytes, dateTime, instant } from "../format";
import { type Phrase, t } from "../i18n/text";
import { currentRoute, href, type Query } from "../route";
import { Input } from "./controls";
import { Badge, Loaded, Notice } from "./layout";
import { type Column, CursorPager, column, cursor, figure, PAGE_SIZE, Table } from "./table";

export const messageKey = ({ ring, position }: Pick<Message, "ring" | "position">) => `${ring} / ${position}`;

export const BodyPreview = ({ body }: Pick<Message, "body">) =>
  body.text === null ? (
    <Badge tone="neutral">{t(body.compressed ? "Compressed" : "Binary")}</Badge>
  ) : (
    <code class="clipped">{body.text}</code>
  );

const COLUMNS: Column<Message>[] = [
  column("Stored", ({ topic, ring, position, storedAt }) => (
    <a class="unbroken" href={href(["messages", topic], { ring, position })}>
      {instant(storedAt)}
    </a>
  )),
  column("Queue", ({ ring, queue }) => (
    <span class="unbroken">
      {ring} / {queue}
    </span>
  )),
  figure("Offset", (message) => message.offset),
  column("Tag", ({ tag }) => <span class="clipped short">{tag}</span>),
  column("Keys", ({ keys }) => <span class="clipped short">{keys.join(" ")}</span>),
  column("Body", ({ body }) => <BodyPreview body={body} />),
  figure("Size", ({ body }) => bytes(body.bytes)),
];

const liteTopicOf = ({ properties }: Message) => properties.__LITE_TOPIC;
const LITE_TOPIC = column<Message>("Lite topic", (message) => <span class="breakable">{liteTopicOf(message)}</span>);

export function MessageTable({
  messages,
  empty,
  extra = [],
  omit = [],
}: {
  messages: Message[];
  empty?: Phrase;
  extra?: Column<Message>[];
  /** The titles of the columns that are hidden to make space for the additional ones. */
  omit?: Phrase[];
}) {
  return (
    <Table<Message>
      label={t("Messages")}
      rows={messages}
      id={messageKey}
      empty={empty}
      columns={[
        ...COLUMNS.filter(({ title }) => !omit.includes(title)),
        ...(messages.some(liteTopicOf) ? [LITE_TOPIC] : []),
        ...extra,
      ]}
    />
  );
}

/** Reads the page of a search that the address names. */
export const useMessages = (path: string, query: Query, everyMs: number) =>
  useApi<Messages>(path, { ...query, limit: PAGE_SIZE, cursor: cursor() }, everyMs);

interface Props {
  found: Resource<Messages>;
  /** Whether the search skips messages, so that a page can be short. */
  filtered?: boolean;
  children: (messages: Message[]) => ComponentChildren;
}

export function MessagePages({ found, filtered, children }: Props) {
  const { more = false, cursor: next = null, stoppedAt } = found.response?.data ?? {};
  return (
    <>
      <Loaded from={found}>{({ items }) => children(items)}</Loaded>
      {more && next === null && (
        <Notice tone="info">{t("There are more results. Choose a shorter time range.")}</Notice>
      )}
      {stoppedAt !== undefined && !found.loading && filtered && (
        <Notice tone="info" role="status">
          {t(
            "The search has stopped at the messages of {time}, because one request scans only a part of a topic. Press Next to continue.",
            { time: instant(stoppedAt) },
          )}
        </Notice>
      )}
      <CursorPager next={more ? next : null} loading={found.loading} />
    </>
  );
}

/** Fields for the parameters `from` and `to`. The address has them in milliseconds, so a link means the same in every time zone. */
export function TimeSpan() {
  const { from, to } = currentRoute().query;
  const local = (ms?: string) => ms && dateTime(ms).replace(" ", "T");
  return (
    <>
      <Input label="From" name="from" type="datetime-local" step={1} defaultValue={local(from)} />
      <Input label="Until" name="to" type="datetime-local" step={1} defaultValue={local(to)} />
    </>
  );
}

/** Parses the input of a {@link TimeSpan}. The span includes all of its last second. */
export const typedSpan = ({ from, to }: Record<string, string>) => ({
  from: from && Date.parse(from),
  to: to && Date.parse(to) + 999,
});
