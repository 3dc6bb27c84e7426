// index.html loads the libraries as classic scripts. Their module builds import each other by name, which needs an
// inline import map, and the content security policy allows nothing inline.

/**
 * @typedef {object} Globals
 * @property {typeof import("preact")} preact
 * @property {typeof import("preact/hooks")} preactHooks
 * @property {typeof import("htm").default} htm
 * @property {typeof import("uplot")} uPlot
 */
const globals = /** @type {Globals} */ (/** @type {unknown} */ (globalThis));

export const { render } = globals.preact;
export const { useEffect, useErrorBoundary, useLayoutEffect, useMemo, useRef, useState } = globals.preactHooks;
export const { uPlot } = globals;

/** Builds elements from a template. An interpolated string always becomes text, never markup. */
export const html = globals.htm.bind(globals.preact.h);

/** @typedef {import("preact").ComponentChildren} Children */
