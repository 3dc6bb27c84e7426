// Reads and writes a TTL in the notation of the kv command.

/** @type {Record<string, number>} */
const UNIT_MILLIS = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** A hundred years, which is the node's limit. */
const DAYS_MAX = 36_525;

/** An empty text means no TTL, and has neither field. @param {string} text @returns {{millis?: number, problem?: string}} */
export function parseTtl(text) {
  if (text === "") return {};
  const [, digits, unit = ""] = /^(\d{1,8})(ms|s|m|h|d)$/.exec(text.trim()) ?? [];
  if (!digits) return { problem: "Use an integer of up to 8 digits and a unit (ms, s, m, h or d), such as 90s or 1h." };
  const millis = Number(digits) * Number(UNIT_MILLIS[unit]);
  return millis >= 1 && millis <= DAYS_MAX * 86_400_000 ? { millis } : { problem: `A TTL must be from 1ms to ${DAYS_MAX}d.` };
}

/** Rounds up to seconds, or to hours if the seconds have too many digits. @param {number | null | undefined} millis */
export function formatTtl(millis) {
  if (millis == null) return "";
  const seconds = Math.max(1, Math.ceil(millis / 1000));
  return seconds < 1e8 ? `${seconds}s` : `${Math.ceil(seconds / 3600)}h`;
}
