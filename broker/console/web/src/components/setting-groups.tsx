import type { ComponentChildren } from "preact";
import type { Setting } from "../api/types";
import { named, type Phrase, t } from "../i18n/text";
import { changeQuery, currentRoute } from "../route";
import { Badge, Empty } from "./layout";

const OTHER = "Other";
const TITLES: Phrase[] = [
  "Node and cluster",
  "Addresses and connections",
  "TLS",
  "Access control",
  "Monitoring",
  "Zones",
  "Backup",
  "Topics, groups and messages",
  "Storage",
  "Retention and full disks",
  "Elections and replication",
  OTHER,
];
const PHRASES = Object.fromEntries(TITLES.map((title) => [title, title]));

export const drifts = (setting: Setting) => setting.differs && !setting.perNode;

const isSet = ({ values }: Setting) => values.some(({ source }) => source !== null && source !== "default");

const openedGroups = () => currentRoute().query.open?.split(";") ?? [];

function remember(title: string, open: boolean) {
  const opened = openedGroups();
  if (opened.includes(title) !== open)
    changeQuery({ open: (open ? [...opened, title] : opened.filter((other) => other !== title)).join(";") });
}

interface Props {
  settings: Setting[];
  unfolded: boolean;
  children: (settings: Setting[]) => ComponentChildren;
}

/** Settings under the headings of the manual. A group in which nodes differ is open from the start. */
export function SettingGroups({ settings, unfolded, children }: Props) {
  if (settings.length === 0) return <Empty>{t("Nothing was found.")}</Empty>;
  const opened = openedGroups();
  const titleOf = ({ group }: Setting) => group ?? OTHER;
  return (
    <div class="groups">
      {[...new Set(settings.map(titleOf))].map((title) => {
        const members = settings.filter((setting) => titleOf(setting) === title);
        return (
          <details
            key={`${title} ${unfolded}`}
            open={unfolded || members.some(drifts) || opened.includes(title) || undefined}
            onToggle={({ currentTarget }) => unfolded || members.some(drifts) || remember(title, currentTarget.open)}
          >
            <summary>
              <strong>{named(PHRASES, title)}</strong>{" "}
              <small>{t("{set} of {all} set", { set: members.filter(isSet).length, all: members.length })}</small>{" "}
              {members.some(drifts) && <Badge tone="warn">{t("Differs")}</Badge>}
            </summary>
            {children(members)}
          </details>
        );
      })}
    </div>
  );
}
