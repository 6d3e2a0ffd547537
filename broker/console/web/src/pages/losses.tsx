import { EVERY_MS, useApi, useMay } from "../api/hooks";
import type { Page, RecordedLoss } from "../api/types";
import { Basis } from "../components/basis";
import { Action, ChangeForm } from "../components/change";
import { Buttons } from "../components/dialog";
import { Card, Loaded } from "../components/layout";
import { column, figure, PagedTable, paging } from "../components/table";
import { count, dateTime } from "../format";
import { named, type Phrase, t } from "../i18n/text";

const REASONS: Record<string, Phrase> = {
  retention: "Retention",
  "default-retention": "Default retention",
  "size-limit": "Size limit",
  purge: "Purge",
  "lite-expiration": "Expired lite topic",
  "disk-full": "Full disk",
  "before-upgrade": "Before the upgrade",
};

const nameOf = (name: string) => (name === "*" ? t("Others") : name);

/** The losses of one group or of all. It is absent while there are none; the page reports a ring that does not respond. */
export function LossesCard({ group }: { group?: string }) {
  const page = paging("losses");
  const losses = useApi<Page<RecordedLoss>>("losses", { group, ...page }, EVERY_MS.lists);
  const mayChange = useMay("dismiss-losses");
  const items = losses.response?.data.items ?? [];
  return items.length === 0 && !page.offset ? null : (
    <Card title={t("Lost messages")}>
      <Loaded from={losses}>
        {(loaded) => (
          <PagedTable<RecordedLoss>
            label={t("Lost messages")}
            page={loaded}
            parameter="losses"
            id={(loss) => `${loss.group} ${loss.topic} ${loss.reason}`}
            columns={[
              ...(group ? [] : [column<RecordedLoss>("Group", (loss) => nameOf(loss.group))]),
              column("Topic", (loss) => nameOf(loss.topic)),
              column("Reason", (loss) => named(REASONS, loss.reason)),
              figure("Messages", (loss) => count(loss.messages)),
              figure("First loss", (loss) => dateTime(loss.firstAt)),
              figure("Last loss", (loss) => dateTime(loss.lastAt)),
              ...(mayChange ? [figure<RecordedLoss>("Actions", (loss) => <Dismiss {...loss} />)] : []),
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}

/** A ring dismisses all losses of a group in a topic, whatever their reason. */
const Dismiss = ({ group, topic }: RecordedLoss) => (
  <Action
    action="dismiss-losses"
    label="Dismiss"
    title={t("Dismiss the loss of {group} in {topic}", { group: nameOf(group), topic: nameOf(topic) })}
  >
    <Basis<Page<RecordedLoss>> path="losses" query={{ group, topic }} fallback={<Buttons />}>
      {({ items }) =>
        items[0] && (
          <ChangeForm
            action="dismiss-losses"
            label="Dismiss"
            done={t("The loss was dismissed.")}
            request={() => ({ group, topic, until: Math.max(...items.map(({ lastAt }) => lastAt)) })}
          >
            <p>
              {t(
                "Lost messages: {n}. The rings forget this loss, and its findings and alerts end. The messages do not come back.",
                { n: count(items.reduce((sum, { messages }) => sum + messages, 0)) },
              )}
            </p>
          </ChangeForm>
        )
      }
    </Basis>
  </Action>
);
