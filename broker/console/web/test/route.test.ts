import assert from "node:assert/strict";
import { test } from "node:test";
import { href, pageId, parseRoute } from "../src/route";

test("any name survives a round trip through the URL", () => {
  for (const name of ["%DLQ%a|b", "a/b?c#d&e=f+g", "<b>订单</b>", "%41"]) {
    assert.deepEqual(parseRoute(href(["topics", name], { key: name })), {
      path: ["topics", name],
      query: { key: name },
    });
  }
});

test("a name that is typed without escapes is taken as it is", () => {
  assert.deepEqual(parseRoute("#/topics/%RETRY%billing").path, ["topics", "%RETRY%billing"]);
});

test("empty parameters are left out, and 0 is not empty", () => {
  assert.equal(href(["messages"], { queue: 0, key: "", from: null }), "#/messages?queue=0");
});

const idOf = (hash: string) => pageId(parseRoute(hash));

test("each message and each key has a page of its own", () => {
  for (const section of ["messages", "timers", "transactions"]) {
    assert.notEqual(idOf(`#/${section}/t?ring=a&position=1`), idOf(`#/${section}/t?ring=a&position=2`));
    assert.notEqual(idOf(`#/${section}/t?ring=a&position=1`), idOf(`#/${section}/t?ring=b&position=1`));
  }
  assert.notEqual(idOf("#/tables/t"), idOf("#/tables/t?key=k"));
});

test("a filter does not lead to another page", () => {
  assert.equal(idOf("#/tables/t?prefix=k"), idOf("#/tables/t"));
  assert.equal(idOf("#/messages?ring=a&key=k"), idOf("#/messages"));
});
