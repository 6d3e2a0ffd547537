import { useState } from "preact/hooks";
import { EVERY_MS, useMay } from "../api/hooks";
import type { GroupRow, Message } from "../api/types";
import { Action, isForbidden } from "../components/change";
import { Export, Filter, FilterForm } from "../components/controls";
import { Badge, Card, Heading, Notice } from "../components/layout";
import { Listing } from "../components/listing";
import { MessagePages, MessageTable, messageKey, TimeSpan, typedSpan, useMessages } from "../components/message-list";
import { column, figure } from "../components/table";
import { count } from "../format";
import { t } from "../i18n/text";
import { currentRoute, filterId, href } from "../route";
import { HandleAll, LetterActions, useGroupExists } from "./dead-letter-actions";

export function DeadLettersPage() {
  return (
    <>
      <Heading title={t("Dead letters")} />
      <p class="muted">{t("Messages that have used up their group's retries.")}</p>
      <Card>
        <Listing<GroupRow>
          path="groups"
          label="Dead letters"
          filter={{ deadLetters: true }}
          empty="No dead letter is open."
          columns={[
            column("Group", ({ name }) => <a href={href(["dead-letters", name])}>{name}</a>, "name"),
            figure("Clients", (group) => count(group.clients)),
            figure("Dead letters", (group) => count(group.deadLetters), "deadLetters"),
          ]}
        />
      </Card>
    </>
  );
}

const PREFIX = "%DLQ%";

/** Returns the group whose dead letters a topic holds, if it does. */
export const deadLetterGroup = (topic = "") =>
  topic.startsWith(PREFIX) ? { group: topic.slice(PREFIX.length) } : undefined;

export function DeadLettersOfGroup({ name: group }: { name: string }) {
  const { from, to, handled } = currentRoute().query;
  const query = { group, from, to, open: !handled };
  const key = filterId(currentRoute());
  const letters = useMessages("dead-letters", query, EVERY_MS.lists);
  const exists = useGroupExists(group);
  return (
    <>
      <Heading title={group} parent={["Dead letters", ["dead-letters"]]} subject={letters}>
        {!isForbidden(letters.error) &&
          (["csv", "json"] as const).map((format) => (
            <Export key={format + key} path="dead-letters/export" query={query} format={format} />
          ))}
        {exists && (
          <Action action="resend-all" label="Resend all" title={t("Resend all")}>
            <HandleAll group={group} resend />
          </Action>
        )}
        <Action action="dismiss-all" label="Dismiss all" title={t("Dismiss all")} danger>
          <HandleAll group={group} resend={false} />
        </Action>
      </Heading>
      {!exists && letters.response && (
        <Notice tone="info">{t("This group does not exist. Create it to resend its dead letters.")}</Notice>
      )}
      <Card>
        <div class="fields spread">
          <FilterForm parse={typedSpan}>
            <TimeSpan />
            <button type="submit" class="primary">
              {t("Find")}
            </button>
          </FilterForm>
          <Filter name="handled" label="Include resent and dismissed" />
        </div>
      </Card>
      <Card>
        <MessagePages found={letters}>
          {(listed) => <Letters group={group} exists={exists} letters={listed} />}
        </MessagePages>
      </Card>
    </>
  );
}

export function OriginalTopic({ properties: { RETRY_TOPIC: topic } }: Message) {
  return topic ? (
    <a class="clipped short" href={href(["topics", topic])}>
      {topic}
    </a>
  ) : (
    t("unknown")
  );
}

const handledAs = (resent: Message["resent"]) => (resent === null ? "Handled" : resent ? "Resent" : "Dismissed");

export const LetterState = ({ handled, resent }: Message) => (
  <span class="unbroken">
    <Badge tone={handled ? "neutral" : "warn"}>{t(handled ? handledAs(resent) : "Open")}</Badge>
  </span>
);

/** A letter is selected together with its state, so one that somebody handles is no longer selected. */
const tick = (letter: Message) => `${messageKey(letter)} ${letter.handled}`;

function Letters({ group, exists, letters }: { group: string; exists: boolean; letters: Message[] }) {
  const mayChange = useMay("dismiss");
  const [ticked, setTicked] = useState<string[]>([]);
  const chosen = letters.filter((letter) => ticked.includes(tick(letter)));
  const untouched = letters.filter((letter) => !letter.handled);
  const all = untouched.length > 0 && untouched.every((letter) => chosen.includes(letter));

  const checkbox = (letter: Message) => (
    <input
      type="checkbox"
      aria-label={t("Select {name}", { name: letter.id ?? letter.offsetId })}
      checked={chosen.includes(letter)}
      onChange={({ currentTarget }) => {
        const others = ticked.filter((key) => key !== tick(letter));
        setTicked(currentTarget.checked ? [...others, tick(letter)] : others);
      }}
    />
  );

  return (
    <>
      {mayChange && letters.length > 0 && (
        <div class="row end">
          <label class="row">
            <input type="checkbox" checked={all} onChange={() => setTicked(all ? [] : untouched.map(tick))} />
            {t("Select this page")}
          </label>
          <LetterActions group={group} exists={exists} letters={chosen} />
        </div>
      )}
      <MessageTable
        messages={letters}
        empty={currentRoute().query.handled ? undefined : "No dead letter is open."}
        omit={["Queue", "Offset", "Size"]}
        extra={[
          column("Original topic", (letter) => <OriginalTopic {...letter} />),
          column("State", (letter) => <LetterState {...letter} />),
          ...(mayChange ? [figure("Select", checkbox)] : []),
        ]}
      />
    </>
  );
}
