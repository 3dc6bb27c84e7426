// Writes pictures of every view to the directory that its argument names. The cluster spans three emulated regions, and
// has some load.
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { click, launchBrowser, newPage, sees, signIn } from "./browser.js";
import { Cluster, freePort, until } from "./cluster.js";

const ROUND_TRIP_MILLIS = [[0, 62, 74], [62, 0, 131], [74, 131, 0]];
const VIEWS = ["overview", "timeline", "regions", "keys", "slow-writes", "clients", "members"];
const LOOKS = {
  light: { colorScheme: "light", width: 1360, height: 860 },
  dark: { colorScheme: "dark", width: 1360, height: 860 },
  narrow: { colorScheme: "light", width: 390, height: 800 },
};

const cluster = new Cluster();
const browser = await launchBrowser();
const page = await newPage(browser, { reducedMotion: "reduce" });
let isLoading = true;

/** Opens a port that forwards to a node's peer port after a delay. */
async function delayedLink(from, to, port) {
  const server = createServer({ noDelay: true }, (inbound) => {
    const outbound = connect({ port, host: "127.0.0.1", noDelay: true });
    for (const [source, target] of [[inbound, outbound], [outbound, inbound]]) {
      const later = (action) => setTimeout(action, ROUND_TRIP_MILLIS[from][to] / 2);
      source.on("data", (bytes) => later(() => target.write(bytes)));
      source.on("error", () => source.destroy()).on("close", () => later(() => target.destroy()));
    }
  });
  await once(server.listen(await freePort(), "127.0.0.1").unref(), "listening");
  return server.address().port;
}

async function storeKeys() {
  await cluster.set("config/checkout.json", JSON.stringify({ currency: "EUR", retries: 3, providers: ["card", "invoice"] }));
  await cluster.set("config/checkout.json", JSON.stringify({ currency: "EUR", retries: 5, providers: ["card", "invoice"] }));
  await cluster.set("config/logo.png", Buffer.from("89504e470d0a1a0a0000000d4948445200000010000000100806000000", "hex"));
  await cluster.set("config/banner", "<b>Sale</b> ends on Sunday");
  for (const name of ["flags/new-cart", "flags/search", "flags/wallet", "tax:de", "tax:fr"]) await cluster.set(`config/${name}`, "on");
  await cluster.set("locks/billing", "worker-7", { ttlMillis: 900_000 });
  await cluster.transact(...Array.from({ length: 900 }, (_, index) => ({ op: "set", key: `services/web-${index}`, value: `10.0.${index % 250}.8:8080` })));
}

/** Requests that fail are part of the picture while nodes are down. */
async function load(worker) {
  for (let round = 0; isLoading; round++) {
    const node = cluster.nodes.find((each) => each.process)?.id ?? 0;
    const write = () => cluster.transact({ op: "add", key: `counters/orders-${worker}`, amount: 1 });
    await (round % 3 === 0 ? write() : cluster.call(node, "GET", "/keys/config/banner")).catch(() => pause(200));
  }
}

async function shoot(name, looks = Object.keys(LOOKS)) {
  await page.locator(".loading").first().waitFor({ state: "detached" });
  for (const look of looks) {
    const { colorScheme, ...viewport } = LOOKS[look];
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize(viewport);
    await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))));
    await page.screenshot({ path: join(process.argv[2], `${name}-${look}.png`), fullPage: look === "narrow" && !name.includes("keys") });
  }
  await page.emulateMedia({ colorScheme: "light" });
  await page.setViewportSize(LOOKS.light);
}

async function open(place) {
  await page.goto(`${cluster.url(2)}/ui/#/${place}`);
  await page.locator(`nav [aria-current][href="#/${place.split("?")[0]}"]`).waitFor();
}

async function shootViews(state, looks) {
  for (const view of VIEWS) {
    await open(view);
    await shoot(`${state}-${view}`, looks);
  }
}

async function shootKeys() {
  await open("keys?key=config/logo.png");
  await shoot("keys-binary", ["dark"]);
  await open("keys?prefix=config/&key=config/checkout.json");
  await sees(page.locator("pre"), "retries");
  await shoot("keys-selected");
  await page.setViewportSize({ width: 1360, height: 640 });
  await page.screenshot({ path: join(process.argv[2], "console-keys.png") });
  await click(page, "History");
  await shoot("keys-history", ["light"]);
  await click(page, "Value");
  await click(page, "Edit");
  await shoot("keys-edit", ["light"]);
  await page.getByRole("textbox", { name: "Value" }).fill('{"currency":"GBP"}');
  await cluster.set("config/checkout.json", '{"currency": "USD"}');
  await click(page, "Save");
  await sees(page, "Conflict");
  await shoot("keys-conflict");
  await click(page, "Cancel");
  await shootTtl();
  await open("keys?prefix=nothing/");
  await sees(page, "No key has this prefix");
  await shoot("keys-empty", ["light"]);
}

async function shootTtl() {
  await click(page, "New key");
  await page.getByRole("textbox", { name: "Key" }).fill("config/pasted ");
  await page.getByRole("textbox", { name: "TTL" }).fill("60");
  await shoot("keys-new", ["light"]);
  await click(page, "Cancel");
  await open("keys?layout=flat&key=locks/billing");
  await sees(page.locator("pre"), "worker-7");
  await shoot("keys-flat", ["light"]);
  await click(page, "Change TTL");
  await page.getByRole("textbox", { name: "TTL" }).fill("1h");
  await cluster.transact({ op: "expire", key: "locks/billing", ttlMillis: 1_800_000 });
  await click(page, "Save");
  await sees(page, "Conflict");
  await shoot("keys-ttl", ["light"]);
  await click(page, "Cancel");
}

async function shootHealthy() {
  await shootKeys();
  await open("members");
  await click(page.getByRole("row", { name: "Node 1" }), "Make leader");
  await shoot("transfer", ["light"]);
  await click(page, "Transfer leadership");
  await sees(page, "now leads");
  await open("regions");
  await sees(page, "The mean latency");
  await click(page.getByRole("group", { name: "Leader" }), "Node 0");
  await sees(page, "Write after");
  await shoot("regions-compared");
  await shootViews("healthy");
  await open("overview");
  await click(page, "1 min");
  // The README shows this picture, so the charts should be full.
  await until("a minute of load", async () => (await cluster.call(2, "GET", "/cluster/traffic?seconds=60")).writeP50Millis.slice(0, 5).every(Boolean));
  await page.setViewportSize({ width: 1360, height: 710 });
  await page.waitForResponse(/seconds=60$/);
  await page.screenshot({ path: join(process.argv[2], "readme.png") });
}

async function shootBroken() {
  await cluster.kill(1);
  await open("timeline");
  await sees(page, /^(Connection lost|Timeout)$/);
  await sees(page, "Degraded");
  await shootViews("degraded", ["light"]);
  await open("timeline");
  await page.getByRole("button", { name: "Zoom in" }).first().click();
  await shoot("timeline-zoomed");
  await cluster.kill(0);
  await sees(page, "Unavailable");
  await shootViews("unavailable", ["dark"]);
  await open("overview");
  await shoot("unavailable-overview", ["light", "narrow"]);
  await cluster.kill(2);
  await sees(page, "Last known state");
  await shoot("offline-overview");
}

try {
  await cluster.start({ isSecured: true, dial: delayedLink });
  await storeKeys();
  const token = await cluster.addUser("ops", "--admin");
  await cluster.addUser("checkout", "--read", "config/", "--write", "counters/", "--write", "locks/");
  await cluster.kv("members", "update", "2", "--read-lease", "on");
  if ((await cluster.leader()) !== 0) await cluster.kv("transfer", "0");
  for (let worker = 0; worker < 8; worker++) load(worker);
  await page.goto(cluster.url(2));
  await page.getByLabel("Token").waitFor();
  await shoot("sign-in");
  await signIn(page, token);
  await sees(page, "Healthy");
  await shootHealthy();
  await shootBroken();
} finally {
  isLoading = false;
  await Promise.all([cluster.stop(), browser.close()]);
}
