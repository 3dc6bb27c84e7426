// Checks JSON, and indents it for display. Parsing and printing it again would round large numbers, reorder fields, and
// drop repeated ones.

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/g;

/** @param {string} text */
export function isObjectOrArray(text) {
  try {
    return JSON.parse(text) instanceof Object;
  } catch {
    return false;
  }
}

/** @param {string} text */
export function isJson(text) {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/**
 * Changes only the white space between tokens. Returns nothing unless the text is a JSON object or array.
 * @param {string} text
 * @param {number} lengthMax it stops once the result is longer, because deep nesting multiplies the length
 */
export function indentJson(text, lengthMax) {
  if (!isObjectOrArray(text)) return undefined;
  const newLine = (/** @type {number} */ levels) => `\n${"  ".repeat(levels)}`;
  let indented = "";
  let depth = 0;
  for (const [token] of text.matchAll(TOKEN)) {
    if (token === "{" || token === "[") indented += token + newLine(++depth);
    else if (token === "}" || token === "]") indented += newLine(--depth) + token;
    else indented += token + (token === "," ? newLine(depth) : token === ":" ? " " : "");
    if (indented.length > lengthMax) break;
  }
  return indented;
}
