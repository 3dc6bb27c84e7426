import { get, hasStatus } from "../api.js";
import { UNKNOWN, capitalized, duration } from "../format.js";
import { html, useState } from "../libraries.js";
import { Badge, Choice, Empty, Heading, NodeName, Outage, Panel, Table } from "../parts/basics.js";
import { Loaded } from "../parts/loaded.js";
import { usePoll } from "../poll.js";

/** @typedef {{leader: number, readLeases: number[]}} Setup */

/** Smaller differences are noise of the measurement. */
const DIFFERENCE_MILLIS_MIN = 1;

/** @param {import("../shell.js").ViewProps} props */
export function Regions({ cluster }) {
  const [setup, setSetup] = useState(/** @type {Setup | undefined} */ (undefined));
  const query = setup ? `?leader=${setup.leader}&readLeases=${setup.readLeases.join(",")}` : "";
  /** The node refuses a setup once one of its members is removed or stops voting. @param {AbortSignal} signal */
  const load = (signal) =>
    get(`/cluster/regions${query}`, signal).catch((error) => {
      if (!hasStatus(error, 400)) throw error;
      setSetup(undefined);
      return get("/cluster/regions", signal);
    });
  /** @type {import("../poll.js").Polled<Api.Regions>} */
  const regions = usePoll(load, 3000);
  /** @param {Setup | undefined} chosen */
  function choose(chosen) {
    setSetup(chosen);
    regions.refresh();
  }
  return html`
    <${Heading} title="Regions" about="What distance costs. The figures are network time alone, without disks and queues." />
    ${!cluster.error && html`<${Outage} cluster=${cluster.data} />`}
    <${Loaded} polled=${regions}>
      ${(/** @type {Api.Regions} */ data) => html`
        <div class="columns">
          <${RoundTrips} regions=${data} />
          <${Candidates} regions=${data} />
        </div>
        <${Layouts} regions=${data} />
        <${Costs} regions=${data} setup=${setup} onChoose=${choose} />
      `}
    <//>
  `;
}

/** @param {{regions: Api.Regions}} props */
function RoundTrips({ regions: { members, roundTrips } }) {
  const longestMillis = Math.max(20, ...roundTrips.map(({ millis }) => millis ?? 0));
  /** @param {number} from @param {number} to */
  function cell(from, to) {
    if (from === to) return html`<td></td>`;
    const { millis, link } = roundTrips.find((trip) => trip.from === from && trip.to === to) ?? {};
    if (link && link !== "good") {
      const distance = link !== "cut" && millis != null && html`<small>${duration(millis)}</small>`;
      return html`<td><${Badge} tone="warn">${capitalized(link)}<//>${distance}</td>`;
    }
    return millis == null
      ? html`<td class="muted">No response</td>`
      : html`<td class="heat" style=${{ "--heat": `${6 + (millis / longestMillis) * 34}%` }}>${duration(millis)}</td>`;
  }
  return html`
    <${Panel} title="Round trips" about="The shortest recent ping from each row to each column, and any fault of that link.">
      <div class="matrix">
        <${Table} label="Round trips">
          <thead>
            <tr><td></td>${members.map((member) => html`<th scope="col"><${NodeName} ...${member} /></th>`)}</tr>
          </thead>
          <tbody>
            ${members.map((from) => html`<tr><th scope="row"><${NodeName} ...${from} /></th>${members.map((to) => cell(from.node, to.node))}</tr>`)}
          </tbody>
        <//>
      </div>
    <//>
  `;
}

/** @param {{regions: Api.Regions}} props */
function Candidates({ regions: { members, placement, current } }) {
  if (!placement) {
    const waiting = html`<${Empty} icon="regions" title="There is no estimate yet">A new leader needs a few seconds to gather it.<//>`;
    return html`<${Panel} title="Each member as leader">${current ? waiting : html`<${NeedsLeader} />`}<//>`;
  }
  const load = placement.reads + placement.writes > 0
    ? "your clients' recent requests, and 100 more that are spread evenly over the voters"
    : "equal load near each member";
  return html`
    <${Panel} title="Each member as leader" about="The mean latency for ${load}.">
      <${Table} label="Each member as leader">
        <thead>
          <tr><th>Leader</th><td></td><th class="number">Read</th><th class="number">Write</th></tr>
        </thead>
        <tbody>
          ${placement.candidates.map(
            (each) => html`
              <tr>
                <th scope="row"><${NodeName} node=${each.node} region=${members.find(({ node }) => node === each.node)?.region} /></th>
                <td>${each.node === current?.leader ? html`<${Badge} tone="accent">Leader<//>` : !each.fit && html`<${Badge} tone="warn">Not ready<//>`}</td>
                <td class="number">${duration(each.readMeanMillis)}<small>p99 ${duration(each.readP99Millis)}</small></td>
                <td class="number">${duration(each.writeMeanMillis)}<small>p99 ${duration(each.writeP99Millis)}</small></td>
              </tr>
            `,
          )}
        </tbody>
      <//>
    <//>
  `;
}

/** @param {number | null | undefined} millis */
const cost = (millis) => (millis === 0 ? "Local" : duration(millis));

/** @param {{regions: Api.Regions}} props */
function Layouts({ regions: { members, placement } }) {
  if (!placement?.layouts?.length) return null;
  /** @param {Api.LayoutForecast} layout @param {number} node */
  function cell(layout, node) {
    const near = layout.latencies.find((latency) => latency.node === node);
    return html`<td class="number">${near ? `${cost(near.readMillis)} / ${cost(near.writeMillis)}` : UNKNOWN}</td>`;
  }
  return html`
    <${Panel} title="Layouts" about="Read / write latency of the SDK next to each member. The read wait applies at the leader, to a key that is being written.">
      <${Table} label="Layouts">
        <thead>
          <tr>
            <th>Layout</th><th>Keys</th>
            ${members.map((member) => html`<th class="number"><${NodeName} ...${member} /></th>`)}
            <th class="number">Read wait</th>
          </tr>
        </thead>
        <tbody>
          ${placement.layouts.map(
            (layout) => html`
              <tr>
                <th scope="row">${layout.name === "current" ? html`<${Badge} tone="accent">Current<//>` : layout.name}</th>
                <td>${layout.keys}</td>
                ${members.map(({ node }) => cell(layout, node))}
                <td class="number">${layout.readWaitMillisMax > 0 ? `Up to ${duration(layout.readWaitMillisMax)}` : "None"}</td>
              </tr>
            `,
          )}
        </tbody>
      <//>
      <div class="padded">
        <p class="hint">A write to a leased prefix also delays the writes behind it. Local voters do not survive the loss of the leader's region.</p>
      </div>
    <//>
  `;
}

const NeedsLeader = () => html`<${Empty} icon="regions" title="There is no leader">The estimates return when one is elected.<//>`;

/** @param {{regions: Api.Regions, setup?: Setup, onChoose: (setup: Setup | undefined) => void}} props */
function Costs({ regions: { members, current, requested }, setup, onChoose }) {
  const title = "What each region pays";
  if (!current) return html`<${Panel} title=${title}><${NeedsLeader} /><//>`;
  const { leader, readLeases } = setup ?? current;
  const voters = members.filter(({ voter }) => voter).map(({ node }) => node);
  const nodes = members.map(({ node }) => node);
  const commands = commandsFor({ leader, readLeases }, current, nodes);
  const other = commands.length > 0 ? requested : undefined;
  /** @param {number} node */
  const toggle = (node) => onChoose({ leader, readLeases: nodes.filter((each) => readLeases.includes(each) !== (each === node)) });
  return html`
    <${Panel}
      title=${title}
      about="The latency for an SDK client next to each member. Try another leader or other read leases for all keys; this changes nothing in the cluster."
      actions=${setup && html`<button class="small" onClick=${() => onChoose(undefined)}>Reset</button>`}
    >
      <div class="controls">
        <div>
          <span>Leader</span>
          <${Choice}
            label="Leader"
            choices=${voters.map((node) => [node, `Node ${node}`])}
            value=${leader}
            onChange=${(/** @type {number} */ node) => onChoose({ leader: node, readLeases })}
          />
        </div>
        <div>
          <span>Read leases</span>
          <div class="choice" role="group" aria-label="Read leases">
            ${nodes.map((node) => html`<button aria-pressed=${readLeases.includes(node)} onClick=${() => toggle(node)}>Node ${node}</button>`)}
          </div>
        </div>
      </div>
      <${Table} label=${title}>
        <thead>
          <tr>
            <th>Client near</th>
            ${["Read", "Write"].map((name) => html`<th class="number">${name} now</th>${other && html`<th class="number">${name} after</th>`}`)}
          </tr>
        </thead>
        <tbody>${current.costs.map((now) => html`<${CostRow} now=${now} other=${other} />`)}</tbody>
      <//>
      ${commands.length > 0 && html`<div class="padded stack"><p class="hint">To make this change, run:</p><pre>${commands.join("\n")}</pre></div>`}
    <//>
  `;
}

/** @param {Setup} wanted @param {Setup} current @param {number[]} nodes */
function commandsFor(wanted, current, nodes) {
  return [
    ...(wanted.leader === current.leader ? [] : [`kv transfer ${wanted.leader}`]),
    ...nodes
      .filter((node) => wanted.readLeases.includes(node) !== current.readLeases.includes(node))
      .map((node) => `kv members update ${node} --read-lease ${wanted.readLeases.includes(node) ? "on" : "off"}`),
  ];
}

/** @param {{now: Api.Scenario["costs"][number], other?: Api.Scenario}} props */
function CostRow({ now, other }) {
  const after = other?.costs.find(({ node }) => node === now.node);
  /** @param {"readMillis" | "writeMillis"} field */
  function cells(field) {
    const difference = (after?.[field] ?? NaN) - (now[field] ?? NaN);
    const change =
      Math.abs(difference) >= DIFFERENCE_MILLIS_MIN &&
      html`<${Badge} tone=${difference < 0 ? "good" : "warn"}>${difference < 0 ? "−" : "+"}${duration(Math.abs(difference))}<//> `;
    return html`
      <td class="number">${cost(now[field])}</td>
      ${other && html`<td class="number">${change} <strong>${after ? cost(after[field]) : UNKNOWN}</strong></td>`}
    `;
  }
  return html`<tr><th scope="row"><${NodeName} node=${now.node} region=${now.region} /></th>${cells("readMillis")}${cells("writeMillis")}</tr>`;
}
