import type { Receipt } from "../api/action-types";
import { hasStatus } from "../api/client";
import { EVERY_MS, useApi } from "../api/hooks";
import type { Message, Page } from "../api/types";
import { Badge, Card, Loaded, type Tone } from "../components/layout";
import { column, figure, PagedTable, paging } from "../components/table";
import { type Phrase, t } from "../i18n/text";
import { href } from "../route";

const STATES: Record<string, [Phrase, Tone]> = {
  consumed: ["Consumed", "good"],
  waiting: ["Not yet consumed", "warn"],
  "in-flight": ["In flight", "info"],
  retrying: ["Awaits a retry", "warn"],
  filtered: ["Filtered out", "neutral"],
  "dead-letter": ["Became a dead letter", "bad"],
};

export function StateInGroup({ group, state }: { group: string; state: string | null }) {
  const [phrase, tone] = STATES[state ?? ""] ?? ["unknown", "neutral"];
  const badge = <Badge tone={tone}>{t(phrase)}</Badge>;
  return state === "dead-letter" ? <a href={href(["dead-letters", group], { handled: true })}>{badge}</a> : badge;
}

/** Shows which groups have consumed a message, for a ring that cannot tell its story. */
export function Receipts({ topic, ring, position }: Message) {
  const receipts = useApi<Page<Receipt>>(
    "message/groups",
    { topic, ring, position, ...paging("groups") },
    EVERY_MS.lists,
  );
  // A pending timed message is in no queue, and a delayed message is in an internal queue of the broker.
  if (hasStatus(receipts.error, 403, 404)) return null;
  return (
    <Card title={t("Consumed by")}>
      <Loaded from={receipts}>
        {(page) => (
          <>
            <PagedTable<Receipt>
              label={t("Consumed by")}
              page={page}
              parameter="groups"
              id={({ group }) => group}
              empty="No group that you may see consumes this topic."
              columns={[
                column("Group", ({ group }) => <a href={href(["groups", group])}>{group}</a>),
                column("State", (receipt) => <StateInGroup {...receipt} />),
                figure("Group's offset", ({ offset }) => offset ?? "–"),
              ]}
            />
            {page.items.length > 0 && (
              <small>
                {t(
                  "Consumed means that the group's offset has passed the message. The message may have been skipped, or may await a retry.",
                )}
              </small>
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}
