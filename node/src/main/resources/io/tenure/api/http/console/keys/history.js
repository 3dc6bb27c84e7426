import { count, size } from "../format.js";
import { html, useState } from "../libraries.js";
import { Badge } from "../parts/basics.js";
import { Loaded } from "../parts/loaded.js";
import { usePoll } from "../poll.js";
import { fromJson } from "./bytes.js";
import { readHistory } from "./store.js";
import { Value } from "./value.js";

/**
 * The changes of a key below a revision. The node searches its log for them, so they are loaded only on request.
 * @param {{name: import("./bytes.js").Bytes, before?: number}} props
 */
export function KeyHistory({ name, before }) {
  const history = usePoll((signal) => readHistory(name, before, signal), Infinity);
  const [isContinued, setContinued] = useState(false);

  /** @param {Api.History} data */
  function rest({ changes, next, compacted, searchedFrom }) {
    if (!next) {
      const end = compacted ? "A snapshot has replaced the older part of the log." : "The search has reached the start of the log.";
      return html`<p class="hint">${changes.length === 0 && !before && "No change of this key was found. "}${end}</p>`;
    }
    return isContinued
      ? html`<${KeyHistory} name=${name} before=${searchedFrom} />`
      : html`<div class="actions">
          <button class="small" onClick=${() => setContinued(true)}>Search further back</button>
          <span class="hint">The search has reached revision ${count(searchedFrom)}.</span>
        </div>`;
  }
  return html`<${Loaded} polled=${history}>${(/** @type {Api.History} */ data) => html`${data.changes.map(change)}${rest(data)}`}<//>`;
}

/** @param {Api.History["changes"][number]} change */
const change = ({ revision, deleted, value, valueBase64, valueBytes, truncated }) => html`
  <article class="change">
    <header>
      <strong>Revision ${count(revision)}</strong>
      ${deleted ? html`<${Badge} tone="warn">Deleted or expired<//>` : html`<span class="hint">${truncated && "The start of "}${size(valueBytes)}</span>`}
    </header>
    ${!deleted && html`<${Value} value=${fromJson(value, valueBase64)} />`}
  </article>
`;
