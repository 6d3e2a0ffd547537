import assert from "node:assert/strict";
import { test } from "node:test";
import {
  bytes,
  count,
  dateTime,
  duration,
  exactBytes,
  hexDump,
  indentJson,
  percent,
  plain,
  protocol,
  rate,
  visible,
} from "../src/format";

test("unknown is never 0, and 0 is never unknown", () => {
  for (const format of [bytes, count, dateTime, duration, percent, plain, rate]) {
    assert.equal(format(null), "unknown");
    assert.equal(format(undefined), "unknown");
    assert.match(format(0), /^\d/);
  }
});

test("64-bit numbers keep every digit", () => {
  assert.equal(count("9223372036854775807"), "9,223,372,036,854,775,807");
  assert.equal(indentJson('{"id":9223372036854775807}'), '{\n  "id": 9223372036854775807\n}');
});

test("numbers get a suitable unit", () => {
  assert.deepEqual([0, 1023, 1536, 2 ** 40].map(bytes), ["0 B", "1,023 B", "1.5 KiB", "1 TiB"]);
  assert.deepEqual([0, 12, 1500, 600_000, 259_200_000].map(duration), ["0 s", "12 ms", "1.5 s", "10 min", "3 d"]);
});

test("JSON is indented as the platform does it", () => {
  const value = { 'a "{,:': [1, {}, [], { b: " \\ ] " }], c: null };
  assert.equal(indentJson(JSON.stringify(value, null, "\t")), JSON.stringify(value, null, 2));
  assert.equal(indentJson("{no"), null);
});

test("the indentation of deep JSON is bounded", () => {
  const deep = "[".repeat(2000) + "]".repeat(2000);
  assert.ok((indentJson(deep) as string).length < 50 * deep.length);
});

test("hex has positions and printable characters", () => {
  assert.equal(
    hexDump(Uint8Array.from([...Array(16).fill(0), 65, 255])).split("\n")[1],
    `00000010  ${"41 ff".padEnd(47)}  A.`,
  );
});

test("a protocol version is shown as its release", () => {
  assert.deepEqual([213, 409, 412, 513, 0].map(protocol), [
    "RocketMQ 4.0.0",
    "RocketMQ 4.9.8",
    "RocketMQ 5.0.0",
    "RocketMQ 5.5.0",
    "Version 0",
  ]);
});

test("texts that would look alike are quoted", () => {
  assert.deepEqual(["user/1", "a b", "user/1 ", "a  b", "a\u200bb", '"a"'].map(visible), [
    "user/1",
    "a b",
    '"user/1 "',
    '"a  b"',
    '"a\\u{200b}b"',
    '"\\"a\\""',
  ]);
});

test("a size for a form stays exact", () => {
  assert.deepEqual([10 << 20, (10 << 20) + 1, 2 ** 40].map(exactBytes), ["10MiB", "10485761", "1024GiB"]);
});
