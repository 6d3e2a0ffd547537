import type { ComponentChildren as Children, TargetedMouseEvent } from "preact";
import { useRef, useState } from "preact/hooks";
import type { Sent } from "../api/action-types";
import { useAction } from "../api/hooks";
import { usePost } from "../components/basis";
import { Check, TextArea } from "../components/change";
import { Form, Input } from "../components/controls";
import { Buttons } from "../components/dialog";
import { Notice, Problem } from "../components/layout";
import { dateTime } from "../format";
import { t } from "../i18n/text";
import { href } from "../route";
import { pairs, randomHex, type Values, words } from "../typed";
import { useIsParent } from "./lite-topics";

/** The send form. It keeps its values after a send, and the server stores the same values again only under a new request id. */
export function SendMessage({ topic }: { topic: string }) {
  const { run, running, result, error } = useAction<Sent>();
  const [unreadable, setUnreadable] = useState(false);
  const isParent = useIsParent(topic);
  const post = usePost();
  const requestId = useRef(randomHex());
  function submit(values: Values) {
    const properties = pairs(values.properties);
    setUnreadable(!properties);
    if (!properties) return;
    const { body, base64, tag, keys = "", liteTopic, delaySeconds, queue } = values;
    const request = {
      topic,
      body,
      encoding: base64 ? "base64" : "text",
      tag: tag?.trim(),
      keys: words(keys),
      properties,
      liteTopic,
      delaySeconds,
      queue,
      requestId: requestId.current,
    };
    run(() => post<Sent>("send", request));
  }
  function renew() {
    requestId.current = randomHex();
  }
  function sendAgain({ detail, currentTarget }: TargetedMouseEvent<HTMLButtonElement>) {
    // This button may appear under the second half of a double click on Send.
    if (detail > 1) return;
    renew();
    currentTarget.form?.requestSubmit();
  }
  return (
    <Form class="stack" onSubmit={submit} onInput={renew}>
      <TextArea label="Body" name="body" rows={5} required />
      <Check name="base64" label={t("The body is written in Base64")} />
      <div class="fields even">
        {isParent !== false && <Input label="Lite topic" name="liteTopic" required={isParent} />}
        <Input label="Tag" name="tag" />
        <Input label="Keys" name="keys" />
        <Input label="Delay in seconds" name="delaySeconds" placeholder={t("90, or 2 hours")} />
        <Input label="Queue" name="queue" type="number" min={0} placeholder={t("any")} />
      </div>
      <TextArea label="Properties, one name=value per line" name="properties" rows={2} />
      {unreadable && (
        <Notice tone="bad" role="alert">
          {t("Write each property as name=value, and each name once.")}
        </Notice>
      )}
      {result && !running && !error && !unreadable && (
        <Stored topic={topic} {...result}>
          <button type="button" onClick={sendAgain}>
            {t("Send it again")}
          </button>
        </Stored>
      )}
      <Problem error={!unreadable && error} />
      <Buttons>
        <button type="submit" class="primary" aria-disabled={running}>
          {t("Send")}
        </button>
      </Buttons>
    </Form>
  );
}

function Stored({
  topic,
  ring,
  position,
  id,
  queue,
  offset,
  dueAt,
  children,
}: Sent & { topic: string; children: Children }) {
  return (
    <Notice tone="good" role="alert">
      {dueAt === null
        ? t("Stored in {ring}, queue {queue}, at offset {offset}.", { ring, queue, offset })
        : t("Stored in {ring}, for delivery at {time}.", { ring, time: dateTime(dueAt) })}{" "}
      <a
        href={href([dueAt === null ? "messages" : "timers", topic], {
          ring,
          position,
          dueAt,
          id: dueAt !== null && id,
        })}
      >
        {t("Open the message")}
      </a>{" "}
      {children}
    </Notice>
  );
}
