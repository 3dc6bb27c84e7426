// Reads and writes a TTL in the notation of the kv command.

/** The spellings of each unit, in the order in which they must appear. */
const UNITS = Object.entries({ "days?|d": 86_400_000, h: 3_600_000, "min|m": 60_000, s: 1000, ms: 1 });
const NUMBER = String.raw`\d{1,2},\d{3}(?= days)|\d{1,18}(?:\.\d{1,9})?`;
const DURATION = new RegExp(`^(?=.)${UNITS.map(([unit]) => `(?:(${NUMBER}) ?(?:${unit}) ?)?`).join("")}$`);

/** A hundred years, which is the node's limit. */
const DAYS_MAX = 36_525;

/**
 * An empty text means no TTL, and has neither field.
 * @param {string} text
 * @returns {{millis?: number, problem?: string}}
 */
export function parseTtl(text) {
  if (text === "") return {};
  const numbers = DURATION.exec(text.trim())?.slice(1).map((number = "0") => Number(number.replace(",", "")));
  if (!numbers) return { problem: "Use numbers with units (d, h, m, s, ms), such as 90s or 1h30m." };
  const millis = Math.round(UNITS.reduce((sum, [, unit], index) => sum + unit * (numbers[index] ?? 0), 0));
  return millis >= 1 && millis <= DAYS_MAX * 86_400_000 ? { millis } : { problem: `A TTL must be from 1ms to ${DAYS_MAX}d.` };
}

/** Rounds up to seconds, or to hours if the seconds have too many digits. @param {number | null | undefined} millis */
export function formatTtl(millis) {
  if (millis == null) return "";
  const seconds = Math.max(1, Math.ceil(millis / 1000));
  return seconds < 1e8 ? `${seconds}s` : `${Math.ceil(seconds / 3600)}h`;
}
