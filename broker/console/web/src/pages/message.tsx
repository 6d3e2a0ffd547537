import { Download } from "lucide-preact";
import type { ComponentChildren as Children } from "preact";
import { useMemo } from "preact/hooks";
import { save } from "../api/client";
import { EVERY_MS, useApi } from "../api/hooks";
import type { Located, Message } from "../api/types";
import { Badge, Card, Facts, Heading, Loaded, Notice } from "../components/layout";
import { column, Table } from "../components/table";
import { bytes, hexDump, indentJson, instant, plain, visible } from "../format";
import { type Phrase, t } from "../i18n/text";
import { changeQuery, currentRoute, href } from "../route";
import { LetterActions, useGroupExists } from "./dead-letter-actions";
import { deadLetterGroup, LetterState, OriginalTopic } from "./dead-letters";
import { MessageStory } from "./story";

/** More than this would stall the browser; the download has the rest. */
const SHOWN_BYTES = 128 * 1024;
const VIEWS = ["Text", "JSON", "Hex"] as const;

export function MessagePage({ name: topic }: { name: string }) {
  const { ring, position } = currentRoute().query;
  const { group } = deadLetterGroup(topic) ?? {};
  // Of a message only its replicas change, but a dead letter can be handled.
  const located = useApi<Located>("message", { topic, ring, position }, group ? EVERY_MS.lists : EVERY_MS.verdicts);
  const message = located.response?.data.message;
  return (
    <>
      <Heading
        title={t("Message")}
        parent={group ? ["Dead letters", ["dead-letters", group]] : ["Messages", ["messages"], { topic }]}
      >
        {group && message && <ThisLetter group={group} letter={message} />}
      </Heading>
      <Loaded from={located}>
        {(data) => (
          <>
            <div class="columns">
              <Summary {...data.message} />
              <Place {...data} />
            </div>
            <MessageStory {...data.message} />
            <Body key={data.message.offsetId} file={data.message.offsetId} body={data.message.body} />
            <Properties {...data.message} />
          </>
        )}
      </Loaded>
    </>
  );
}

const ThisLetter = ({ group, letter }: { group: string; letter: Message }) => (
  <LetterActions group={group} exists={useGroupExists(group)} letters={[letter]} />
);

export const Properties = ({ properties }: Message) => (
  <Card title={t("Properties")}>
    <Facts items={Object.entries(properties).map(([name, value]) => [visible(name), visible(value)])} />
  </Card>
);

const deadLetterFacts = (letter: Message): [string, Children][] => [
  [t("Original topic"), <OriginalTopic key="topic" {...letter} />],
  [t("State"), <LetterState key="state" {...letter} />],
];

function Summary(message: Message) {
  return (
    <Card title={message.topic} aside={<a href={href(["topics", message.topic])}>{t("Show the topic")}</a>}>
      <Facts
        items={[
          [t("Message id"), message.id ?? t("none")],
          [t("Offset id"), message.offsetId],
          [t("Queue"), message.queue],
          [t("Offset"), message.offset],
          [t("Tag"), message.tag ?? t("none")],
          [t("Keys"), message.keys.join(" ") || t("none")],
          [t("Sent"), instant(message.bornAt)],
          [t("Sender"), message.bornHost],
          [t("Stored"), instant(message.storedAt)],
          [t("Retries"), message.retries],
          ...(message.handled === null ? [] : deadLetterFacts(message)),
        ]}
      />
    </Card>
  );
}

const yesOrNo = (value: boolean | null) =>
  value === null ? t("unknown") : <Badge tone={value ? "good" : "warn"}>{t(value ? "Yes" : "No")}</Badge>;

function Place({ message, logIndex, term, replicas }: Located) {
  const inLog = Number(logIndex) !== 0;
  return (
    <Card title={t("Storage location")}>
      <Facts
        items={[
          [t("Ring"), message.ring],
          [t("Log position"), message.position],
          [t("Log entry"), inLog ? plain(logIndex) : "–"],
          [t("Term"), inLog ? plain(term) : "–"],
        ]}
      />
      <Table<Located["replicas"][number]>
        label={t("Replicas")}
        rows={replicas}
        id={(replica) => replica.node}
        columns={[
          column("Node", (replica) => replica.node),
          column("Zone", (replica) => replica.zone ?? "–"),
          column("Has the message", (replica) => yesOrNo(replica.stored)),
          column("Flushed to disk", (replica) => yesOrNo(replica.forced)),
        ]}
      />
    </Card>
  );
}

function decode(base64: string) {
  const data = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
  const shown = data.subarray(0, SHOWN_BYTES);
  const text = new TextDecoder().decode(shown);
  return { data, shown, views: { Text: text, JSON: indentJson(text), Hex: hexDump(shown) } };
}

/** `file` names the download. */
export function Body({ body, file, title = "Body" }: { body: Message["body"]; file: string; title?: Phrase }) {
  const { data, shown, views } = useMemo(() => decode(body.base64), [body.base64]);
  const readable = views.JSON === null ? "Text" : "JSON";
  const chosen = VIEWS.find((each) => each === currentRoute().query.view && views[each] !== null);
  const view = chosen ?? (body.text === null ? "Hex" : readable);
  return (
    <Card
      title={t(title)}
      aside={
        <>
          <small>{bytes(body.bytes)}</small>
          {VIEWS.map((each) => (
            <button
              key={each}
              type="button"
              aria-pressed={each === view}
              disabled={views[each] === null}
              onClick={() => changeQuery({ view: each })}
            >
              {t(each)}
            </button>
          ))}
          <button type="button" onClick={() => save(`${file}${body.truncated ? "-partial" : ""}.bin`, data)}>
            <Download />
            {t("Download")}
          </button>
        </>
      }
    >
      {(body.truncated || shown.length < data.length) && (
        <Notice tone="info">
          {t("The first {shown} are shown. The download has {saved}.", {
            shown: bytes(shown.length),
            saved: bytes(data.length),
          })}
        </Notice>
      )}
      {body.compressed && (
        <Notice tone="info">
          {t("This body is marked as compressed, but cannot be decompressed. It is shown as it is stored.")}
        </Notice>
      )}
      <pre>{views[view]}</pre>
    </Card>
  );
}
