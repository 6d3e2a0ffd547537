import { useRef, useState } from "preact/hooks";
import { send } from "../api/client";
import { EVERY_MS, useAction, useOffered, useSession } from "../api/hooks";
import type { Outcome, Restart, Ring } from "../api/types";
import { Input, Select } from "../components/controls";
import { Buttons, Confirm } from "../components/dialog";
import { Badge, Card, Notice, Problem, type Tone } from "../components/layout";
import { clock, dateTime } from "../format";
import { type Phrase, say, t } from "../i18n/text";

function Operation(props: { action: string; request: object; label: Phrase; done: string }) {
  return (
    <Confirm<Outcome> {...props} possible={({ obstacles }) => obstacles.length === 0}>
      {({ done, effects, obstacles }) =>
        !done && (
          <>
            {effects.length > 0 && (
              <Notice tone="info" role="status">
                <strong>{t("What will happen")}</strong>
                <ul>
                  {effects.map((effect) => (
                    <li key={effect.text}>{say(effect)}</li>
                  ))}
                </ul>
              </Notice>
            )}
            {obstacles.map((obstacle) => (
              <Notice key={obstacle.text} tone="bad" role="alert">
                {say(obstacle)}
              </Notice>
            ))}
          </>
        )
      }
    </Confirm>
  );
}

export function TransferLeadership({ ring }: { ring: Ring }) {
  const others = ring.replicas.filter(({ voter, node }) => voter && node !== ring.leader);
  const [to, setTo] = useState((others.find(({ role }) => role === "follower") ?? others[0])?.node);
  if (!to)
    return (
      <>
        <Notice tone="warn">{t("The ring has no other voter.")}</Notice>
        <Buttons />
      </>
    );
  return (
    <>
      <Select label="New leader" value={to} options={others.map(({ node }) => [node, node])} onChange={setTo} />
      <Operation
        action="transfer-leader"
        request={{ ring: ring.name, to }}
        label="Transfer leadership"
        done={t("{node} is now the leader.", { node: to })}
      />
    </>
  );
}

export function Maintenance({ node, on }: { node: string; on: boolean }) {
  return (
    <Operation
      action="maintenance"
      request={{ node, on }}
      label={on ? "Begin maintenance" : "End maintenance"}
      done={t(
        on
          ? "{node} is in maintenance. Wait until it leads no ring before you stop it."
          : "The maintenance of {node} has ended.",
        { node },
      )}
    />
  );
}

export function RollingRestart({ nodes }: { nodes: string[] }) {
  const [chosen, setChosen] = useState(nodes);
  const [settle, setSettle] = useState("35");
  const toggle = (node: string) => setChosen(nodes.filter((each) => chosen.includes(each) !== (each === node)));
  return (
    <>
      <p>{t("These nodes restart one after the other. Each waits until the others have caught up.")}</p>
      <div class="fields">
        {nodes.map((node) => (
          <label key={node} class="row">
            <input type="checkbox" checked={chosen.includes(node)} onChange={() => toggle(node)} />
            {node}
          </label>
        ))}
      </div>
      <Input
        label="Seconds for clients to learn of a new leader"
        name="settleSeconds"
        value={settle}
        onInput={(event) => setSettle(event.currentTarget.value)}
      />
      {chosen.length > 0 && settle.trim() ? (
        <Operation
          action="rolling-restart"
          request={{ nodes: chosen, settleSeconds: settle }}
          label="Restart"
          done={t("The restart has begun. This page shows its progress.")}
        />
      ) : (
        <Buttons close="Cancel" />
      )}
    </>
  );
}

type State = Restart["state"] | Restart["nodes"][number]["state"];

const STATES: Record<State, [Tone, Phrase]> = {
  running: ["info", "In progress"],
  done: ["good", "Done"],
  failed: ["bad", "Failed"],
  cancelled: ["neutral", "Cancelled"],
  pending: ["neutral", "Not started"],
  draining: ["info", "Transferring leadership"],
  restarting: ["info", "Restarting"],
  "awaiting-operator": ["warn", "Restart this node now"],
};

const StateBadge = ({ state }: { state: State }) => <Badge tone={STATES[state][0]}>{t(STATES[state][1])}</Badge>;

/**
 * Shows the last rolling restart that the console of any node ran. A restart that ended before the page opened is shown at
 * the end of the page.
 */
export function RestartProgress() {
  const restart = useOffered<Restart | null>("actions/rolling-restart", { anyNode: true }, EVERY_MS.statistics).response
    ?.data;
  const { mayOperate, node: here } = useSession();
  const cancel = useAction();
  const watched = useRef(false);
  if (!restart) return null;
  watched.current ||= restart.state === "running" || restart.state === "failed";
  const { state, nodes, error, log, startedAt, coordinator } = restart;
  return (
    <div class={watched.current ? undefined : "last"}>
      <Card
        title={t("Rolling restart")}
        aside={
          <>
            <small>{dateTime(startedAt)}</small>
            <span role="status">
              <StateBadge state={state} />
            </span>
            {mayOperate && coordinator === here && state === "running" && (
              <button type="button" onClick={() => cancel.run(() => send("DELETE", "actions/rolling-restart"))}>
                {t("Stop the restart")}
              </button>
            )}
          </>
        }
      >
        {state === "running" && (
          <progress
            aria-label={t("Rolling restart")}
            max={nodes.length}
            value={nodes.filter((node) => node.state === "done").length}
          />
        )}
        {state !== "done" && (
          <ol class="steps" aria-live="polite">
            {nodes.map((step) => (
              <li key={step.node}>
                {step.node} <StateBadge state={step.state} />
              </li>
            ))}
          </ol>
        )}
        <Problem error={cancel.error ?? (error && say(error))} />
        {coordinator === here ? (
          <details>
            <summary>{t("Log")}</summary>
            <pre lang="en">{log.map(({ at, line }) => `${clock(at)}  ${line}`).join("\n")}</pre>
          </details>
        ) : (
          <small>
            {t("Started on node {node}, whose console has the log and can stop it.", { node: coordinator })}
          </small>
        )}
      </Card>
    </div>
  );
}
