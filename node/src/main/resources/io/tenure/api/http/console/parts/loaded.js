import { hasStatus, isUnreachable } from "../api.js";
import { clockTime, sentence } from "../format.js";
import { html } from "../libraries.js";
import { Empty, Notice } from "./basics.js";

/** @param {Error} error */
function explain(error) {
  // The rest of such a message describes the node's last retry, which does not help here.
  const reason = error.message.startsWith("not done: gave up after")
    ? "It got no response from a leader in time."
    : sentence(error.message.replace(/^not done: /, ""));
  return isUnreachable(error)
    ? {
        title: `The node at ${location.host} does not respond.`,
        advice: "The page reconnects by itself. The rest of the cluster may be healthy, so try the console of another member.",
      }
    : { title: "The node cannot provide this data now.", advice: `${reason} The page keeps trying.` };
}

/**
 * Shows polled data, a placeholder until it arrives, or the error. After an error, the last data stays and is marked as
 * old.
 * @template T
 * @param {object} props
 * @param {import("../poll.js").Polled<T>} props.polled
 * @param {boolean} [props.isSecondary] set if another part of the page already reports that the node is unreachable
 * @param {(data: T) => import("../libraries.js").Children} props.children
 */
export function Loaded({ polled: { data, error, receivedAt }, isSecondary, children }) {
  if (hasStatus(error, 403)) return html`<${Empty} icon="lock" title="Access denied">${sentence(error.message)}<//>`;
  if (hasStatus(error, 410)) return html`<${Empty} icon="warning" title="This version is no longer kept">${sentence(error.message)}<//>`;
  const problem = error && explain(error);
  if (data === undefined) {
    return problem
      ? html`<div role="alert"><${Empty} icon="warning" title=${problem.title}>${problem.advice}<//></div>`
      : html`<div class="loading" role="status" aria-label="Loading"><span></span><span></span><span></span></div>`;
  }
  const isReported = problem && !(isSecondary && isUnreachable(error));
  return html`
    ${isReported && html`<${Notice} tone="bad" title=${problem.title}>What you see is old: it is from ${clockTime(receivedAt ?? 0)}. ${problem.advice}<//>`}
    <div class=${error ? "stack old" : "stack"}>${children(data)}</div>
  `;
}
