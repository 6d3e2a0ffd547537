import { hasStatus } from "../api/client";
import type { Basis, GroupState, Story } from "../api/explain-types";
import { EVERY_MS, ONCE, useExplanation } from "../api/hooks";
import type { Message } from "../api/types";
import { Unreachable } from "../components/diagnosis";
import { Badge, Card, Loaded, type Tone } from "../components/layout";
import { column, figure, Table } from "../components/table";
import { count, instant } from "../format";
import { named, type Phrase, say, t } from "../i18n/text";
import { href } from "../route";

const BASES: Record<Basis, Phrase> = {
  known: "Known",
  offset: "Inferred from an offset",
  filter: "Inferred from the filter",
  address: "Inferred from the address",
  trace: "From a client's trace",
};

const STATES: Record<string, [Phrase, Tone]> = {
  consumed: ["Consumed", "good"],
  waiting: ["Not yet consumed", "warn"],
  "in-flight": ["In flight", "info"],
  retrying: ["Awaits a retry", "warn"],
  filtered: ["Filtered out", "neutral"],
  "dead-letter": ["Became a dead letter", "bad"],
};

function StateInGroup({ group, state }: { group: string; state: string | null }) {
  const [phrase, tone] = STATES[state ?? ""] ?? ["unknown", "neutral"];
  const badge = <Badge tone={tone}>{t(phrase)}</Badge>;
  return state === "dead-letter" ? <a href={href(["dead-letters", group], { handled: true })}>{badge}</a> : badge;
}

/** Shows what has happened to a stored message, and where it stands in each group. */
export function MessageStory(message: Message) {
  const { topic, ring, position } = message;
  const story = useExplanation<Story>("message/story", { topic, ring, position }, EVERY_MS.surveys);
  const isDeadLetter = message.handled !== null;
  if (hasStatus(story.error, 403, 404)) return null;
  return (
    <Card title={t("Story")}>
      <Loaded from={story}>
        {(data) => (
          <>
            <Events {...data} />
            {!isDeadLetter && isQueued(data) && <Groups {...data} />}
          </>
        )}
      </Loaded>
    </Card>
  );
}

/** The original of a timed message is in no queue. Consumers receive a copy. */
const isQueued = ({ events }: Story) => events.some(({ text }) => text.code === "stored");

/** The story of a timed message or an open transaction. It is loaded once, because the rings have to search for it. */
export function PendingStory({ topic, ring, id }: { topic: string; ring: string; id: string }) {
  const stories = useExplanation<Story[]>("message/pending-stories", { topic, search: id }, ONCE).response?.data;
  const story = stories?.find((each) => each.id === id && each.ring === ring);
  return story ? (
    <Card title={t("Story")}>
      <Events {...story} />
    </Card>
  ) : null;
}

function Events({ events, unreachable }: Story) {
  return (
    <>
      <Unreachable replicas={unreachable} />
      <Table<Story["events"][number] & { n: number }>
        label={t("Events")}
        rows={events.map((event, n) => ({ ...event, n }))}
        id={({ n }) => String(n)}
        columns={[
          column("Event", ({ text }) => say(text)),
          column("Time", ({ at }) => (at === null ? "–" : instant(at))),
          column("Basis", ({ basis }) => <span class="muted">{named(BASES, basis)}</span>),
        ]}
      />
    </>
  );
}

function Groups({ groups, totalGroups }: Story) {
  return (
    <>
      <h3>{t("In each group")}</h3>
      <Table<GroupState>
        label={t("In each group")}
        rows={groups}
        id={({ group }) => group}
        empty="No group that you may see consumes this topic."
        columns={[
          column("Group", ({ group }) => <a href={href(["groups", group])}>{group}</a>),
          column("State", ({ group, state, handled }) => (
            <>
              <StateInGroup group={group} state={state} /> {handled && <Badge tone="neutral">{t("Handled")}</Badge>}
            </>
          )),
          column("Client", ({ client }) => <span class="breakable">{client ?? "–"}</span>),
          column("Basis", ({ basis }) => <span class="muted">{named(BASES, basis)}</span>),
          figure("Failures", ({ failures }) => count(failures)),
        ]}
      />
      {totalGroups > groups.length && (
        <small>{t("{from}–{to} of {total}", { from: 1, to: count(groups.length), total: count(totalGroups) })}</small>
      )}
      {groups.some(({ state, basis }) => state === "consumed" && basis === "offset") && (
        <small>{t("An offset also passes the messages before a group's start, and those that a reset skips.")}</small>
      )}
    </>
  );
}
