// Reads and writes keys. The console polls what is on the screen and opens no watch, so its cost does not grow with the
// rate of changes.
import { get, hasStatus, post } from "../api.js";
import { fromJson, toUrl } from "./bytes.js";

/** @typedef {import("./bytes.js").Bytes} Bytes */
/** @typedef {{value: Bytes, revision: number}} Version */
/** @typedef {Api.History["changes"][number]} Change */
/** @typedef {{prefix: Bytes, start?: Bytes, isFlat: boolean}} Listing A flat listing has no folders. */
/**
 * @typedef {{key: Bytes, revision: number, preview?: Version, ttlMillis?: number, isKept?: boolean,
 *   lease?: string}} KeyRow The preview has the start of the value, and may be older than the row.
 */
/** @typedef {{key: Bytes, keyCount?: number}} FolderRow Its `key` is the prefix of its keys. */
/**
 * @typedef {{rows: (KeyRow | FolderRow)[], remaining: number, nextStart?: Bytes}} Page `remaining` counts the keys of
 *   this page and all later pages.
 */
/**
 * @typedef {{version?: Version, revision: number, ttlMillis?: number | null, expiryTime?: number, lease?: string,
 *   isKept?: boolean, firstTtlMillis?: number | null}} KeyState An absent key has no version. `firstTtlMillis` is what
 *   remained when this expiry time was first seen.
 */

/** Each of these characters ends the name of a folder. */
export const DELIMITERS = "/:";

/**
 * The pause between two loads of a page or a key. Each load reads through the leader, which slows its writes a little.
 */
export const RELOAD_MILLIS = 2000;

/** A node may need this long to rebuild a past state. */
const PAST_TIMEOUT_MILLIS = 60_000;

const PAGE_ROWS = 50;
const PREVIEW_BYTES = 200;

/** Values are loaded again only when they have changed, and no faster than this. */
const VALUE_BYTES_PER_MILLI = 50;

/** The node sends only the start of a value for a preview, but it reads all of it. */
const PREVIEWED_BYTES_PER_MILLI = 5000;

/** After this time, a page is shown, and its next load fetches the previews that are still missing. */
const PREVIEWS_MILLIS_MAX = 1000;

/** A history that has followed more changes starts again with the newest ones. */
const FOLLOWED_CHANGES_MAX = 500;

/** The history of an absent key rests this many times as long as its last search took. */
const SEARCH_REST_FACTOR = 10;

/** A renewal may have come this long before the load that first saw it. */
const RENEWAL_AGE_MILLIS_MAX = 2 * RELOAD_MILLIS;

/** After so many renewals in a row, the holder would replace any other TTL anyway, so a change stops checking it. */
const RENEWALS_MAX = 3;

/** All keys can have this revision until old data is converted, so it says nothing about changes. */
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
    expiryTime: each.expiryTime ?? 0,
    isKept: each.kept,
    lease: each.lease,
    valueBytes: each.valueBytes ?? 0,
  }));
  const folders = (page.prefixes ?? []).map((each) => ({ key: fromJson(each.prefix, each.prefixBase64), keyCount: each.count }));
  return { entries, folders, count: page.count ?? 0, hasMore: page.next !== undefined, position: page.position };
}

/** @param {Listing} listing */
const pageParameters = ({ prefix, isFlat }) => ({ prefix, limit: `${PAGE_ROWS}`, delimiters: isFlat ? undefined : DELIMITERS });

/** @param {{key: Bytes}} one @param {{key: Bytes}} other */
const byKey = (one, other) => (one.key < other.key ? -1 : 1);

/** The least key after a key, or after all keys of a folder. @param {KeyRow | FolderRow} row */
const keyAfter = (row) => ("revision" in row ? `${row.key}\0` : row.key.slice(0, -1) + String.fromCharCode(row.key.charCodeAt(row.key.length - 1) + 1));

/**
 * Uses a range, because a browser would rewrite a path such as /keys/a/../b.
 * @param {Bytes} key
 * @param {AbortSignal} [signal]
 */
const readVersion = async (key, signal) => (await scan({ start: key, end: `${key}\0` }, signal)).entries[0];

/** @param {Bytes} key @param {AbortSignal} [signal] */
const scanWithoutValue = (key, signal) => scan({ start: key, end: `${key}\0`, keysOnly: "true" }, signal);

/**
 * Returns nothing if the key is absent.
 * @param {Bytes} key @param {AbortSignal} [signal]
 * @returns {Promise<(Api.Ttl & {revision: number}) | undefined>}
 */
const readTtl = (key, signal) => get(`/ttl?key=${toUrl(key)}`, signal).catch((error) => (hasStatus(error, 404) ? undefined : Promise.reject(error)));

/**
 * Derives the cluster time from the TTL of the key that expires last, so that a page needs at most one more request.
 * @param {{key: Bytes, expiryTime: number}[]} entries @param {AbortSignal} signal
 */
async function readClusterTime(entries, signal) {
  const [last] = entries.filter(({ expiryTime }) => expiryTime > 0).sort((one, other) => other.expiryTime - one.expiryTime);
  // The list is useful without its TTLs, and the next poll asks again.
  const state = last && (await readTtl(last.key, signal).catch(() => void signal.throwIfAborted()));
  return state?.expiryTime ? state.expiryTime - (state.ttlMillis ?? 0) : undefined;
}

/**
 * Returns a function that loads the current state of one page.
 * @param {Listing} listing
 * @returns {(signal: AbortSignal) => Promise<Page>}
 */
export function pageLoader(listing) {
  /** @type {Map<Bytes, Version | undefined>} */
  let previews = new Map();
  let nextValuesAt = 0;
  return async (signal) => {
    const { entries, folders, count, hasMore } = await scan({ ...pageParameters(listing), start: listing.start, keysOnly: "true" }, signal);
    previews = new Map(entries.map(({ key }) => [key, previews.get(key)]));
    const startedAt = performance.now();
    const mayReload = startedAt >= nextValuesAt;
    let wanted = entries.filter(({ key, revision }) => !previews.get(key) || (mayReload && isOutdated(previews.get(key), revision)));
    // A response ends after 1 MiB of values, so large ones need several.
    while (wanted[0] && performance.now() - startedAt < PREVIEWS_MILLIS_MAX) {
      const range = { start: wanted[0].key, end: wanted.map(keyAfter).at(-1) };
      const loaded = (await scan({ ...pageParameters(listing), ...range, valueBytesMax: `${PREVIEW_BYTES}` }, signal)).entries;
      for (const { key, value, revision } of loaded) previews.set(key, { value, revision });
      nextValuesAt = Math.max(nextValuesAt, startedAt) + loaded.reduce((bytes, { valueBytes }) => bytes + valueBytes, 0) / PREVIEWED_BYTES_PER_MILLI;
      const last = loaded.at(-1);
      wanted = last ? wanted.filter(({ key }) => key > last.key) : [];
    }
    const now = await readClusterTime(entries, signal);
    const keyRows = entries.map(({ key, revision, expiryTime, isKept, lease }) => {
      const ttlMillis = expiryTime > 0 && now !== undefined ? Math.max(0, expiryTime - now) : undefined;
      return { key, revision, preview: previews.get(key), ttlMillis, isKept, lease };
    });
    const rows = [...folders, ...keyRows].sort(byKey);
    return { rows, remaining: count, nextStart: hasMore ? rows.map(keyAfter).at(-1) : undefined };
  };
}

/** Returns the start of the page before this one, or nothing if that is the first page. @param {Listing} listing */
export async function previousStart(listing) {
  const { entries, folders, hasMore } = await scan({ ...pageParameters(listing), end: listing.start, keysOnly: "true", reverse: "true" });
  return hasMore ? [...entries, ...folders].sort(byKey)[0]?.key : undefined;
}

/**
 * Returns a function that loads the current state of one key.
 * @param {Bytes} key
 * @returns {(signal?: AbortSignal) => Promise<KeyState>}
 */
export function keyLoader(key) {
  /** @type {Version | undefined} */
  let version;
  let nextValueAt = 0;
  /** @type {Pick<KeyState, "expiryTime" | "isKept" | "firstTtlMillis">} */
  let expiry = {};
  return async (signal) => {
    const state = await readTtl(key, signal);
    if (!state) {
      version = undefined;
    } else if (!version || (isOutdated(version, state.revision) && performance.now() >= nextValueAt)) {
      version = await readVersion(key, signal);
      nextValueAt = performance.now() + (version?.value.length ?? 0) / VALUE_BYTES_PER_MILLI;
    }
    if (state?.expiryTime !== expiry.expiryTime) {
      const isKept = Boolean(state?.expiryTime && !state.lease && (await scanWithoutValue(key, signal)).entries[0]?.isKept);
      expiry = { expiryTime: state?.expiryTime, isKept, firstTtlMillis: state?.ttlMillis };
    }
    return { version, revision: state?.revision ?? 0, ttlMillis: state?.ttlMillis, lease: state?.lease, ...expiry };
  };
}

/**
 * @param {Bytes} key @param {boolean} hidesTtls @param {number} [before] @param {AbortSignal} [signal]
 * @returns {Promise<Api.History>}
 */
const readHistory = (key, hidesTtls, before, signal) =>
  get(`/history?key=${toUrl(key)}${hidesTtls ? "&hideTtlChanges" : ""}${before ? `&before=${before}` : ""}`, signal, PAST_TIMEOUT_MILLIS);

/**
 * Joins two parts of a history that overlap or touch.
 * @param {Api.History} newer @param {Api.History} older @returns {Api.History}
 */
const joined = (newer, older) => ({ ...older, changes: [...newer.changes, ...older.changes.filter(({ revision }) => revision < newer.searchedFrom)] });

/**
 * Returns a function that loads the history of a key. The node must search its files for that, so the function asks
 * only after the key may have changed, or if `before` is where the search has stopped, to add the next older page.
 * @param {Bytes} key @param {boolean} hidesTtls
 * @returns {(before: number | undefined, signal: AbortSignal) => Promise<Api.History>}
 */
export function historyLoader(key, hidesTtls) {
  /** @type {Api.History | undefined} */
  let known;
  let knownState = "";
  let knownPosition = "";
  let nextSearchAt = 0;
  return async (before, signal) => {
    const { entries: [entry], position } = await scanWithoutValue(key, signal);
    // The expiry time of a kept key moves all the time, without any change in its history.
    const state = `${entry?.revision} ${hidesTtls || entry?.isKept || entry?.expiryTime}`;
    // An absent key shows no trace of a write that came and went, so any write in the cluster may have been one.
    if (!known || state !== knownState || (!entry && position !== knownPosition && performance.now() >= nextSearchAt)) {
      const startedAt = performance.now();
      const latest = await readHistory(key, hidesTtls, undefined, signal);
      nextSearchAt = performance.now() + SEARCH_REST_FACTOR * (performance.now() - startedAt);
      const overlaps = known && latest.next && known.searchedFrom < latest.searchedFrom && known.changes.some(({ revision }) => revision >= latest.searchedFrom);
      if (!known || state !== knownState || latest.changes.length > 0) {
        known = known && overlaps && known.changes.length < FOLLOWED_CHANGES_MAX ? joined(latest, known) : latest;
      }
      knownState = state;
      knownPosition = position;
    }
    if (known.next && known.searchedFrom === before) known = joined(known, await readHistory(key, hidesTtls, before, signal));
    return known;
  };
}

/**
 * The complete value of a change, of which the history may have only the start.
 * @param {Bytes} key
 * @param {Change} change
 * @param {AbortSignal} [signal]
 */
export async function readFullValue(key, { revision, value, valueBase64, truncated }, signal) {
  if (!truncated) return fromJson(value, valueBase64);
  /** @type {Api.Page} */
  const { keys: [found] } = await get(`/keys?start=${toUrl(key)}&end=${toUrl(key)}%00&at=${revision}`, signal, PAST_TIMEOUT_MILLIS);
  if (!found) throw new Error(`the key was absent at revision ${revision}`);
  return fromJson(found.value, found.valueBase64);
}

/**
 * Whether the key has only been renewed: its holder keeps it, or the TTL that the user saw has started again since.
 * @param {Partial<KeyState>} seen @param {KeyState} found
 */
function isRenewal(seen, found) {
  if (!seen.expiryTime || !found.expiryTime || found.expiryTime <= seen.expiryTime || found.revision !== seen.version?.revision) return false;
  const ttlMillis = seen.firstTtlMillis ?? 0;
  const seenAt = seen.expiryTime - (seen.ttlMillis ?? 0);
  return found.isKept || (found.expiryTime >= seenAt + ttlMillis && (found.ttlMillis ?? 0) <= ttlMillis + RENEWAL_AGE_MILLIS_MAX);
}

/**
 * Runs one step if the key is still as the user saw it.
 * @param {Bytes} key
 * @param {Partial<KeyState>} seen without a version, the key must be absent
 * @param {Api.Step} step without its key
 * @returns {Promise<KeyState | undefined>} the key's state after a conflict, or nothing if the step has run
 */
export async function changeKey(key, seen, step, renewals = 0) {
  const { version, expiryTime, lease } = seen;
  const keyBase64 = btoa(key);
  /** @type {Api.Condition[]} */
  const conditions = [!version ? { exists: false } : version.revision === NO_REVISION ? { valueBase64: btoa(version.value) } : { revision: version.revision }];
  // A change of the TTL keeps the revision, so a step that replaces or ends the TTL needs a second condition. A key
  // cannot lose a lease without a new revision.
  const checksTtl = expiryTime !== undefined && !step.keepTtl && !lease && renewals < RENEWALS_MAX;
  if (checksTtl) conditions.push({ expiryTime });
  try {
    await post(`/txn${await attribution()}`, { conditions: conditions.map((each) => ({ keyBase64, ...each })), steps: [{ keyBase64, ...step }] });
    return undefined;
  } catch (error) {
    if (!hasStatus(error, 409)) throw error;
    const found = await keyLoader(key)();
    if (!checksTtl || !isRenewal(seen, found)) return found;
    return changeKey(key, { ...seen, expiryTime: found.expiryTime, ttlMillis: found.ttlMillis }, step, renewals + 1);
  }
}

/**
 * Returns a query with a request ID, because the log names a write's user only through its session. A cluster that is
 * moving to TLS has no sessions for users, but still accepts the write. Any other fault makes the write fail too.
 */
const attribution = () =>
  post("/sessions", {}).then(
    (/** @type {Api.Session} */ { session }) => `?requestId=${session}.1`,
    () => "",
  );

/** @param {Api.Prefix[]} granted */
export const prefixesOf = (granted) => [...new Set(granted.map(({ prefix, prefixBase64 }) => fromJson(prefix, prefixBase64)))].sort();

/**
 * Whether the granted prefixes cover a key, or all keys with a prefix.
 * @param {Api.Prefix[]} granted
 * @param {Bytes} key
 */
export const covers = (granted, key) => prefixesOf(granted).some((prefix) => key.startsWith(prefix));
