// Reads and writes keys. The console polls what is on the screen and opens no watch, so its cost does not grow with the rate of changes.
import { get, hasStatus, post } from "../api.js";
import { fromJson, toUrl } from "./bytes.js";

/** @typedef {import("./bytes.js").Bytes} Bytes */
/** @typedef {{value: Bytes, revision: number}} Version */
/** @typedef {{key: Bytes, revision: number, preview?: Version}} Row The preview has the start of the value, and may be older than the row. */
/** @typedef {{rows: Row[], remaining: number}} Page `remaining` counts the keys of this page and all later pages. */
/** @typedef {{version?: Version, revision: number, ttlMillis?: number | null}} KeyState An absent key has no version. */

/** The pause between two loads of a page or a key. Each load reads through the leader, which slows its writes a little. */
export const RELOAD_MILLIS = 2000;

const PAGE_KEYS = 50;
const PREVIEW_BYTES = 200;

/** Values are loaded again only when they have changed, and no faster than this. */
const VALUE_BYTES_PER_MILLI = 50;

/** All keys have this revision before the format upgrade, so it says nothing about changes. */
export const NO_REVISION = -1;

/** @param {Version | undefined} known @param {number} revision */
const isOutdated = (known, revision) => !known || known.revision < revision || revision === NO_REVISION;

/** @param {Record<string, Bytes | undefined>} parameters @param {AbortSignal} [signal] */
async function scan(parameters, signal) {
  const query = Object.entries(parameters).flatMap(([name, value]) => (value === undefined ? [] : `${name}=${toUrl(value)}`));
  /** @type {Api.Page} */
  const page = await get(`/keys?${query.join("&")}`, signal);
  const entries = page.keys.map((each) => ({
    key: fromJson(each.key, each.keyBase64),
    value: fromJson(each.value, each.valueBase64),
    revision: each.revision,
  }));
  return { entries, count: page.count };
}

/** Uses a range, because a browser would rewrite a path such as /keys/a/../b. @param {Bytes} key @param {AbortSignal} [signal] */
const readVersion = async (key, signal) => (await scan({ start: key, end: `${key}\0` }, signal)).entries[0];

/**
 * Returns a function that loads the current state of one page.
 * @param {Bytes} prefix
 * @param {Bytes | undefined} start
 * @returns {(signal: AbortSignal) => Promise<Page>}
 */
export function pageLoader(prefix, start) {
  /** @type {Map<Bytes, Version | undefined>} */
  let previews = new Map();
  let nextValuesAt = 0;
  return async (signal) => {
    const { entries, count } = await scan({ prefix, start, limit: `${PAGE_KEYS}`, keysOnly: "true" }, signal);
    previews = new Map(entries.map(({ key }) => [key, previews.get(key)]));
    const first = entries.findIndex(({ key, revision }) => isOutdated(previews.get(key), revision));
    if (first >= 0 && performance.now() >= nextValuesAt) {
      const loaded = (await scan({ prefix, start: entries[first]?.key, limit: `${entries.length - first}` }, signal)).entries;
      for (const { key, value, revision } of loaded) previews.set(key, { value: value.slice(0, PREVIEW_BYTES), revision });
      nextValuesAt = performance.now() + loaded.reduce((bytes, { value }) => bytes + value.length, 0) / VALUE_BYTES_PER_MILLI;
    }
    return { rows: entries.map(({ key, revision }) => ({ key, revision, preview: previews.get(key) })), remaining: count };
  };
}

/** Returns the start of the page before the one at `start`, or nothing if that is the first page. @param {Bytes} prefix @param {Bytes} start */
export async function previousStart(prefix, start) {
  const { entries, count } = await scan({ prefix, end: start, limit: `${PAGE_KEYS}`, keysOnly: "true", reverse: "true" });
  return count > entries.length ? entries.at(-1)?.key : undefined;
}

/** Returns a function that loads the current state of one key. @param {Bytes} key @returns {(signal: AbortSignal) => Promise<KeyState>} */
export function keyLoader(key) {
  /** @type {Version | undefined} */
  let version;
  let nextValueAt = 0;
  return async (signal) => {
    /** @type {Api.Ttl | undefined} */
    const state = await get(`/ttl?key=${toUrl(key)}`, signal).catch((error) => (hasStatus(error, 404) ? undefined : Promise.reject(error)));
    if (!state) {
      version = undefined;
    } else if (!version || (isOutdated(version, state.revision) && performance.now() >= nextValueAt)) {
      version = await readVersion(key, signal);
      nextValueAt = performance.now() + (version?.value.length ?? 0) / VALUE_BYTES_PER_MILLI;
    }
    return { version, revision: state?.revision ?? 0, ttlMillis: state?.ttlMillis };
  };
}

/** @param {Bytes} key @param {number} [before] @param {AbortSignal} [signal] @returns {Promise<Api.History>} */
export const readHistory = (key, before, signal) => get(`/history?key=${toUrl(key)}${before ? `&before=${before}` : ""}`, signal);

/**
 * Runs one step if the key is still as the user saw it.
 * @param {Bytes} key
 * @param {Version | undefined} seen nothing if the key must be absent
 * @param {Api.Step} step without its key
 * @returns {Promise<{current?: Version} | undefined>} the conflict, or nothing if the step has run
 */
export async function changeKey(key, seen, step) {
  const keyBase64 = btoa(key);
  const condition = !seen ? { exists: false } : seen.revision === NO_REVISION ? { valueBase64: btoa(seen.value) } : { revision: seen.revision };
  try {
    await post("/txn", { conditions: [{ keyBase64, ...condition }], steps: [{ keyBase64, ...step }] });
    return undefined;
  } catch (error) {
    if (!hasStatus(error, 409)) throw error;
    const { revision, value, valueBase64 } = /** @type {Api.TransactionConflict} */ (error.body);
    if (revision === undefined) return { current: await readVersion(key) };
    return { current: revision === 0 ? undefined : { value: fromJson(value, valueBase64), revision } };
  }
}

/** @param {Api.Prefix[]} granted */
export const prefixesOf = (granted) => [...new Set(granted.map(({ prefix, prefixBase64 }) => fromJson(prefix, prefixBase64)))].sort();

/** Whether the granted prefixes cover a key, or all keys with a prefix. @param {Api.Prefix[]} granted @param {Bytes} key */
export const covers = (granted, key) => prefixesOf(granted).some((prefix) => key.startsWith(prefix));
