import { Stethoscope } from "lucide-preact";
import { useMemo } from "preact/hooks";
import { get, url } from "../api/client";
import { EVERY_MS, useMay, useResource } from "../api/hooks";
import type { Forecast, GroupRow, Overview, Sample } from "../api/types";
import { Findings, TONES } from "../components/findings";
import { FirstSteps } from "../components/first-steps";
import { History } from "../components/history";
import { Bar, Card, Facts, Heading, Loaded, Notice, type Tone } from "../components/layout";
import { column, figure, Table } from "../components/table";
import { bytes, clock, count, duration, type Figure, percent, rate } from "../format";
import { extended } from "../history";
import { type Phrase, say, t } from "../i18n/text";
import { href } from "../route";
import { HolderName } from "./holders";
import { LossesCard } from "./losses";

const BY_LAG = href(["groups"], { sort: "lag", order: "desc" });

/** Requests the full hour once, and then only new samples. */
function overviewLoader() {
  let history: Sample[] = [];
  return async (signal: AbortSignal) => {
    const response = await get<Overview>(url("overview", { since: history.at(-1)?.at ?? 1 }), signal);
    history = extended(history, response.data.history, response.at);
    return { ...response, data: { ...response.data, history } };
  };
}

export function OverviewPage() {
  const overview = useResource(useMemo(overviewLoader, []), EVERY_MS.statistics);
  const mayCheck = useMay("doctor", "GET");
  return (
    <>
      <Heading title={t("Overview")}>
        {overview.response && <small>{t("As of {time}", { time: clock(overview.response.at) })}</small>}
        {mayCheck && (
          <a class="button" href={href(["doctor"])}>
            <Stethoscope />
            {t("Check the cluster")}
          </a>
        )}
      </Heading>
      <Loaded from={overview}>
        {(data, at) => (
          <>
            <Notice tone={overview.error ? "neutral" : TONES[data.health]}>
              <h2 aria-live="polite">
                {overview.error ? t("The state of the cluster is unknown.") : say(data.verdict)}
              </h2>
              <div class="inset">
                <Findings findings={data.attention} linked />
              </div>
            </Notice>
            {data.topics === 0 && (
              <Card title={t("First steps")}>
                <FirstSteps />
              </Card>
            )}
            <LossesCard />
            <Figures {...data} />
            {data.ownOnly ? (
              <Notice tone="info">
                {t(
                  "These statistics cover only your topics and groups. Charts and disks need the right Get on the cluster.",
                )}
              </Notice>
            ) : (
              <History
                history={[...data.history.filter((sample) => sample.at < at), { ...data, at }]}
                rates={["inPerSecond", "outPerSecond"]}
              />
            )}
            <div class="columns">
              <LaggingGroups {...data} />
              {!data.ownOnly && <Disks {...data} />}
            </div>
          </>
        )}
      </Loaded>
    </>
  );
}

type Tile = [name: Phrase, text: string, target: string, tone?: Tone];

function tile(name: Phrase, value: Figure, target: string, format = count): Tile {
  return [name, format(value), target, value == null ? "neutral" : undefined];
}

function shareTile(name: Phrase, part: number | null, whole: number | null, lacking: Tone): Tile {
  if (part === null) return tile(name, null, href(["rings"]));
  return [name, `${count(part)} / ${count(whole)}`, href(["rings"]), part === whole ? undefined : lacking];
}

function Figures(data: Overview) {
  const tiles = [
    shareTile("Nodes up", data.nodesUp, data.nodes, data.health === "critical" ? "bad" : "warn"),
    shareTile("Rings with a leader", data.ringsLed, data.rings, "bad"),
    tile("Messages in", data.inPerSecond, href(["topics"], { sort: "rate", order: "desc" }), rate),
    tile("Messages out", data.outPerSecond, href(["groups"], { sort: "rate", order: "desc" }), rate),
    tile("Lag", data.lag, BY_LAG),
    tile("Topics", data.topics, href(["topics"])),
    tile("Groups", data.groups, href(["groups"])),
    tile("Dead letters", data.deadLetters, href(["dead-letters"])),
  ];
  if (!data.ownOnly)
    tiles.push(
      tile("Timed messages", data.timers, href(["timers"])),
      tile("Open transactions", data.transactions, href(["transactions"])),
    );
  return (
    <Facts
      large
      items={tiles.map(([name, text, target, tone]) => [
        t(name),
        data.ownOnly && target === href(["rings"]) ? (
          text
        ) : (
          <a key={name} class={tone} href={target} aria-label={`${t(name)}: ${text}`}>
            {text}
          </a>
        ),
      ])}
    />
  );
}

function LaggingGroups({ laggards, lag }: Overview) {
  return (
    <Card title={t("Highest lag")} aside={<a href={BY_LAG}>{t("All groups")}</a>}>
      <Table<GroupRow>
        label={t("Highest lag")}
        rows={laggards}
        id={(group) => group.name}
        empty={lag === 0 ? "No group is behind." : "unknown"}
        columns={[
          column("Group", ({ name }) => <a href={href(["groups", name])}>{name}</a>),
          figure("Lag", (group) => count(group.lag)),
          figure("Time behind", (group) => duration(group.lagMs)),
        ]}
      />
    </Card>
  );
}

function Disks({ disks, forecasts }: Overview) {
  return (
    <Card title={t("Disks")} aside={<a href={href(["rings"])}>{t("All nodes")}</a>}>
      <Table<Overview["disks"][number]>
        label={t("Disks")}
        rows={disks}
        id={(disk) => disk.node}
        empty="unknown"
        columns={[
          column("Node", (disk) => disk.node),
          column("Usage", (disk) => <Fullness {...disk} />),
          figure("Used", (disk) => bytes(disk.usedBytes)),
          figure("Free", (disk) => bytes(disk.freeBytes)),
        ]}
      />
      {forecasts.length > 0 && (
        <Table<Forecast>
          label={t("Forecast")}
          rows={forecasts}
          id={({ ring }) => ring}
          columns={[
            column("Ring", ({ ring }) => ring),
            column("Growing topic", ({ topic }) => <a href={href(["topics", topic])}>{topic}</a>),
            column("Kept for", ({ holder }) => <HolderName {...holder} />),
            figure("Full in", ({ fullInMs }) => duration(fullInMs)),
          ]}
        />
      )}
    </Card>
  );
}

function Fullness({ usedBytes, freeBytes }: Overview["disks"][number]) {
  if (usedBytes === null || freeBytes === null) return t("unknown");
  const share = usedBytes / (usedBytes + freeBytes || 1);
  return (
    <span class="row">
      <Bar share={share} tone="info" />
      {percent(share)}
    </span>
  );
}
