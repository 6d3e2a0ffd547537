import { Download, RefreshCw } from "lucide-preact";
import { useState } from "preact/hooks";
import { url } from "../api/client";
import type { Checkup } from "../api/explain-types";
import { ONCE, useExplanation } from "../api/hooks";
import { Diagnoses } from "../components/diagnosis";
import { TONES } from "../components/findings";
import { Card, Heading, Loaded, Notice } from "../components/layout";
import { clock, count } from "../format";
import { t } from "../i18n/text";

/** A check explains every group that is behind, so it runs only when the page opens and on request. */
export function DoctorPage() {
  const [runs, setRuns] = useState(0);
  return (
    <>
      <Heading title={t("Doctor")}>
        <button type="button" onClick={() => setRuns(runs + 1)}>
          <RefreshCw />
          {t("Check again")}
        </button>
      </Heading>
      <p class="muted">{t("Checks the whole cluster for what hurts now or will hurt later.")}</p>
      <Check key={runs} />
    </>
  );
}

function Check() {
  return (
    <Loaded from={useExplanation<Checkup>("doctor", {}, ONCE)}>
      {(checkup, at) => (
        <>
          <Summary {...checkup} at={at} />
          {checkup.findings.length > 0 && (
            <Card title={t("Findings")}>
              <Diagnoses findings={checkup.findings} linked />
            </Card>
          )}
          <Card title={t("Bug report")}>
            <div class="row spread">
              <p>
                {t("The bundle has the findings and their evidence: names and addresses, but no secrets or bodies.")}
              </p>
              <a class="button" href={url("doctor/bundle")} download>
                <Download />
                {t("Download the bundle")}
              </a>
            </div>
          </Card>
        </>
      )}
    </Loaded>
  );
}

function Summary({ healthy, findings, at }: Checkup & { at: number }) {
  const urgent = findings.filter(({ severity }) => severity !== "info").length;
  const calm = healthy ? t("Nothing needs attention.") : t("It is too early to tell whether all groups keep up.");
  return (
    <div class="verdict">
      <Notice tone={healthy ? "good" : TONES[findings[0]?.severity ?? "unknown"]} role="status">
        <div class="headline">
          <h2>{urgent > 0 ? t("Findings that need attention: {n}", { n: count(urgent) }) : calm}</h2>
          <small class="unbroken">{t("As of {time}", { time: clock(at) })}</small>
        </div>
      </Notice>
    </div>
  );
}
