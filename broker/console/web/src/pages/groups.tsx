import { useMemo, useState } from "preact/hooks";
import type { Explanation } from "../api/explain-types";
import { EVERY_MS, useApi, useExplanation, useSession } from "../api/hooks";
import type { Client, Clients, GroupDetails, GroupQueue, GroupRow, Reset, Subscription, Threads } from "../api/types";
import { Input, Select } from "../components/controls";
import { Buttons, Confirm, useDialog } from "../components/dialog";
import { LiveHistory } from "../components/history";
import { Badge, Card, Empty, Facts, Heading, Loaded } from "../components/layout";
import { Listing } from "../components/listing";
import { column, figure, PagedTable, paging, Table } from "../components/table";
import { count, duration, protocol, rate } from "../format";
import { t } from "../i18n/text";
import { href } from "../route";
import { CreateGroup, GroupActions, GroupSettings } from "./group-actions";
import { LossesCard } from "./losses";
import { Verdict } from "./verdict";

const deadLetterLink = ({ name, deadLetters }: GroupRow) =>
  deadLetters ? <a href={href(["dead-letters", name])}>{count(deadLetters)}</a> : count(deadLetters);

export function GroupList({ topic }: { topic?: string }) {
  return (
    <Listing<GroupRow>
      path="groups"
      label="Groups"
      filter={{ topic }}
      whenEmpty={<Empty>{t("No group yet. A group appears when its first consumer starts.")}</Empty>}
      columns={[
        column("Group", ({ name }) => <a href={href(["groups", name])}>{name}</a>, "name"),
        figure("Topics", (group) => count(group.topics)),
        figure("Clients", (group) => count(group.clients)),
        figure("Messages out", (group) => rate(group.outPerSecond), "rate"),
        figure("Lag", (group) => count(group.lag), "lag"),
        figure("Time behind", (group) => duration(group.lagMs)),
        figure("Dead letters", deadLetterLink, "deadLetters"),
      ]}
    />
  );
}

export function GroupsPage() {
  return (
    <>
      <Heading title={t("Groups")}>
        <CreateGroup />
      </Heading>
      <Card>
        <GroupList />
      </Card>
    </>
  );
}

export function GroupPage({ name }: { name: string }) {
  const details = useApi<GroupDetails>("group", { name, ...paging("queues") }, EVERY_MS.statistics);
  const explanation = useExplanation<Explanation>("group/explain", { name }, EVERY_MS.verdicts);
  const { mayChange } = useSession();
  const open = useDialog();
  const topics = [...new Set(details.response?.data.queues.items.map((queue) => queue.topic))];
  return (
    <>
      <Heading title={name} parent={["Groups", "groups"]}>
        {mayChange && topics.length > 0 && (
          <button
            type="button"
            onClick={() =>
              open(t("Reset the offsets of {name}", { name }), <ResetOffsets group={name} topics={topics} />)
            }
          >
            {t("Reset offsets")}
          </button>
        )}
        <GroupActions name={name} group={details.response?.data.group} />
      </Heading>
      <Verdict from={explanation} />
      <LossesCard group={name} />
      <Loaded from={details}>
        {({ group, queues }, at) => (
          <>
            <Facts
              large
              items={[
                [t("Lag"), count(group.lag)],
                [t("Time behind"), duration(group.lagMs)],
                [t("Messages out"), rate(group.outPerSecond)],
                [t("Clients"), count(group.clients)],
                [
                  t("Dead letters"),
                  <a key="link" href={href(["dead-letters", name], { handled: group.deadLetters === 0 })}>
                    {count(group.deadLetters)}
                  </a>,
                ],
              ]}
            />
            <LiveHistory key={group.name} kind="group" at={at} row={group} />
            <Queues queues={queues} explained={explanation.error ? undefined : explanation.response?.data.queues} />
            <ClientsCard group={name} />
            <GroupSettings name={name} />
          </>
        )}
      </Loaded>
    </>
  );
}

const queueKey = ({ ring, topic, queue }: Pick<GroupQueue, "ring" | "topic" | "queue">) => `${ring} ${topic} ${queue}`;

function Queues({ queues, explained }: Pick<GroupDetails, "queues"> & { explained?: Explanation["queues"] }) {
  const readers = useMemo(() => new Map(explained?.map((queue) => [queueKey(queue), queue.client])), [explained]);
  // An explanation omits idle retry queues, and some queues of a very wide group.
  function reader(queue: GroupQueue) {
    const client = readers.get(queueKey(queue));
    return <span class="breakable">{client === undefined ? "–" : (client ?? t("none"))}</span>;
  }
  return (
    <Card title={t("Queues")}>
      <PagedTable<GroupQueue>
        label={t("Queues")}
        page={queues}
        parameter="queues"
        empty="This group has no offset in a topic that you may see."
        id={queueKey}
        columns={[
          column("Topic", ({ topic }) => <a href={href(["topics", topic])}>{topic}</a>),
          column("Queue", ({ ring, queue, expired }) => (
            <>
              {ring} / {queue} {expired && <Badge tone="bad">{t("Unconsumed messages were deleted")}</Badge>}
            </>
          )),
          ...(explained ? [column("Read by", reader)] : []),
          figure("Group's offset", ({ topic, ring, queue, offset }) =>
            offset === null ? (
              t("none")
            ) : (
              <a href={href(["messages"], { by: "position", topic, ring, queue, offset })}>{offset}</a>
            ),
          ),
          figure("End offset", (queue) => queue.maxOffset),
          figure("Lag", (queue) => count(queue.lag)),
          figure("Time behind", (queue) => duration(queue.lagMs)),
        ]}
      />
    </Card>
  );
}

function ClientsCard({ group }: { group: string }) {
  const open = useDialog();
  const connected = useApi<Clients>("group/clients", { name: group, ...paging("clients") }, EVERY_MS.lists);
  const model = connected.response?.data.model;
  return (
    <Card title={t("Clients")} aside={model && <Badge tone="neutral">{model}</Badge>}>
      <Loaded from={connected}>
        {({ clients, subscriptions }) => (
          <>
            <PagedTable<Client>
              label={t("Clients")}
              page={clients}
              parameter="clients"
              id={(client) => client.id}
              empty="No client is connected."
              columns={[
                column("Client", (client) => client.id),
                column("Address", (client) => client.address),
                column("Language", (client) => client.language),
                column("Protocol", (client) => protocol(client.version)),
                figure("Threads", ({ id }) => (
                  <button type="button" onClick={() => open(id, <ClientThreads group={group} client={id} />)}>
                    {t("Show threads")}
                  </button>
                )),
              ]}
            />
            {subscriptions.length > 0 && (
              <Table<Subscription>
                label={t("Subscription")}
                rows={subscriptions}
                id={({ topic }) => topic}
                columns={[
                  column("Subscription", ({ topic }) => topic),
                  column("Filter", ({ type, expression }) => (
                    <>
                      <Badge tone="neutral">{type}</Badge> <code>{expression}</code>
                    </>
                  )),
                ]}
              />
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}

function ClientThreads({ group, client }: { group: string; client: string }) {
  const told = useApi<Threads>("group/threads", { name: group, client });
  return (
    <>
      <Loaded from={told}>
        {({ properties, threads }) => (
          <>
            <details>
              <summary>{t("Properties")}</summary>
              <Facts items={Object.entries(properties)} />
            </details>
            {threads ? <pre>{threads}</pre> : <Empty>{t("This client does not report its threads.")}</Empty>}
          </>
        )}
      </Loaded>
      <Buttons />
    </>
  );
}

function ResetOffsets({ group, topics }: { group: string; topics: string[] }) {
  const [topic, setTopic] = useState(topics.find((name) => !name.startsWith("%RETRY%")) ?? topics[0] ?? "");
  const [to, setTo] = useState("earliest");
  const [typed, setTyped] = useState("");
  const time = to === "time" ? Date.parse(typed) : undefined;
  return (
    <>
      <div class="fields">
        <Select label="Topic" value={topic} options={topics.map((name) => [name, name])} onChange={setTopic} />
        <Select
          label="Reset to"
          value={to}
          options={[
            ["earliest", t("Oldest message")],
            ["time", t("A point in time")],
            ["latest", t("The end of the queue")],
          ]}
          onChange={setTo}
        />
        {to === "time" && (
          <Input
            label="Time"
            type="datetime-local"
            step={1}
            defaultValue={typed}
            onInput={(event) => setTyped(event.currentTarget.value)}
          />
        )}
      </div>
      {Number.isNaN(time) ? (
        <Buttons close="Cancel" />
      ) : (
        <Confirm<Reset>
          action="reset-offsets"
          request={{ group, topic, to, time }}
          label="Reset offsets"
          done={t("The offsets were reset.")}
          possible={({ again }) => again !== null}
        >
          {(reset) => <ResetEffect {...reset} topic={topic} />}
        </Confirm>
      )}
    </>
  );
}

function ResetEffect({ again, skipped, queues, topic }: Reset & { topic: string }) {
  return (
    <>
      <div role="status">
        <Facts
          large
          items={[
            [t("Will be redelivered"), count(again)],
            [t("Will be skipped"), count(skipped)],
          ]}
        />
      </div>
      <Table<Reset["queues"][number]>
        label={t("Queues")}
        rows={queues}
        id={({ ring, queue }) => `${ring} ${queue}`}
        columns={[
          column("Queue", ({ ring, queue }) => `${ring} / ${queue}`),
          figure("Group's offset", (queue) => queue.from ?? t("none")),
          figure("New offset", ({ ring, queue, to }) => (
            <a
              href={href(["messages"], { by: "position", topic, ring, queue, offset: to })}
              target="_blank"
              rel="noopener"
            >
              {to}
            </a>
          )),
          figure("Will be redelivered", (queue) => count(queue.again)),
          figure("Will be skipped", (queue) => count(queue.skipped)),
        ]}
      />
    </>
  );
}
