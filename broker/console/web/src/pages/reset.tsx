import { useState } from "preact/hooks";
import type { Reset } from "../api/types";
import { Basis } from "../components/basis";
import { ChangeForm } from "../components/change";
import { Input, Select, TopicInput } from "../components/controls";
import { Facts } from "../components/layout";
import { column, figure, Table } from "../components/table";
import { count, timeZone } from "../format";
import { t } from "../i18n/text";
import { href } from "../route";
import type { Values } from "../typed";

export function ResetOffsets({ group, topic }: { group: string; topic?: string }) {
  const [target, setTarget] = useState("earliest");
  const request = ({ topic = "", to, time = "" }: Values) => ({
    group,
    topic: topic.trim(),
    to,
    time: to === "time" ? Date.parse(time) : undefined,
  });
  function preview(values: Values) {
    const query = request(values);
    return (
      query.topic &&
      !Number.isNaN(query.time) && (
        <Basis<Reset> path="reset-preview" query={query} counts>
          {(reset) => <ResetEffect {...reset} topic={query.topic} />}
        </Basis>
      )
    );
  }
  return (
    <ChangeForm<Reset>
      action="reset-offsets"
      label="Reset offsets"
      done={({ again, skipped }) =>
        t("The offsets were reset. To be redelivered: at most {again}. Skipped: at most {skipped}.", {
          again: count(again),
          skipped: count(skipped),
        })
      }
      request={request}
      warnings={(values) => [
        (request(values).time ?? 0) > Date.now() &&
          t("This time is in the future, so all waiting messages are skipped."),
      ]}
      preview={preview}
    >
      <div class="fields">
        <TopicInput initial={topic} required />
        <Select
          label="Reset to"
          name="to"
          value={target}
          options={[
            ["earliest", t("Oldest message")],
            ["time", t("A point in time")],
            ["latest", t("The end of the queue")],
          ]}
          onChange={setTarget}
        />
        {target === "time" && <Input label="Time" name="time" type="datetime-local" step={1} required />}
      </div>
      {target === "time" && <small>{t("The time zone is {zone}.", { zone: timeZone() })}</small>}
    </ChangeForm>
  );
}

function ResetEffect({ again, skipped, queues, topic }: Reset & { topic: string }) {
  return (
    <>
      <div role="status">
        <Facts
          large
          items={[
            [t("Redelivered at most"), count(again)],
            [t("Skipped at most"), count(skipped)],
          ]}
        />
      </div>
      <small>
        {t("These numbers count all messages. A group that filters by tag or SQL gets only those that match.")}
      </small>
      <Table<Reset["queues"][number]>
        label={t("Queues")}
        rows={queues}
        id={({ ring, queue }) => `${ring} ${queue}`}
        columns={[
          column("Queue", ({ ring, queue }) => `${ring} / ${queue}`),
          figure("Group's offset", (queue) => queue.from ?? t("none")),
          figure("New offset", ({ ring, queue, to }) => (
            <a
              href={href(["messages"], { by: "position", topic, ring, queue, offset: to })}
              target="_blank"
              rel="noopener"
            >
              {to}
            </a>
          )),
          figure("Redelivered at most", (queue) => count(queue.again)),
          figure("Skipped at most", (queue) => count(queue.skipped)),
        ]}
      />
    </>
  );
}
