import { hasStatus } from "../api/client";
import type { Sender, Senders } from "../api/explain-types";
import { EVERY_MS, useOffered } from "../api/hooks";
import type { Page } from "../api/types";
import { Unreachable } from "../components/diagnosis";
import { Card, Loaded } from "../components/layout";
import { column, figure, PAGE_SIZE, PagedTable, paging } from "../components/table";
import { bytes, clock, count, rate } from "../format";
import { t } from "../i18n/text";

/** The response has all senders, and the browser pages them. */
function pageOf({ senders, more }: Senders): Page<Sender> {
  const offset = Math.max(0, Number(paging("senders").offset) || 0);
  const end = offset + PAGE_SIZE;
  return {
    items: senders.slice(offset, end),
    offset,
    more: end < senders.length,
    total: senders.length,
    totalExact: !more,
  };
}

export function SendersCard({ topic }: { topic: string }) {
  const senders = useOffered<Senders>("topic/senders", { name: topic }, EVERY_MS.surveys);
  if (hasStatus(senders.error, 403, 404)) return null;
  return (
    <Card title={t("Senders")} aside={<small>{t("The last hour")}</small>}>
      <Loaded from={senders}>
        {(data, at) => (
          <>
            <Unreachable replicas={data.unreachable} />
            <PagedTable<Sender>
              label={t("Senders")}
              page={pageOf(data)}
              parameter="senders"
              id={({ address, user }) => `${address} ${user}`}
              empty="No sender is known."
              columns={[
                column("Address", ({ address }) => address),
                column("User", ({ user }) => user ?? "–"),
                column("Client", ({ client }) => <span class="breakable">{client ?? "–"}</span>),
                column("Producer group", ({ group }) => group ?? "–"),
                column("Protocol", ({ protocol }) => (protocol === "grpc" ? "gRPC" : protocol)),
                figure("Messages in", ({ perSecond }) => rate(perSecond)),
                figure("Messages", ({ messages }) => count(messages)),
                figure("Size", (sender) => bytes(sender.bytes)),
                figure("Last send", ({ idleMs }) => clock(at - idleMs)),
              ]}
            />
            {data.more && <small>{t("There are more senders than the rings keep or list.")}</small>}
          </>
        )}
      </Loaded>
    </Card>
  );
}
