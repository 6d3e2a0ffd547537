import type { Backlog, Backlogs } from "../api/action-types";
import { ApiError } from "../api/client";
import { count } from "../format";
import { type Phrase, t } from "../i18n/text";
import type { Query } from "../route";
import { useBasis } from "./basis";
import { Loaded, Notice } from "./layout";

const SHOWN = 10;

const SENTENCES: Record<Backlog["state"], Phrase> = {
  broadcasting: "Broadcasting group {group}: up to {n} in {topic}",
  connected: "Group {group}: {n} in {topic}",
  stopped: "Group {group}: {n} in {topic}",
  expired: "Expired group {group}: {n} in {topic}",
  "dead-letters": "Open dead letters of group {group}: {n}",
  unread: "Read by no group: {n} in {topic}",
};

function Report({ items, total, unknownRings, title }: Backlogs & { title: Phrase }) {
  return total + unknownRings.length === 0 ? null : (
    <Notice tone="bad">
      <strong>{t(title)}</strong>
      {items.slice(0, SHOWN).map(({ topic, group, state, messages }) => (
        <p key={`${topic} ${group} ${state}`}>{t(SENTENCES[state], { topic, group, n: count(messages) })}</p>
      ))}
      {total > SHOWN && <p>{t("Further backlogs: {n}", { n: count(total - SHOWN) })}</p>}
      {unknownRings.length > 0 && <p>{t("Unknown in {rings}", { rings: unknownRings.join(", ") })}</p>}
    </Notice>
  );
}

/** Names the groups whose messages a deletion or change would drop. */
export function DroppedBacklogs({ of, query }: { of: "topic" | "group" | "ring"; query: Query }) {
  const from = useBasis<Backlogs>(`${of}/backlogs`, query, true);
  // A value may be half typed. If it stays invalid, the change itself is refused.
  if (from.error instanceof ApiError && [400, 409].includes(from.error.status ?? 0)) return null;
  const title =
    of === "ring" ? "Unconsumed messages that a lower limit puts at risk" : "Unconsumed messages that would be lost";
  return (
    <Loaded from={from}>
      {(backlogs) => (
        <>
          {of === "topic" && backlogs.byAge && (
            <Notice tone="warn">{t("Messages that are older than the new retention are removed at once.")}</Notice>
          )}
          <Report {...backlogs} title={title} />
        </>
      )}
    </Loaded>
  );
}
