import type { Setting, Settings } from "../api/types";
import { DroppedBacklogs } from "../components/backlogs";
import { Basis } from "../components/basis";
import { Action, ChangeForm, Check } from "../components/change";
import { Input } from "../components/controls";
import { Buttons } from "../components/dialog";
import { Notice } from "../components/layout";
import { period } from "../format";
import { meaningOf, type Phrase, t } from "../i18n/text";

const MESSAGE_LIMITS = ["fileReservedTime", "maxLogBytes", "defaultTopicRetention"];

/** The settings with which a ring may delete what somebody needs. */
const WARNINGS: Record<string, Phrase> = {
  defaultTopicRetention:
    "Older messages are deleted even if a group needs them, in every topic without a retention of its own.",
  groupExpirySec: "Idle groups expire after this time, and a nearly full disk then gives up their backlogs.",
};

interface Props {
  setting: Setting;

  ring: string;
  rings: string[];
}

/** The button of a setting that can be changed while a ring runs. */
export function ChangeSetting({ setting: { key, live }, ring }: Omit<Props, "rings">) {
  return live ? (
    <Action action="change-setting" label="Change" title={t("Change {name}", { name: key })}>
      <Basis<Settings> path="settings" query={{ ring, key }} fallback={<Buttons />}>
        {({ rings, settings: [setting] }) => setting && <SettingForm setting={setting} ring={ring} rings={rings} />}
      </Basis>
    </Action>
  ) : null;
}

function SettingForm({ setting, ring, rings }: Props) {
  const { key, values } = setting;
  const warning = WARNINGS[key];
  return (
    <ChangeForm
      action="change-setting"
      label="Save"
      done={t("The setting was changed.")}
      request={({ value, everywhere }) => ({ key, value: value?.trim(), rings: everywhere ? undefined : [ring] })}
      warnings={({ value = "" }) => [
        /(Sec|Time|Retention)$/.test(key) && /^\d+\s*M$/.test(value.trim()) && t("M counts minutes, not months."),
      ]}
      preview={(typed) =>
        MESSAGE_LIMITS.includes(key) &&
        "value" in typed && (
          <DroppedBacklogs of="ring" query={{ key, value: typed.value?.trim(), ...(!typed.everywhere && { ring }) }} />
        )
      }
      danger={Boolean(warning)}
    >
      <p>{meaningOf(setting)}</p>
      <Input
        label="Value"
        name="value"
        defaultValue={period(values.find(({ value }) => value !== null)?.value) ?? ""}
      />
      <small>
        {t(
          "The change applies immediately, survives restarts and overrides the nodes' files. Save an empty value to revert to the files.",
        )}
      </small>
      {rings.length > 1 && <Check name="everywhere" label={t("In all rings, not only in {ring}", { ring })} checked />}
      {warning && <Notice tone="warn">{t(warning)}</Notice>}
    </ChangeForm>
  );
}
