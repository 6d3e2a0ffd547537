import { EVERY_MS, useApi } from "../api/hooks";
import type { TopicDetails, TopicQueue, TopicRow } from "../api/types";
import { isForbidden } from "../components/change";
import { Filter } from "../components/controls";
import { FirstSteps } from "../components/first-steps";
import { LiveHistory } from "../components/history";
import { Card, Facts, Heading, Loaded } from "../components/layout";
import { Listing } from "../components/listing";
import { column, figure, PagedTable, paging } from "../components/table";
import { bytes, count, dateTime, period, rate } from "../format";
import { named, t } from "../i18n/text";
import { currentRoute, href } from "../route";
import { GroupList } from "./groups";
import { HolderName, HoldersCard } from "./holders";
import { LiteTopicsCard } from "./lite-topics";
import { SendersCard } from "./senders";
import { CreateTopic, TopicActions, TopicSettings } from "./topic-actions";

function retention(topic: TopicRow) {
  const kept = named(
    { forever: "forever", compacted: "Compacted", mixed: "Differs by ring", default: "That of the ring" },
    period(topic.effectiveRetention ?? topic.retention),
  );
  return topic.longerIfNeeded && topic.effectiveRetention !== "mixed"
    ? t("{period}, longer if needed", { period: kept })
    : kept;
}

export function TopicsPage() {
  return (
    <>
      <Heading title={t("Topics")}>
        <CreateTopic />
      </Heading>
      <Card>
        <Listing<TopicRow>
          path="topics"
          label="Topics"
          whenEmpty={<FirstSteps />}
          filter={{ system: currentRoute().query.system }}
          columns={[
            column("Topic", ({ name }) => <a href={href(["topics", name])}>{name}</a>, "name"),
            figure("Queues", (topic) => count(topic.queues)),
            figure("Messages", (topic) => count(topic.messages), "messages"),
            figure("Size", (topic) => bytes(topic.bytes)),
            column("Kept for", ({ holder }) => (holder ? <HolderName {...holder} /> : "–")),
            figure("Archived", (topic) => bytes(topic.archivedBytes)),
            figure("Retention", retention),
            figure("Messages in", (topic) => rate(topic.inPerSecond), "rate"),
            figure("Groups", (topic) => count(topic.groups)),
            figure("Lag", (topic) => count(topic.lag), "lag"),
          ]}
        >
          <Filter name="system" label="Include system topics" />
        </Listing>
      </Card>
    </>
  );
}

export function TopicPage({ name }: { name: string }) {
  const details = useApi<TopicDetails>("topic", { name, ...paging("queues") }, EVERY_MS.lists);
  return (
    <>
      <Heading title={name} parent={["Topics", ["topics"]]} subject={details}>
        {!isForbidden(details.error) && (
          <>
            <a class="button" href={href(["messages"], { topic: name })}>
              {t("Find messages")}
            </a>
            <a class="button" href={href(["messages"], { by: "tail", topic: name })}>
              {t("Live tail")}
            </a>
          </>
        )}
        <TopicActions name={name} />
      </Heading>
      <Loaded from={details}>
        {({ topic, queues }, at) => (
          <>
            <Facts
              large
              items={[
                [t("Messages"), count(topic.messages)],
                [t("Size"), bytes(topic.bytes)],
                [t("Archived"), bytes(topic.archivedBytes)],
                [t("Retention"), retention(topic)],
                [t("Messages in"), rate(topic.inPerSecond)],
                [t("Queues"), count(topic.queues)],
                [t("Lag"), count(topic.lag)],
              ]}
            />
            <LiveHistory key={topic.name} kind="topic" at={at} row={topic} />
            <HoldersCard topic={name} />
            <LiteTopicsCard topic={name} />
            <SendersCard topic={name} />
            <Card title={t("Queues")}>
              <Queues topic={name} queues={queues} />
            </Card>
            <Card title={t("Groups")}>
              <GroupList topic={name} />
            </Card>
            <TopicSettings name={name} ringRetention={topic.retention === "default" ? retention(topic) : undefined} />
          </>
        )}
      </Loaded>
    </>
  );
}

function access({ readable, writable }: TopicQueue) {
  if (readable) return t(writable ? "Read and write" : "Read-only");
  return t(writable ? "Write-only" : "none");
}

function Queues({ topic, queues }: { topic: string; queues: TopicDetails["queues"] }) {
  const stored = (queue: TopicQueue, at: number | null) => (queue.minOffset === queue.maxOffset ? "–" : dateTime(at));
  return (
    <PagedTable<TopicQueue>
      label={t("Queues")}
      page={queues}
      parameter="queues"
      id={({ ring, queue }) => `${ring} ${queue}`}
      columns={[
        column("Queue", ({ ring, queue, minOffset: offset }) => (
          <a href={href(["messages"], { by: "position", topic, ring, queue, offset })}>
            {ring} / {queue}
          </a>
        )),
        column("Access", access),
        figure("First offset", (queue) => queue.minOffset),
        figure("End offset", (queue) => queue.maxOffset),
        figure("Oldest message", (queue) => stored(queue, queue.firstAt)),
        figure("Newest message", (queue) => stored(queue, queue.lastAt)),
      ]}
    />
  );
}
