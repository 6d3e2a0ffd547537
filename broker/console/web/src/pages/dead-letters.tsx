import { useState } from "preact/hooks";
import { useSession } from "../api/hooks";
import type { GroupRow, Message } from "../api/types";
import { Action } from "../components/change";
import { Export, Filter, Form } from "../components/controls";
import { useDialog } from "../components/dialog";
import { Badge, Card, Heading } from "../components/layout";
import { Listing } from "../components/listing";
import { MessagePages, MessageTable, messageKey, TimeSpan, typedSpan } from "../components/message-list";
import { column, figure } from "../components/table";
import { count } from "../format";
import { t } from "../i18n/text";
import { changeQuery, currentRoute, href } from "../route";
import { HandleAll, HandleChosen } from "./dead-letter-actions";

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

export function DeadLettersOfGroup({ name: group }: { name: string }) {
  const { from, to, handled } = currentRoute().query;
  const query = { group, from, to, open: !handled };
  const [searches, setSearches] = useState(0);
  const key = `${searches} ${from} ${to} ${handled}`;
  const reload = () => setSearches((before) => before + 1);
  function search(values: Record<string, string>) {
    changeQuery(typedSpan(values));
    reload();
  }
  return (
    <>
      <Heading title={group} parent={["Dead letters", "dead-letters"]}>
        <Export key={`csv ${key}`} path="dead-letters/export" query={query} format="csv" />
        <Export key={`json ${key}`} path="dead-letters/export" query={query} format="json" />
        <Action label="Resend all" title={t("Resend all")}>
          <HandleAll group={group} resend onEnd={reload} />
        </Action>
        <Action label="Dismiss all" title={t("Dismiss all")} danger>
          <HandleAll group={group} resend={false} onEnd={reload} />
        </Action>
      </Heading>
      <Card>
        <div class="fields spread">
          <Form onSubmit={search}>
            <TimeSpan />
            <button type="submit" class="primary">
              {t("Find")}
            </button>
          </Form>
          <Filter name="handled" label="Include resent and dismissed" />
        </div>
      </Card>
      <Card>
        <MessagePages key={key} path="dead-letters" query={query}>
          {(letters) => <Letters group={group} listed={letters} />}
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

export const LetterState = ({ handled }: Pick<Message, "handled">) => (
  <span class="unbroken">
    <Badge tone={handled ? "neutral" : "warn"}>{t(handled ? "Handled" : "Open")}</Badge>
  </span>
);

/** The list of dead letters. Those that are handled here keep their rows until the list is reloaded. */
function Letters({ group, listed }: { group: string; listed: Message[] }) {
  const { mayChange } = useSession();
  const open = useDialog();
  const [ticked, setTicked] = useState<string[]>([]);
  const [handled, setHandled] = useState<string[]>([]);
  const letters = listed.map((letter) =>
    handled.includes(messageKey(letter)) ? { ...letter, handled: true } : letter,
  );
  const chosen = letters.filter((letter) => ticked.includes(messageKey(letter)));
  const untouched = letters.filter((letter) => !letter.handled);
  const all = untouched.length > 0 && untouched.every((letter) => chosen.includes(letter));
  function done(keys: string[]) {
    setHandled((before) => [...before, ...keys]);
    setTicked((before) => before.filter((key) => !keys.includes(key)));
  }
  const checkbox = (letter: Message) => (
    <input
      type="checkbox"
      aria-label={t("Select {name}", { name: letter.id ?? letter.offsetId })}
      checked={chosen.includes(letter)}
      onChange={({ currentTarget }) => {
        const others = ticked.filter((key) => key !== messageKey(letter));
        setTicked(currentTarget.checked ? [...others, messageKey(letter)] : others);
      }}
    />
  );
  const button = (label: "Resend" | "Dismiss") => (
    <button
      type="button"
      disabled={chosen.length === 0}
      onClick={() =>
        open(t(label), <HandleChosen group={group} resend={label === "Resend"} letters={chosen} onHandled={done} />)
      }
    >
      {t(label)}
    </button>
  );
  return (
    <>
      {mayChange && letters.length > 0 && (
        <div class="row end">
          <label class="row">
            <input type="checkbox" checked={all} onChange={() => setTicked(all ? [] : untouched.map(messageKey))} />
            {t("Select this page")}
          </label>
          {button("Resend")}
          {button("Dismiss")}
        </div>
      )}
      <MessageTable
        messages={letters}
        empty={currentRoute().query.handled ? undefined : "No dead letter is open."}
        omit={["Queue", "Offset", "Size"]}
        extra={[
          column("Original topic", (letter) => <OriginalTopic {...letter} />),
          column("State", (letter) => <LetterState handled={letter.handled} />),
          ...(mayChange ? [figure("Select", checkbox)] : []),
        ]}
      />
    </>
  );
}
