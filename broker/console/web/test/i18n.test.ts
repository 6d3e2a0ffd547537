import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { say, sayRefusal, setLanguage } from "../src/i18n/text";
import { zh } from "../src/i18n/zh";
import { zhByCode } from "../src/i18n/zh-api";
import { zhSettings } from "../src/i18n/zh-settings";

const argumentsOf = (text = "") => (text.match(/\{\w+\}/g) ?? []).sort();

const sources = (directory: string): string[] =>
  readdirSync(directory, { withFileTypes: true })
    .filter(({ name }) => name !== "zh.ts")
    .flatMap((entry) =>
      entry.isDirectory() ? sources(`${directory}/${entry.name}`) : readFileSync(`${directory}/${entry.name}`, "utf8"),
    );

test("every phrase is used, and its translation has the same arguments", () => {
  const all = sources("src").join();
  for (const [english, chinese] of Object.entries(zh)) {
    assert.ok(all.includes(`"${english}"`), `not used: ${english}`);
    assert.deepEqual(argumentsOf(chinese), argumentsOf(english), english);
  }
});

test("every text of the API is translated", () => {
  const list = readFileSync("../../../docs/reference/http-api.md", "utf8").split("## Texts")[1] ?? "";
  const documented = [...list.matchAll(/^- `([a-z-]+)`(.*)$/gm)].map(([, code, text]) => [code, argumentsOf(text)]);
  const translated = Object.entries(zhByCode).map(([code, text]) => [code, argumentsOf(text)]);
  assert.deepEqual(Object.fromEntries(translated), Object.fromEntries(documented));
});

test("arguments stay as they are, and a new code stays English", () => {
  setLanguage("zh-CN");
  assert.equal(
    say({ code: "not-found", args: { kind: "topic", name: "$& {kind}" }, text: "" }),
    "主题 $& {kind} 不存在。",
  );
  assert.equal(say({ code: "later", args: {}, text: "News." }), "News.");
});

test("a finding is translated with its durations", () => {
  setLanguage("zh-CN");
  assert.equal(
    say({ code: "backup-old", args: { ring: "5m", age: "1h30m" }, text: "" }),
    "复制环 5m 的备份已落后：最近的恢复点在 1 小时 30 分钟之前。",
  );
});

test("every setting of the manual is described in Chinese", () => {
  const manual = readFileSync("../../../docs/reference/configuration.md", "utf8");
  const tables = manual.split("\n## Keys\n")[1]?.split("\n## ")[0] ?? "";
  const keys = [...tables.matchAll(/^\| `(\w+)`/gm)].map(([, key = ""]) => key);
  assert.ok(keys.length > 50);
  assert.deepEqual(
    keys.filter((key) => !zhSettings[key]),
    [],
  );
});

test("a refusal is worded with the label and in the units of its form", () => {
  const args = {
    field: "ttlMs",
    detail: "x",
    reason: "duration-range",
    min: "1",
    max: "172800000",
    unit: "milliseconds",
  };
  const refusal = { code: "bad-parameter", args, text: "Parameter ttlMs: x" };
  setLanguage("en");
  assert.equal(sayRefusal(refusal, "Time to live"), "Time to live: This must be from 0.001 s to 2 d.");
  setLanguage("zh-CN");
  assert.equal(sayRefusal(refusal, "有效期"), "有效期：必须在 0.001 秒到 2 天之间。");
});
