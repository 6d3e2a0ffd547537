import { useState } from "preact/hooks";
import type { TopicConfig } from "../api/action-types";
import { useRingNames } from "../api/hooks";
import type { TopicDetails } from "../api/types";
import { DroppedBacklogs } from "../components/backlogs";
import { Basis } from "../components/basis";
import {
  Action,
  type Before,
  ChangeForm,
  Check,
  ConfigCard,
  Create,
  OneRing,
  WithConfig,
  yesNo,
} from "../components/change";
import { Input, Select } from "../components/controls";
import { Notice } from "../components/layout";
import { column } from "../components/table";
import { count, exactBytes, period } from "../format";
import { t } from "../i18n/text";
import { href } from "../route";
import type { Values } from "../typed";
import { SendMessage } from "./send";

const QUEUES = { type: "number", min: 1, max: 65_536, required: true } as const;
const RING = "ring ";
const RETENTION = "ringmq.retention";
const SIZE_LIMIT = "ringmq.sizeLimit";
const WHEN_FULL = "ringmq.whenFull";

const dropsOldest = ({ attributes }: TopicConfig) => attributes[WHEN_FULL] === "drop-oldest";

const sizeLimitOf = ({ attributes }: TopicConfig) =>
  attributes[SIZE_LIMIT] ? exactBytes(Number(attributes[SIZE_LIMIT])) : "";
const retentionOf = ({ attributes }: TopicConfig) => period(attributes[RETENTION]);

const Retention = ({ own }: { own?: string }) => (
  <Input label="Retention, such as 30d" name="retention" defaultValue={own} placeholder={t("That of the ring")} />
);

export const CreateTopic = () => (
  <Create action="create-topic" label="Create a topic">
    <NewTopic />
  </Create>
);

function NewTopic() {
  const rings = useRingNames();
  const [lite, setLite] = useState(false);
  const chosen = (values: Values) => rings.filter((ring) => values[RING + ring] || values.ring === ring);
  return (
    <ChangeForm
      action="create-topic"
      label="Create"
      done={t("The topic was created.")}
      request={(values) => ({
        name: values.name?.trim(),
        queues: values.queues,
        deduplication: values.deduplication ? true : undefined,
        retention: values.retention?.trim() || undefined,
        rings: rings.length > 1 ? chosen(values) : undefined,
        lite,
        liteExpirationMinutes: values.liteExpirationMinutes?.trim(),
      })}
      leadsTo={({ name = "" }) => href(["topics", name.trim()])}
    >
      <div class="fields">
        <Input label="Name" name="name" required wide />
        {lite ? (
          <Input
            key="expiration"
            label="Minutes until an idle lite topic is deleted"
            name="liteExpirationMinutes"
            placeholder={t("never")}
          />
        ) : (
          <Input label="Queues in each ring" name="queues" defaultValue={8} {...QUEUES} />
        )}
        <Retention />
      </div>
      <small>
        {t(
          lite
            ? "A parent has one queue in one ring. An expired lite topic is deleted even if it is unread."
            : "The number of queues limits how many consumers of a group work in parallel. Simple and gRPC consumers share queues.",
        )}
      </small>
      <Check name="deduplication" label={t("Store a repeated send only once")} />
      <Check name="lite" label={t("A parent of lite topics")} onChange={setLite} />
      {lite && <OneRing rings={rings} />}
      {!lite && rings.length > 1 && (
        <fieldset class="row" name="rings">
          <legend>{t("Rings")}</legend>
          {rings.map((ring) => (
            <Check key={ring} name={RING + ring} label={ring} checked />
          ))}
        </fieldset>
      )}
    </ChangeForm>
  );
}

export function TopicActions({ name }: { name: string }) {
  return (
    <>
      <Action action="send" label="Send a message" title={t("Send a message to {name}", { name })}>
        <SendMessage topic={name} />
      </Action>
      <Action action="change-topic" label="Change" title={t("Change {name}", { name })}>
        <WithConfig<TopicConfig> path="topic/config" query={{ name }}>
          {(before) => <ChangeTopic name={name} {...before} />}
        </WithConfig>
      </Action>
      <Action action="purge-topic" label="Purge" title={t("Purge {name}", { name })} danger>
        <PurgeTopic name={name} />
      </Action>
      <Action action="delete-topic" label="Delete" title={t("Delete {name}", { name })} danger>
        <DeleteTopic name={name} />
      </Action>
    </>
  );
}

function ChangeTopic({ name, config, others, offer, changes }: { name: string } & Before<TopicConfig>) {
  const [order, setOrder] = useState("detect");
  const typed = (values: Values) => ({
    writeQueues: Number(values.writeQueues),
    readQueues: Number(values.readQueues),
    writable: Boolean(values.writable),
    readable: Boolean(values.readable),
    deduplication: Boolean(values.deduplication),
  });
  function retention(values: Values) {
    const own = values.retention?.trim() ?? "";
    return own === (retentionOf(config) ?? "") ? undefined : own || "default";
  }
  function sizeLimit(values: Values) {
    const size = values.sizeLimit?.trim() ?? "";
    const dropOldest = Boolean(size && values.dropOldest);
    const same = !values.alike && size === sizeLimitOf(config) && dropOldest === dropsOldest(config);
    return same ? undefined : { sizeLimit: size || "none", dropOldest };
  }
  function preview(values: Values) {
    const { readQueues } = typed(values);
    if (!readQueues) return null;
    const query = {
      ...changes(values, { readQueues }),
      ...(retention(values) && { retention: retention(values) }),
      ...sizeLimit(values),
    };
    return Object.keys(query).length > 0 && <DroppedBacklogs of="topic" query={{ name, ...query }} />;
  }
  function warnings(values: Values) {
    const { readQueues, writeQueues } = typed(values);
    if (!readQueues || !writeQueues) return [];
    const sent = changes(values, { readQueues, writeQueues });
    const rings = [config, ...others];
    return [
      sizeLimit(values)?.dropOldest && t("At its size limit, the topic deletes messages that groups still need."),
      (readQueues < writeQueues || ("readQueues" in sent && rings.some((ring) => readQueues < ring.readQueues))) &&
        t("Consumers get no messages from queue {n} and above. Stop writing to those first, and let them drain.", {
          n: readQueues,
        }),
      "writeQueues" in sent &&
        rings.some((ring) => ring.writeQueues !== writeQueues) &&
        (order === "ignore"
          ? t("Ordering keys move to other queues, so new messages may overtake waiting ones.")
          : t("An ordered topic refuses sends for about 35 s, and until its groups have caught up.")),
    ];
  }
  return (
    <ChangeForm
      action="change-topic"
      label="Save"
      done={t("The topic was changed.")}
      request={(values) => ({
        name,
        retention: retention(values),
        ...sizeLimit(values),
        ...changes(values, typed(values)),
        order,
      })}
      warnings={warnings}
      preview={preview}
    >
      <div class="fields">
        <Input label="Queues for writing" name="writeQueues" defaultValue={config.writeQueues} {...QUEUES} />
        <Input label="Queues for reading" name="readQueues" defaultValue={config.readQueues} {...QUEUES} />
        <Select
          label="Order of keys"
          name="order"
          value={order}
          options={[
            ["detect", t("Keep it if the topic is ordered")],
            ["keep", t("Keep it")],
            ["ignore", t("Ignore it")],
          ]}
          onChange={setOrder}
        />
        <Retention own={retentionOf(config)} />
        <Input
          label="Size limit in each ring, such as 10GiB"
          name="sizeLimit"
          defaultValue={sizeLimitOf(config)}
          placeholder={t("none")}
        />
      </div>
      <Check
        name="dropOldest"
        label={t("At the size limit, drop the oldest messages instead of refusing sends")}
        checked={dropsOldest(config)}
      />
      <Check name="writable" label={t("Producers may send")} checked={config.writable} />
      <Check name="readable" label={t("Consumers may receive")} checked={config.readable} />
      <Check name="deduplication" label={t("Store a repeated send only once")} checked={config.deduplication} />
      {offer}
    </ChangeForm>
  );
}

const StoredMessages = ({ name }: { name: string }) => (
  <Basis<TopicDetails> path="topic" query={{ name, limit: 1 }} counts>
    {({ topic }) => (
      <p>
        {t("Messages: {messages}. Groups: {groups}.", { messages: count(topic.messages), groups: count(topic.groups) })}
      </p>
    )}
  </Basis>
);

const PurgeTopic = ({ name }: { name: string }) => (
  <ChangeForm
    action="purge-topic"
    label="Purge"
    done={t("The topic was purged.")}
    request={() => ({ name })}
    preview={() => <DroppedBacklogs of="topic" query={{ name, purge: true }} />}
    confirm={name}
    danger
  >
    <Notice tone="bad">
      {t(
        "Every ring deletes the topic's messages. Its settings, groups, retries and timed messages stay. This cannot be undone.",
      )}
      <StoredMessages name={name} />
    </Notice>
  </ChangeForm>
);

function DeleteTopic({ name }: { name: string }) {
  return (
    <ChangeForm
      action="delete-topic"
      label="Delete"
      done={t("The topic was deleted.")}
      request={() => ({ name })}
      leadsTo={() => href(["topics"])}
      preview={() => <DroppedBacklogs of="topic" query={{ name }} />}
      confirm={name}
      danger
    >
      <Notice tone="bad">
        <p>
          {t(
            "Every ring deletes the topic with its messages, its timed messages and the offsets of all groups. This cannot be undone.",
          )}
        </p>
        <StoredMessages name={name} />
      </Notice>
    </ChangeForm>
  );
}

const otherAttributes = ({ attributes }: TopicConfig) =>
  Object.entries(attributes)
    .filter(([name]) => !["deduplication", RETENTION, SIZE_LIMIT, WHEN_FULL].includes(name))
    .map(([name, value]) => `${name}=${value}`)
    .join(", ");

export const TopicSettings = ({ name, ringRetention }: { name: string; ringRetention?: string }) => (
  <ConfigCard<TopicConfig>
    path="topic/config"
    name={name}
    columns={[
      column("Queues for writing", (config) => count(config.writeQueues)),
      column("Queues for reading", (config) => count(config.readQueues)),
      column("Producers may send", (config) => yesNo(config.writable)),
      column("Consumers may receive", (config) => yesNo(config.readable)),
      column("Deduplication", (config) => yesNo(config.deduplication)),
      column("Retention", (config) => retentionOf(config) ?? ringRetention ?? t("That of the ring")),
      column("Size limit", (config) => {
        const size = sizeLimitOf(config);
        return size
          ? t(dropsOldest(config) ? "{size}, then drops the oldest" : "{size}, then refuses sends", { size })
          : t("none");
      }),
      column("Attributes", (config) => otherAttributes(config) || "–"),
    ]}
  />
);
