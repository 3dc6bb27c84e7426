// The conversions behind the editor, without a browser.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fromEscaped, fromText, toEscaped } from "../../node/src/main/resources/io/tenure/api/http/console/keys/bytes.js";
import { NOTATIONS, draftOf } from "../../node/src/main/resources/io/tenure/api/http/console/keys/notations.js";

const PIECES = ["a", "\\", "x", "5c", "\\x41", "\r", "\n", "\t", "\0", "\xff", "\xc3", "\xa9", "\xed\xa0\x80", "\xc0\x80", ...["\ufeff", "\u202e", "😀"].map(fromText)];

/** All values of up to `length` pieces. */
const valuesOf = (length) => (length === 0 ? [""] : ["", ...valuesOf(length - 1).flatMap((start) => PIECES.map((piece) => start + piece))]);

test("every notation returns the bytes that it was given, even through a text area", () => {
  for (const value of valuesOf(3)) {
    assert.equal(fromEscaped(toEscaped(value)), value);
    for (const { name, format, parse } of NOTATIONS) {
      const text = format(value)?.replace(/\r\n?/g, "\n");
      if (text !== undefined) assert.equal(parse(text), value, `${name}: ${JSON.stringify(value)}`);
    }
  }
});

test("a value opens in the most readable notation that keeps it", () => {
  const names = ["é\n", "a\r\nb", "a\r\nb\n", "\0"].map((text) => draftOf(fromText(text)).notation.name);
  assert.deepEqual(names, ["Text", "Text with CRLF", "Escaped", "Escaped"]);
});

test("a key shows its invisible characters, and keeps its letters", () => {
  assert.equal(toEscaped(`${fromText("é\u202e a\\b\n")}\xff`), "é\\xe2\\x80\\xae a\\b\\x0a\\xff");
});
