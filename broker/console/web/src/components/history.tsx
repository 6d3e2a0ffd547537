import { useRef } from "preact/hooks";
import type { LastHour } from "../api/explain-types";
import { ONCE, useApi } from "../api/hooks";
import type { Sample } from "../api/types";
import { count, rate } from "../format";
import { extended, withGaps } from "../history";
import { type Phrase, t } from "../i18n/text";
import { Chart } from "./chart";
import { Card } from "./layout";

type Rate = "inPerSecond" | "outPerSecond";

const LABELS: Record<Rate, Phrase> = { inPerSecond: "Messages in", outPerSecond: "Messages out" };

interface Props {
  history: Sample[];
  /** The time of the last sample that stands for a minute. */
  minutesUntil?: number;
  rates: Rate[];
  note?: Phrase;
}

/** The charts of rates and lag. */
export function History({ history, minutesUntil, rates, note }: Props) {
  const samples = withGaps(history, minutesUntil);
  const times = samples.map((sample) => sample.at);
  const line = (label: Phrase, field: keyof Sample) => ({
    label: t(label),
    values: samples.map((sample) => sample[field]),
  });
  const aside = note && <small>{t(note)}</small>;
  return (
    <div class="columns">
      <Card title={t("Messages per second")} aside={aside}>
        <Chart timesMs={times} format={rate} series={rates.map((field) => line(LABELS[field], field))} />
      </Card>
      <Card title={t("Unconsumed messages")} aside={aside}>
        <Chart timesMs={times} format={count} series={[line("Lag", "lag")]} />
      </Card>
    </div>
  );
}

const RATES = { topic: "inPerSecond", group: "outPerSecond" } as const;

/**
 * The charts of a topic or group: its last hour from the rings, and then the responses that its page receives. Give it
 * the name as its key.
 */
export function LiveHistory({
  kind,
  at,
  row,
}: {
  kind: keyof typeof RATES;
  at: number;
  row: Partial<Sample> & { name: string };
}) {
  const live = useRef<Sample[]>([]);
  const { name, inPerSecond = null, outPerSecond = null, lag = null } = row;
  live.current = extended(live.current, [{ at, inPerSecond, outPerSecond, lag }], at);
  const points = useApi<LastHour>(`${kind}/history`, { name }, ONCE).response?.data.points ?? [];
  const minutes = points.map(({ at, perSecond, lag }) => ({
    at,
    inPerSecond: perSecond,
    outPerSecond: perSecond,
    lag,
  }));
  return (
    <History
      history={extended(minutes, live.current, at)}
      minutesUntil={minutes.at(-1)?.at}
      rates={[RATES[kind]]}
      note={minutes.length > 0 ? "The last hour" : "Since you opened this page"}
    />
  );
}
