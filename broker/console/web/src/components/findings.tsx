import type { Finding, Health } from "../api/types";
import { say } from "../i18n/text";
import { href } from "../route";
import { Notice, type Tone } from "./layout";

export const TONES: Record<Health | Finding["severity"], Tone> = {
  ok: "good",
  info: "info",
  warning: "warn",
  critical: "bad",
  unknown: "neutral",
};

function target({ kind, name }: NonNullable<Finding["link"]>): string {
  if (kind === "node") return href(["rings"]);
  return href([{ ring: "rings", topic: "topics", group: "groups", "dead-letters": "dead-letters" }[kind], name]);
}

export function Findings({ findings, linked }: { findings: Finding[]; linked?: boolean }) {
  return findings.map(({ severity, text, link }) => (
    <Notice key={`${text.code} ${link?.name} ${text.args.node} ${text.args.ring}`} tone={TONES[severity]}>
      {linked && link ? <a href={target(link)}>{say(text)}</a> : say(text)}
    </Notice>
  ));
}
