// Compares two texts line by line.

/** @typedef {{kind: "same" | "removed" | "added", text: string}} Line */

/**
 * The table of the longest common subsequence has at most so many cells. A larger difference is shown as one
 * replacement.
 */
const CELLS_MAX = 4_000_000;

/** @param {Line["kind"]} kind @param {string[]} texts @returns {Line[]} */
const marked = (kind, texts) => texts.map((text) => ({ kind, text }));

/** @param {string[]} before @param {string[]} after @returns {Line[]} */
export function compareLines(before, after) {
  const shorter = Math.min(before.length, after.length);
  let head = 0;
  let tail = 0;
  while (head < shorter && before[head] === after[head]) head++;
  while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail++;
  const middle = align(before.slice(head, before.length - tail), after.slice(head, after.length - tail));
  return [...marked("same", before.slice(0, head)), ...middle, ...marked("same", before.slice(before.length - tail))];
}

/** @param {string[]} before @param {string[]} after */
function align(before, after) {
  const width = after.length + 1;
  if ((before.length + 1) * width > CELLS_MAX) return [...marked("removed", before), ...marked("added", after)];
  const table = new Uint16Array((before.length + 1) * width);
  const common = (/** @type {number} */ row, /** @type {number} */ column) => table[row * width + column] ?? 0;
  for (let row = before.length - 1; row >= 0; row--) {
    for (let column = after.length - 1; column >= 0; column--) {
      table[row * width + column] = before[row] === after[column] ? common(row + 1, column + 1) + 1 : Math.max(common(row + 1, column), common(row, column + 1));
    }
  }
  /** @type {Line[]} */
  const lines = [];
  let row = 0;
  let column = 0;
  while (row < before.length && column < after.length) {
    const kind = before[row] === after[column] ? "same" : common(row + 1, column) >= common(row, column + 1) ? "removed" : "added";
    lines.push({ kind, text: (kind === "added" ? after[column] : before[row]) ?? "" });
    if (kind !== "added") row++;
    if (kind !== "removed") column++;
  }
  return [...lines, ...marked("removed", before.slice(row)), ...marked("added", after.slice(column))];
}
