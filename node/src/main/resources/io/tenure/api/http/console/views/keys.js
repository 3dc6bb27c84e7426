import { fromEscaped, toEscaped, toName } from "../keys/bytes.js";
import { KeyDetails } from "../keys/details.js";
import { Editor } from "../keys/editor.js";
import { KeyList } from "../keys/list.js";
import { DELIMITERS, covers, prefixesOf } from "../keys/store.js";
import { html, useEffect, useLayoutEffect, useRef, useState } from "../libraries.js";
import { linkTo } from "../location.js";
import { Empty, Heading, Outage } from "../parts/basics.js";
import { Icon } from "../parts/icons.js";

/** @typedef {import("../keys/bytes.js").Bytes} Bytes */
/** @typedef {{prefix: Bytes, start?: Bytes, key?: Bytes, layout?: string}} Selection */

const TYPING_PAUSE_MILLIS = 250;

/** @param {import("../shell.js").ViewProps} props */
export function Keys({ identity, cluster, parameters }) {
  const [isCreating, setCreating] = useState(false);
  const readable = prefixesOf(identity.read);
  /** @param {string} name */
  const parameter = (name) => (parameters.has(name) ? fromEscaped(parameters.get(name) ?? "") : undefined);
  const selection = { prefix: parameter("prefix") ?? readable[0] ?? "", start: parameter("start"), key: parameter("key"), layout: parameter("layout") };
  const { prefix, start, key, layout } = selection;
  /** @param {Partial<Selection>} changes */
  const linkWith = (changes) =>
    linkTo("keys", Object.fromEntries(Object.entries({ ...selection, ...changes }).map(([name, bytes]) => [name, bytes && toEscaped(bytes)])));

  return html`
    <${Heading} title="Keys">
      ${identity.write.length > 0 && html`<button class="primary" onClick=${() => setCreating(true)}><${Icon} name="plus" />New key</button>`}
    <//>
    ${!cluster.error && html`<${Outage} cluster=${cluster.data} />`}
    <${PrefixField} prefix=${prefix} onChange=${(/** @type {Bytes} */ typed) => location.replace(linkWith({ prefix: typed, start: undefined }))} />
    ${!readable.includes("") &&
    html`<p class="hint">
      You may read:${readable.map((each) => html`${" "}<a href=${linkWith({ prefix: each, start: undefined })}><code>${toName(each)}</code></a>`)}
    </p>`}
    <${Breadcrumbs} prefix=${prefix} granted=${identity.read} linkWith=${linkWith} />
    <div class=${key === undefined ? "browser" : "browser split"}>
      <div class="stack">
        ${covers(identity.read, prefix)
          ? html`<${KeyList} prefix=${prefix} start=${start} layout=${layout} selected=${key} linkWith=${linkWith} />`
          : html`<${Empty} icon="lock" title="You may not list these keys">Begin with one of the prefixes above.<//>`}
        ${prefix && prefix !== key && covers(identity.read, prefix) &&
        html`<p class="hint">A deleted key is not listed. <a href=${linkWith({ key: prefix })}>Open the key with exactly this name</a> to restore it.</p>`}
      </div>
      ${key !== undefined && html`<${KeyDetails} key=${key} name=${key} mayWrite=${covers(identity.write, key)} closeLink=${linkWith({ key: undefined })} />`}
    </div>
    ${isCreating &&
    html`<${Editor} name=${prefix} seen=${{}} onSaved=${(/** @type {Bytes} */ saved) => location.assign(linkWith({ key: saved }))} onClose=${() => setCreating(false)} />`}
  `;
}

/**
 * Links to the folders above a prefix.
 * @param {{prefix: Bytes, granted: Api.Prefix[], linkWith: import("../keys/list.js").LinkWith}} props
 */
function Breadcrumbs({ prefix, granted, linkWith }) {
  const names = ["", ...prefix.split(new RegExp(`(?<=[${DELIMITERS}])`)).filter(Boolean)];
  const crumbs = names.map((name, index) => {
    const folder = names.slice(0, index + 1).join("");
    const label = name ? html`<bdi class="key-name">${toName(name)}</bdi>` : "All keys";
    return html`<li>${folder !== prefix && covers(granted, folder) ? html`<a href=${linkWith({ prefix: folder, start: undefined, key: undefined })}>${label}</a>` : label}</li>`;
  });
  return html`<ul class="breadcrumbs" aria-label="Path">${crumbs}</ul>`;
}

/** The key / moves the focus here. @param {{prefix: Bytes, onChange: (prefix: Bytes) => void}} props */
function PrefixField({ prefix, onChange }) {
  const input = useRef(/** @type {HTMLInputElement | null} */ (null));
  const timer = useRef(0);
  const report = useRef(onChange);
  report.current = onChange;

  useLayoutEffect(() => {
    if (input.current && !timer.current && fromEscaped(input.current.value) !== prefix) input.current.value = toName(prefix);
  }, [prefix]);
  useEffect(() => {
    /** @param {KeyboardEvent} event */
    function onKeyDown(event) {
      if (event.key !== "/" || /** @type {Element} */ (event.target).closest("input, dialog")) return;
      event.preventDefault();
      input.current?.select();
    }
    addEventListener("keydown", onKeyDown);
    return () => {
      removeEventListener("keydown", onKeyDown);
      clearTimeout(timer.current);
    };
  }, []);

  function onInput() {
    clearTimeout(timer.current);
    timer.current = setTimeout(() => {
      timer.current = 0;
      report.current(fromEscaped(input.current?.value ?? ""));
    }, TYPING_PAUSE_MILLIS);
  }
  return html`
    <div class="search">
      <input ref=${input} aria-label="Prefix" placeholder="Filter by prefix" autocapitalize="off" autocomplete="off" spellcheck=${false} onInput=${onInput} />
      <kbd aria-hidden="true">/</kbd>
    </div>
  `;
}
