// Calls the HTTP API of the node that serves the page. The types in the namespace Api are generated from openapi.json.

/** The node gives up after 5 seconds without a leader, and its message says more than a timeout does. */
const READ_TIMEOUT_MILLIS = 7000;
const WRITE_TIMEOUT_MILLIS = 30_000;

/** The token stays in this tab until the tab is closed or the user signs out. */
const TOKEN_ITEM = "tenure.token";

/** Fires "unauthorized" when the node does not accept the caller. */
export const sessionEvents = new EventTarget();

export class ApiError extends Error {
  /** @param {number} status 0 if no response arrived @param {string} message @param {unknown} [body] */
  constructor(status, message, body) {
    super(message);
    this.status = status;
    this.body = body;
  }
}

/** @param {unknown} error @param {...number} statuses @returns {error is ApiError} */
export const hasStatus = (error, ...statuses) => error instanceof ApiError && statuses.includes(error.status);

/** Whether the node did not respond. Status 502 comes from a proxy in front of it. @param {unknown} error */
export const isUnreachable = (error) => Boolean(hasStatus(error, 0, 502));

/**
 * Whether a write that failed with this error may have been applied. A proxy may send 503 after it has passed the
 * request on, so that status is a refusal only with the node's JSON body.
 * @param {unknown} error
 */
export function isOutcomeUnknown(error) {
  if (!(error instanceof ApiError)) return true;
  const isRefused = (error.status >= 400 && error.status < 500) || ([503, 507].includes(error.status) && error.body !== undefined);
  return !isRefused;
}

export const hasToken = () => sessionStorage.getItem(TOKEN_ITEM) !== null;

/** @param {string} token */
export const keepToken = (token) => sessionStorage.setItem(TOKEN_ITEM, token);

export const forgetToken = () => sessionStorage.removeItem(TOKEN_ITEM);

/** @param {string} path @param {RequestInit} options @param {string | null} token */
async function call(path, options, token) {
  const headers = new Headers(options.headers);
  if (token !== null) headers.set("Authorization", `Bearer ${token}`);
  let response, text;
  try {
    // The address is relative, so that it also works below the path of a proxy.
    response = await fetch(`..${path}`, { ...options, headers, cache: "no-store", redirect: "error" });
    text = await response.text();
  } catch {
    throw new ApiError(0, "the node does not respond");
  }
  const body = response.headers.get("Content-Type")?.startsWith("application/json") ? JSON.parse(text) : undefined;
  if (response.ok && body) return body;
  throw new ApiError(response.status, String(body?.error ?? `unexpected response with status ${response.status}`), body);
}

/** @param {string} path @param {RequestInit} options */
async function callAsUser(path, options) {
  const token = sessionStorage.getItem(TOKEN_ITEM);
  try {
    return await call(path, options, token);
  } catch (error) {
    if (hasStatus(error, 401) && token === sessionStorage.getItem(TOKEN_ITEM)) sessionEvents.dispatchEvent(new Event("unauthorized"));
    throw error;
  }
}

/** @template T @param {string} path with its query @param {AbortSignal} [signal] @returns {Promise<T>} */
export function get(path, signal, timeoutMillis = READ_TIMEOUT_MILLIS) {
  const timeout = AbortSignal.timeout(timeoutMillis);
  return callAsUser(path, { signal: signal ? AbortSignal.any([signal, timeout]) : timeout });
}

/** @template T @param {string} path @param {object} body @returns {Promise<T>} */
export const post = (path, body) =>
  callAsUser(path, {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(WRITE_TIMEOUT_MILLIS),
  });

/** Asks whom a token belongs to, without keeping it. @param {string} token @returns {Promise<Api.Identity>} */
export const identify = (token) => call("/whoami", { signal: AbortSignal.timeout(READ_TIMEOUT_MILLIS) }, token);
