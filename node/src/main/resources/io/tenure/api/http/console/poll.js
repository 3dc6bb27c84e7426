import { useEffect, useRef, useState } from "./libraries.js";

const RETRY_MILLIS = 2000;

/**
 * @template T
 * @typedef {object} Polled
 * @property {T} [data] the latest response; a later failure does not remove it
 * @property {number} [receivedAt] when that response arrived, by the browser's clock
 * @property {Error} [error] set if the latest request failed
 * @property {() => void} refresh requests the data again at once
 */

/**
 * Loads data repeatedly while the component is mounted and the tab is visible. One request is in flight at a time,
 * and the pause starts when it ends, so a slow node gets fewer requests.
 * @template T
 * @param {((signal: AbortSignal) => Promise<T>) | undefined} load nothing is loaded without it
 * @param {number} pauseMillis Infinity stops after the first response. A failed request is always retried.
 * @param {unknown} [subject] identifies what is loaded; when it changes, the data is discarded
 * @returns {Polled<T>}
 */
export function usePoll(load, pauseMillis, subject) {
  const [state, setState] = useState(/** @type {Omit<Polled<T>, "refresh"> & {subject: unknown}} */ ({ subject }));
  const [refreshes, setRefreshes] = useState(0);
  const latestLoad = useRef(load);
  latestLoad.current = load;

  useEffect(() => {
    const stop = new AbortController();
    const { signal } = stop;
    let timer = 0;
    async function poll() {
      if (!latestLoad.current) return;
      if (document.hidden) {
        document.addEventListener("visibilitychange", poll, { once: true, signal });
        return;
      }
      const outcome = await latestLoad.current(signal).then(
        (data) => ({ data, receivedAt: Date.now(), error: undefined }),
        (/** @type {Error} */ error) => ({ error }),
      );
      if (signal.aborted) return;
      setState((old) => ({ ...(old.subject === subject ? old : {}), ...outcome, subject }));
      const nextMillis = outcome.error ? Math.min(pauseMillis, RETRY_MILLIS) : pauseMillis;
      if (nextMillis < Infinity) timer = setTimeout(poll, nextMillis);
    }
    poll();
    return () => {
      stop.abort();
      clearTimeout(timer);
    };
  }, [subject, refreshes, pauseMillis, !load]);

  return { ...(state.subject === subject ? state : {}), refresh: () => setRefreshes((count) => count + 1) };
}
