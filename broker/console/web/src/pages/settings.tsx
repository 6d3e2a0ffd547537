import { EVERY_MS, useApi, useMay } from "../api/hooks";
import type { Setting, Settings } from "../api/types";
import { Filter, Search, Select } from "../components/controls";
import { Badge, Card, Heading, Loaded, Notice } from "../components/layout";
import { drifts, SettingGroups } from "../components/setting-groups";
import { column, figure, Table } from "../components/table";
import { period } from "../format";
import { meaningOf, named, type Phrase, t } from "../i18n/text";
import { changeQuery, currentRoute } from "../route";
import { ChangeSetting } from "./setting-actions";

const SOURCES: Record<string, Phrase> = {
  default: "Default",
  file: "From the file",
  environment: "From the environment",
  argument: "From an argument",
  ring: "Changed at runtime",
};

export function SettingsPage() {
  const { ring, search = "", differing, changed, live } = currentRoute().query;
  const mayChange = useMay("change-setting");
  const loaded = useApi<Settings>("settings", { ring }, EVERY_MS.surveys);
  const wanted = ({ key, differs, values, live: isLive }: Setting) =>
    (!live || isLive) &&
    key.toLowerCase().includes(search.trim().toLowerCase()) &&
    (!differing || differs) &&
    (!changed || values.some(({ source }) => source !== null && source !== "default"));
  return (
    <>
      <Heading title={t("Settings")} />
      <Loaded from={loaded}>
        {({ ring, rings, settings }) => (
          <>
            {settings.some(drifts) && (
              <Notice tone="warn">
                {t("The nodes differ in: {keys}.", {
                  keys: settings
                    .filter(drifts)
                    .map(({ key }) => key)
                    .join(", "),
                })}
              </Notice>
            )}
            <Card>
              <div class="fields spread">
                <div class="row">
                  <Search />
                  <Filter name="differing" label="Only settings that differ between nodes" />
                  <Filter name="changed" label="Only explicit settings" />
                  <Filter name="live" label="Only settings that can change at runtime" />
                </div>
                {rings.length > 1 && (
                  <Select
                    label="Ring"
                    value={ring}
                    options={rings.map((name) => [name, name])}
                    onChange={(ring) => changeQuery({ ring })}
                  />
                )}
              </div>
              <SettingGroups
                settings={settings.filter(wanted)}
                unfolded={Boolean(search.trim() || differing || changed || live)}
              >
                {(rows) => (
                  <Table<Setting>
                    label={t("Settings")}
                    rows={rows}
                    id={({ key }) => key}
                    columns={[
                      column("Setting", (setting) => (
                        <>
                          {setting.key} {drifts(setting) && <Badge tone="warn">{t("Differs")}</Badge>}
                          <small>{meaningOf(setting)}</small>
                        </>
                      )),
                      column("Effective value", (setting) => <Values values={setting.values} />),
                      column("Default", ({ defaultValue }) => <code>{defaultValue || "–"}</code>),
                      ...(mayChange
                        ? [figure<Setting>("At runtime", (setting) => <ChangeSetting setting={setting} ring={ring} />)]
                        : []),
                    ]}
                  />
                )}
              </SettingGroups>
            </Card>
          </>
        )}
      </Loaded>
    </>
  );
}

/** Shows one line if all nodes agree in value and source, and otherwise a line for each node. */
function Values({ values }: Pick<Setting, "values">) {
  const agree = values.every(({ value, source }) => value === values[0]?.value && source === values[0].source);
  return (agree ? values.slice(0, 1) : values).map(({ node, value, source }) => (
    <p key={node}>
      {!agree && <span class="muted">{node}: </span>}
      {source !== null && <code>{period(value) || "–"} </code>}
      <Badge tone={source === null || source === "default" ? "neutral" : "info"}>{named(SOURCES, source)}</Badge>
    </p>
  ));
}
