import type { ComponentChildren as Children } from "preact";
import type { Held, Matches } from "../api/action-types";
import { hasStatus } from "../api/client";
import { EVERY_MS, ONCE, useApi, useOffered } from "../api/hooks";
import type { Messages, Page, Waiting } from "../api/types";
import { Existing } from "../components/basis";
import { Action, ChangeForm, isForbidden } from "../components/change";
import { FilterForm, Input, TopicInput } from "../components/controls";
import { Card, Empty, Facts, Heading, Loaded, Notice } from "../components/layout";
import { MessageTable, messageKey } from "../components/message-list";
import { type Column, CursorPager, column, cursor, figure, PagedTable, paging, Table } from "../components/table";
import { bytes, count, dateTime, instant, plain } from "../format";
import { type Phrase, t } from "../i18n/text";
import { currentRoute, href } from "../route";
import { Body, Properties } from "./message";
import { PendingStory } from "./story";

interface Kind {
  path: "timers" | "transactions";
  title: Phrase;
  about: Phrase;
  columns: Column<Waiting>[];
}

const TIMERS: Kind = {
  path: "timers",
  title: "Timed messages",
  about: "Messages waiting for their delivery time, earliest first.",
  columns: [figure("Due", (timer) => dateTime(timer.dueAt))],
};

const TRANSACTIONS: Kind = {
  path: "transactions",
  title: "Open transactions",
  about: "Messages that their producers have neither committed nor rolled back.",
  columns: [
    column("Producer group", (transaction) => plain(transaction.producerGroup)),
    figure("Checks", (transaction) => count(transaction.checks)),
    figure("Next check", (transaction) => dateTime(transaction.dueAt)),
  ],
};

export const TimersPage = () => <WaitingList {...TIMERS} />;
export const TransactionsPage = () => <WaitingList {...TRANSACTIONS} />;
export const TimerPage = ({ name }: { name: string }) => <WaitingMessage topic={name} kind={TIMERS} />;
export const TransactionPage = ({ name }: { name: string }) => <WaitingMessage topic={name} kind={TRANSACTIONS} />;

const table = ({ path, title, columns }: Kind) => ({
  label: t(title),
  id: messageKey,
  columns: [
    column<Waiting>("Message id", ({ id, topic, ring, position, dueAt }) => (
      <a href={href([path, topic], { ring, position, dueAt: path === "timers" && dueAt, id })}>
        <code>{id ?? messageKey({ ring, position })}</code>
      </a>
    )),
    column<Waiting>("Topic", ({ topic }) => <a href={href(["topics", topic])}>{topic}</a>),
    column<Waiting>("Ring", ({ ring }) => <span class="unbroken">{ring}</span>),
    figure<Waiting>("Size", (message) => bytes(message.bytes)),
    figure<Waiting>("Sent", (message) => dateTime(message.bornAt)),
    ...columns,
  ],
});

function WaitingList(kind: Kind) {
  const { topic, search } = currentRoute().query;
  return (
    <>
      <Heading title={t(kind.title)} />
      <p class="muted">{t(kind.about)}</p>
      <Card>
        <FilterForm parse={(typed) => ({ topic: typed.topic?.trim(), search: typed.search?.trim() })}>
          <TopicInput initial={topic} required />
          <Input label="Message id or key" name="search" defaultValue={search} wide />
          <button type="submit" class="primary">
            {t("Find")}
          </button>
          {topic && (
            <a class="button" href={href([kind.path])}>
              {t("All topics")}
            </a>
          )}
        </FilterForm>
      </Card>
      <Card>{topic ? <OfTopic {...kind} /> : <OfCluster {...kind} />}</Card>
    </>
  );
}

function OfCluster(kind: Kind) {
  const waiting = useOffered<Page<Waiting>>(kind.path, paging(), EVERY_MS.lists);
  return isForbidden(waiting.error) ? (
    <Empty>{t("Choose a topic. The list of all topics needs the right Get on the cluster.")}</Empty>
  ) : (
    <Loaded from={waiting}>{(page) => <PagedTable<Waiting> page={page} {...table(kind)} />}</Loaded>
  );
}

/** This view refreshes rarely, because a search scans the waiting messages one by one. */
function OfTopic(kind: Kind) {
  const { topic, search } = currentRoute().query;
  const found = useApi<Matches>(`${kind.path}/find`, { topic, search, cursor: cursor() }, EVERY_MS.verdicts);
  return (
    <>
      <Loaded from={found}>
        {({ items, resumeAt }) => (
          <>
            <Table<Waiting> rows={items} {...table(kind)} />
            {resumeAt !== null && (
              <Notice tone="info">
                {t("The search stopped at messages due {time}.", { time: instant(resumeAt) })}
              </Notice>
            )}
          </>
        )}
      </Loaded>
      <CursorPager next={found.response?.data.cursor} loading={found.loading} />
    </>
  );
}

/** Adds to a search the messages with that id or key that are not yet visible to consumers. */
export const AlsoWaiting = (search: { topic: string; search: string }) => (
  <>
    <Found kind={TIMERS} {...search} />
    <Found kind={TRANSACTIONS} {...search} />
  </>
);

function Found({ kind, ...search }: { kind: Kind; topic: string; search: string }) {
  const { items = [], resumeAt = null } = useApi<Matches>(`${kind.path}/find`, search, ONCE).response?.data ?? {};
  return items.length === 0 && resumeAt === null ? null : (
    <Card
      title={t(kind.title)}
      aside={resumeAt !== null && <a href={href([kind.path], search)}>{t("Continue the search")}</a>}
    >
      <Table<Waiting> rows={items} {...table(kind)} />
    </Card>
  );
}

function WaitingMessage({ topic, kind }: { topic: string; kind: Kind }) {
  const { ring, position, dueAt, id } = currentRoute().query;
  const timed = kind === TIMERS;
  const held = useApi<Held>(timed ? "timer" : "transaction", { topic, ring, position, dueAt }, EVERY_MS.lists);
  const waiting = held.response?.data.waiting;
  return (
    <>
      <Heading title={t(timed ? "Timed message" : "Open transaction")} parent={[kind.title, [kind.path]]}>
        {waiting?.recallable && <Recall {...waiting} />}
      </Heading>
      {id && hasStatus(held.error, 404) ? (
        <Fate topic={topic} id={id} timed={timed} />
      ) : (
        <Loaded from={held}>
          {({ waiting, message }) => (
            <>
              {timed && !waiting.recallable && (
                <Notice tone="info">{t("A message with a delay level or without an id cannot be recalled.")}</Notice>
              )}
              <Card title={topic} aside={<a href={href(["topics", topic])}>{t("Show the topic")}</a>}>
                <Facts
                  items={[
                    [t("Message id"), message.id ?? t("none")],
                    ...kind.columns.map(({ title, cell }): [string, Children] => [t(title), cell(waiting)]),
                    [t("Ring"), waiting.ring],
                    [t("Tag"), message.tag ?? t("none")],
                    [t("Keys"), message.keys.join(" ") || t("none")],
                    [t("Sent"), instant(message.bornAt)],
                    [t("Sender"), message.bornHost],
                  ]}
                />
              </Card>
              {waiting.id && <PendingStory topic={topic} ring={waiting.ring} id={waiting.id} />}
              <Body key={message.offsetId} file={message.offsetId} body={message.body} />
              <Properties {...message} />
            </>
          )}
        </Loaded>
      )}
    </>
  );
}

/** Tells what has become of a message that waits no longer: it has been delivered if a queue has it. */
function Fate({ topic, id, timed }: { topic: string; id: string; timed: boolean }) {
  return (
    <Loaded from={useApi<Messages>("messages/by-id", { topic, id }, EVERY_MS.lists)}>
      {({ items }) =>
        items.length > 0 ? (
          <>
            <Notice tone="good" role="status">
              {t(timed ? "The message has been delivered to its queue." : "The transaction has been committed.")}
            </Notice>
            <Card>
              <MessageTable messages={items} />
            </Card>
          </>
        ) : (
          <Notice tone="info" role="status">
            {t(
              timed
                ? "The message is in no queue: it was recalled, or retention has deleted it."
                : "The message is in no queue: it was rolled back or given up, or retention has deleted it.",
            )}
          </Notice>
        )
      }
    </Loaded>
  );
}

const Recall = ({ topic, ring, id, position, dueAt }: Waiting) => (
  <Action action="recall" label="Recall" title={t("Recall")} danger>
    <ChangeForm
      action="recall"
      label="Recall"
      done={t("The message was recalled.")}
      request={() => ({ topic, ring, id, dueAt })}
      leadsTo={() => href(["timers"], { topic })}
      danger
    >
      <Existing path="timer" query={{ topic, ring, position, dueAt }} />
      <Notice tone="bad">
        {t("The message due {time} is deleted, and no consumer of {topic} gets it. This cannot be undone.", {
          time: dateTime(dueAt),
          topic,
        })}
      </Notice>
    </ChangeForm>
  </Action>
);
