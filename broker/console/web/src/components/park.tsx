import type { Diagnosis } from "../api/explain-types";
import { count } from "../format";
import { t } from "../i18n/text";
import { Action, ChangeForm } from "./change";

/** The button that parks the message of a finding, if one blocks its group. */
export const Park = ({ group, blocker }: Diagnosis) =>
  group &&
  blocker && (
    <div class="row">
      <Action action="park" label="Park the message" title={t("Park the message")}>
        <ChangeForm<{ message: string; redelivered: number }>
          action="park"
          label="Park the message"
          request={() => ({ group, ...blocker })}
          done={({ message, redelivered }) =>
            redelivered > 0
              ? t(
                  "Message {message} is a dead letter. Its batch is delivered again ({n}), so restart the consumer that still has it.",
                  { message, n: count(redelivered) },
                )
              : t("Message {message} is a dead letter.", { message })
          }
        >
          <p>
            {t(
              "The message at offset {offset} of {topic} {ring} / {queue} moves to the dead letters of {group}, and the messages after it are delivered before it.",
              { group, ...blocker },
            )}
          </p>
        </ChangeForm>
      </Action>
    </div>
  );
