import { explain, hasStatus } from "../api/client";
import type { Explanation } from "../api/explain-types";
import type { Resource } from "../api/hooks";
import { Cure, Diagnoses, Unreachable } from "../components/diagnosis";
import { TONES } from "../components/findings";
import { Card, Notice } from "../components/layout";
import { clock } from "../format";
import { say, t } from "../i18n/text";

/** Shows why a group is stuck, or that it is not. The rest of its page does not depend on this. */
export function Verdict({ from: { response, error } }: { from: Resource<Explanation> }) {
  // The other parts of the page report a missing group or right.
  if (hasStatus(error, 403, 404)) return null;
  if (error)
    return (
      <Notice tone="neutral">
        <strong>{t("The group cannot be explained now.")}</strong> {explain(error)}
      </Notice>
    );
  const [verdict, ...further] = response?.data.findings ?? [];
  if (!response || !verdict)
    return (
      <div aria-busy="true">
        <Notice tone="neutral">{t("Checking…")}</Notice>
      </div>
    );
  return (
    <>
      <section class="verdict" aria-label={t("Verdict")}>
        <Notice tone={verdict.text.code === "healthy" ? "good" : TONES[verdict.severity]}>
          <div class="diagnosis">
            <div class="headline">
              <h2>{say(verdict.text)}</h2>
              <small class="unbroken">{t("As of {time}", { time: clock(response.at) })}</small>
            </div>
            <Cure {...verdict} />
            <Unreachable replicas={response.data.unreachable} />
          </div>
        </Notice>
      </section>
      {further.length > 0 && (
        <Card title={t("Further findings")}>
          <Diagnoses findings={further} />
        </Card>
      )}
    </>
  );
}
