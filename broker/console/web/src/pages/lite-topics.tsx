import type { TopicConfig } from "../api/action-types";
import type { LiteTopic, LiteTopics } from "../api/explain-types";
import { EVERY_MS, useApi } from "../api/hooks";
import { Search, useSettled } from "../components/controls";
import { Card, Facts, Loaded } from "../components/layout";
import { CursorPager, column, cursor, figure, PAGE_SIZE, Table } from "../components/table";
import { count, dateTime } from "../format";
import { t } from "../i18n/text";
import { currentRoute, href } from "../route";

export function useIsParent(topic: string) {
  const configs = useApi<TopicConfig[]>("topic/config", { name: topic }, EVERY_MS.surveys);
  return configs.response?.data.some(({ attributes }) => attributes["message.type"] === "LITE") ?? false;
}

export function LiteTopicsCard({ topic }: { topic: string }) {
  return useIsParent(topic) ? <LiteTopicList key={topic} topic={topic} /> : null;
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
