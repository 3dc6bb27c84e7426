import { get } from "../api.js";
import { clockTime, duration } from "../format.js";
import { html } from "../libraries.js";
import { Empty, Heading, Panel, Table } from "../parts/basics.js";
import { Loaded } from "../parts/loaded.js";
import { usePoll } from "../poll.js";

const STEPS = /** @type {const} */ ([
  { name: "Queue", field: "queueMillis", tone: "warn", cause: "The leader is overloaded, its disk is far behind, or leadership was being transferred." },
  {
    name: "Commit",
    field: "commitMillis",
    tone: "accent",
    cause: "Check the disk and the network of the member that the write waited for. Just after an election, writes wait for the old lease.",
  },
  { name: "Apply", field: "applyMillis", tone: "teal", cause: "There was a GC pause, or a large scan or transaction ran first." },
]);

export function SlowWrites() {
  /** @type {import("../poll.js").Polled<Api.SlowWrites>} */
  const slow = usePoll((signal) => get("/cluster/slow-writes", signal), 3000);
  return html`
    <${Heading} title="Slow writes" about="The slowest recent writes, and where their time went." />
    <${Loaded} polled=${slow}>
      ${(/** @type {Api.SlowWrites} */ { writes }) =>
        writes.length === 0
          ? html`<${Empty} icon="slow-writes" title="No writes have been timed">A leader keeps the slowest write of each second, until it restarts.<//>`
          : html`<${Writes} writes=${writes} /><${Causes} />`}
    <//>
  `;
}

/** @param {{writes: Api.SlowWrites["writes"]}} props */
function Writes({ writes }) {
  const slowestMillis = Math.max(...writes.map(({ totalMillis }) => totalMillis));
  const legend = html`<ul class="legend">${STEPS.map(({ name, tone }) => html`<li class=${tone}>${name}</li>`)}</ul>`;
  return html`
    <${Panel} title="Slowest first" actions=${legend}>
      <${Table} label="Slow writes">
        <thead>
          <tr>
            <th>Time</th><th>Leader</th><th class="number">Total</th><td></td>
            ${STEPS.map(({ name }) => html`<th class="number">${name}</th>`)}
            <th class="number">Leader's fsync</th><th>Waited for</th>
          </tr>
        </thead>
        <tbody>
          ${writes.map(
            (write) => html`
              <tr key="${write.node} ${write.index}">
                <td title="Log index ${write.index}">${clockTime(write.timeMillis)}</td>
                <td>Node ${write.node}</td>
                <td class="number"><strong>${duration(write.totalMillis)}</strong></td>
                <td class="steps">
                  <div>${STEPS.map(({ field, tone }) => html`<span class=${tone} style=${{ width: `${(write[field] / slowestMillis) * 100}%` }}></span>`)}</div>
                </td>
                ${STEPS.map(({ field }) => html`<td class="number">${duration(write[field])}</td>`)}
                <td class="number">${write.leaderSyncMillis === null ? html`<span class="muted">After the commit</span>` : duration(write.leaderSyncMillis)}</td>
                <td>Node ${write.closedBy}</td>
              </tr>
            `,
          )}
        </tbody>
      <//>
    <//>
  `;
}

const Causes = () => html`
  <${Panel} title="If a step is slow">
    <dl class="facts padded">${STEPS.map(({ name, cause }) => html`<dt>${name}</dt><dd>${cause}</dd>`)}</dl>
  <//>
`;
