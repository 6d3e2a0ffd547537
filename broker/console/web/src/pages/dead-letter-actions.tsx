import { useCallback, useState } from "preact/hooks";
import type { Progress } from "../api/action-types";
import { hasStatus, send } from "../api/client";
import { EVERY_MS, FROZEN, useAction, useMay, useOffered, useResource } from "../api/hooks";
import type { Message, Resent } from "../api/types";
import { Existing, usePost } from "../components/basis";
import { Action, Reached, ringErrors } from "../components/change";
import { Commit } from "../components/dialog";
import { Facts, Loaded, Notice } from "../components/layout";
import { messageKey } from "../components/message-list";
import { count } from "../format";
import { say, t } from "../i18n/text";

interface ChosenProps {
  group: string;
  resend: boolean;
  letters: Message[];
}

function letterErrors({ results }: Pick<Resent, "results">): string[] {
  const n = results.filter(({ error, leftOpen }) => error === null && leftOpen).length;
  const stillOpen = t(
    "Resent but still open, because no more can be marked as handled: {n}. Handle older dead letters first, then dismiss these.",
    { n },
  );
  const errors = results.flatMap((result) => (result.error ? [`${messageKey(result)}: ${say(result.error)}`] : []));
  return n > 0 ? [stillOpen, ...errors] : errors;
}

/** A resend would create a group again that has been deleted meanwhile. */
const SameGroup = ({ name }: { name: string }) =>
  useMay("group/config", "GET") && <Existing path="group/config" query={{ name }} />;

/** The buttons for some dead letters. `exists` is false if their group has been deleted. */
export function LetterActions({ exists, ...chosen }: Omit<ChosenProps, "resend"> & { exists: boolean }) {
  const disabled = chosen.letters.length === 0;
  return (
    <>
      {exists && (
        <Action action="resend" label="Resend" title={t("Resend")} disabled={disabled}>
          <HandleChosen {...chosen} resend />
        </Action>
      )}
      <Action action="dismiss" label="Dismiss" title={t("Dismiss")} disabled={disabled}>
        <HandleChosen {...chosen} resend={false} />
      </Action>
    </>
  );
}

export const useGroupExists = (name: string) =>
  !hasStatus(useOffered("group", { name, limit: 1 }, EVERY_MS.surveys).error, 404);

function HandleChosen({ group, resend, letters }: ChosenProps) {
  const post = usePost();
  const action = useAction<Resent>(letterErrors);
  const n = letters.length;
  const again = letters.filter(({ handled }) => handled).length;
  const results = action.result?.results;
  const handled = results?.filter(({ error }) => error === null) ?? [];
  function handle() {
    const messages = letters.map(({ ring, position, handled }) => ({ ring, position, ifOpen: !handled }));
    return post<Resent>(resend ? "resend" : "dismiss", { group, messages });
  }
  return (
    <>
      <p>
        {resend
          ? t("The selected messages ({n}) are redelivered to group {group} only.", { group, n })
          : t("The selected messages ({n}) are marked as handled, and not delivered.", { n })}
      </p>
      {resend && <SameGroup name={group} />}
      {resend && again > 0 && !results && (
        <Notice tone="warn">{t("Resent or dismissed before: {n}.", { n: again })}</Notice>
      )}
      {results && (
        <Notice tone={handled.length === n ? "good" : "bad"} role="alert">
          <strong>
            {t(resend ? "Resent: {sent} of {n}." : "Dismissed: {sent} of {n}.", { sent: handled.length, n })}
          </strong>
          {handled.length > 0 && (
            <p>{t("Rings reached: {rings}.", { rings: [...new Set(handled.map(({ ring }) => ring))].join(", ") })}</p>
          )}
          {letterErrors({ results }).map((error) => (
            <p key={error}>{error}</p>
          ))}
        </Notice>
      )}
      <Commit label={resend ? "Resend" : "Dismiss"} state={action} onClick={() => action.run(handle)} />
    </>
  );
}

/**
 * Handles, in repeated calls, the dead letters that were open when the dialog counted them. Closing the dialog stops
 * it.
 */
export function HandleAll({ group, resend }: { group: string; resend: boolean }) {
  const post = usePost();
  const name = resend ? "resend-all" : "dismiss-all";
  const preview = useResource(
    useCallback((signal) => send<Progress>("POST", `actions/${name}`, { group, dryRun: true }, signal), [name, group]),
    FROZEN,
  );
  const action = useAction<Progress>((progress) => [
    ...ringErrors(progress),
    ...(progress.remaining
      ? [t("Closing the dialog stopped the action. Dead letters still open: {n}.", { n: progress.remaining })]
      : []),
  ]);
  const [handled, setHandled] = useState(0);
  async function handle(until?: number) {
    for (;;) {
      const data = await post<Progress>(name, { group, until });
      setHandled((before) => before + data.handled);
      if (!data.remaining || action.isClosed()) return data;
    }
  }
  const counted = preview.response?.data;
  const outcome = action.result ?? (counted?.remaining === null ? counted : undefined);
  return (
    <>
      <p>
        {resend
          ? t("All open dead letters are redelivered to group {group} only, oldest first.", { group })
          : t("All open dead letters of {group} are marked as handled, and not delivered. Retention deletes them.", {
              group,
            })}{" "}
        {t("This action ignores the time range selected on the page.")}
      </p>
      {resend && <SameGroup name={group} />}
      <Loaded from={preview}>
        {({ remaining }) => (
          <div role="status">
            <Facts
              large
              items={[
                [
                  t("Open dead letters"),
                  count(action.result ? action.result.remaining : remaining && Math.max(0, remaining - handled)),
                ],
                [t(resend ? "Resent" : "Dismissed"), count(handled)],
              ]}
            />
          </div>
        )}
      </Loaded>
      {outcome && <Reached change={outcome} done={t("All dead letters have been handled.")} />}
      <Commit
        label={resend ? "Resend all" : "Dismiss all"}
        state={action}
        disabled={!counted?.remaining}
        onClick={() => action.run(() => handle(counted?.until))}
      />
    </>
  );
}
