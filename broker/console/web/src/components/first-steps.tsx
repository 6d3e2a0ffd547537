import { useMay, useSession } from "../api/hooks";
import { type Phrase, t } from "../i18n/text";
import { href } from "../route";
import { Facts } from "./layout";

const COMMANDS = [
  "ringmq topic create orders",
  "echo hello | ringmq produce orders",
  "ringmq consume orders --from first --count 1",
];

const quoted = (word: string) => `'${word.replaceAll("'", "'\\''")}'`;

/** Replaces an empty topic list. Shows where clients connect and how to send a first message. */
export function FirstSteps() {
  const { nameservers, node, user, mayOperate } = useSession();
  const mayCreate = useMay("create-topic");
  const address = nameservers.join(";");
  const state: Phrase = user && !mayOperate ? "There is no topic that you may see." : "This cluster has no topics yet.";
  return (
    <div class="stack">
      <p>{t(state)}</p>
      <Facts items={[[t("Address for clients"), <code key="address">{address}</code>]]} />
      <small>
        {t(
          "This is namesrvAddr of node {node}. From another network, use the addresses by which you reach these nameservers.",
          { node },
        )}
      </small>
      {(mayCreate || !user) && (
        <>
          <p>{t("Create a topic, send a message and read it:")}</p>
          <pre lang="en">{[`export RINGMQ_NAMESRV=${quoted(address)}`, ...COMMANDS].join("\n")}</pre>
          {user && <p class="muted">{t("The commands also need a user's credentials; see ringmq --help.")}</p>}
        </>
      )}
      {mayCreate && (
        <div class="row">
          <a class="button" href={href(["topics"], { create: "true" })}>
            {t("Create a topic here")}
          </a>
        </div>
      )}
    </div>
  );
}
