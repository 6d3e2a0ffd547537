import type { GroupConfig } from "../api/action-types";
import type { GroupRow } from "../api/types";
import { DroppedBacklogs } from "../components/backlogs";
import { Existing } from "../components/basis";
import { Action, ChangeForm, Check, ConfigCard, Create, WithConfig, yesNo } from "../components/change";
import { Input } from "../components/controls";
import { Notice } from "../components/layout";
import { column } from "../components/table";
import { count } from "../format";
import { t } from "../i18n/text";
import { href } from "../route";
import type { Values } from "../typed";

type Options = Omit<GroupConfig, "ring">;

const DEFAULTS: Options = { maxRetries: 16, consume: true, broadcast: true };

const typed = (values: Values): Options => ({
  maxRetries: Number(values.maxRetries),
  consume: Boolean(values.consume),
  broadcast: Boolean(values.broadcast),
});

function Fields({ maxRetries, consume, broadcast }: Options) {
  return (
    <>
      <div class="fields">
        <Input
          label="Retries before a dead letter"
          name="maxRetries"
          type="number"
          min={Math.min(0, maxRetries)}
          defaultValue={maxRetries}
          required
        />
      </div>
      <small>{t("A consumer that has its own limit of retries overrides this one.")}</small>
      <Check name="consume" label={t("Consumers may receive")} checked={consume} />
      <Check name="broadcast" label={t("Consumers may broadcast")} checked={broadcast} />
    </>
  );
}

export const CreateGroup = () => (
  <Create action="create-group" label="Create a group">
    <ChangeForm
      action="create-group"
      label="Create"
      done={t("The group was created.")}
      request={(values) => ({ name: values.name?.trim(), ...typed(values) })}
      leadsTo={({ name = "" }) => href(["groups", name.trim()])}
    >
      <Input label="Name" name="name" required />
      <Fields {...DEFAULTS} />
    </ChangeForm>
  </Create>
);

export function GroupActions({ name, group }: { name: string; group?: GroupRow }) {
  return (
    <>
      <Action action="change-group" label="Change" title={t("Change {name}", { name })}>
        <WithConfig<GroupConfig> path="group/config" query={{ name }}>
          {({ config, offer, changes }) => (
            <ChangeForm
              action="change-group"
              label="Save"
              done={t("The group was changed.")}
              request={(values) => ({ name, ...changes(values, typed(values)) })}
            >
              <Fields {...config} />
              {offer}
            </ChangeForm>
          )}
        </WithConfig>
      </Action>
      <Action action="delete-group" label="Delete" title={t("Delete {name}", { name })} danger>
        <DeleteGroup name={name} group={group} />
      </Action>
    </>
  );
}

function DeleteGroup({ name, group }: { name: string; group?: GroupRow }) {
  return (
    <ChangeForm
      action="delete-group"
      label="Delete"
      done={t("The group was deleted.")}
      request={(values) => ({ name, deadLetters: Boolean(values.deadLetters) })}
      leadsTo={() => href(["groups"])}
      preview={(values) => <DroppedBacklogs of="group" query={{ name, deadLetters: Boolean(values.deadLetters) }} />}
      confirm={name}
      danger
    >
      <Existing path="group/config" query={{ name }} />
      <Notice tone="bad">
        {t("Every ring deletes the group with its offsets and its waiting retries. This cannot be undone.")}
      </Notice>
      {Boolean(group?.clients) && (
        <Notice tone="warn">
          {t("Consumers are connected. Stop them first, or they may create the group again.")}
        </Notice>
      )}
      <Check name="deadLetters" label={t("Also delete its dead letters")} />
    </ChangeForm>
  );
}

export const GroupSettings = ({ name }: { name: string }) => (
  <ConfigCard<GroupConfig>
    path="group/config"
    name={name}
    columns={[
      column("Retries before a dead letter", (config) => count(config.maxRetries)),
      column("Consumers may receive", (config) => yesNo(config.consume)),
      column("Consumers may broadcast", (config) => yesNo(config.broadcast)),
    ]}
  />
);
