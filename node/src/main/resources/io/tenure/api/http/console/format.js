// Formats numbers and times for display.

/** Stands for a value that is not known. */
export const UNKNOWN = "–";

const whole = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const threeDigits = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 });
const compact = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });
const list = new Intl.ListFormat("en-GB");

/** @typedef {number | null | undefined} Figure */

/** @param {Figure} value */
export const count = (value) => (value == null ? UNKNOWN : whole.format(value));

/** @param {Figure} value */
export const shortCount = (value) => (value == null ? UNKNOWN : compact.format(value));

/** @param {number} value @param {string} one @param {string} [many] */
export const plural = (value, one, many = `${one}s`) => `${count(value)} ${value === 1 ? one : many}`;

/** @param {Figure} bytes */
export function size(bytes) {
  if (bytes == null) return UNKNOWN;
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  const value = bytes / 1024 ** power;
  return `${(value < 100 ? threeDigits : whole).format(value)} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}

/** @param {Figure} millis */
export function duration(millis) {
  if (millis == null) return UNKNOWN;
  if (millis < 999.5) return `${threeDigits.format(Math.round(millis * 100) / 100)} ms`;
  if (millis < 10_000) return `${threeDigits.format(millis / 1000)} s`;
  const seconds = Math.round(millis / 1000);
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(minutes / 60);
  if (minutes < 1) return `${seconds} s`;
  if (hours < 1) return `${minutes} min${seconds % 60 ? ` ${seconds % 60} s` : ""}`;
  return hours < 48 ? `${hours} h${minutes % 60 ? ` ${minutes % 60} min` : ""}` : `${count(Math.floor(hours / 24))} days${hours % 24 ? ` ${hours % 24} h` : ""}`;
}

/** The local time of day, with the date unless it is today. @param {number} epochMillis */
export function clockTime(epochMillis) {
  const date = new Date(epochMillis);
  const isToday = date.toDateString() === new Date().toDateString();
  const day = isToday ? "" : `${date.toLocaleDateString("en", { month: "short", day: "numeric" })}, `;
  return day + date.toLocaleTimeString("en-GB");
}

/** The local time with its milliseconds and zone, which `kv --at` needs. @param {number} epochMillis */
export function exactTime(epochMillis) {
  const offsetMillis = -new Date(epochMillis).getTimezoneOffset() * 60_000;
  const zone = (offsetMillis < 0 ? "-" : "+") + new Date(Math.abs(offsetMillis)).toISOString().slice(11, 16);
  return new Date(epochMillis + offsetMillis).toISOString().replace("T", " ").replace("Z", zone);
}

/** Returns "node 1" or "nodes 1 and 2". @param {number[]} ids */
export const nodes = (ids) => `${ids.length === 1 ? "node" : "nodes"} ${list.format(ids.map(String))}`;

/** @param {string} text */
export const capitalized = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/** Turns a message of a node into a sentence. @param {string} message */
export const sentence = (message) => capitalized(message) + (/[.!?]$/.test(message) ? "" : ".");
