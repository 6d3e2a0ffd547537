import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { say, setLanguage } from "../src/i18n/text";
import { zh } from "../src/i18n/zh";
import { zhByCode } from "../src/i18n/zh-api";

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
