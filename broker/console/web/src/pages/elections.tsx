import { Fragment } from "preact";
import type { Election, Ring } from "../api/types";
import { column, figure, Table } from "../components/table";
import { dateTime, duration, instant } from "../format";
import { named, type Phrase, t } from "../i18n/text";
import { changeQuery, currentRoute } from "../route";

const RECENT = 5;
const CAUSES: Record<string, Phrase> = {
  start: "The ring started",
  timeout: "The leader timed out",
  transfer: "Planned transfer",
};

export function Elections({ ring, now }: { ring: Ring; now: number }) {
  const all = currentRoute().query.elections === ring.name;
  const elections = all ? ring.elections : ring.elections.slice(0, RECENT);
  return (
    <>
      <div class="row spread">
        <h3>{t("Elections")}</h3>
        {ring.elections.length > RECENT && (
          <button type="button" aria-pressed={all} onClick={() => changeQuery({ elections: !all && ring.name })}>
            {t("Show all {n}", { n: ring.elections.length })}
          </button>
        )}
      </div>
      {elections.length > 0 && <TimeLine {...ring} elections={elections} now={now} />}
      <Table<Election>
        label={t("Elections")}
        rows={elections}
        id={(election) => election.term}
        empty="No reachable node has a record of an election."
        columns={[
          column("Term", (election) => election.term),
          column("Time", (election) => instant(election.at)),
          column("Leader", (election) => election.leader),
          column("Cause", (election) => named(CAUSES, election.cause)),
          figure("Time without a leader", (election) => duration(election.leaderlessMs)),
        ]}
      />
    </>
  );
}

/**
 * Draws a lane for each node with the terms that it led, and one for leaderless periods. Screen readers use the table
 * instead.
 */
function TimeLine({ elections, replicas, leader, now }: Ring & { now: number }) {
  const terms = elections.map((election) => ({ ...election, vacantFrom: election.at - (election.leaderlessMs ?? 0) }));
  const start = Math.min(...terms.map((term) => term.vacantFrom));
  const width = (ms: number) => `${(100 * Math.max(0, ms)) / Math.max(1, now - start)}%`;
  const place = (from: number, to: number) => ({
    left: `min(${width(from - start)}, 100% - 3px)`,
    width: width(to - from),
  });
  const nodes = new Set([...replicas.map((replica) => replica.node), ...terms.map((term) => term.leader)]);
  return (
    <div class="lanes" aria-hidden="true">
      {[...nodes].map((node) => (
        <Fragment key={node}>
          <small>{node}</small>
          <div class="lane">
            {terms.map(
              (term, n) =>
                term.leader === node && (
                  <span
                    key={term.term}
                    class={n === 0 && node === leader ? "info" : "neutral"}
                    style={place(term.at, terms[n - 1]?.vacantFrom ?? now)}
                    title={named(CAUSES, term.cause)}
                  >
                    {t("Term")} {term.term}
                  </span>
                ),
            )}
          </div>
        </Fragment>
      ))}
      <small>{t("No leader")}</small>
      <div class="lane">
        {terms
          .filter((term) => term.leaderlessMs)
          .map((term) => (
            <span
              key={term.term}
              class="bad"
              style={place(term.vacantFrom, term.at)}
              title={duration(term.leaderlessMs)}
            />
          ))}
      </div>
      <span />
      <div class="row spread">
        <small>{dateTime(start)}</small>
        <small>{dateTime(now)}</small>
      </div>
    </div>
  );
}
