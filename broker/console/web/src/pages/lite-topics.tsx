import type { TopicConfig } from "../api/action-types";
import type { LiteTopic, LiteTopics } from "../api/explain-types";
import { EVERY_MS, ONCE, useApi, useOffered } from "../api/hooks";
import { isForbidden } from "../components/change";
import { Search, useSettled } from "../components/controls";
import { Card, Facts, Loaded } from "../components/layout";
import { CursorPager, column, cursor, figure, PAGE_SIZE, Table } from "../components/table";
import { count, dateTime } from "../format";
import { t } from "../i18n/text";
import { currentRoute, href } from "../route";

/** Returns whether a topic is a parent of lite topics, or undefined if the user may not read its settings. */
export function useIsParent(topic: string) {
  const configs = useOffered<TopicConfig[]>("topic/config", { name: topic }, EVERY_MS.surveys);
  if (isForbidden(configs.error)) return undefined;
  return configs.response?.data.some(({ attributes }) => attributes["message.type"] === "LITE") ?? false;
}

export function LiteTopicsCard({ topic }: { topic: string }) {
  const isParent = useIsParent(topic);
  if (isParent === undefined) return <ListIfAny topic={topic} />;
  return isParent ? <LiteTopicList topic={topic} /> : null;
}

/** The right Sub suffices for the list, which a ring refuses for any other topic. */
function ListIfAny({ topic }: { topic: string }) {
  const { response } = useApi<LiteTopics>("topic/lite-topics", { name: topic, limit: 0 }, ONCE);
  return response ? <LiteTopicList topic={topic} /> : null;
}

function LiteTopicList({ topic }: { topic: string }) {
  const first = useSettled(currentRoute().query.lite?.trim() ?? "");
  const query = { name: topic, from: cursor() ?? first, limit: PAGE_SIZE };
  const page = useApi<LiteTopics>("topic/lite-topics", query, EVERY_MS.surveys);
  return (
    <Card title={t("Lite topics")} aside={<Search name="lite" label="From name" />}>
      <Loaded from={page}>
        {({ rows, next, ...totals }) => (
          <>
            <Facts
              items={[
                [t("Lite topics"), count(totals.count)],
                [t("Subscriptions"), count(totals.subscriptions)],
              ]}
            />
            <Table<LiteTopic>
              label={t("Lite topics")}
              rows={rows}
              id={({ ring, name }) => `${ring} ${name}`}
              columns={[
                column("Name", ({ name }) => (
                  <a class="breakable" href={href(["messages"], { topic, liteTopic: name })}>
                    {name}
                  </a>
                )),
                figure("Messages", ({ start, end }) => count(end - start)),
                figure("Last send", ({ lastSendMs }) => (lastSendMs === null ? "–" : dateTime(lastSendMs))),
                column("Groups", ({ groups }) => groups.map(({ group }) => group).join(", ") || "–"),
                figure("Subscriptions", ({ groups }) => count(sum(groups.map((each) => each.subscribers.length)))),
                figure("Lag", ({ groups }) => count(sum(groups.map(({ lag }) => lag)))),
              ]}
            />
            <CursorPager next={next} loading={page.loading} />
          </>
        )}
      </Loaded>
    </Card>
  );
}

const sum = (numbers: number[]) => numbers.reduce((total, each) => total + each, 0);
