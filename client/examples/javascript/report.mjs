// Takes a lock or wins an election, and then stores each line of its input under that protection.
// It also prints every stored line, whoever wrote it. See docs/etcd.md.
import { readFileSync } from "node:fs";
import { isIP } from "node:net";
import { hostname } from "node:os";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { Etcd3, EtcdLockFailedError, isRecoverableError } from "etcd3";

const TTL_SECONDS = 10;
const { ETCDCTL_ENDPOINTS, ETCDCTL_CACERT, ETCDCTL_USER } = process.env;
const [mode, key] = process.argv.slice(2);
if (!ETCDCTL_ENDPOINTS || !key || (mode !== "lock" && mode !== "elect")) {
  console.error("usage: ETCDCTL_ENDPOINTS=URL,... node report.mjs lock|elect KEY");
  process.exit(1);
}
const hosts = ETCDCTL_ENDPOINTS.split(",");
// Node.js refuses an IP address as the server name of TLS, and the client would retry for ever without saying so.
const address = hosts.find((url) => url.startsWith("https:") && isIP(new URL(url).hostname.replace(/[[\]]/g, "")));
if (address) {
  console.error(`With TLS, this client needs host names in ETCDCTL_ENDPOINTS, but ${address} has an IP address.`);
  process.exit(1);
}
const [username, password] = ETCDCTL_USER?.split(":") ?? [];

// This client repeats a call at another node even if its outcome is unknown, so each write must be harmless to repeat.
const etcd = new Etcd3({
  hosts,
  credentials: ETCDCTL_CACERT ? { rootCertificate: readFileSync(ETCDCTL_CACERT) } : undefined,
  auth: username && password ? { username, password } : undefined,
  defaultCallOptions: (call) => (call.isStream ? {} : { deadline: Date.now() + 10_000 }),
});

/**
 * Waits for its turn. The key that it returns exists for as long as this process holds the lock or leads.
 * @returns {Promise<{owner: string, release: () => Promise<void>}>}
 */
async function acquire() {
  const name = `${key}.owner`;
  for (;;) {
    try {
      if (mode === "lock") {
        const lock = await etcd.lock(name).ttl(TTL_SECONDS).acquire();
        return { owner: name, release: () => lock.release() };
      }
      const campaign = await etcd.election(name, TTL_SECONDS).campaign(hostname()).wait();
      return { owner: await campaign.getCampaignKey(), release: () => campaign.resign() };
    } catch (error) {
      if (!(error instanceof EtcdLockFailedError || isRecoverableError(/** @type {Error} */ (error)))) throw error;
      await sleep(500);
    }
  }
}

const watcher = await etcd.watch().key(key).create();
watcher.on("put", (stored) => console.log(`revision ${stored.mod_revision}: ${stored.value}`));

console.log("waiting");
const { owner, release } = await acquire();
const token = (await etcd.get(owner).exec()).kvs[0]?.create_revision;
if (!token) throw new Error("the lock was lost");
console.log(`fencing token ${token}`);
for await (const line of createInterface({ input: process.stdin })) {
  const { succeeded } = await etcd.if(owner, "Create", "==", token).then(etcd.put(key).value(line)).commit();
  if (!succeeded) throw new Error("the lock was lost");
}
await release();
await watcher.cancel();
etcd.close();
