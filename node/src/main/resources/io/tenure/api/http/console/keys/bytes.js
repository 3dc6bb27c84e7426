// Keys and values are bytes. This file converts them to text and back without loss.

/**
 * @typedef {string} Bytes A string with one character from U+0000 to U+00FF for each byte. It compares and sorts as the
 *   node does.
 */

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** A well-formed UTF-8 sequence of two to four bytes, or any other single byte that is not plain ASCII. */
const NOT_PLAIN =
  /[\xc2-\xdf][\x80-\xbf]|(?:\xe0[\xa0-\xbf]|[\xe1-\xec\xee\xef][\x80-\xbf]|\xed[\x80-\x9f])[\x80-\xbf]|(?:\xf0[\x90-\xbf]|[\xf1-\xf3][\x80-\xbf]|\xf4[\x80-\x8f])[\x80-\xbf]{2}|\\(?=x[0-9a-fA-F]{2})|[^ -~]/g;

/** Characters that are invisible, or that reorder the text around them. */
const INVISIBLE = /[\p{Cc}\p{Cf}\p{Z}\p{Default_Ignorable_Code_Point}\u2800]/u;

/** @param {Uint8Array} array @returns {Bytes} */
export function fromArray(array) {
  let bytes = "";
  for (let offset = 0; offset < array.length; offset += 8192) {
    bytes += String.fromCharCode(...array.subarray(offset, offset + 8192));
  }
  return bytes;
}

/** @param {Bytes} bytes */
export function toArray(bytes) {
  const array = new Uint8Array(bytes.length);
  for (let index = 0; index < bytes.length; index++) array[index] = bytes.charCodeAt(index);
  return array;
}

/** @param {string} text @returns {Bytes} */
export const fromText = (text) => fromArray(encoder.encode(text));

/** @param {Bytes} bytes @returns {string | undefined} nothing if the bytes are not UTF-8 */
export function toText(bytes) {
  try {
    return decoder.decode(toArray(bytes));
  } catch {
    return undefined;
  }
}

/** @param {string} byte */
export const hex = (byte) => byte.charCodeAt(0).toString(16).padStart(2, "0");

/** @param {Bytes} bytes */
const escapeAll = (bytes) => [...bytes].map((byte) => `\\x${hex(byte)}`).join("");

/**
 * Writes \xHH for each byte that is invisible or not UTF-8. `fromEscaped` reverses it.
 * @param {Bytes} bytes
 * @param {string} [kept] the control characters that stay as they are
 */
export function toEscaped(bytes, kept = "") {
  return bytes.replace(NOT_PLAIN, (found) => {
    if (kept.includes(found)) return found;
    const character = found.length > 1 ? toText(found) : undefined;
    return character && !INVISIBLE.test(character) ? character : escapeAll(found);
  });
}

/** Escapes the letters that Unicode normally writes with other bytes. @param {string} text */
const escapeUnusualLetters = (text) => text.replace(/([ -~]?)([^ -~]+)/g, (run, ascii, rest) => (run.normalize() === run ? run : ascii + escapeAll(fromText(rest))));

/**
 * As `toEscaped`, for a key or prefix. It also escapes what would make two keys look alike: spaces at an end or in a
 * row, and unusual letters.
 * @param {Bytes} bytes
 */
export const toName = (bytes) => escapeUnusualLetters(toEscaped(bytes).replace(/ {2,}|^ | $/g, escapeAll));

/** Shows everything that can tell two lines apart, and leaves their indentation readable. @param {string} line */
export const revealed = (line) =>
  escapeUnusualLetters(toEscaped(fromText(line), "\t\r").replace(/ (?=\r?$)/, escapeAll)).replaceAll("\r", "␍").replaceAll("\t", "␉\t");

/** @param {string} text @returns {Bytes} */
export const fromEscaped = (text) =>
  fromText(text).replace(/\\x([0-9a-fA-F]{2})/g, (_, digits) => String.fromCharCode(parseInt(digits, 16)));

/** @param {Bytes} bytes */
export const toUrl = (bytes) => bytes.replace(/[^A-Za-z0-9_.~-]/g, (byte) => `%${hex(byte)}`);

/**
 * Reads a field of a response, which the API names NAMEBase64 if it is not UTF-8.
 * @param {string | undefined} text
 * @param {string | undefined} base64
 * @returns {Bytes}
 */
export const fromJson = (text, base64) => (base64 === undefined ? fromText(text ?? "") : atob(base64));
