// Tests how the console interprets the response to a write. It needs no browser.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isOutcomeUnknown, post } from "../../../node/src/main/resources/io/tenure/api/http/console/api.js";

globalThis.sessionStorage = { getItem: () => null };

const fromNode = (status, body = '{"error":"why"}') => new Response(body, { status, headers: { "Content-Type": "application/json" } });
const fromProxy = (status) => new Response("upstream connection was reset", { status });

function isUnknownAfter(response) {
  globalThis.fetch = async () => response;
  return post("/txn", {}).then(() => assert.fail("the write succeeded"), isOutcomeUnknown);
}

test("a write that was refused is certainly not done", async () => {
  for (const response of [fromNode(400), fromNode(403), fromNode(503), fromNode(507), fromProxy(413)]) {
    assert.equal(await isUnknownAfter(response), false, `status ${response.status}`);
  }
});

test("the outcome of a write is unknown after any other failure", async () => {
  for (const response of [fromProxy(503), fromProxy(524), fromProxy(200), fromNode(200, '{"chan'), fromNode(500), fromNode(504)]) {
    assert.equal(await isUnknownAfter(response), true, `status ${response.status}`);
  }
});
