import type { ComponentChildren as Children } from "preact";
import { useState } from "preact/hooks";
import type { Policy, User, UserDetails } from "../api/action-types";
import { useSession } from "../api/hooks";
import { Basis } from "../components/basis";
import { Action, ChangeForm, Check, Create, yesNo } from "../components/change";
import { Input, Select } from "../components/controls";
import { Buttons } from "../components/dialog";
import { Facts, Notice } from "../components/layout";
import { count } from "../format";
import { t } from "../i18n/text";
import { href } from "../route";
import { canonicalResource, edited, randomHex, type Values, words } from "../typed";

const ACTIONS = ["Pub", "Sub", "Get", "List", "Create", "Update", "Delete", "All"];

/** Shows a secret in clear text so that it can be copied. It is never shown again once it is saved. */
function Secret({ required }: { required?: boolean }) {
  const [secret, setSecret] = useState(required ? randomHex : "");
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
        <button type="button" onClick={() => setSecret(randomHex())}>
          {t("Generate")}
        </button>
      </div>
      <small>{t("Copy the secret before you save. It cannot be shown again.")}</small>
    </>
  );
}

export const CreateUser = () => (
  <Create action="create-user" label="Create a user">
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

/** Builds a dialog from the user and its rights as they are now. */
const withUser = (name: string, form: (details: UserDetails) => Children) => (
  <Basis<UserDetails> path="user" query={{ name }} fallback={<Buttons />}>
    {form}
  </Basis>
);

export function UserActions({ name }: { name: string }) {
  return (
    <>
      <Action action="change-user" label="Change" title={t("Change {name}", { name })}>
        {withUser(name, ({ user }) => (
          <ChangeUser {...user} />
        ))}
      </Action>
      <Action action="delete-user" label="Delete" title={t("Delete {name}", { name })} danger>
        {withUser(name, ({ user, policies }) => (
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
              {t(
                "The user and its rights are deleted, and its clients are refused immediately. This cannot be undone.",
              )}
            </Notice>
            <Facts
              items={[
                [t("Super user"), yesNo(user.superUser)],
                [t("Rights"), count(policies.length)],
              ]}
            />
          </ChangeForm>
        ))}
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

export const AddPolicy = ({ user }: { user: string }) => (
  <Action action="set-policy" label="Add a right" title={t("Add a right")}>
    {withUser(user, ({ policies }) => (
      <PolicyForm user={user} existing={policies} />
    ))}
  </Action>
);

export function PolicyActions({ user, policy }: { user: string; policy: Policy }) {
  const { resource, type, rings } = policy;
  const current = (form: (found?: Policy) => Children) =>
    withUser(user, ({ policies }) => {
      const alike = policies.filter((each) => each.resource === resource && each.type === type);
      return form(alike.find((each) => each.rings[0] === rings[0]) ?? alike[0]);
    });
  return (
    <div class="row end unwrapped">
      <Action action="set-policy" label="Change" title={t("Change {name}", { name: resource })}>
        {current((entry) => (
          <PolicyForm user={user} policy={entry ?? { ...policy, actions: [] }} />
        ))}
      </Action>
      <Action action="delete-policy" label="Delete" title={t("Delete {name}", { name: resource })} danger>
        {current((entry) => entry && <DeletePolicy user={user} {...entry} />)}
      </Action>
    </div>
  );
}

const DeletePolicy = ({ user, resource, type, decision, actions }: Policy & { user: string }) => (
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
    <Facts items={[[t("Actions"), actions.join(", ") || t("none")]]} />
  </ChangeForm>
);

function PolicyForm({ user, policy, existing = [] }: { user: string; policy?: Policy; existing?: Policy[] }) {
  const replaces = ({ resource }: Values) =>
    existing.some((each) => each.type === "Custom" && each.resource === canonicalResource(resource));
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
        decision: values.decision,
      })}
      warnings={(values) => [replaces(values) && t("This replaces the user's entry for the same resource.")]}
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
          name="decision"
          value={policy?.decision ?? "Allow"}
          options={[
            ["Allow", t("Allow")],
            ["Deny", t("Deny")],
          ]}
        />
      </div>
      <small>{t("Topic:, Group: or Cluster: and a name, which may end in *. A single * means everything.")}</small>
      <fieldset class="row" name="actions">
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
