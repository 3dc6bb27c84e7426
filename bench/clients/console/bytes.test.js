// The conversions behind the editor, without a browser.
import assert from "node:assert/strict";
import { test } from "node:test";
import { duration, exactTime } from "../../../node/src/main/resources/io/tenure/api/http/console/format.js";
import { fromEscaped, fromText, toEscaped, toName } from "../../../node/src/main/resources/io/tenure/api/http/console/keys/bytes.js";
import { indentJson } from "../../../node/src/main/resources/io/tenure/api/http/console/keys/json.js";
import { NOTATIONS, draftOf } from "../../../node/src/main/resources/io/tenure/api/http/console/keys/notations.js";
import { formatTtl, parseTtl } from "../../../node/src/main/resources/io/tenure/api/http/console/keys/ttl.js";

const PIECES = ["a", " ", "\\", "x", "5c", "\\x41", "\r", "\n", "\t", "\0", "\xff", "\xc3", "\xa9", "\xed\xa0\x80", "\xc0\x80", ...["\ufeff", "\u202e", "\u0301", "😀"].map(fromText)];

/** All values of up to `length` pieces. */
const valuesOf = (length) => (length === 0 ? [""] : ["", ...valuesOf(length - 1).flatMap((start) => PIECES.map((piece) => start + piece))]);

test("every notation returns the bytes that it was given, even through a text area", () => {
  for (const value of valuesOf(3)) {
    assert.equal(fromEscaped(toEscaped(value)), value);
    assert.equal(fromEscaped(toName(value)), value);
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

test("a name escapes what would look like another key", () => {
  const names = [" a b ", "a  b", "\u00e9", "e\u0301", "a\ufe0f"].map((text) => toName(fromText(text)));
  assert.deepEqual(names, ["\\x20a b\\x20", "a\\x20\\x20b", "\u00e9", "e\\xcc\\x81", "a\\xef\\xb8\\x8f"]);
});

test("a TTL has the notation of kv", () => {
  assert.deepEqual(["", "500ms", "30s", "2m", " 1h ", "7d"].map((text) => parseTtl(text).millis), [undefined, 500, 30_000, 120_000, 3_600_000, 604_800_000]);
  for (const text of [" ", "1", "0", "0s", "-1s", "1,500s", "1e3s", "30m1h", "1M", "h", "1h30", "36526d"]) assert.ok(parseTtl(text).problem, text);
  for (const millis of [0, 1001, 99_999_999_001, 36_525 * 86_400_000]) assert.ok(parseTtl(formatTtl(millis)).millis >= millis, `${millis}`);
});

test("indenting JSON changes only white space", () => {
  for (const text of valuesOf(2)) {
    const value = { [text]: [`${text}",:{[ ]`, {}, [], [null, -1.5, { text }]] };
    assert.equal(indentJson(JSON.stringify(value, null, "\t"), Infinity), JSON.stringify(value, null, 2));
  }
  assert.equal(indentJson('{"2":1E400,"1":-0.0,"1":"\\u0041"}', Infinity), '{\n  "2": 1E400,\n  "1": -0.0,\n  "1": "\\u0041"\n}');
  for (const text of ["", "1", "null", '"a"', "{a:1}", "[1,", "[] []"]) assert.equal(indentJson(text, Infinity), undefined, text);
  assert.ok(indentJson("[".repeat(2000) + "]".repeat(2000), 1000).length < 2000);
});

test("a TTL and a time can be pasted as they are shown", () => {
  for (const millis of [250, 9530, 65_000, 5_400_000, 86_407_200_000]) {
    assert.equal(parseTtl(duration(millis)).millis, millis);
  }
  for (const text of ["1h30m", "1.5h", "5400000ms"]) assert.equal(parseTtl(text).millis, 5_400_000);
  for (const [zone, time] of [["Asia/Kolkata", "14:30:00.412+05:30"], ["America/St_Johns", "05:30:00.412-03:30"]]) {
    process.env.TZ = zone;
    assert.equal(exactTime(Date.parse("2026-03-01T09:00:00.412Z")), `2026-03-01 ${time}`);
  }
});
