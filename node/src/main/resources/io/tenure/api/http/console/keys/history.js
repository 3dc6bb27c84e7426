import { exactTime, sentence, size } from "../format.js";
import { html, useEffect, useMemo, useState } from "../libraries.js";
import { Badge } from "../parts/basics.js";
import { Loaded } from "../parts/loaded.js";
import { usePoll } from "../poll.js";
import { fromJson } from "./bytes.js";
import { Difference } from "./difference.js";
import { RELOAD_MILLIS, historyLoader, readFullValue } from "./store.js";
import { Value } from "./value.js";

/** @typedef {import("./bytes.js").Bytes} Bytes */
/** @typedef {import("./store.js").Change} Change */
/** @typedef {false | ((change: Change) => void)} OnRestore It is false if the user may not write the key. */

/** The History tab of a key. @param {{name: Bytes, onRestore: OnRestore}} props */
export function KeyHistory({ name, onRestore }) {
  const [choice, setHidesTtls] = useState(/** @type {boolean | undefined} */ (undefined));
  // Without TTL changes, the node can skip to the key's last write, however long ago that was.
  const [isSlow, setSlow] = useState(false);
  const hidesTtls = choice ?? isSlow;
  return html`
    <label class="consent"><input type="checkbox" checked=${hidesTtls} onChange=${() => setHidesTtls(!hidesTtls)} />Hide TTL changes</label>
    <${Changes} key=${String(hidesTtls)} name=${name} hidesTtls=${hidesTtls} onEmptyPage=${() => setSlow(true)} onRestore=${onRestore} />
  `;
}

/**
 * The changes of a key. It follows new ones, and loads older ones on request.
 * @param {{name: Bytes, hidesTtls: boolean, onEmptyPage: () => void, onRestore: OnRestore}} props
 */
function Changes({ name, hidesTtls, onEmptyPage, onRestore }) {
  const load = useMemo(() => historyLoader(name, hidesTtls), [name, hidesTtls]);
  const [before, setBefore] = useState(/** @type {number | undefined} */ (undefined));
  const history = usePoll((signal) => load(before, signal), RELOAD_MILLIS);
  function searchFurther() {
    setBefore(history.data?.searchedFrom);
    history.refresh();
  }
  useEffect(() => {
    if (history.data?.next && history.data.changes.length === 0) onEmptyPage();
  }, [history.data]);

  /** @param {Api.History} data */
  function rest({ changes, next, compacted, searchedFrom, earlierError }) {
    if (!next) {
      const end = compacted ? "Older changes are no longer kept." : "The search has reached the start of the log.";
      return html`<p class="hint">${changes.length === 0 && "No change of this key was found. "}${end}</p>
        ${earlierError && html`<p class="hint">${sentence(earlierError)}</p>`}`;
    }
    return html`<div class="actions">
      <button class="small" aria-busy=${before === searchedFrom} onClick=${searchFurther}>Search further back</button>
      <span class="hint">The search has reached revision ${searchedFrom}.</span>
    </div>`;
  }
  /** @param {Api.History} data */
  function versions({ changes, earlier, next, searchedFrom }) {
    /** @type {Change[]} */
    const own = earlier ? [...changes, earlier] : changes;
    const shared = { name, all: own.filter((change) => !change.ttlChanged), unsearchedBefore: next ? searchedFrom : 0, onSearch: searchFurther, onRestore };
    return own.map((change) => html`
      <${Version} key=${change === earlier ? "earlier" : change.revision} change=${change} isEarlier=${change === earlier} ...${shared} />
    `);
  }
  return html`<${Loaded} polled=${history}>${(/** @type {Api.History} */ data) => html`${versions(data)}${rest(data)}`}<//>`;
}

/**
 * One change, with its value or its difference from another change.
 * @param {{name: Bytes, change: Change, isEarlier: boolean, all: Change[], unsearchedBefore: number,
 *   onSearch: () => void, onRestore: OnRestore}} props `all` has the newest first. An earlier value was written before
 *   the history begins. `onSearch` loads more changes, unless `unsearchedBefore` is 0.
 */
function Version({ name, change, isEarlier, all, unsearchedBefore, onSearch, onRestore }) {
  const { revision, time, user, userUnknown, deleted, expired, value, valueBase64, valueBytes, truncated, ttlChanged, hasTtl, lease } = change;
  const hasValue = !deleted && !ttlChanged;
  const [isComparing, setComparing] = useState(false);
  const [chosenRevision, setChosenRevision] = useState(0);
  const others = all.filter((each) => each !== change);
  const neighbor = others.find((each) => each.revision < revision) ?? (unsearchedBefore ? undefined : others.at(-1));
  const other = isComparing ? (others.find((each) => each.revision === chosenRevision) ?? neighbor) : undefined;
  const mayCompare = !ttlChanged && Boolean(neighbor ?? unsearchedBefore);
  // The previous version may be on a page that is not loaded yet.
  const isSearching = isComparing && mayCompare && !other;
  useEffect(() => {
    if (isSearching) onSearch();
  }, [isSearching, unsearchedBefore]);
  return html`
    <article class="change" aria-label=${`Revision ${revision}`}>
      <header>
        <strong>${isEarlier ? "Earlier value, as of revision" : "Revision"} ${revision}</strong>
        ${time && html`<time class="hint" datetime=${time}>${exactTime(Date.parse(time))}</time>`}
        ${(user || userUnknown) && html`<span class="hint">by ${user || "root or an unrecorded user"}</span>`}
        ${ttlChanged && html`<${Badge}>${hasTtl ? "New TTL" : "TTL removed"}<//>`}
        ${deleted && html`<${Badge} tone="warn">${expired ? "Expired" : "Deleted"}<//>`}
        ${hasValue && html`<span class="hint">${truncated && !other && "The start of "}${size(valueBytes)}${lease ? `, with the lease ${lease}` : hasTtl && ", with a TTL"}</span>`}
        <span class="actions">
          ${mayCompare && html`<button class="small" onClick=${() => setComparing(!isComparing)}>${isComparing ? "Stop comparing" : "Compare"}</button>`}
          ${onRestore && hasValue && html`<button class="small" onClick=${() => onRestore(change)}>Restore</button>`}
        </span>
      </header>
      ${isSearching && html`<p class="hint" role="status">Searching for the previous version.</p>`}
      ${isComparing && !mayCompare && html`<p class="hint" role="status">No other version was found.</p>`}
      ${other
        ? html`<label class="actions hint">
              Compare with
              <select value=${other.revision} onChange=${(/** @type {{target: HTMLSelectElement}} */ event) => setChosenRevision(Number(event.target.value))}>
                ${others.map((each) => html`<option value=${each.revision}>Revision ${each.revision}</option>`)}
              </select>
            </label>
            <${Comparison} key=${other.revision} name=${name} pair=${other.revision < revision ? [other, change] : [change, other]} />`
        : hasValue && html`<${Value} value=${fromJson(value, valueBase64)} />`}
    </article>
  `;
}

/** @param {{name: Bytes, pair: [Change, Change]}} props */
function Comparison({ name, pair: [older, newer] }) {
  const read = (/** @type {Change} */ change, /** @type {AbortSignal} */ signal) => (change.deleted ? undefined : readFullValue(name, change, signal));
  const values = usePoll(async (signal) => ({ before: await read(older, signal), after: await read(newer, signal) }), Infinity);
  return html`
    <${Loaded} polled=${values}>${(/** @type {{before?: Bytes, after?: Bytes}} */ both) => html`<${Difference} ...${both} />`}<//>
    <p class="hint">From revision ${older.revision} to revision ${newer.revision}.</p>
  `;
}
