import { useState } from "preact/hooks";
import type { Policy, User } from "../api/action-types";
import { useSession } from "../api/hooks";
import { Action, ChangeForm, Check, Create } from "../components/change";
import { Input, Select } from "../components/controls";
import { useDialog } from "../components/dialog";
import { Notice } from "../components/layout";
import { t } from "../i18n/text";
import { href } from "../route";
import { edited, type Values, words } from "../typed";

const ACTIONS = ["Pub", "Sub", "Get", "List", "Create", "Update", "Delete", "All"];
const SECRET_BYTES = 16;

const newSecret = () =>
  [...crypto.getRandomValues(new Uint8Array(SECRET_BYTES))].map((byte) => byte.toString(16).padStart(2, "0")).join("");

/** Shows a secret in clear text so that it can be copied. It is never shown again once it is saved. */
function Secret({ required }: { required?: boolean }) {
  const [secret, setSecret] = useState(required ? newSecret : "");
  return (
    <>
      <div class="fields">
        <Input
          label={required ? "Secret" : "New secret"}
          name="secret"
          value={secret}
          onInput={({ currentTarget }) => setSecret(currentTarget.value)}
          minLength={7}
          maxLength={128}
          required={required}
          wide
        />
        <button type="button" onClick={() => setSecret(newSecret())}>
          {t("Generate")}
        </button>
      </div>
      <small>{t("Copy the secret before you save. It cannot be shown again.")}</small>
    </>
  );
}

export const CreateUser = () => (
  <Create label="Create a user">
    <ChangeForm
      action="create-user"
      label="Create"
      done={t("The user was created.")}
      request={({ name, secret, superUser }) => ({ name: name?.trim(), secret, superUser: Boolean(superUser) })}
      leadsTo={({ name = "" }) => href(["users", name.trim()])}
    >
      <Input label="Name" name="name" required />
      <Secret required />
      <Check name="superUser" label={t("Super user")} />
    </ChangeForm>
  </Create>
);

export function UserActions({ name, user }: { name: string; user?: User }) {
  return (
    <>
      <Action label="Change" title={t("Change {name}", { name })} disabled={!user}>
        {user && <ChangeUser {...user} />}
      </Action>
      <Action label="Delete" title={t("Delete {name}", { name })} disabled={!user} danger>
        <ChangeForm
          action="delete-user"
          label="Delete"
          done={t("The user was deleted.")}
          request={() => ({ name })}
          leadsTo={() => href(["users"])}
          confirm={name}
          danger
        >
          <Notice tone="bad">
            {t("The user and its rights are deleted, and its clients are refused immediately. This cannot be undone.")}
          </Notice>
        </ChangeForm>
      </Action>
    </>
  );
}

function ChangeUser(user: User) {
  const isOwn = useSession().user === user.name;
  function request({ secret, keepSecret, superUser, enabled }: Values) {
    const options = { superUser: Boolean(superUser), enabled: Boolean(enabled) };
    return {
      name: user.name,
      secret,
      keepSecret: Boolean(keepSecret),
      ...(user.differs ? options : edited(user, options)),
    };
  }
  return (
    <ChangeForm action="change-user" label="Save" done={t("The user was changed.")} request={request}>
      <Check name="enabled" label={t("Enabled")} checked={user.enabled} />
      <Check name="superUser" label={t("Super user")} checked={user.superUser} />
      <Secret />
      <Check name="keepSecret" label={t("Keep the current secret valid in addition to the new one")} />
      <Notice tone="warn">
        {t(
          isOwn
            ? "This is your own user. Disabling it or replacing its secret ends your session."
            : "Disabling the user or replacing its secret locks its clients out immediately.",
        )}
      </Notice>
    </ChangeForm>
  );
}

export const AddPolicy = ({ user, existing }: { user: string; existing: Policy[] }) => (
  <Action label="Add a right" title={t("Add a right")}>
    <PolicyForm user={user} existing={existing} />
  </Action>
);

export function PolicyActions({ user, policy }: { user: string; policy: Policy }) {
  const open = useDialog();
  const { resource, type, decision } = policy;
  const removal = (
    <ChangeForm
      action="delete-policy"
      label="Delete"
      done={t("The entry was deleted.")}
      request={() => ({ user, resource, type })}
      danger
    >
      <Notice tone="warn">
        {t(
          decision === "Allow"
            ? "{user} immediately loses the rights that this entry allows."
            : "{user} gains the rights that this entry denies, if another entry allows them.",
          { user },
        )}
      </Notice>
    </ChangeForm>
  );
  return (
    <div class="row end unwrapped">
      <button
        type="button"
        onClick={() => open(t("Change {name}", { name: resource }), <PolicyForm user={user} policy={policy} />)}
      >
        {t("Change")}
      </button>
      <button type="button" class="danger" onClick={() => open(t("Delete {name}", { name: resource }), removal)}>
        {t("Delete")}
      </button>
    </div>
  );
}

function PolicyForm({ user, policy, existing = [] }: { user: string; policy?: Policy; existing?: Policy[] }) {
  const [decision, setDecision] = useState(policy?.decision ?? "Allow");
  const replaces = ({ resource }: Values) =>
    existing.some((each) => each.type === "Custom" && each.resource === resource?.trim());
  return (
    <ChangeForm
      action="set-policy"
      label="Save"
      done={t("The entry was saved.")}
      request={(values) => ({
        user,
        resource: values.resource?.trim(),
        type: policy?.type,
        actions: ACTIONS.filter((action) => values[action]),
        sources: words(values.sources),
        decision,
      })}
      warning={(values) => replaces(values) && t("This replaces the user's entry for the same resource.")}
    >
      <div class="fields">
        <Input
          label="Resource"
          name="resource"
          defaultValue={policy?.resource}
          placeholder="Topic:orders"
          readOnly={Boolean(policy)}
          required
          wide
        />
        <Select
          label="Decision"
          value={decision}
          options={[
            ["Allow", t("Allow")],
            ["Deny", t("Deny")],
          ]}
          onChange={setDecision}
        />
      </div>
      <small>{t("Topic:, Group: or Cluster: and a name, which may end in *. A single * means everything.")}</small>
      <fieldset class="row">
        <legend>{t("Actions")}</legend>
        {ACTIONS.map((action) => (
          <Check key={action} name={action} label={action} checked={policy?.actions.includes(action)} />
        ))}
      </fieldset>
      <small>{t("A producer needs Pub on its topics. A consumer needs Sub on its topics and on its group.")}</small>
      <Input label="Source addresses" name="sources" defaultValue={policy?.sources.join(", ")} placeholder={t("any")} />
    </ChangeForm>
  );
}
