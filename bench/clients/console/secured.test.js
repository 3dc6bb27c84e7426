// The console against a secured cluster of one node.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { click, launchBrowser, openView, sees, signIn, withPage } from "./browser.js";
import { Cluster } from "./cluster.js";

const cluster = new Cluster();
const tokens = {};
let browser;

/** The first request of a page has no token. No other request may be refused, unless the test says so. */
const at = (place, use, failedRequests = /status of 401 .*\/whoami/) => withPage(browser, `${cluster.url(0)}/ui/#/${place}`, use, failedRequests);
const viewsOf = (page) => page.getByRole("navigation").getByRole("link").allTextContents();

describe("a secured cluster", () => {
  before(async () => {
    await Promise.all([cluster.start({ size: 1, isSecured: true }), launchBrowser().then((launched) => (browser = launched))]);
    await cluster.transact({ op: "set", key: "app/name", value: "Sam" }, { op: "set", key: "vault/plan", value: "secret" });
    const users = { nobody: [], reader: ["--read", "app/"], writer: ["--write", "app/"], ops: ["--admin"], watcher: ["--monitor"] };
    await Promise.all(Object.entries(users).map(async ([name, rights]) => (tokens[name] = await cluster.addUser(name, ...rights))));
  });
  after(() => Promise.all([cluster.stop(), browser?.close()]));

  test("a user without rights sees no keys", async () => {
    await at("keys?key=vault/plan", async (page) => {
      await signIn(page, `${tokens.nobody}x`);
      await sees(page.getByRole("alert"), "unknown");
      await signIn(page, tokens.nobody);
      await sees(page, "Your user may not read any keys");
      assert.deepEqual(await viewsOf(page), []);
      assert.doesNotMatch(await page.content(), /app\/name|secret/);
    });
  });

  test("a monitor learns that the Clients view needs an administrator", async () => {
    await at("clients", async (page) => {
      await signIn(page, tokens.watcher);
      await sees(page, "Your user is not an administrator");
    });
  });

  test("a user with one prefix lands on the keys, whichever view the address names", async () => {
    await at("clients", async (page) => {
      await signIn(page, tokens.reader);
      await page.getByRole("link", { name: "app/name" }).waitFor();
    });
  });

  test("the history names the user of a change in the console", async () => {
    await cluster.set("own/a", "old");
    await at("keys?key=own/a", async (page) => {
      await signIn(page, tokens.ops);
      await click(page, "Edit");
      await page.getByRole("textbox", { name: "Value" }).fill("new");
      await click(page, "Save");
      await page.getByRole("dialog").waitFor({ state: "detached" });
      await click(page, "History");
      await sees(page.getByRole("article").first(), "by ops");
    });
  });

  test("a reader sees only its prefix and cannot edit, until its user is removed", async () => {
    await at("", async (page) => {
      await signIn(page, tokens.reader);
      await page.getByRole("link", { name: "app/name" }).click();
      await sees(page.getByRole("region", { name: "Selected key" }), "Sam");
      assert.deepEqual(await viewsOf(page), ["Keys"]);
      assert.equal(await page.getByRole("button", { name: /Edit|Delete|New key/ }).count(), 0);
      await page.goto(`${cluster.url(0)}/ui/#/keys?prefix=&key=vault/plan`);
      await sees(page, "You may not list these keys");
      await sees(page, "Access denied");
      assert.doesNotMatch(await page.content(), /secret/);
      await cluster.kv("user", "remove", "reader");
      await sees(page, "Your token is no longer valid");
    }, /status of 401|status of 403 .*\/ttl|ERR_CONNECTION|ERR_EMPTY_RESPONSE/);
  });

  test("a draft can still be copied after its user is removed", async () => {
    await at("", async (page) => {
      await signIn(page, tokens.writer);
      await click(page, "New key");
      await page.getByRole("textbox", { name: "Value" }).fill("long work");
      await cluster.kv("user", "remove", "writer");
      await sees(page, /Your changes are not saved|Your token is no longer valid/);
      assert.deepEqual(await page.locator("textarea").evaluateAll((fields) => fields.map(({ value }) => value)), ["long work"]);
      await click(page, "Cancel");
      await sees(page, "Your token is no longer valid");
    }, /status of 40[13]|ERR_CONNECTION|ERR_EMPTY_RESPONSE/);
  });

  test("an administrator sees the users, and the token stays in the tab until signing out", async () => {
    await at("", async (page) => {
      const urls = [];
      page.on("request", (request) => urls.push(request.url()));
      await signIn(page, tokens.ops);
      await openView(page, "Members");
      await page.reload();
      await sees(page.getByRole("table", { name: "Users" }), "nobody");
      const elsewhere = JSON.stringify([urls, page.url(), await page.context().storageState(), await page.content()]);
      assert.ok(!elsewhere.includes(tokens.ops));
      await click(page, "Sign out");
      await page.getByLabel("Token").waitFor();
      assert.equal(await page.evaluate(() => sessionStorage.length), 0);
    });
  });

  test("the next user does not get the address of the previous one", async () => {
    const leaving = await cluster.addUser("leaving", "--read", "vault/");
    const next = await cluster.addUser("next", "--read", "app/");
    for (const [token, leave] of [[tokens.ops, (page) => click(page, "Sign out")], [leaving, () => cluster.kv("user", "remove", "leaving")]]) {
      await at("keys?prefix=vault/&key=vault/plan", async (page) => {
        await signIn(page, token);
        await sees(page, "secret");
        await leave(page);
        await page.getByLabel("Token").waitFor();
        assert.doesNotMatch(page.url(), /vault/);
        await signIn(page, next);
        await page.getByRole("link", { name: "app/name" }).waitFor();
      }, /status of 40[13]|ERR_CONNECTION|ERR_EMPTY_RESPONSE/);
    }
  });

  test("without TLS, the page asks for no token", async () => {
    await withPage(browser, cluster.url(0).replace("https", "http"), async (page) => {
      await sees(page, "must not be sent without TLS");
      assert.equal(await page.locator("input").count(), 0);
    }, /status of 401 .*\/whoami/);
  });
});
