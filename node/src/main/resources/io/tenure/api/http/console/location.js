// The part of the address after # holds the view and its state, so that links, reloads and the back button work.
import { useEffect, useState } from "./libraries.js";
import { mayLeave } from "./parts/unsaved.js";

/** @typedef {{view: string, parameters: URLSearchParams}} Place */

/** @returns {Place} */
function currentPlace() {
  const [, view, query] = /^#?\/?([^?]*)\??(.*)$/s.exec(location.hash) ?? [];
  return { view: view ?? "", parameters: new URLSearchParams(query) };
}

export function usePlace() {
  const [place, setPlace] = useState(currentPlace);
  useEffect(() => {
    let shownUrl = location.href;
    function update() {
      if (!mayLeave()) return history.pushState(null, "", shownUrl);
      shownUrl = location.href;
      setPlace(currentPlace());
    }
    addEventListener("hashchange", update);
    update();
    return () => removeEventListener("hashchange", update);
  }, []);
  return place;
}

/** @param {string} view @param {Record<string, string | undefined>} [parameters] */
export function linkTo(view, parameters = {}) {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(parameters)) {
    if (value !== undefined) query.set(name, value);
  }
  return `#/${view}${query.size ? `?${query}` : ""}`;
}
