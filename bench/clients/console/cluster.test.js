// Tests the console against an unsecured three-node cluster. The tests run in order, and the last ones kill nodes.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { click, launchBrowser, openView, sees, withPage } from "./browser.js";
import { Cluster, until } from "./cluster.js";

const KEY_COUNT = Number(process.env.CONSOLE_KEYS ?? 50_000);
const CONFLICT = /status of 409 .*\/txn|status of 404 .*\/ttl/;
const OUTAGE = /ERR_CONNECTION|ERR_EMPTY_RESPONSE|ERR_SOCKET|status of 503/;

const cluster = new Cluster();
let browser;

const atNode = (id, place, use, failedRequests) => withPage(browser, `${cluster.url(id)}/ui/#/${place}`, use, failedRequests);
const atKeys = (parameters, use, failedRequests) => atNode(0, `keys?${new URLSearchParams(parameters)}`, use, failedRequests);
const details = (page) => page.getByRole("region", { name: "Selected key" });
const dialog = (page) => page.getByRole("dialog");
const editor = (page) => dialog(page).getByRole("textbox", { name: "Value" });
const keyLinks = (page) => page.getByRole("table", { name: "Keys" }).getByRole("link");
const valueOf = async (key) => (await cluster.get(key)).value?.toString();

async function confirm(page, action) {
  await click(dialog(page), action);
  await dialog(page).waitFor({ state: "detached" });
}

const isDisabled = (page, name) => dialog(page).getByRole("button", { name, exact: true }).isDisabled();
const acceptConflict = (page) => dialog(page).getByRole("checkbox").check();
const lists = (page, names) => until(`the rows ${names}`, async () => `${await keyLinks(page).allTextContents()}` === `${names}`);

async function assertIsOnScreen(locator) {
  const { x, y, width, height } = await locator.boundingBox();
  const screen = locator.page().viewportSize();
  assert.ok(x + width <= screen.width && y + height <= screen.height, `${locator} ends at ${x + width}, ${y + height}`);
}

/** Returns a key's value and lease, as an etcd client sees them. */
async function inEtcd(key) {
  const { kvs: [{ value, lease }] } = await cluster.etcd("kv/range", { key: btoa(key) });
  return { value: atob(value), lease };
}

/** Runs `use` while a holder keeps renewing an etcd lease, and then revokes that lease. */
async function withRenewedLease(use) {
  const id = String(0x7101fb9ad9cfbdd6n);
  await cluster.etcd("lease/grant", { ID: id, TTL: 30 });
  const holder = { renewals: 0, isDone: false };
  const renewing = (async () => {
    for (; !holder.isDone; await pause(100)) {
      await cluster.etcd("lease/keepalive", { ID: id });
      holder.renewals++;
    }
  })();
  const put = (key, value) => cluster.etcd("kv/put", { key: btoa(key), value: btoa(value), lease: id });
  // The next renewal to be counted may have been sent already.
  const awaitRenewal = (wanted = holder.renewals + 2) => until("a renewal", () => holder.renewals >= wanted);
  try {
    await Promise.all([renewing, use({ id, put, awaitRenewal }).finally(() => (holder.isDone = true))]);
  } finally {
    await renewing;
    await cluster.etcd("lease/revoke", { ID: id });
  }
}

describe("an open cluster", () => {
  before(async () => {
    await Promise.all([cluster.start(), launchBrowser().then((launched) => (browser = launched))]);
  });
  after(() => Promise.all([cluster.stop(), browser?.close()]));

  test("a key can be viewed and edited", async () => {
    await cluster.kv("set", "name1", "Sam");
    await atKeys({ key: "name1" }, async (page) => {
      await sees(details(page), "Sam");
      await click(page, "Edit");
      await editor(page).fill("Drake");
      await confirm(page, "Save");
      await sees(page.getByRole("table"), "Drake");
    });
  });

  test("Preact takes no JSON for an element (CVE-2026-22028)", async () => {
    await withPage(browser, cluster.url(0), async (page) => {
      await sees(page.getByRole("banner"), "Healthy");
      const rendered = await page.evaluate((json) => {
        const parent = globalThis.document.createElement("div");
        globalThis.preact.render(["text", JSON.parse(json)], parent);
        return parent.innerHTML;
      }, '{"constructor": null, "type": "b", "props": {}, "__v": 1}');
      assert.equal(rendered, "text");
    });
  });

  test("the bare address leads to a healthy overview, and every view has its data", async () => {
    const leader = await cluster.leader();
    await withPage(browser, cluster.url(0), async (page) => {
      await sees(page.getByRole("banner"), "Healthy");
      await sees(page.getByRole("article", { name: `Node ${leader}` }), /^Leader$/);
      await sees(page.getByRole("article", { name: `Node ${leader}` }), /iB free$/);
      await page.getByRole("region", { name: "Write latency" }).locator("canvas").waitFor();
      await openView(page, "Regions");
      await sees(page.getByRole("table", { name: "Round trips" }), /\d ms/);
      await sees(page.getByRole("table", { name: "Layouts" }), "prefix leases");
      await click(page.getByRole("group", { name: "Leader" }), `Node ${(leader + 1) % 3}`);
      await sees(page, `kv transfer ${(leader + 1) % 3}`);
      await sees(page, "Write after");
      await openView(page, "Slow writes");
      await sees(page.getByRole("table", { name: "Slow writes" }), `Node ${leader}`);
      await openView(page, "Clients");
      await page.evaluate(() => setInterval(() => fetch("/keys?prefix=<b>busy</b>"), 100));
      await sees(page.getByRole("table", { name: "Clients" }), 'GET /keys "<b>busy</b>"');
      await openView(page, "Members");
      await sees(page, "This cluster is not secured");
    });
  });

  test("the overview shows the timing, and the timeline why it changed", async () => {
    await withPage(browser, cluster.url(0), async (page) => {
      await sees(page, "Timing: geo, fixed");
      const json = await page.evaluate(async () => (await fetch("/cluster/timeline")).json());
      json.timings.push({ startMillis: json.timeMillis, timing: "geo", description: "Voter 2 is far away." });
      await page.route("**/cluster/timeline", (route) => route.fulfill({ json }));
      await openView(page, "Timeline");
      await sees(page.getByRole("table", { name: "Changes of timing" }), "Voter 2 is far away.");
    });
  });

  test("the round trips name a faulty link", async () => {
    await withPage(browser, cluster.url(0), async (page) => {
      const json = await page.evaluate(async () => (await fetch("/cluster/regions")).json());
      json.roundTrips[0].link = "cut";
      json.roundTrips[1].link = "saturated";
      await page.route("**/cluster/regions", (route) => route.fulfill({ json }));
      await openView(page, "Regions");
      await sees(page.getByRole("table", { name: "Round trips" }), "Cut");
      await sees(page.getByRole("table", { name: "Round trips" }), "Saturated");
    });
  });

  test("an edit keeps the TTL, and a conflict shows the other value and changes nothing", async () => {
    await cluster.set("edit/a", "first", { ttlMillis: 3_600_000 });
    await atKeys({ prefix: "edit/", key: "edit/a" }, async (page) => {
      await click(page, "Edit");
      await editor(page).fill("mine");
      await cluster.set("edit/a", "theirs", { keepTtl: true });
      // The page has seen the new revision, but the editor must still expect the one that it was opened with.
      await sees(details(page).locator("pre"), "theirs");
      await click(dialog(page), "Save");
      await sees(dialog(page).getByRole("alert"), "Conflict");
      await sees(dialog(page).getByRole("alert"), "theirs");
      await until("the focus to leave the button", async () => (await page.locator("dialog:focus").count()) === 1);
      await page.keyboard.press("Escape");
      await sees(dialog(page), "Choose Cancel to discard them");
      assert.equal(await valueOf("edit/a"), "theirs");
      await acceptConflict(page);
      await confirm(page, "Overwrite");
      assert.equal(await valueOf("edit/a"), "mine");
      assert.ok((await cluster.get("edit/a")).ttlMillis > 3_000_000);

      await click(page, "History");
      await sees(details(page), "first");
      assert.deepEqual(await details(page).locator("pre").allTextContents(), ["mine", "theirs", "first"]);
    }, CONFLICT);
  });

  test("the commands that the regions view prints make the change", async () => {
    const node = ((await cluster.leader()) + 1) % 3;
    for (const group of ["Read leases", "Read leases", "Leader"]) {
      await atNode(0, "regions", async (page) => {
        await click(page.getByRole("group", { name: group }), `Node ${node}`);
        await cluster.kv(...(await page.locator("pre").innerText()).split(" ").slice(1));
        await page.locator("pre").waitFor({ state: "detached" });
      });
    }
  });

  test("the history compares complete versions, and restores one of a deleted key unless it has changed", async () => {
    const settings = (limit, owner) => JSON.stringify({ padding: "x".repeat(5000), a: 1, b: 2, c: 3, limit, unit: "ms", owner });
    await cluster.set("undo/a", settings(10, "ann"));
    await cluster.set("undo/a", settings(99, "<b>bob</b>"));
    await cluster.transact({ op: "delete", key: "undo/a" });
    await atKeys({ prefix: "undo/a" }, async (page) => {
      await page.getByRole("link", { name: "Open the key" }).click();
      await click(page, "History");
      const versions = details(page).getByRole("article");
      await click(versions.nth(1), "Compare");
      await sees(versions.nth(1).locator("ins"), "99");
      assert.deepEqual(await page.locator("del").allTextContents(), ['  "limit": 10,', '  "owner": "ann"']);
      assert.deepEqual(await page.locator("ins").allTextContents(), ['  "limit": 99,', '  "owner": "<b>bob</b>"']);

      await click(versions.last(), "Restore");
      await confirm(page, "Restore");
      assert.equal(await valueOf("undo/a"), settings(10, "ann"));

      await until("the new version", async () => (await versions.count()) === 4);
      await click(versions.nth(2), "Restore");
      await sees(dialog(page).locator("ins"), "99");
      await cluster.set("undo/a", "theirs");
      await click(dialog(page), "Restore");
      await sees(dialog(page), "this key has changed meanwhile");
      assert.equal(await valueOf("undo/a"), "theirs");
      await acceptConflict(page);
      await confirm(page, "Restore anyway");
      assert.equal(await valueOf("undo/a"), settings(99, "<b>bob</b>"));
    }, CONFLICT);
  });

  test("the history shows changes of the TTL, and can hide them", async () => {
    const key = "undo/ttl";
    await cluster.set(key, "v");
    await cluster.call(0, "POST", "/txn", { steps: [{ op: "expire", key, ttlMillis: 600_000 }] });
    await cluster.call(0, "POST", "/txn", { steps: [{ op: "persist", key }] });
    await atKeys({ key }, async (page) => {
      await click(page, "History");
      const versions = details(page).getByRole("article");
      await sees(versions.nth(0), "TTL removed");
      await sees(versions.nth(1), "New TTL");
      assert.deepEqual(await versions.locator("header button").allTextContents(), ["Restore"]);
      await details(page).getByLabel("Hide TTL changes").check();
      await until("only the write", async () => (await versions.count()) === 1);
    });
  });

  test("the history skips to the last write if its first page is empty", async () => {
    const key = "undo/quiet";
    await cluster.set(key, "written long ago");
    await atKeys({ key }, async (page) => {
      // This is the response of a node whose log is too long to search in one request.
      const json = { key, changes: [], searchedFrom: 900, compacted: false, next: `/history?key=${key}&before=900` };
      await page.route(/\/history\?key=[^&]*$/, (route) => route.fulfill({ json }));
      await click(page, "History");
      await sees(details(page).getByRole("article"), "written long ago");
      await details(page).getByLabel("Hide TTL changes").uncheck();
      await sees(details(page), "The search has reached revision 900.");
    });
  });

  test("the history restores the value from before its oldest change", async () => {
    const good = `${"x".repeat(5000)}good`;
    await cluster.set("undo/old", good);
    await cluster.set("undo/old", "bad");
    const { changes: [bad, first] } = await cluster.call(0, "GET", "/history?key=undo/old");
    const earlier = { ...first, revision: bad.revision - 1, time: undefined };
    await atKeys({ key: "undo/old" }, async (page) => {
      const changes = [{ ...bad, revision: 1234567, user: "alice" }, { ...bad, userUnknown: true }];
      const json = { changes, earlier, searchedFrom: bad.revision, compacted: true };
      await page.route(/\/history\?/, (route) => route.fulfill({ json }));
      await click(page, "History");
      await sees(details(page), "Revision 1234567");
      await sees(details(page), "by alice");
      await sees(details(page), "by root or an unrecorded user");
      await click(details(page).getByRole("article").filter({ hasText: "Earlier value" }), "Restore");
      await confirm(page, "Restore");
      assert.equal(await valueOf("undo/old"), good);
    });
  });

  test("creating, changing the TTL and deleting check the revision too", async () => {
    await cluster.set("new/taken", "old");
    await atKeys({ prefix: "new/" }, async (page) => {
      await click(page, "New key");
      await dialog(page).getByLabel("Key").fill("new/taken");
      await editor(page).fill("fresh");
      await dialog(page).getByLabel("TTL").fill("600s");
      await click(dialog(page), "Create");
      await sees(dialog(page), "this key already exists");
      await dialog(page).getByLabel("Key").fill("new/free");
      await confirm(page, "Create");
      assert.equal(await valueOf("new/taken"), "old");
      assert.ok((await cluster.get("new/free")).ttlMillis > 500_000);

      await click(page, "Change TTL");
      await dialog(page).getByLabel("TTL").fill("");
      await confirm(page, "Save");
      assert.equal((await cluster.get("new/free")).ttlMillis, null);

      await click(page, "Delete");
      await cluster.set("new/free", "changed");
      await click(dialog(page), "Delete");
      await sees(dialog(page), "Conflict");
      assert.equal(await valueOf("new/free"), "changed");
      await acceptConflict(page);
      await confirm(page, "Delete anyway");
      await sees(details(page), "This key does not exist");
      await keyLinks(page).filter({ hasText: "new/free" }).waitFor({ state: "detached" });
    }, CONFLICT);
  });

  test("the list shows only a bound for the TTL of a kept key, whose holder may be dead", async () => {
    await cluster.set("kept/lock", "me", { ttlMillis: 600_000 });
    await cluster.transact({ op: "expire", key: "kept/lock", ttlMillis: 50_000, keep: true });
    await atKeys({ prefix: "kept/" }, (page) => sees(page.getByRole("table", { name: "Keys" }), "Up to 50 s"));
    await cluster.transact({ op: "delete", key: "kept/lock" });
  });

  test("a TTL is typed with its unit, and does not replace another client's TTL unseen", async () => {
    await cluster.set("ttl/a", "v", { ttlMillis: 600_000 });
    await atKeys({ key: "ttl/a" }, async (page) => {
      const field = dialog(page).getByRole("textbox", { name: "TTL" });
      await click(page, "Change TTL");
      await cluster.transact({ op: "persist", key: "ttl/a" });
      assert.ok(await isDisabled(page, "Save"), "an untouched TTL");
      await page.keyboard.type("1");
      await sees(dialog(page), "with units");
      assert.ok(await isDisabled(page, "Save"), "a TTL without a unit");
      await field.press("h");
      await page.keyboard.press("Escape");
      await sees(dialog(page), "expire 1 h after");
      await click(dialog(page), "Save");
      await sees(dialog(page).getByRole("alert"), "now has no TTL");
      assert.equal((await cluster.get("ttl/a")).ttlMillis, null);
      await acceptConflict(page);
      await confirm(page, "Change anyway");
      assert.ok((await cluster.get("ttl/a")).ttlMillis > 3_500_000);
    }, CONFLICT);
  });

  test("a renewal is no conflict for Delete and Change TTL, but a shorter TTL is", async () => {
    const expire = (ttlMillis, keep) => cluster.transact({ op: "expire", key: "lock/held", ttlMillis, keep });
    await cluster.set("lock/held", "owner", { ttlMillis: 600_000 });
    await atKeys({ key: "lock/held" }, async (page) => {
      await click(page, "Change TTL");
      await dialog(page).getByLabel("TTL").fill("1h");
      await expire(600_000);
      await confirm(page, "Save");
      await sees(details(page), /^59 min/);

      await click(page, "Delete");
      await expire(60_000, true);
      await click(dialog(page), "Delete");
      await acceptConflict(page);
      assert.equal(await valueOf("lock/held"), "owner");
      await expire(60_000, true);
      await confirm(page, "Delete anyway");
      assert.equal(await valueOf("lock/held"), undefined);
    }, CONFLICT);
  });

  test("a longer TTL from another user is a conflict for Change TTL and Delete", async () => {
    const expire = (ttlMillis) => cluster.transact({ op: "expire", key: "ttl/longer", ttlMillis });
    await cluster.set("ttl/longer", "v", { ttlMillis: 600_000 });
    await atKeys({ key: "ttl/longer" }, async (page) => {
      await click(page, "Change TTL");
      await dialog(page).getByLabel("TTL").fill("5m");
      await expire(30 * 86_400_000);
      await click(dialog(page), "Save");
      await sees(dialog(page).getByRole("alert"), /now has a TTL of (29|30) days/);
      await acceptConflict(page);
      await confirm(page, "Change anyway");
      await sees(details(page), /^4 min/);

      await click(page, "Delete");
      await expire(360_000);
      await click(dialog(page), "Delete");
      await sees(dialog(page).getByRole("alert"), "Conflict");
      assert.equal(await valueOf("ttl/longer"), "v");
    }, CONFLICT);
  });

  test("Edit warns that a registration will be written back, and its renewals are no conflict", async () => {
    const keep = (ttlMillis) => cluster.transact({ op: "expire", key: "services/a", ttlMillis, keep: true });
    await cluster.set("services/a", "host:1", { ttlMillis: 600_000 });
    await atKeys({ key: "services/a" }, async (page) => {
      await click(page, "Edit");
      await sees(dialog(page), /If kv register holds this key, it will write its own value back/);
      await click(dialog(page), "Cancel");
      await keep(40_000);
      await sees(details(page), /^(3\d|40)(\.\d)? s/);
      await click(page, "Edit");
      await sees(dialog(page).getByRole("alert"), "will write its own value back");
      await click(dialog(page), "Cancel");

      await click(page, "Delete");
      await keep(60_000);
      await confirm(page, "Delete");
    }, CONFLICT);
  });

  test("a key keeps its etcd lease through an edit and a restore, while its holder keeps renewing it", async () => {
    await withRenewedLease(async ({ id, put, awaitRenewal }) => {
      await put("elect/a", "first");
      await atKeys({ prefix: "elect/", key: "elect/a" }, async (page) => {
        await click(page, "Edit");
        await editor(page).fill("edited");
        await awaitRenewal();
        await confirm(page, "Save");
        assert.deepEqual(await inEtcd("elect/a"), { value: "edited", lease: id });
        await sees(details(page), "7101fb9ad9cfbdd6");
        await sees(page.getByRole("row", { name: "elect/a" }), "Lease");

        await click(page, "History");
        await sees(details(page), "with the lease 7101fb9ad9cfbdd6");
        await click(details(page).getByRole("article").last(), "Restore");
        await sees(dialog(page), "keeps its etcd lease");
        await awaitRenewal();
        await confirm(page, "Restore");
        assert.deepEqual(await inEtcd("elect/a"), { value: "first", lease: id });
      });
    });
    assert.equal(await valueOf("elect/a"), undefined, "the key ends with its lease");
  });

  test("a write that replaces an etcd lease warns first, and the renewals of the lease are no conflict", async () => {
    await withRenewedLease(async ({ put, awaitRenewal }) => {
      for (const key of ["held/ttl", "held/delete", "held/new"]) await put(key, "v");
      await atKeys({ prefix: "held/", key: "held/delete" }, async (page) => {
        await click(page, "Delete");
        await awaitRenewal();
        await confirm(page, "Delete");
        assert.equal(await valueOf("held/delete"), undefined);

        await page.getByRole("link", { name: "held/ttl" }).click();
        await sees(details(page).getByRole("heading"), "held/ttl");
        await click(page, "Change TTL");
        await sees(dialog(page).getByRole("alert"), "takes the key from its etcd lease");
        await dialog(page).getByLabel("TTL").fill("1h");
        await awaitRenewal();
        await confirm(page, "Save");
        assert.deepEqual(await inEtcd("held/ttl"), { value: "v", lease: undefined });

        await click(page, "New key");
        await dialog(page).getByLabel("Key").fill("held/new");
        await click(dialog(page), "Create");
        await sees(dialog(page), "takes the key from its etcd lease");
      }, CONFLICT);
    });
  });

  test("a deleted key that ends with a delimiter has a link to its history", async () => {
    for (const key of ["gone/", "gone:"]) {
      await cluster.set(key, "was here");
      await cluster.transact({ op: "delete", key });
      await atKeys({ prefix: key }, async (page) => {
        await page.getByRole("link", { name: "Open the key" }).click();
        await click(page, "History");
        await sees(details(page), "was here");
      }, CONFLICT);
    }
  });

  test("the history follows new changes", async () => {
    const key = "follow/a";
    await cluster.set(key, "first");
    await atKeys({ key }, async (page) => {
      const newest = details(page).getByRole("article").first();
      await click(page, "History");
      await sees(newest, "first");
      await cluster.set(key, "second");
      await sees(newest, "second");
      await cluster.transact({ op: "expire", key, ttlMillis: 600_000 });
      await sees(newest, "New TTL");
      await cluster.transact({ op: "delete", key });
      await sees(newest, "Deleted");
      assert.equal(await details(page).getByRole("article").count(), 4);
    }, CONFLICT);
  });

  test("the history of an absent key shows a write that came and went between two polls", async () => {
    await atKeys({ key: "follow/brief" }, async (page) => {
      await click(page, "History");
      await sees(details(page), "No change of this key was found");
      const resume = Promise.withResolvers();
      await page.route(/\/keys\?/, (route) => resume.promise.then(() => route.continue()));
      await cluster.set("follow/brief", "for a moment");
      await cluster.transact({ op: "delete", key: "follow/brief" });
      resume.resolve();
      await sees(details(page), "for a moment");
    }, CONFLICT);
  });

  test("a comparison shows invisible characters", async () => {
    await cluster.set("invisible/a", "a b\nc d\ne\n        f\n\u00e9");
    await cluster.set("invisible/a", "a\u200b b\nc\u00a0d\ne \n\tf\ne\u0301");
    await atKeys({ key: "invisible/a" }, async (page) => {
      await click(page, "History");
      await click(details(page).getByRole("article").first(), "Compare");
      await page.locator("ins").first().waitFor();
      assert.deepEqual(await page.locator("ins").allTextContents(), ["a\\xe2\\x80\\x8b b", "c\\xc2\\xa0d", "e\\x20", "␉\tf", "e\\xcc\\x81"]);
    });
  });

  test("a comparison shows a change of line endings, also in JSON", async () => {
    for (const [before, after, added] of [["a\nb\n", "a\r\nb\n", ["a␍"]], ['{\n"a":1}', '{\r\n"a":2}', ["{␍", '"a":2}']]]) {
      await cluster.set("endings/a", before);
      await cluster.set("endings/a", after);
      await atKeys({ key: "endings/a" }, async (page) => {
        await click(page, "History");
        await click(details(page).getByRole("article").first(), "Compare");
        await page.locator("ins").first().waitFor();
        assert.deepEqual(await page.locator("ins").allTextContents(), added);
      });
    }
  });

  test("a comparison reaches beyond a page of the history, which stays when the key changes", async () => {
    for (let version = 0; version <= 21; version++) await cluster.set("pages/a", `version ${version}`);
    await atKeys({ key: "pages/a" }, async (page) => {
      const versions = details(page).getByRole("article");
      await click(page, "History");
      await click(versions.nth(19), "Compare");
      await page.locator("del").waitFor();
      assert.deepEqual(await page.locator("del, ins").allTextContents(), ["version 1", "version 2"]);
      await cluster.set("pages/a", "version 22");
      await sees(versions.first(), "version 22");
      assert.equal(await versions.count(), 23);
      assert.equal(await page.locator("option").count(), 22);
    });
  });

  test("the previews of large values need only their start", async () => {
    const names = Array.from({ length: 8 }, (_, index) => `large/${index}`);
    for (const name of names) await cluster.set(name, `start of ${name} ${"é".repeat(400_000)}`);
    await atKeys({ prefix: "large/" }, async (page) => {
      for (const name of names) await sees(page, `start of ${name} éé`);
      const sizes = await page.evaluate(() => performance.getEntriesByType("resource").filter(({ name }) => name.includes("/keys?")).map((each) => each.decodedBodySize));
      assert.ok(Math.max(...sizes) < 8192, `the responses had ${sizes} bytes`);
    });
    await cluster.transact(...names.map((key) => ({ op: "delete", key })));
  });

  test("a key of 4 KiB leaves space for everything else", async () => {
    for (const key of [`${"wide/".padEnd(4093, "x")}end`, `${"deep/".padEnd(4093, "x/")}end`]) {
      await cluster.set(key, "its value");
      for (const prefix of [key.slice(0, 5), key.slice(0, -3)]) {
        await atKeys({ prefix, key, layout: "flat" }, async (page) => {
          assert.match(await keyLinks(page).textContent(), /end$/);
          assert.equal(await details(page).getByRole("heading").textContent(), key);
          for (const part of [keyLinks(page), details(page).locator("pre"), page.getByRole("button", { name: "Delete" })]) await assertIsOnScreen(part);
          await click(page, "Edit");
          await assertIsOnScreen(dialog(page).getByRole("button", { name: "Cancel" }));
        });
      }
      await cluster.transact({ op: "delete", key });
    }
  });

  test("an untouched value is not written, in any notation", async () => {
    await cluster.set("lock/a", "owner");
    const stored = await cluster.get("lock/a");
    await atKeys({ key: "lock/a" }, async (page) => {
      await click(page, "Edit");
      await dialog(page).getByLabel("Notation").selectOption("Base64");
      assert.ok(await isDisabled(page, "Save"));
      await editor(page).press("Control+Enter");
      await confirm(page, "Cancel");
      assert.deepEqual(await cluster.get("lock/a"), stored);
    });
  });

  test("each conflict must be accepted, so a repeated key press overwrites nothing", async () => {
    await cluster.set("twice/a", "first");
    await atKeys({ key: "twice/a" }, async (page) => {
      await click(page, "Edit");
      await editor(page).fill("mine");
      for (const theirs of ["second", "third"]) {
        await cluster.set("twice/a", theirs);
        await page.keyboard.press("Control+Enter");
        await sees(dialog(page).getByRole("alert"), theirs);
        assert.ok(await isDisabled(page, "Overwrite"));
        await page.keyboard.press("Control+Enter");
        await acceptConflict(page);
        assert.equal(await valueOf("twice/a"), theirs);
      }
      await cluster.transact({ op: "delete", key: "twice/a" });
      await click(dialog(page), "Overwrite");
      await sees(dialog(page), "no longer exists");
      assert.ok(await isDisabled(page, "Create"));
    }, CONFLICT);
  });

  test("a draft survives Escape, the back button, a reload, a loaded file and a failed save", async () => {
    await atNode(0, "members", async (page) => {
      await openView(page, "Keys");
      await click(page, "New key");
      await dialog(page).getByLabel("Key").fill("draft/a");
      for (let presses = 0; presses < 3; presses++) await page.keyboard.press("Escape");
      assert.ok(await dialog(page).isVisible());
      await editor(page).fill("long work");
      await page.evaluate(() => new Promise((resolve) => (addEventListener("hashchange", () => resolve()), history.back())));
      assert.equal(await page.evaluate(() => location.hash), "#/keys");
      await Promise.all([page.waitForEvent("dialog"), page.evaluate(() => location.reload())]);
      assert.match(page.problems.pop(), /opened a dialog/);
      await dialog(page).getByLabel("Load a file").setInputFiles({ name: "wrong", mimeType: "text/plain", buffer: Buffer.from("wrong") });
      await click(dialog(page), "Undo loading");

      let held;
      await page.route(/\/txn/, (route) => void (held = route));
      await click(dialog(page), "Create");
      await until("the request", () => held);
      assert.ok(await editor(page).isDisabled(), "what is typed during a save would be lost");
      await held.abort();
      await sees(dialog(page), "The outcome is unknown");
      await page.unrouteAll();
      await confirm(page, "Create");
      await sees(details(page), "long work");
    }, /ERR_FAILED/);
  });

  test("similar keys look different", async () => {
    const long = `alike/${"x".repeat(200)}`;
    for (const key of ["alike/a", "alike/a ", `${long}1`, `${long}2`]) await cluster.set(key, "v");
    await atKeys({ prefix: "alike/" }, async (page) => {
      await sees(page, "4 keys");
      assert.deepEqual(await keyLinks(page).allTextContents(), ["alike/a", "alike/a\\x20", `${long}1`, `${long}2`]);
      assert.ok(await page.locator("tbody th").last().evaluate((cell) => cell.scrollWidth <= cell.clientWidth), "the end of a long key is visible");
      await click(page, "New key");
      await dialog(page).getByLabel("Key").fill("pasted ");
      await sees(dialog(page), "pasted\\x20");
    });
  });

  test("keys are grouped in folders, which come in pages", async () => {
    const carts = Array.from({ length: 200 }, (_, index) => `shop/carts/${100 + index}:`);
    const keys = [...carts.flatMap((cart) => [`${cart}items`, `${cart}owner`]), "shop/config", "shop/config/", "shop/config/tax"];
    await cluster.transact(...keys.map((key) => ({ op: "set", key, value: "stored" })));
    await atKeys({ prefix: "shop/" }, async (page) => {
      await sees(page, "403 keys");
      assert.deepEqual(await keyLinks(page).allTextContents(), ["shop/carts/", "shop/config", "shop/config/"]);
      assert.deepEqual(await page.locator("tbody th + td").allTextContents(), ["400 keys", "stored", "2 keys"]);
      await keyLinks(page).first().click();
      await lists(page, carts.slice(0, 50));
      for (const [button, first] of [["Next", 50], ["Next", 100], ["Previous", 50], ["Previous", 0]]) {
        await click(page, button);
        await lists(page, carts.slice(first, first + 50));
      }
      await page.getByRole("list", { name: "Path" }).getByRole("link", { name: "shop/" }).click();
      await page.getByRole("link", { name: "shop/config/" }).click();
      await lists(page, ["shop/config/", "shop/config/tax"]);
      await page.goBack();
      await sees(page, "403 keys");
      await click(page, "Flat");
      await lists(page, keys.slice(0, 50));
    });
  });

  test("JSON is shown indented, and edited as it is stored", async () => {
    const json = '{"id":12345678901234567890,"price":1.10}';
    await cluster.set("json/a", json);
    await atKeys({ key: "json/a" }, async (page) => {
      assert.equal(await details(page).locator("pre").textContent(), '{\n  "id": 12345678901234567890,\n  "price": 1.10\n}');
      await click(page, "Edit");
      assert.equal(await editor(page).inputValue(), json);
      await confirm(page, "Cancel");
      await click(page, "Raw");
      assert.equal(await details(page).locator("pre").textContent(), json);
    });
  });

  test("JSON is replaced by broken JSON only after a question", async () => {
    await cluster.set("json/b", '{"limit":1}');
    await atKeys({ key: "json/b" }, async (page) => {
      await click(page, "Edit");
      await editor(page).fill('{"limit":2,}');
      await sees(dialog(page), "not valid JSON");
      assert.ok(await isDisabled(page, "Save"));
      await editor(page).fill('{"limit":2}');
      await dialog(page).getByRole("checkbox").waitFor({ state: "detached" });
      await editor(page).fill("off");
      await dialog(page).getByLabel("Save it anyway").check();
      await confirm(page, "Save");
      assert.equal(await valueOf("json/b"), "off");
    });
  });

  test("the list shows the TTL of each key", async () => {
    await cluster.set("expiring/later", "v", { ttlMillis: 5.5 * 3_600_000 });
    await cluster.set("expiring/never", "v");
    await cluster.set("expiring/sooner", "v", { ttlMillis: 2.5 * 3_600_000 });
    await cluster.set("expiring/years", "v", { ttlMillis: 30_000.5 * 86_400_000 });
    await atKeys({ prefix: "expiring/" }, async (page) => {
      await sees(page.getByRole("row", { name: "years" }), /^30,000 days/);
      const longest = page.getByRole("row", { name: "years" }).getByRole("cell").nth(1);
      assert.ok(await longest.evaluate((cell) => cell.scrollWidth <= cell.clientWidth), "a long TTL is cut off");
      await sees(page.getByRole("row", { name: "later" }), /^5 h/);
      await sees(page.getByRole("row", { name: "sooner" }), /^2 h/);
      assert.equal(await page.getByRole("row", { name: "never" }).getByRole("cell").nth(1).textContent(), "");
    });
  });

  test("markup in a key and a value stays text", async () => {
    const markup = `<img src=x onerror="alert(1)"><script>alert(2)</script></textarea></pre><b>&amp;\${1}`;
    await cluster.set(`markup/${markup}`, markup);
    await atKeys({ prefix: "markup/", layout: "flat" }, async (page) => {
      await keyLinks(page).click();
      assert.equal(await details(page).locator("pre").textContent(), markup);
      assert.equal(await details(page).getByRole("heading").textContent(), `markup/${markup}`);
      await click(page, "Edit");
      assert.equal(await editor(page).inputValue(), markup);
      assert.equal(await page.locator("main :is(img, script, b)").count(), 0);
    });
  });

  test("editing alters no other byte of a value, and reaches keys that a URL cannot name", async () => {
    const cases = [
      ["..", "..", "one\r\ntwo\r\n"],
      ["a//b/../c", "a//b/../c", "\ufeff\none\r\ntwo\nthree\r"],
      ["%41?x=1#y &+", "%41?x=1#y &+", Buffer.from([0, 255, 0xc3, 13, 10, 92, 120, 52, 49])],
      [Buffer.from([0x21, 255, 10]), "!\\xff\\x0a", "\ufeff é\\x41 "],
    ];
    for (const [key, , value] of cases) await cluster.set(key, value);
    await atKeys({ layout: "flat" }, async (page) => {
      for (const [key, shown, value] of cases) {
        await page.getByRole("link", { name: shown, exact: true }).click();
        await sees(details(page).getByRole("heading"), shown);
        await click(page, "Edit");
        await editor(page).press("Control+End");
        await editor(page).press("Z");
        await confirm(page, "Save");
        assert.deepEqual((await cluster.get(key)).value, Buffer.concat([Buffer.from(value), Buffer.from("Z")]));
      }
    });
  });

  test("a binary file of the largest size is stored and downloaded unchanged", async () => {
    const buffer = Buffer.from(Array.from({ length: 1 << 20 }, (_, index) => (index * 7) % 256));
    await atKeys({ prefix: "file" }, async (page) => {
      await click(page, "New key");
      await dialog(page).getByLabel("Load a file").setInputFiles({ name: "file", mimeType: "application/octet-stream", buffer });
      await sees(dialog(page), "1 MiB");
      await confirm(page, "Create");
      const [download] = await Promise.all([page.waitForEvent("download"), click(page, "Download")]);
      assert.ok(readFileSync(await download.path()).equals(buffer));
    });
  });

  test("many keys do not slow it down", async (context) => {
    const name = (index) => `many/${String(index).padStart(7, "0")}`;
    for (let first = 0; first < KEY_COUNT; first += 1000) {
      const length = Math.min(1000, KEY_COUNT - first);
      await cluster.transact(...Array.from({ length }, (_, index) => ({ op: "set", key: name(first + index), value: "v" })));
    }
    await atKeys({ prefix: "many/" }, async (page) => {
      const startsAt = (index) => keyLinks(page).first().filter({ hasText: name(index) }).waitFor();
      await sees(page, `${KEY_COUNT.toLocaleString("en")} keys`);
      for (const [button, index] of [["Next", 50], ["Next", 100], ["Previous", 50], ["Previous", 0]]) {
        await click(page, button);
        await startsAt(index);
        assert.equal(await keyLinks(page).count(), 50);
      }
      await page.getByRole("link", { name: "All keys" }).click();
      await sees(page.getByRole("row", { name: "many/" }), `${KEY_COUNT.toLocaleString("en")} keys`);
      await page.keyboard.press("/");
      await page.keyboard.type(name(KEY_COUNT - 1));
      await startsAt(KEY_COUNT - 1);

      const requests = await page.evaluate(() => performance.getEntriesByType("resource").filter(({ name }) => name.includes("/keys?")).map((each) => each.toJSON()));
      const millis = requests.map(({ duration }) => duration).sort((a, b) => a - b);
      const median = millis[millis.length >> 1];
      context.diagnostic(`${KEY_COUNT} keys: ${millis.length} requests, median ${median.toFixed(1)} ms, longest ${millis.at(-1).toFixed(1)} ms`);
      assert.ok(median < 250, `a page took ${median} ms`);
      assert.ok(requests.every(({ decodedBodySize }) => decodedBodySize < 8192), "a response was larger than one page of keys");
    });
  });

  test("a hidden tab sends no requests, and resumes when it is shown", async () => {
    await atKeys({ prefix: "hidden/" }, async (page) => {
      await sees(page, "No key has this prefix");
      const setHidden = (value) =>
        page.evaluate((hidden) => {
          Object.defineProperty(document, "hidden", { value: hidden, configurable: true });
          document.dispatchEvent(new Event("visibilitychange"));
        }, value);
      await setHidden(true);
      const requests = await page.evaluate(async () => {
        const [sent, { fetch }] = [[], window];
        window.fetch = (url, options) => (sent.push(url), fetch(url, options));
        // The list polls once a second, so it is due before this timer.
        await new Promise((resolve) => setTimeout(resolve, 1500));
        return sent.filter((url) => url.includes("keysOnly"));
      });
      assert.deepEqual(requests, []);
      await cluster.set("hidden/a", "1");
      await setHidden(false);
      await sees(page, "hidden/a");
    });
  });

  test("leadership moves only after the confirmation", async () => {
    const leader = await cluster.leader();
    const target = (leader + 1) % 3;
    await atNode(0, "members", async (page) => {
      const row = page.getByRole("row", { name: `Node ${target}` });
      await click(row, "Make leader");
      await confirm(page, "Cancel");
      assert.equal(await cluster.leader(), leader);
      await click(row, "Make leader");
      await confirm(page, "Transfer leadership");
      await sees(page, `Node ${target} now leads`);
      assert.equal(await cluster.leader(), target);

      await click(page.getByRole("row", { name: `Node ${leader}` }), "Make leader");
      await cluster.call(0, "POST", "/cluster/transfer", { to: leader });
      await sees(dialog(page), "has become the leader");
      assert.ok(await isDisabled(page, "Transfer leadership"));
    });
  });

  test("when the leader is killed, the page shows the new one and why", async () => {
    const killed = await cluster.leader();
    await atNode((killed + 1) % 3, "overview", async (page) => {
      await sees(page, `Node ${killed} leads`);
      await cluster.kill(killed);
      const leader = await cluster.leader();
      await sees(page, `Node ${leader} leads`);
      await sees(page.getByRole("article", { name: `Node ${killed}` }), "Unreachable");
      await sees(page.getByRole("region", { name: "Health" }).getByRole("listitem"), `Node ${killed}`);
      await openView(page, "Timeline");
      const latest = page.getByRole("table", { name: "Changes of leader" }).locator("tbody tr").first();
      await latest.filter({ hasText: new RegExp(`Node ${leader}.*Connection lost.*node ${killed}.*\\d m?s`) }).waitFor();
    });
  });

  test("it explains a lost majority, marks its data as old while its own node is down, and recovers", async () => {
    const [own, other] = cluster.nodes.filter((node) => node.process).map(({ id }) => id);
    await atNode(own, "overview", async (page) => {
      await cluster.kill(other);
      await sees(page.getByRole("banner"), "Unavailable");
      await sees(page.getByRole("region", { name: "Health" }), /majority/);
      const failures = async () => (await cluster.call(own, "GET", "/cluster/traffic?seconds=600")).failed.reduce((sum, each) => sum + each, 0);
      const earlier = await failures();
      await assert.rejects(cluster.kv("set", "refused", "v"));
      await until("the write of kv to count as one failure", async () => (await failures()) === earlier + 1);
      await cluster.kill(own);
      await sees(page.getByRole("alert"), /does not respond.*What you see is old/);
      await sees(page, "Last known state");
      assert.equal(await page.getByRole("article").count(), 3);
      await cluster.launch(own, other);
      await sees(page.getByRole("banner"), "Degraded");
      await until("the notice to go", async () => (await page.getByRole("alert").count()) === 0);
    }, OUTAGE);
  });

  test("without a majority, the dead nodes come before the advice", async () => {
    const [own, other] = cluster.nodes.filter((node) => node.process).map(({ id }) => id);
    await atNode(own, "overview", async (page) => {
      await cluster.kill(other);
      for (const [view, dead] of [["Overview", "Unreachable"], ["Regions", `Node ${other} is unreachable`]]) {
        await openView(page, view);
        await sees(page.getByRole("heading", { level: 1 }), view);
        await sees(page, "Start the members that are down");
        const text = await page.innerText("main");
        assert.ok(text.includes(dead) && text.lastIndexOf(dead) < text.indexOf("Start the members that are down"), text);
      }
    }, OUTAGE).finally(() => cluster.launch(other));
  });

  test("the regions view goes on after a member that the user has chosen is removed", async () => {
    const dead = cluster.nodes.find((node) => !node.process).id;
    await atNode(await cluster.leader(), "regions", async (page) => {
      await click(page.getByRole("group", { name: "Leader" }), `Node ${dead}`);
      await sees(page, `kv transfer ${dead}`);
      await cluster.kv("--timeout", "60s", "members", "remove", String(dead), "--yes");
      await page.getByRole("table", { name: "Round trips" }).getByText(`Node ${dead}`).first().waitFor({ state: "detached" });
      await sees(page.getByRole("table", { name: "Layouts" }), "prefix leases");
      assert.equal(await page.locator("pre, [role=alert]").count(), 0);
    }, /status of 400 .*\/regions/);
  });
});
