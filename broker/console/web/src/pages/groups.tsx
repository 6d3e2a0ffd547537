import { useMemo } from "preact/hooks";
import { EXPLANATION_TIMEOUT_MS } from "../api/client";
import type { Explanation } from "../api/explain-types";
import { EVERY_MS, ONCE, useApi, useOffered } from "../api/hooks";
import type { Client, Clients, GroupDetails, GroupQueue, GroupRow, Subscription, Threads } from "../api/types";
import { Action, isForbidden } from "../components/change";
import { Buttons, useDialog } from "../components/dialog";
import { LiveHistory } from "../components/history";
import { Badge, Card, Empty, Facts, Heading, Loaded, Notice } from "../components/layout";
import { Listing } from "../components/listing";
import { column, figure, PagedTable, paging, Table } from "../components/table";
import { count, duration, protocol, rate } from "../format";
import { t } from "../i18n/text";
import { href } from "../route";
import { CreateGroup, GroupActions, GroupSettings } from "./group-actions";
import { LossesCard } from "./losses";
import { ResetOffsets } from "./reset";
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
  const explanation = useOffered<Explanation>("group/explain", { name }, EVERY_MS.verdicts, EXPLANATION_TIMEOUT_MS);
  const topics = details.response?.data.queues.items.map((queue) => queue.topic) ?? [];
  return (
    <>
      <Heading title={name} parent={["Groups", ["groups"]]} subject={details}>
        <Action action="reset-offsets" label="Reset offsets" title={t("Reset the offsets of {name}", { name })}>
          <ResetOffsets group={name} topic={topics.find((topic) => !topic.startsWith("%RETRY%")) ?? topics[0]} />
        </Action>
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
  const connected = useOffered<Clients>("group/clients", { name: group, ...paging("clients") }, EVERY_MS.lists);
  const model = connected.response?.data.model;
  if (isForbidden(connected.error))
    return (
      <Notice tone="info">{t("The verdict, the clients and the settings need the right Get on the group.")}</Notice>
    );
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
  const told = useApi<Threads>("group/threads", { name: group, client }, ONCE);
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
