import assert from "node:assert/strict";
import { test } from "node:test";
import { extended, withGaps } from "../src/history";

const samples = (...seconds: number[]) =>
  seconds.map((s) => ({ at: s * 1000, inPerSecond: 1, outPerSecond: 1, lag: 1 }));

test("the history grows at its end and keeps an hour", () => {
  assert.deepEqual(extended(samples(0, 10, 20), samples(3600), 3_605_000), samples(10, 20, 3600));
  assert.deepEqual(extended(samples(10, 20), [], 25_000), samples(10, 20));
});

test("samples in the future are dropped after the clock was set back", () => {
  assert.deepEqual(extended(samples(10, 500), [], 20_000), samples(10));
});

test("a line breaks where the node was down", () => {
  const lags = withGaps(samples(0, 10, 100)).map((sample) => sample.lag);
  assert.deepEqual(lags, [1, 1, null, 1]);
});

test("points a minute apart form a line with the live samples, which breaks at a missing minute", () => {
  const lags = withGaps(samples(0, 60, 180, 250, 251, 300), 180_000).map((sample) => sample.lag);
  assert.deepEqual(lags, [1, 1, null, 1, 1, 1, null, 1]);
});
