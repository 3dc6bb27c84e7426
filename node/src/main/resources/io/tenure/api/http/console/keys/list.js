import { UNKNOWN, duration, plural, sentence } from "../format.js";
import { html, useMemo, useRef, useState } from "../libraries.js";
import { Choice, Empty, Notice, Panel } from "../parts/basics.js";
import { Icon } from "../parts/icons.js";
import { Loaded } from "../parts/loaded.js";
import { usePoll } from "../poll.js";
import { toName } from "./bytes.js";
import { NO_REVISION, RELOAD_MILLIS, pageLoader, previousStart } from "./store.js";
import { KeyName, previewOf } from "./value.js";

/** @typedef {import("./bytes.js").Bytes} Bytes */
/** @typedef {(changes: Partial<import("../views/keys.js").Selection>) => string} LinkWith */

const LAYOUTS = [
  [undefined, "Tree"],
  ["flat", "Flat"],
];

/**
 * One page of keys, which follows changes until the user pauses it.
 * @param {{prefix: Bytes, start?: Bytes, layout?: string, selected?: Bytes, linkWith: LinkWith}} props
 */
export function KeyList({ prefix, start, layout, selected, linkWith }) {
  const listing = { prefix, start, isFlat: layout === "flat" };
  const [isLive, setLive] = useState(true);
  const [pagingError, setPagingError] = useState(/** @type {Error | undefined} */ (undefined));
  const load = useMemo(() => pageLoader(listing), [prefix, start, layout]);
  const page = usePoll(load, isLive ? RELOAD_MILLIS : Infinity, load);
  const { rows = [], remaining = 0, nextStart } = page.data ?? {};

  /** @param {Bytes | undefined} newStart */
  function goTo(newStart) {
    setPagingError(undefined);
    location.assign(linkWith({ start: newStart }));
  }
  /** @param {string | undefined} chosen */
  const chooseLayout = (chosen) => location.assign(linkWith({ layout: chosen, start: undefined }));
  const actions = html`
    <div class="actions">
      <${Choice} label="Layout" choices=${LAYOUTS} value=${layout} onChange=${chooseLayout} />
      <button class="small live" aria-pressed=${isLive && !page.error} onClick=${() => setLive(!isLive)}>${isLive ? "Live" : "Paused"}</button>
      <button class="small" aria-disabled=${start === undefined} onClick=${() => start !== undefined && previousStart(listing).then(goTo, setPagingError)}>
        Previous
      </button>
      <button class="small" aria-disabled=${!nextStart} onClick=${() => nextStart && goTo(nextStart)}>Next</button>
    </div>
  `;
  const title = !page.data ? "Keys" : plural(remaining, start === undefined ? "key" : "more key");
  return html`
    <${Panel} title=${title} actions=${actions}>
      ${pagingError && html`<${Notice} tone="bad" title="The previous page could not be found.">${sentence(pagingError.message)}<//>`}
      <${Loaded} polled=${page}>
        ${() =>
          rows.length > 0
            ? html`<${Rows} rows=${rows} prefix=${prefix} selected=${selected} linkWith=${linkWith} />`
            : html`<${Empty} icon="keys" title=${start !== undefined ? "There are no more keys" : prefix ? "No key has this prefix" : "There are no keys yet"}>
                ${prefix ? html`Keys that start with <code>${toName(prefix)}</code> appear` : "Keys appear"} here as soon as they are written.
              <//>`}
      <//>
    <//>
  `;
}

/** @param {{rows: import("./store.js").Page["rows"], prefix: Bytes, selected?: Bytes, linkWith: LinkWith}} props */
function Rows({ rows, prefix, selected, linkWith }) {
  const newestAtFirst = useRef(Math.max(...rows.map((row) => ("revision" in row ? row.revision : 0))));
  const hasTtls = rows.some((row) => "revision" in row && (row.ttlMillis !== undefined || row.lease));
  /** @param {import("./store.js").FolderRow} row */
  const folderRow = ({ key, keyCount }) => html`
    <tr key=${key} class="folder">
      <th scope="row"><a href=${linkWith({ prefix: key, start: undefined, key: undefined })}><${Icon} name="folder" /><${KeyName} name=${key} prefix=${prefix} isBrief /></a></th>
      <td class="hint">${keyCount === undefined ? "Folder" : plural(keyCount, "key")}</td>
      ${hasTtls && html`<td></td>`}
      <td></td>
    </tr>
  `;
  /** @param {import("./store.js").KeyRow} row */
  const keyRow = ({ key, revision, preview, ttlMillis, isKept, lease }) => html`
    <tr key=${key} class=${key === selected ? "selected" : ""}>
      <th scope="row"><a href=${linkWith({ key })} aria-current=${key === selected}><${Icon} name="keys" /><${KeyName} name=${key} prefix=${prefix} isBrief /></a></th>
      <td class=${preview && preview.revision >= revision ? "preview" : "preview old"}>${preview ? previewOf(preview.value) : "…"}</td>
      ${hasTtls && html`<td class="number ttl">${lease ? html`<span title=${lease}>Lease</span>` : ttlMillis !== undefined && ttlText(ttlMillis, isKept)}</td>`}
      <td class="number">
        <span key=${revision} class=${revision > newestAtFirst.current ? "changed" : ""}>${revision === NO_REVISION ? UNKNOWN : revision}</span>
      </td>
    </tr>
  `;
  return html`
    <table class="keys" aria-label="Keys" onKeyDown=${moveFocus}>
      <thead>
        <tr><th>Key</th><th>Value</th>${hasTtls && html`<th class="number ttl">TTL</th>`}<th class="number">Revision</th></tr>
      </thead>
      <tbody>
        ${rows.map((row) => ("revision" in row ? keyRow(row) : folderRow(row)))}
      </tbody>
    </table>
  `;
}

/**
 * A listing has the whole TTL of a kept key, because only the leader knows when its holder has last renewed it.
 * @param {number} millis @param {boolean} [isKept]
 */
function ttlText(millis, isKept) {
  return isKept ? `Up to ${duration(Math.ceil(millis / 1000) * 1000)}` : duration(millis);
}

/** The arrow keys move between the rows. @param {KeyboardEvent} event */
function moveFocus(event) {
  const row = /** @type {Element} */ (event.target).closest("tr");
  const neighbor = event.key === "ArrowDown" ? row?.nextElementSibling : event.key === "ArrowUp" ? row?.previousElementSibling : undefined;
  if (neighbor) {
    event.preventDefault();
    neighbor.querySelector("a")?.focus();
  }
}
