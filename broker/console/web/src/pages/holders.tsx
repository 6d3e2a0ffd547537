import { EVERY_MS, useOffered } from "../api/hooks";
import type { Holder, TopicStorage } from "../api/types";
import { isForbidden } from "../components/change";
import { Card, Loaded, Notice } from "../components/layout";
import { column, figure, Table } from "../components/table";
import { bytes, duration } from "../format";
import { named, type Phrase, t } from "../i18n/text";
import { href } from "../route";

const KINDS: Record<string, Phrase> = {
  connected: "connected",
  stopped: "stopped",
  expired: "expired",
  broadcasting: "broadcasting",
  "dead-letters": "open dead letters",
  transactions: "transactions that were given up",
  delayed: "delay levels",
  retention: "not yet archived",
  unread: "read by no group",
};

/** Links to the page of a group that has one. */
export function HolderName({ group, kind }: Holder) {
  if (group === "nobody") return named(KINDS, kind);
  const name = `${group} (${named(KINDS, kind)})`;
  return kind === "expired" ? (
    name
  ) : (
    <a href={href([kind === "dead-letters" ? "dead-letters" : "groups", group])}>{name}</a>
  );
}

export function HoldersCard({ topic }: { topic: string }) {
  const storage = useOffered<TopicStorage>("topic/storage", { name: topic }, EVERY_MS.surveys);
  const held = storage.response?.data.heldBytes;
  return isForbidden(storage.error) ? null : (
    <Card
      title={t("Holders")}
      aside={held ? <small>{t("A full disk does not free {size}.", { size: bytes(held) })}</small> : null}
    >
      <Loaded from={storage}>
        {({ holders, refusals }) => (
          <>
            {Object.entries(refusals).map(([ring, reason]) => (
              <Notice key={ring} tone="bad">
                <strong>{t("Ring {ring} refuses sends:", { ring })}</strong> <span lang="en">{reason}</span>
              </Notice>
            ))}
            <Table<Holder>
              label={t("Holders")}
              rows={holders}
              id={({ group, kind }) => `${group} ${kind}`}
              empty="Nobody that you may see needs messages of this topic."
              columns={[
                column("Kept for", (holder) => <HolderName {...holder} />),
                figure("Size", (holder) => bytes(holder.bytes)),
                figure("Oldest message", (holder) => duration(holder.ageMs)),
              ]}
            />
          </>
        )}
      </Loaded>
    </Card>
  );
}
