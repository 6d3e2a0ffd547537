import type { Policy, User, UserDetails } from "../api/action-types";
import { EVERY_MS, useApi, useSession } from "../api/hooks";
import type { Page } from "../api/types";
import { Search, useSettled } from "../components/controls";
import { Badge, Card, Facts, Heading, Loaded, Notice } from "../components/layout";
import { column, figure, PagedTable, paging, Table } from "../components/table";
import { t } from "../i18n/text";
import { currentRoute, href } from "../route";
import { AddPolicy, CreateUser, PolicyActions, UserActions } from "./user-actions";

const type = ({ superUser }: User) => t(superUser ? "Super user" : "Normal user");
const status = ({ enabled }: User) => (
  <Badge tone={enabled ? "good" : "warn"}>{t(enabled ? "Enabled" : "Disabled")}</Badge>
);
const rings = (names: string[], differs: boolean) => (
  <>
    {names.join(", ")} {differs && <Badge tone="warn">{t("Differs")}</Badge>}
  </>
);

export function UsersPage({ name }: { name?: string }) {
  const { login, mayOperate } = useSession();
  if (login === "user" && mayOperate) return name ? <UserPage name={name} /> : <UserList />;
  return (
    <>
      <Heading title={t("Users")} />
      <Notice tone="info">
        {t(
          login === "user"
            ? "Only super users see and change users and their rights."
            : "This cluster has no access control, and so no users. The setting accessControl turns it on.",
        )}
      </Notice>
    </>
  );
}

function UserList() {
  const search = useSettled((currentRoute().query.search ?? "").trim());
  const users = useApi<Page<User>>("users", { search, ...paging() }, EVERY_MS.lists);
  return (
    <>
      <Heading title={t("Users")}>
        <CreateUser />
      </Heading>
      <Card>
        <div class="row">
          <Search />
        </div>
        <Loaded from={users}>
          {(page) => (
            <PagedTable<User>
              label={t("Users")}
              page={page}
              id={({ name }) => name}
              columns={[
                column("User", ({ name }) => <a href={href(["users", name])}>{name}</a>),
                column("Type", type),
                column("State", status),
                column("Rings", (user) => rings(user.rings, user.differs)),
              ]}
            />
          )}
        </Loaded>
      </Card>
    </>
  );
}

function UserPage({ name }: { name: string }) {
  const details = useApi<UserDetails>("user", { name }, EVERY_MS.lists);
  return (
    <>
      <Heading title={name} parent={["Users", ["users"]]} subject={details}>
        <UserActions name={name} />
      </Heading>
      <Loaded from={details}>
        {(data) => (
          <>
            <Card>
              <Facts
                items={[
                  [t("Type"), type(data.user)],
                  [t("State"), status(data.user)],
                  [t("Rings"), rings(data.user.rings, data.user.differs)],
                ]}
              />
            </Card>
            <Policies {...data} />
          </>
        )}
      </Loaded>
    </>
  );
}

function Policies({ user, policies }: UserDetails) {
  return (
    <Card title={t("Rights")} aside={<AddPolicy user={user.name} />}>
      <p class="muted">
        {t(
          user.superUser
            ? "A super user has every right, whatever is listed here."
            : "The first entry that matches a request decides. A request without a match is denied.",
        )}
      </p>
      <Table<Policy>
        label={t("Rights")}
        rows={policies}
        id={({ type, resource, rings }) => `${type} ${resource} ${rings[0]}`}
        empty="No right is granted."
        columns={[
          column("Resource", ({ resource, type }) => (
            <>
              <code>{resource}</code> {type === "Default" && <Badge tone="neutral">{t("Default")}</Badge>}
            </>
          )),
          column("Decision", ({ decision }) => (
            <Badge tone={decision === "Allow" ? "good" : "bad"}>{t(decision === "Allow" ? "Allow" : "Deny")}</Badge>
          )),
          column("Actions", ({ actions }) => actions.join(", ")),
          column("Source addresses", ({ sources }) => sources.join(", ") || t("any")),
          column("Rings", (policy) => rings(policy.rings, policy.rings.length < user.rings.length)),
          figure("Change", (policy) => <PolicyActions user={user.name} policy={policy} />),
        ]}
      />
    </Card>
  );
}
