// Shows how two values differ. Their contents are always rendered as text, never as markup.
import { html, useMemo } from "../libraries.js";
import { hex, revealed } from "./bytes.js";
import { indentJson } from "./json.js";
import { compareLines } from "./lines.js";
import { readable } from "./notations.js";

/** @typedef {import("./bytes.js").Bytes} Bytes */

const CONTEXT_LINES = 3;
const SHOWN_LINES_MAX = 500;
const INDENTED_CHARACTERS_MAX = 4 << 20;

/** Long lines are split, so that a change far inside one is visible. */
const LINE_PART = /.{1,400}/gsu;

/**
 * Gives both values the same form: indented JSON, text, or hex digits. An absent key has no lines.
 * @param {(Bytes | undefined)[]} values
 */
function linesOf(values) {
  const texts = values.map((value) => readable(value ?? ""));
  if (texts.includes(undefined)) return values.map((value) => (value?.match(/.{1,8}/gs) ?? []).map((part) => [...part].map(hex).join(" ")));
  const indented = texts.map((text = "") => indentJson(text, INDENTED_CHARACTERS_MAX) ?? text);
  const changesEndings = new Set(texts.filter(Boolean).map((text) => text?.includes("\r"))).size > 1;
  const hidesChanges = changesEndings || indented[0] === indented[1] || indented.some((text) => text.length > INDENTED_CHARACTERS_MAX);
  return (hidesChanges ? texts : indented).map((text = "", index) => (values[index] === undefined ? [] : text.split("\n").flatMap((line) => line.match(LINE_PART) ?? [""])));
}

/** The changed lines with a few around them. @param {Bytes | undefined} before @param {Bytes | undefined} after */
function excerpt(before, after) {
  const [old = [], current = []] = linesOf([before, after]);
  const lines = compareLines(old, current);
  const isShown = lines.map((_, index) => lines.slice(Math.max(0, index - CONTEXT_LINES), index + CONTEXT_LINES + 1).some(({ kind }) => kind !== "same"));
  return lines.flatMap((line, index) => (isShown[index] ? [line] : isShown[index - 1] === false ? [] : [{ ...line, text: "⋯" }]));
}

/** An invisible character can be all that has changed. @param {import("./lines.js").Line} line */
function row({ kind, text }) {
  const shown = revealed(text);
  return kind === "added" ? html`<ins>${shown}</ins>` : kind === "removed" ? html`<del>${shown}</del>` : html`<span>${shown}</span>`;
}

/** A value is left out if the key was absent. @param {{before?: Bytes, after?: Bytes}} props */
export function Difference({ before, after }) {
  const lines = useMemo(() => excerpt(before, after), [before, after]);
  if (before === after) return html`<p class="hint">The two versions are the same.</p>`;
  return html`
    <pre class="value difference" tabindex="0">${lines.slice(0, SHOWN_LINES_MAX).map(row)}</pre>
    ${lines.length > SHOWN_LINES_MAX && html`<p class="hint">This is only the start of the difference.</p>`}
  `;
}
