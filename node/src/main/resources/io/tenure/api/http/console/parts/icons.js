import { html } from "../libraries.js";

const CIRCLE = "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18";

/** Outlines on a grid of 24 by 24. */
const PATHS = {
  overview: "M3 12h4l3-7 4 14 3-7h4",
  timeline: "M3 6h9M9 12h8M14 18h7",
  regions: `${CIRCLE}M3 12h18M12 3c-5 5-5 13 0 18 5-5 5-13 0-18`,
  keys: "M8 11.5a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9M11.5 12.5 20 4M16.5 7.5l3 3",
  "slow-writes": `${CIRCLE}M12 7v5l3 3`,
  clients: "M4 5h16v11H4zM9 20h6M12 16v4",
  members: "M4 4h16v6H4zM4 14h16v6H4zM8 7h.01M8 17h.01",
  ok: `${CIRCLE}M8 12l3 3 5-6`,
  warning: "M12 4 2.5 20h19zM12 10v4M12 17h.01",
  error: `${CIRCLE}M12 8v5M12 16h.01`,
  lock: "M5 11h14v9H5zM8 11V8a4 4 0 0 1 8 0v3",
  "sign-out": "M10 4H5v16h5M10 12h10M16 8l4 4-4 4",
  theme: `${CIRCLE}M12 3v18M12 8h8M12 12h9M12 16h8`,
  close: "M6 6l12 12M18 6 6 18",
  folder: "M3 5h6l2 3h10v11H3z",
  plus: "M12 5v14M5 12h14",
};

/** @typedef {keyof typeof PATHS} IconName */

/** @param {{name: IconName}} props */
export const Icon = ({ name }) => html`<svg class="glyph" viewBox="0 0 24 24" aria-hidden="true"><path d=${PATHS[name]} /></svg>`;
