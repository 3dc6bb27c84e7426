// Lists the keys under a prefix, follows their changes, and prints each state. See docs/http.md.
import { readFileSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import { setTimeout as sleep } from "node:timers/promises";

/**
 * @typedef {{key?: string, keyBase64?: string, value?: string, valueBase64?: string, revision: number}} Entry
 * @typedef {{position: string, startsOver: boolean, complete?: boolean, changes: (Entry & {deleted?: true})[]}} Changes
 * @typedef {{type: "changes"} & Changes | {type: "progress", position: string}
 *   | {type: "trouble", error: string} | {type: "denied", error: string}} WatchEvent
 */

const { TENURE_HTTP, TENURE_TOKEN_FILE, TENURE_CA } = process.env;
const readToken = () => TENURE_TOKEN_FILE && readFileSync(TENURE_TOKEN_FILE, "utf8").trim();
const ca = TENURE_CA ? readFileSync(TENURE_CA) : undefined;

/** An error that a retry cannot fix, such as an invalid token. */
class Refused extends Error {}

/**
 * Yields the server-sent events of one connection.
 * @param {URL} url
 * @param {string | undefined} token
 * @returns {AsyncGenerator<WatchEvent>}
 */
async function* events(url, token) {
  /** @type {http.IncomingMessage} */
  const response = await new Promise((resolve, reject) => {
    // A node sends an event every second, so silence means that the connection is dead.
    const timeout = 5000;
    const request = token
      ? https.get(url, { timeout, ca, headers: { Authorization: `Bearer ${token}` } }, resolve)
      : http.get(url, { timeout }, resolve);
    request.on("error", reject).on("timeout", () => request.destroy(new Error("timed out")));
  });
  let unparsed = "";
  for await (const chunk of response.setEncoding("utf8")) {
    const blocks = (unparsed + chunk).split("\n\n");
    unparsed = blocks.pop() ?? "";
    for (const block of blocks) {
      const fields = Object.fromEntries(block.split("\n").map((line) => line.split(/: (.*)/s)));
      yield { type: fields.event, ...JSON.parse(fields.data) };
    }
  }
  if (response.statusCode !== 200) {
    throw Number(response.statusCode) >= 500 ? new Error(unparsed) : new Refused(unparsed);
  }
}

/**
 * Yields all keys under the prefix, at first and after changes. A state never contains only part of a transaction.
 * @param {string[]} nodes
 * @param {string} prefix
 * @returns {AsyncGenerator<Entry[]>}
 */
async function* listAndWatch(nodes, prefix) {
  /** @type {Map<string, Entry>} */
  const entries = new Map();
  let after = "";
  for (let attempt = 0; ; attempt++) {
    const token = readToken();
    const query = new URLSearchParams(after ? { prefix, after } : { prefix, list: "true" });
    const url = new URL(`${token ? "https" : "http"}://${nodes[attempt % nodes.length]}/watch?${query}`);
    try {
      for await (const event of events(url, token)) {
        if (event.type === "denied") throw new Refused(event.error);
        if (event.type === "trouble") throw new Error(event.error);
        after = event.position;
        if (event.type !== "changes") continue;
        if (event.startsOver) entries.clear();
        for (const change of event.changes) {
          const id = JSON.stringify([change.key, change.keyBase64]);
          if (change.deleted) entries.delete(id);
          else entries.set(id, change);
        }
        // Nodes before version 0.4.0 mark an unfinished listing only by its position.
        if (event.complete ?? event.position !== "w1-0-e") yield [...entries.values()];
      }
    } catch (error) {
      // After a rotation, the file has a new token.
      if (error instanceof Refused && readToken() === token) throw error;
      console.error(`${url.host}: ${error}`);
    }
    await sleep(200);
  }
}

const prefix = process.argv[2];
if (!TENURE_HTTP || prefix === undefined) {
  console.error("usage: TENURE_HTTP=HOST:PORT,... node watch.mjs PREFIX");
  process.exit(1);
}
for await (const entries of listAndWatch(TENURE_HTTP.split(/[,\s]+/).filter(Boolean), prefix)) {
  console.log(JSON.stringify(entries));
}
