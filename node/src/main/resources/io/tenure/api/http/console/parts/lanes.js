// The chart of the timeline: one lane for each node, and one for the waits of clients.
import { clockTime, duration } from "../format.js";
import { html } from "../libraries.js";
import { NodeName } from "./basics.js";

/** @typedef {{from: number, to: number}} Range in milliseconds of Unix time */
/** @typedef {{kind: string, from: number, to: number, title: string, label?: string}} Bar */

/** @param {{timeline: Api.Timeline, members: Api.Member[], range: Range}} props */
export function Lanes({ timeline, members, range }) {
  const ids = [...new Set([...members.map(({ node }) => node), ...timeline.leaders.map(({ leader }) => leader)])].sort((a, b) => a - b);
  const spanMillis = range.to - range.from;
  /** @param {number} millis */
  const tick = (millis) => clockTime(millis) + (spanMillis < 8000 ? `.${String(Math.floor(millis) % 1000).padStart(3, "0")}` : "");
  return html`
    <div class="lanes" role="img" aria-label="Leaders and leases over time. The table below has the same changes.">
      ${ids.map(
        (id) => html`
          <${NodeName} node=${id} region=${members.find(({ node }) => node === id)?.region} />
          <${Lane} bars=${barsOf(id, timeline)} range=${range} />
        `,
      )}
      <span class="node-name">Clients</span>
      <${Lane} bars=${waits(timeline)} range=${range} />
      <div class="ticks">${[0, 1, 2, 3, 4].map((quarter) => html`<span>${tick(range.from + (spanMillis * quarter) / 4)}</span>`)}</div>
    </div>
    <ul class="legend padded">
      <li class="accent">Leader</li>
      <li class="good">Leader's lease</li>
      <li class="teal">Read lease</li>
      <li class="good estimated">Estimated lease</li>
      <li class="bad">Writes wait</li>
    </ul>
  `;
}

/** @param {number} id @param {Api.Timeline} timeline @returns {Bar[]} */
function barsOf(id, { leaders, leases, timeMillis }) {
  return [
    ...leaders
      .filter(({ leader }) => leader === id)
      .map(({ term, startMillis, endMillis }) => ({
        kind: "term accent",
        from: startMillis,
        to: endMillis ?? timeMillis,
        title: `Leader in term ${term}`,
        label: `Term ${term}`,
      })),
    ...leases
      .filter(({ node }) => node === id)
      .map(({ kind, startMillis, endMillis, estimated }) => ({
        kind: `lease ${kind === "read" ? "teal" : "good"} ${estimated ? "estimated" : ""}`,
        from: startMillis,
        to: endMillis ?? timeMillis,
        title: `${kind === "read" ? "Read lease" : "Leader's lease"}${estimated ? " (estimated)" : ""}`,
      })),
  ];
}

/** @param {Api.Timeline} timeline @returns {Bar[]} */
function waits({ leaders, timeMillis }) {
  const bars = leaders.flatMap(({ startMillis, writeWaitMillis, oldLeaseWaitMillis }) => {
    if (writeWaitMillis === null) return [];
    const to = startMillis + (oldLeaseWaitMillis ?? 0);
    return [{ kind: "wait bad", from: to - writeWaitMillis, to, title: "Writes waited", label: duration(writeWaitMillis) }];
  });
  const lastEndMillis = leaders.at(-1)?.endMillis;
  return lastEndMillis ? [...bars, { kind: "wait bad", from: lastEndMillis, to: timeMillis, title: "No leader", label: "No leader" }] : bars;
}

/** @param {{bars: Bar[], range: Range}} props */
function Lane({ bars, range }) {
  /** @param {number} millis */
  const percent = (millis) => Math.min(100, Math.max(0, ((millis - range.from) / (range.to - range.from)) * 100));
  return html`
    <div class="lane">
      ${bars
        .filter(({ from, to }) => to >= range.from && from <= range.to)
        .map(
          ({ kind, from, to, title, label }) => html`
            <div
              class="bar ${kind}"
              style=${{ left: `${percent(from)}%`, width: `${percent(to) - percent(from)}%` }}
              title="${title}: ${duration(to - from)} from ${clockTime(from)}"
            >
              <span>${label}</span>
            </div>
          `,
        )}
    </div>
  `;
}
