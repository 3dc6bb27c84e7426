// Small elements that several views use.
import { html } from "../libraries.js";
import { Icon } from "./icons.js";

/** @typedef {import("../libraries.js").Children} Children */
/** @typedef {"good" | "warn" | "bad" | "accent" | "plain"} Tone */

/** @param {{title: string, about?: string, children?: Children}} props */
export const Heading = ({ title, about, children }) => html`
  <div class="heading">
    <div><h1>${title}</h1>${about && html`<p>${about}</p>`}</div>
    ${children}
  </div>
`;

/** @param {{title: string, about?: Children, actions?: Children, children?: Children}} props */
export const Panel = ({ title, about, actions, children }) => html`
  <section class="panel" aria-label=${title}>
    <header>
      <div><h2>${title}</h2>${about && html`<p>${about}</p>`}</div>
      ${actions}
    </header>
    ${children}
  </section>
`;

/** @param {{tone?: Tone, children: Children}} props */
export const Badge = ({ tone = "plain", children }) => html`<span class="badge ${tone}">${children}</span>`;

/** @param {{tone: Tone, title?: string, children?: Children}} props */
export const Notice = ({ tone, title, children }) => html`
  <div class="notice ${tone}" role=${tone === "good" ? "status" : "alert"}>
    <${Icon} name=${tone === "good" ? "ok" : tone === "bad" ? "error" : "warning"} />
    <div>${title && html`<strong>${title}</strong> `}${" "}${children}</div>
  </div>
`;

/** @param {{icon: import("./icons.js").IconName, title: string, children?: Children}} props */
export const Empty = ({ icon, title, children }) => html`
  <div class="empty">
    <${Icon} name=${icon} />
    <h2>${title}</h2>
    <p>${children}</p>
  </div>
`;

/** A bar that illustrates the figure next to it. @param {{fraction: number, tone?: Tone}} props */
export const Meter = ({ fraction, tone = "accent" }) => html`
  <span class="meter ${tone}" aria-hidden="true"><span style=${{ width: `${Math.min(1, fraction) * 100}%` }}></span></span>
`;

/** A table that scrolls sideways on a narrow screen. @param {{label: string, children: Children}} props */
export const Table = ({ label, children }) => html`<div class="scroller"><table aria-label=${label}>${children}</table></div>`;

/** @template T @param {{label: string, choices: [T, string][], value: T, onChange: (value: T) => void}} props */
export const Choice = ({ label, choices, value, onChange }) => html`
  <div class="choice" role="group" aria-label=${label}>
    ${choices.map(([each, name]) => html`<button type="button" aria-pressed=${each === value} onClick=${() => onChange(each)}>${name}</button>`)}
  </div>
`;

/** @param {{node: number, region?: string | null}} props */
export const NodeName = ({ node, region }) => html`<span class="node-name">Node ${node}${region && html`<small>${region}</small>`}</span>`;

/**
 * Says why the cluster cannot serve, if that is so, and names the dead nodes before the advice.
 * @param {{cluster?: Api.Cluster}} props
 */
export function Outage({ cluster }) {
  if (cluster?.health !== "unavailable") return null;
  const dead = cluster.members.filter(({ reachable }) => !reachable).map(({ node }) => `Node ${node} is unreachable. `);
  return html`<${Notice} tone="bad" title=${cluster.summary}>${dead}${cluster.problems[0]?.advice}<//>`;
}
