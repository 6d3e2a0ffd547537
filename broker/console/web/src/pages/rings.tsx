import { EVERY_MS, useApi, useSession } from "../api/hooks";
import type { Health, Loss, Node, Replica, Ring, Rings } from "../api/types";
import { Buttons, useDialog } from "../components/dialog";
import { Findings, TONES } from "../components/findings";
import { Badge, Card, Facts, Heading, Loaded, Notice, type Tone } from "../components/layout";
import { column, figure, Table } from "../components/table";
import { bytes, clock, count, dateTime, duration, micros, plain } from "../format";
import { named, type Phrase, say, t } from "../i18n/text";
import { Elections } from "./elections";
import { Maintenance, RestartProgress, RollingRestart, TransferLeadership } from "./ring-actions";

const HEALTH: Record<Health, Phrase> = {
  ok: "Healthy",
  warning: "Needs attention",
  critical: "Cannot accept messages",
  unknown: "unknown",
};
const ROLES: Record<string, Phrase> = {
  leader: "Leader",
  follower: "Follower",
  learner: "Learner",
  candidate: "Candidate",
  transferring: "Transferring leadership",
  failed: "Failed",
  closed: "Closed",
};
const ROLE_TONES: Record<string, Tone> = { leader: "info", follower: "neutral", learner: "neutral", failed: "bad" };

/** All rings, or the one that is named. */
export function RingsPage({ name }: { name?: string }) {
  const rings = useApi<Rings>("rings", {}, EVERY_MS.rings);
  const { mayOperate } = useSession();
  const open = useDialog();
  const nodes = rings.response?.data.nodes.map((node) => node.id);
  return (
    <>
      <Heading title={name ?? t("Rings")} parent={name ? ["Rings", ["rings"]] : undefined}>
        {rings.response && <small>{t("As of {time}", { time: clock(rings.response.at) })}</small>}
        {mayOperate && nodes && (
          <button type="button" onClick={() => open(t("Rolling restart"), <RollingRestart nodes={nodes} />)}>
            {t("Rolling restart")}
          </button>
        )}
      </Heading>
      <RestartProgress />
      <Loaded from={rings}>
        {(data, now) => {
          const shown = data.rings.filter((ring) => !name || ring.name === name);
          if (name && shown.length === 0)
            return (
              <Notice tone="bad" role="alert">
                {t("No ring {name} is known.", { name })}
              </Notice>
            );
          return (
            <>
              <Zones {...data} />
              {shown.map((ring) => (
                <RingCard key={ring.name} ring={ring} now={now} />
              ))}
              {!name && data.foreignBrokers.length > 0 && <ForeignBrokers {...data} />}
            </>
          );
        }}
      </Loaded>
    </>
  );
}

function ForeignBrokers({ foreignBrokers }: Rings) {
  return (
    <Card title={t("Foreign brokers")}>
      <p>
        {t(
          "These Apache RocketMQ brokers are in the same cluster. The console's statistics and actions do not include them.",
        )}
      </p>
      <ul>
        {foreignBrokers.map(({ name, addresses }) => (
          <li key={name}>
            <strong>{name}</strong> {addresses.join(", ")}
          </li>
        ))}
      </ul>
    </Card>
  );
}

function Zones({ zones, nodes }: Rings) {
  return (
    <Card title={t("Nodes by zone")}>
      <div class="zones">
        {zones.map(({ name, nodes: members, ifLost }) => (
          <div key={name ?? ""} class="zone stack" style={{ flex: `${members.length} 1 ${members.length * 19}rem` }}>
            <div class="row spread">
              <h3>{name ?? t("Unknown zone")}</h3>
              {name !== null && nodes.some((node) => node.up && members.includes(node.id)) && (
                <IfLost title={t("If zone {name} is lost", { name })} loss={ifLost} />
              )}
            </div>
            <div class="nodes">
              {nodes
                .filter((node) => members.includes(node.id))
                .map((node) => (
                  <NodeCard key={node.id} node={node} />
                ))}
            </div>
          </div>
        ))}
      </div>
    </Card>
  );
}

function nodeState({ up, maintenance }: Node): [Tone, Phrase] {
  if (!up) return ["bad", "No response"];
  return maintenance ? ["warn", "In maintenance"] : ["good", "Up"];
}

function NodeCard({ node }: { node: Node }) {
  const open = useDialog();
  const { mayOperate } = useSession();
  const [tone, state] = nodeState(node);
  const toggle = t(node.maintenance ? "End maintenance" : "Begin maintenance");
  return (
    <article class={`node stack ${tone}`} aria-label={node.id}>
      <div class="row spread">
        <span>
          <strong>{node.id}</strong> <small>{node.raftAddress}</small>
        </span>
        <Badge tone={tone}>{t(state)}</Badge>
      </div>
      <Facts
        items={[
          [t("Leader of"), node.leads.join(", ") || t(node.up ? "none" : "unknown")],
          [t("Free disk"), bytes(node.freeDiskBytes)],
          [t("Started"), dateTime(node.startedAt)],
          [t("Release"), node.release ?? t("unknown")],
        ]}
      />
      {node.up && (
        <div class="row spread">
          <IfLost title={t("If node {name} is lost", { name: node.id })} loss={node.ifLost} />
          {mayOperate && (
            <button
              type="button"
              onClick={() => open(`${toggle}: ${node.id}`, <Maintenance node={node.id} on={!node.maintenance} />)}
            >
              {toggle}
            </button>
          )}
        </div>
      )}
    </article>
  );
}

function lossVerdict({ survives }: Loss): [Tone, Phrase] {
  if (survives === null) return ["neutral", "If lost: unknown"];
  return survives ? ["good", "If lost: no outage"] : ["bad", "If lost: outage"];
}

function IfLost({ title, loss }: { title: string; loss: Loss }) {
  const open = useDialog();
  const [tone, verdict] = lossVerdict(loss);
  const effects = (
    <>
      <Notice tone={tone}>
        {loss.effects.map((effect) => (
          <p key={effect.text}>{say(effect)}</p>
        ))}
      </Notice>
      <Buttons />
    </>
  );
  return (
    <button type="button" class={`toned ${tone}`} title={title} onClick={() => open(title, effects)}>
      {t(verdict)}
    </button>
  );
}

function RingCard({ ring, now }: { ring: Ring; now: number }) {
  const open = useDialog();
  const { mayOperate } = useSession();
  const { name, leader, term, featureLevel, health, slowestVoter } = ring;
  const ofFollower = (cell: (replica: Replica) => string) => (replica: Replica) =>
    replica.node === leader ? "–" : cell(replica);
  return (
    <Card
      title={name}
      aside={
        <>
          <span role="status">
            {leader ? t("{leader} leads in term {term}", { leader, term }) : t("No leader is known")}
          </span>
          {featureLevel !== null && <small>{t("Feature level {level}", { level: featureLevel })}</small>}
          <Badge tone={TONES[health]}>{named(HEALTH, health)}</Badge>
          {mayOperate && (
            <button
              type="button"
              disabled={!leader}
              onClick={() => open(t("Transfer the leadership of {name}", { name }), <TransferLeadership ring={ring} />)}
            >
              {t("Transfer leadership")}
            </button>
          )}
        </>
      }
    >
      <Findings findings={ring.findings} />
      <Table<Replica>
        label={t("Replicas")}
        rows={ring.replicas}
        id={(replica) => replica.node}
        empty="unknown"
        columns={[
          column("Node", (replica) => replica.node),
          column("Role", ({ role }) =>
            role === null ? (
              <Badge tone="bad">{t("No response")}</Badge>
            ) : (
              <Badge tone={ROLE_TONES[role] ?? "warn"}>{named(ROLES, role)}</Badge>
            ),
          ),
          column("Reported leader", (replica) => <OwnView replica={replica} leader={leader} />),
          figure("Term", (replica) => plain(replica.term)),
          figure("Committed", (replica) => count(replica.committedIndex)),
          figure("Applied", (replica) => count(replica.appliedIndex)),
          figure("fsync, p99", (replica) => micros(replica.fsyncP99Micros)),
          figure("Log", (replica) => bytes(replica.logBytes)),
          figure("Packs", (replica) => bytes(replica.packBytes)),
          figure(
            "Entries behind",
            ofFollower((replica) => count(replica.lagEntries)),
          ),
          figure(
            "Bytes behind",
            ofFollower((replica) => bytes(replica.lagBytes)),
          ),
          figure(
            "Time behind",
            ofFollower((replica) => duration(replica.lagMs)),
          ),
          figure(
            "Last contact",
            ofFollower((replica) => duration(replica.lastContactMs)),
          ),
        ]}
      />
      <Facts
        items={[
          [t("Quorum latency, p99"), micros(ring.quorumP99Micros)],
          [
            t("Slowest voter"),
            slowestVoter ??
              t(ring.replicas.every((replica) => replica.lagEntries !== null) && leader ? "none is behind" : "unknown"),
          ],
          [t("Age of the last restore point"), leader && !ring.backup ? t("no backup") : duration(ring.backup?.ageMs)],
        ]}
      />
      <Elections ring={ring} now={now} />
    </Card>
  );
}

/** Shows a node's own view. A node that sees a different leader than the ring, or none, is probably partitioned. */
function OwnView({ replica, leader }: { replica: Replica; leader: string | null }) {
  if (replica.role === null) return t("unknown");
  const seen = replica.seesLeader ?? t("none");
  return replica.seesLeader === leader ? seen : <Badge tone="warn">{seen}</Badge>;
}
