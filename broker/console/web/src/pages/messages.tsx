import { useMemo, useState } from "preact/hooks";
import { get, url } from "../api/client";
import { EVERY_MS, ONCE, useResource, useRingNames } from "../api/hooks";
import type { Messages } from "../api/types";
import { FilterForm, Input, Select, TopicInput } from "../components/controls";
import { Card, Empty, Heading, Loaded, Notice } from "../components/layout";
import { MessagePages, MessageTable, TimeSpan, typedSpan, useMessages } from "../components/message-list";
import { type Phrase, t } from "../i18n/text";
import { currentRoute, filterId, href, type Query } from "../route";
import { AlsoWaiting } from "./waiting";

const TAIL_ROWS = 100;

interface Way {
  by: string;
  title: Phrase;
  needs: string[];
  takes: string[];
}

const WAYS: [Way, ...Way[]] = [
  { by: "time", title: "By time", needs: ["topic"], takes: ["from", "to", "tag", "text", "liteTopic", "order"] },
  { by: "key", title: "By key", needs: ["topic", "key"], takes: ["from", "to"] },
  { by: "id", title: "By id", needs: ["id"], takes: ["topic"] },
  { by: "position", title: "By position", needs: ["topic", "ring", "queue", "offset"], takes: [] },
  { by: "tail", title: "Live tail", needs: ["topic"], takes: [] },
];

export function MessagesPage() {
  const { query } = currentRoute();
  const way = WAYS.find(({ by }) => by === query.by) ?? WAYS[0];
  const sought = { id: query.id, key: query.key }[way.by];
  function parse(values: Record<string, string>) {
    const trimmed = Object.fromEntries(Object.entries(values).map(([name, value]) => [name, value.trim()]));
    return { ...trimmed, text: values.text, ...typedSpan(values) };
  }
  return (
    <>
      <Heading title={t("Messages")} />
      <nav class="tabs" aria-label={t("Find messages")}>
        {WAYS.map(({ by, title }) => (
          <a
            key={by}
            href={href(["messages"], { by, topic: query.topic })}
            aria-current={by === way.by ? "page" : undefined}
          >
            {t(title)}
          </a>
        ))}
      </nav>
      <Card>
        <FilterForm parse={parse}>
          <TopicInput initial={query.topic} required={way.needs.includes("topic")} />
          {way.by === "id" && <Input label="Message id" name="id" defaultValue={query.id} required wide />}
          {way.by === "key" && <Input label="Key" name="key" defaultValue={query.key} required />}
          {way.by === "position" && <PositionFields />}
          {way.takes.includes("from") && <TimeSpan />}
          {way.by === "time" && <FilterFields />}
          <button type="submit" class="primary">
            {t(way.by === "tail" ? "Follow" : "Find")}
          </button>
        </FilterForm>
      </Card>
      <Card>
        <Results key={filterId(currentRoute())} {...way} />
      </Card>
      {query.topic && sought && <AlsoWaiting topic={query.topic} search={sought} />}
    </>
  );
}

function FilterFields() {
  const { tag, text, liteTopic, order = "desc" } = currentRoute().query;
  return (
    <>
      <Input label="Tag" name="tag" defaultValue={tag} />
      <Input label="Body contains" name="text" defaultValue={text} />
      <Input label="Lite topic" name="liteTopic" defaultValue={liteTopic} />
      <Select
        label="Order"
        name="order"
        value={order}
        options={[
          ["desc", t("Newest first")],
          ["asc", t("Oldest first")],
        ]}
      />
    </>
  );
}

function PositionFields() {
  const { ring, queue = "0", offset = "0" } = currentRoute().query;
  const rings = useRingNames();
  return (
    <>
      <Input label="Ring" name="ring" list="rings" defaultValue={ring ?? rings[0]} required />
      <datalist id="rings">
        {rings.map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
      <Input label="Queue" name="queue" type="number" min={0} defaultValue={queue} required />
      <Input label="Offset" name="offset" inputMode="numeric" defaultValue={offset} required />
    </>
  );
}

function Results({ by, needs, takes }: Way) {
  const query: Record<string, string> = { order: "desc", ...currentRoute().query };
  if (!needs.every((name) => query[name]))
    return <Empty>{t("Fill in the fields above. Viewing messages does not consume them.")}</Empty>;
  if (by === "tail") return <Tail topic={query.topic} />;
  const parameters = Object.fromEntries([...needs, ...takes].map((name) => [name, query[name]]));
  return <Matches by={by} query={parameters} />;
}

/** A search may scan megabytes, so it runs only on request. */
function Matches({ by, query }: { by: string; query: Query }) {
  const found = useMessages(`messages/by-${by}`, query, ONCE);
  return (
    <MessagePages found={found} filtered={Boolean(query.tag || query.text || query.liteTopic)}>
      {(messages) => (
        <MessageTable
          messages={messages}
          empty={by === "id" || by === "key" ? "Nothing was found in the queues." : undefined}
        />
      )}
    </MessagePages>
  );
}

/** Each call appends the new messages and drops the oldest rows. `more` is set if some messages were skipped. */
function follow(topic?: string) {
  let seen: Messages = { items: [], more: false, cursor: null };
  return async (signal: AbortSignal) => {
    const response = await get<Messages>(
      url("messages/tail", { topic, cursor: seen.cursor, limit: TAIL_ROWS }),
      signal,
    );
    const { items, more, cursor } = response.data;
    seen = {
      items: [...items.reverse(), ...seen.items].slice(0, TAIL_ROWS),
      more: seen.more || (more && seen.cursor !== null),
      cursor: cursor ?? seen.cursor,
    };
    return { ...response, data: seen };
  };
}

function Tail({ topic }: { topic?: string }) {
  const [paused, setPaused] = useState(false);
  const tail = useResource(
    useMemo(() => follow(topic), [topic]),
    paused ? ONCE : EVERY_MS.statistics,
  );
  return (
    <>
      <div class="row spread">
        <small>{t("The newest {n} messages, newest first.", { n: TAIL_ROWS })}</small>
        <button type="button" onClick={() => setPaused(!paused)}>
          {t(paused ? "Resume" : "Pause")}
        </button>
      </div>
      <Loaded from={tail}>
        {({ items, more }) => (
          <>
            {more && <Notice tone="info">{t("Messages arrived too fast to display. Some were skipped.")}</Notice>}
            <MessageTable messages={items} empty="Waiting for messages…" />
          </>
        )}
      </Loaded>
    </>
  );
}
