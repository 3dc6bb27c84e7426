// The ways to write a value in the editor. A text area turns every line ending into LF, so each notation
// says which values it can show without altering them.
import { fromEscaped, fromText, toEscaped, toText } from "./bytes.js";

/** @typedef {import("./bytes.js").Bytes} Bytes */

/**
 * @typedef {object} Notation
 * @property {string} name
 * @property {string} hint
 * @property {(bytes: Bytes) => string | undefined} format returns nothing if the notation would alter the bytes
 * @property {(text: string) => Bytes | undefined} parse returns nothing if the text is not valid
 */

/**
 * Returns the value if it is UTF-8 without control characters other than tabs and line endings.
 * @param {Bytes} bytes
 */
export function readable(bytes) {
  const text = toText(bytes);
  return text === undefined || /[^\P{Cc}\t\r\n]/u.test(text) ? undefined : text;
}

/** @type {Notation[]} */
export const NOTATIONS = [
  {
    name: "Text",
    hint: "UTF-8. Lines end with LF.",
    format: (bytes) => (bytes.includes("\r") ? undefined : readable(bytes)),
    parse: fromText,
  },
  {
    name: "Text with CRLF",
    hint: "UTF-8. Lines end with CRLF.",
    format: (bytes) => (/\r(?!\n)|(?:^|[^\r])\n/.test(bytes) ? undefined : readable(bytes)?.replaceAll("\r\n", "\n")),
    parse: (text) => fromText(text.replaceAll("\n", "\r\n")),
  },
  {
    name: "Escaped",
    hint: "UTF-8, in which \\xHH stands for any byte.",
    format: (bytes) => toEscaped(bytes, "\n"),
    parse: fromEscaped,
  },
  {
    name: "Base64",
    hint: "Spaces and line breaks are ignored.",
    format: (bytes) => btoa(bytes),
    parse(text) {
      try {
        return atob(text);
      } catch {
        return undefined;
      }
    },
  },
];

/** @typedef {{notation: Notation, text: string}} Draft */

/** Writes a value in the first notation that keeps it intact. @param {Bytes} bytes @returns {Draft} */
export function draftOf(bytes) {
  for (const notation of NOTATIONS) {
    const text = notation.format(bytes);
    if (text !== undefined) return { notation, text };
  }
  throw new Error("Base64 can show every value");
}
