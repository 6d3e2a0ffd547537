import { useState } from "preact/hooks";
import type { TopicConfig } from "../api/action-types";
import type { LiteTopic, LiteTopics } from "../api/explain-types";
import { EVERY_MS, useApi } from "../api/hooks";
import { Input } from "../components/controls";
import { Card, Facts, Loaded } from "../components/layout";
import { column, figure, PAGE_SIZE, Pager, Table } from "../components/table";
import { count, dateTime } from "../format";
import { t } from "../i18n/text";
import { href } from "../route";

export function useIsParent(topic: string) {
  const configs = useApi<TopicConfig[]>("topic/config", { name: topic }, EVERY_MS.surveys);
  return configs.response?.data.some(({ attributes }) => attributes["message.type"] === "LITE") ?? false;
}

export function LiteTopicsCard({ topic }: { topic: string }) {
  return useIsParent(topic) ? <LiteTopicList key={topic} topic={topic} /> : null;
}

function LiteTopicList({ topic }: { topic: string }) {
  // The first name of each page that was visited, the current one last.
  const [starts, setStarts] = useState([""]);
  const query = { name: topic, from: starts[starts.length - 1], limit: PAGE_SIZE };
  const page = useApi<LiteTopics>("topic/lite-topics", query, EVERY_MS.surveys);
  return (
    <Card title={t("Lite topics")}>
      <Input label="From name" onInput={(event) => setStarts([event.currentTarget.value.trim()])} />
      <Loaded from={page}>
        {({ rows, next, ...totals }) => (
          <>
            <Facts
              items={[
                [t("Lite topics"), count(totals.count)],
                [t("Subscriptions"), count(totals.subscriptions)],
              ]}
            />
            <Table<LiteTopic>
              label={t("Lite topics")}
              rows={rows}
              id={({ ring, name }) => `${ring} ${name}`}
              columns={[
                column("Name", (row) => <Name topic={topic} row={row} />),
                figure("Messages", ({ start, end }) => count(end - start)),
                figure("Last send", ({ lastSendMs }) => (lastSendMs === null ? "–" : dateTime(lastSendMs))),
                column("Groups", ({ groups }) => groups.map(({ group }) => group).join(", ") || "–"),
                figure("Subscriptions", ({ groups }) => count(sum(groups.map((each) => each.subscribers.length)))),
                figure("Lag", ({ groups }) => count(sum(groups.map(({ lag }) => lag)))),
              ]}
            />
            <Pager
              back={starts.length > 1 && (() => setStarts(starts.slice(0, -1)))}
              on={next !== null && (() => setStarts([...starts, next]))}
            />
          </>
        )}
      </Loaded>
    </Card>
  );
}

const sum = (numbers: number[]) => numbers.reduce((total, each) => total + each, 0);

/** Links to the lite topic's first message in its parent. */
function Name({ topic, row: { name, ring, parentOffset: offset } }: { topic: string; row: LiteTopic }) {
  if (offset === null) return <span class="breakable">{name}</span>;
  return (
    <a class="breakable" href={href(["messages"], { by: "position", topic, ring, queue: 0, offset })}>
      {name}
    </a>
  );
}
