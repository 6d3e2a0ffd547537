import type { Sample } from "./api/types";

const SPAN_MS = 3_600_000;

/** Nodes take a sample every ten seconds. Samples that are further apart than this have a gap between them. */
const GAP_MS = 30_000;

/** The rings keep one point a minute for a topic or group. */
const MINUTE_GAP_MS = 90_000;

/** Appends new samples to the known ones, and keeps the last hour. */
export const extended = (known: Sample[], later: Sample[], now: number) =>
  [...known.filter(({ at }) => at < (later[0]?.at ?? now)), ...later].filter(({ at }) => at >= now - SPAN_MS);

/** Inserts a sample with unknown values wherever a line must break. Up to `minutesUntil`, samples are a minute apart. */
export const withGaps = (samples: Sample[], minutesUntil = Number.NEGATIVE_INFINITY) =>
  samples.flatMap((sample, n) => {
    const gap = { at: sample.at - 1, inPerSecond: null, outPerSecond: null, lag: null };
    const previous = (samples[n - 1] ?? sample).at;
    return sample.at - previous > (previous <= minutesUntil ? MINUTE_GAP_MS : GAP_MS) ? [gap, sample] : [sample];
  });
