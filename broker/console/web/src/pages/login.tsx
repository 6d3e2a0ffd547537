import type { ComponentChildren } from "preact";
import { send } from "../api/client";
import { useAction } from "../api/hooks";
import type { Session } from "../api/types";
import { Form, Input } from "../components/controls";
import { Heading, Notice, Problem } from "../components/layout";
import { t } from "../i18n/text";

export const Brand = () => (
  <div class="brand">
    <img src="icon.svg" alt="" width="30" height="30" />
    RingMQ
  </div>
);

interface Props {
  session: Session;
  notice: ComponentChildren;
  onSession: (session: Session) => void;
  children: ComponentChildren;
}

export function Login({ session, notice, onSession, children }: Props) {
  const { run, error } = useAction();
  const logIn = (values: object) => run(async () => onSession((await send<Session>("POST", "session", values)).data));
  return (
    <main class="login">
      <Brand />
      <Form class="card stack" onSubmit={logIn}>
        <Heading title={t("Log in")} />
        <p class="muted">
          {t("Cluster {cluster}", { cluster: session.cluster })} · {t("Served by node {node}", { node: session.node })}
        </p>
        {notice}
        {session.proxyUser !== null && (
          <Notice tone="warn">
            {t("You are signed in as {name}, but have no user here. Ask an administrator for one.", {
              name: session.proxyUser,
            })}
          </Notice>
        )}
        {session.login === "user" ? (
          <>
            <Input label="User" name="user" autocomplete="username" required autofocus />
            <Input label="Secret" name="secret" type="password" autocomplete="current-password" required />
          </>
        ) : (
          <>
            <Input
              label="Admin key"
              name="adminKey"
              type="password"
              autocomplete="current-password"
              required
              autofocus
            />
            <small>
              {t(
                "The key is in the file named by the setting adminKeyFile. With ringmq dev that is dev.key, usually in ~/.config/ringmq.",
              )}
            </small>
          </>
        )}
        {!isSecureContext && <small>{t("This connection is not encrypted. Prefer HTTPS or an SSH tunnel.")}</small>}
        <Problem error={error} />
        <button type="submit" class="primary">
          {t("Log in")}
        </button>
        {session.mayRead && (
          <button type="button" onClick={() => onSession(session)}>
            {t("Cancel")}
          </button>
        )}
      </Form>
      <div class="tools">{children}</div>
    </main>
  );
}
