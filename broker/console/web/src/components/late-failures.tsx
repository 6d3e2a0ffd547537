import { useLayoutEffect, useState } from "preact/hooks";
import { LATE_FAILURE, type LateFailure } from "../api/hooks";
import type { Session } from "../api/types";
import { dateTime } from "../format";
import { t } from "../i18n/text";
import { Notice } from "./layout";

/**
 * Returns the notices for the user's actions that failed after their dialog was closed. A notice stays until it is
 * dismissed. It outlasts the session, because a restart of the node ends both the action and the session.
 */
export function useLateFailures(session: Session | null) {
  const [failures, setFailures] = useState<LateFailure[]>([]);
  useLayoutEffect(() => {
    const add = (event: Event) => setFailures((shown) => [(event as CustomEvent<LateFailure>).detail, ...shown]);
    addEventListener(LATE_FAILURE, add);
    return () => removeEventListener(LATE_FAILURE, add);
  }, []);
  function dismiss(failure: LateFailure, button: HTMLElement) {
    button.closest("main")?.focus({ preventScroll: true });
    setFailures((shown) => shown.filter((other) => other !== failure));
  }
  const own = failures.filter(({ user }) => user === session?.user);
  return own.length === 0 ? null : (
    <div class="stack pinned">
      {own.map((failure) => (
        <Notice key={failure} tone="bad" role="alert">
          <a href={failure.address}>
            <strong>{failure.title}</strong>
          </a>{" "}
          · {dateTime(failure.startedAt)}
          {failure.errors.map((error) => (
            <p key={error}>{error}</p>
          ))}
          <button type="button" onClick={({ currentTarget }) => dismiss(failure, currentTarget)}>
            {t("Close")}
          </button>
        </Notice>
      ))}
    </div>
  );
}
