// Shows keys and values. Their contents are always rendered as text, never as markup.
import { size } from "../format.js";
import { html, useMemo, useState } from "../libraries.js";
import { Choice } from "../parts/basics.js";
import { hex, toArray, toEscaped, toName } from "./bytes.js";
import { indentJson } from "./json.js";
import { readable } from "./notations.js";

/** @typedef {import("./bytes.js").Bytes} Bytes */

/** Laying out more than this makes the page sluggish. */
const SHOWN_CHARACTERS_MAX = 64 << 10;
const SHOWN_BINARY_BYTES_MAX = 4 << 10;

const JSON_LAYOUTS = [
  [false, "Indented"],
  [true, "Raw"],
];

/** A list has no space for a longer name. */
const BRIEF_CHARACTERS_MAX = 240;

/** Leaves out the middle of a long text. @param {string} text @param {number} charactersMax */
function shortened(text, charactersMax) {
  const characters = [...text];
  return characters.length <= charactersMax ? text : `${characters.slice(0, charactersMax / 2).join("")}⋯${characters.slice(-charactersMax / 2).join("")}`;
}

/**
 * Shows a key, with the prefix that all keys of a list share in a lighter color. A long one scrolls, unless it is
 * brief.
 * @param {{name: Bytes, prefix?: Bytes, isBrief?: boolean}} props
 */
export function KeyName({ name, prefix = "", isBrief }) {
  if (!name) return html`<em class="muted">The empty key</em>`;
  const text = toName(name);
  const shared = text.startsWith(toName(prefix)) ? toName(prefix) : "";
  const charactersMax = isBrief && text.length > BRIEF_CHARACTERS_MAX ? BRIEF_CHARACTERS_MAX / 2 : Infinity;
  return html`<bdi class=${isBrief ? "key-name" : "key-name whole"}><span class="muted">${shortened(shared, charactersMax)}</span>${shortened(text.slice(shared.length), charactersMax)}</bdi>`;
}

/** The start of a value, on one line. @param {Bytes} bytes */
export const previewOf = (bytes) => (bytes ? toEscaped(bytes, "\t\r\n").replace(/\s+/g, " ") : html`<em>Empty</em>`);

/** Shows a value as text, as indented JSON, or as a hex dump if it is binary. @param {{value: Bytes}} props */
export function Value({ value }) {
  const [isRaw, setRaw] = useState(false);
  const raw = useMemo(() => readable(value), [value]);
  const indented = useMemo(() => raw && (indentJson(raw, SHOWN_CHARACTERS_MAX) ?? raw), [raw]);
  const text = isRaw ? raw : indented;
  if (!value) return html`<pre class="value"><em class="muted">The value is empty.</em></pre>`;
  const isCut = text === undefined ? value.length > SHOWN_BINARY_BYTES_MAX : text.length > SHOWN_CHARACTERS_MAX;
  return html`
    <div class="value-box">
      ${indented !== raw && html`<${Choice} label="JSON" choices=${JSON_LAYOUTS} value=${isRaw} onChange=${setRaw} />`}
      <pre class=${text === undefined ? "value dump" : "value"} tabindex="0">${text?.slice(0, SHOWN_CHARACTERS_MAX) ?? hexDump(value)}</pre>
    </div>
    ${isCut && html`<p class="hint">This is only the start of the ${size(value.length)}.</p>`}
  `;
}

/** @param {Bytes} bytes */
function hexDump(bytes) {
  const lines = bytes.slice(0, SHOWN_BINARY_BYTES_MAX).match(/.{1,8}/gs) ?? [];
  return lines
    .map((line, index) => `${(index * 8).toString(16).padStart(4, "0")}  ${[...line].map(hex).join(" ").padEnd(23)}  ${line.replace(/[^ -~]/g, "·")}`)
    .join("\n");
}

/** @param {Bytes} key @param {Bytes} value */
export function download(key, value) {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([toArray(value)], { type: "application/octet-stream" }));
  link.download = key.replace(/[^\w-]+/g, "_").slice(-100) || "value";
  link.click();
  URL.revokeObjectURL(link.href);
}
