import type { ComponentChildren as Children } from "preact";
import type { Diagnosis } from "../api/explain-types";
import { named, say, t } from "../i18n/text";
import { href } from "../route";
import { TONES } from "./findings";
import { Badge, Notice } from "./layout";
import { Park } from "./park";

/** Shows the evidence of a finding, and what to do about it. */
export function Cure(finding: Diagnosis) {
  const { stack, cure, command } = finding;
  return (
    <>
      {stack && <pre>{stack}</pre>}
      {cure && <p>{say(cure)}</p>}
      {command && <pre class="command">{command}</pre>}
      <Park {...finding} />
    </>
  );
}

/** A list of findings. With `linked`, a finding about a group links to its page. */
export const Diagnoses = ({ findings, linked }: { findings: Diagnosis[]; linked?: boolean }) => (
  <ul class="diagnoses">
    {findings.map((finding) => (
      <li key={finding.text.text}>
        <Badge tone={TONES[finding.severity]}>
          {named({ critical: "Critical", warning: "Warning", info: "Note" }, finding.severity)}
        </Badge>
        <div class="diagnosis">
          <p>
            <strong>{say(finding.text)}</strong>{" "}
            {linked && finding.group && (
              <a href={href(["groups", finding.group])}>{t("Show group {group}", { group: finding.group })}</a>
            )}
          </p>
          <Cure {...finding} />
        </div>
      </li>
    ))}
  </ul>
);

/** Names the replicas whose part of a response is missing. */
export const Unreachable = ({ replicas }: { replicas: string[] }): Children =>
  replicas.length > 0 && (
    <div class="inset">
      <Notice tone="warn">
        <strong>{t("Some replicas did not respond.")}</strong> {replicas.join(" · ")}
      </Notice>
    </div>
  );
