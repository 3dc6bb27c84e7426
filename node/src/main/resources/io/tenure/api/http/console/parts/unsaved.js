// Keeps a dialog open while it has unsaved input, or a change in flight.
import { useLayoutEffect, useState } from "../libraries.js";

/** Asks the open dialog, if there is one, whether the page may replace it. A dialog that refuses says why. */
export const mayLeave = () => document.querySelector("dialog[open]")?.dispatchEvent(new Event("cancel", { cancelable: true })) ?? true;

/**
 * While `isGuarded` is set, the Escape key and `mayLeave` are refused, and the browser asks before it unloads the page.
 * @param {boolean} isGuarded
 * @returns {boolean} whether something has been refused
 */
export function useLeaveGuard(isGuarded) {
  const [hasRefused, setRefused] = useState(false);
  useLayoutEffect(() => {
    if (!isGuarded) return undefined;
    const stop = new AbortController();
    const options = { signal: stop.signal, capture: true };
    /** @param {Event} event */
    function refuse(event) {
      event.preventDefault();
      setRefused(true);
    }
    // A browser lets a page refuse only the first "cancel" that Escape causes.
    addEventListener("keydown", (event) => event.key === "Escape" && refuse(event), options);
    addEventListener("cancel", (event) => event.target instanceof HTMLDialogElement && refuse(event), options);
    addEventListener("beforeunload", refuse, options);
    return () => stop.abort();
  }, [isGuarded]);
  return hasRefused;
}
