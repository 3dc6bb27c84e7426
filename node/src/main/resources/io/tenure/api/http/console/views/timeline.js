import { get } from "../api.js";
import { capitalized, clockTime, duration, nodes } from "../format.js";
import { html, useState } from "../libraries.js";
import { Badge, Choice, Empty, Heading, Outage, Panel, Table } from "../parts/basics.js";
import { Lanes } from "../parts/lanes.js";
import { Loaded } from "../parts/loaded.js";
import { usePoll } from "../poll.js";

/** Planned changes are plain, and failures are warnings. @type {Record<Api.Leadership["reason"], [string, string]>} */
const REASONS = {
  startup: ["Startup", "plain"],
  transfer: ["Transfer", "plain"],
  placement: ["Placement", "plain"],
  shutdown: ["Shutdown", "plain"],
  removal: ["Removal", "plain"],
  cut_link: ["Cut link", "warn"],
  bad_links: ["Bad links", "warn"],
  slow_disk: ["Slow disk", "warn"],
  saturated_links: ["Saturated links", "warn"],
  stalled_disk: ["Stalled disk", "warn"],
  full_disk: ["Full disk", "warn"],
  new_term: ["New term", "warn"],
  connection_lost: ["Connection lost", "warn"],
  timeout: ["Timeout", "warn"],
  lost_majority: ["Majority lost", "warn"],
  stalled: ["Stalled", "warn"],
  unknown: ["Unknown", "plain"],
};

const PERIODS = [...[60_000, 600_000, 3_600_000].map((millis) => [millis, duration(millis)]), [Infinity, "All"]];

/** @param {import("../shell.js").ViewProps} props */
export function Timeline({ cluster }) {
  /** @type {import("../poll.js").Polled<Api.Timeline>} */
  const timeline = usePoll((signal) => get("/cluster/timeline", signal), 2000);
  return html`
    <${Heading} title="Timeline" about="Who led and held leases, why the leader changed, and how long clients waited." />
    <${Loaded} polled=${timeline}>${(/** @type {Api.Timeline} */ data) => html`<${History} timeline=${data} cluster=${cluster.data} />`}<//>
  `;
}

/** @param {{timeline: Api.Timeline, cluster?: Api.Cluster}} props */
function History({ timeline, cluster }) {
  const [periodMillis, setPeriodMillis] = useState(Infinity);
  const [zoomedTerm, setZoomedTerm] = useState(/** @type {number | undefined} */ (undefined));
  const zoomed = timeline.leaders.find(({ term }) => term === zoomedTerm);
  /** @param {number} millis */
  function choose(millis) {
    setPeriodMillis(millis);
    setZoomedTerm(undefined);
  }
  /** @param {number | undefined} term */
  function zoom(term) {
    setZoomedTerm(term);
    scrollTo({ top: 0 });
  }
  const range = zoomed ? rangeAround(zoomed) : latestRange(timeline, periodMillis);
  return html`
    <${Outage} cluster=${cluster} />
    ${timeline.leaders.length === 0
      ? html`<${Empty} icon="timeline" title="No leader has been seen">The members record leaders from the moment they start.<//>`
      : html`
          <${Panel}
            title=${zoomed ? `The change to term ${zoomed.term}` : "Leaders and leases"}
            about=${timeline.missing.length > 0 && `${capitalized(nodes(timeline.missing))} did not report, so some times are estimates.`}
            actions=${html`<${Choice} label="Period" choices=${PERIODS} value=${zoomed ? undefined : periodMillis} onChange=${choose} />`}
          >
            <${Lanes} timeline=${timeline} members=${cluster?.members ?? []} range=${range} />
          <//>
          <${Changes} timeline=${timeline} zoomedTerm=${zoomedTerm} onZoom=${zoom} />
          ${timeline.timings.length > 0 && html`<${Timings} timeline=${timeline} />`}
        `}
  `;
}

/** @param {Api.Timeline} timeline @param {number} periodMillis */
function latestRange({ timeMillis, leaders }, periodMillis) {
  const allMillis = (timeMillis - (leaders[0]?.startMillis ?? timeMillis)) * 1.02;
  return { from: timeMillis - (periodMillis === Infinity ? Math.max(10_000, allMillis) : periodMillis), to: timeMillis };
}

/** @param {Api.Leadership} change */
function rangeAround(change) {
  const marginMillis = Math.max(50, change.writeWaitMillis ?? 1000) * 1.5;
  return { from: change.startMillis - marginMillis, to: change.startMillis + marginMillis };
}

/** @param {{timeline: Api.Timeline, zoomedTerm?: number, onZoom: (term: number | undefined) => void}} props */
function Changes({ timeline, zoomedTerm, onZoom }) {
  /** @param {Api.Leadership} change */
  function row(change) {
    const [reason, tone] = REASONS[change.reason] ?? REASONS.unknown;
    const isZoomed = change.term === zoomedTerm;
    return html`
      <tr key=${change.term} class=${isZoomed ? "selected" : ""}>
        <td>${clockTime(change.startMillis)}<small>Term ${change.term}</small></td>
        <td>
          <strong>Node ${change.leader}</strong>
          <small>${change.endMillis === null ? "Leads now" : `Led for ${duration(change.endMillis - change.startMillis)}`}</small>
        </td>
        <td class="prose"><${Badge} tone=${tone}>${reason}<//> ${change.description}</td>
        <td class="number">
          ${duration(change.writeWaitMillis)}
          ${Boolean(change.oldLeaseWaitMillis) && html`<small>${duration(change.oldLeaseWaitMillis)} for the old lease</small>`}
        </td>
        <td class="number">${duration(change.readWaitMillis)}</td>
        <td class="number">
          <button class="small" onClick=${() => onZoom(isZoomed ? undefined : change.term)}>${isZoomed ? "Zoom out" : "Zoom in"}</button>
        </td>
      </tr>
    `;
  }
  return html`
    <${Panel} title="Changes of leader" about="The waits are the longest that a request could have seen.">
      <${Table} label="Changes of leader">
        <thead>
          <tr>
            <th>Time</th><th>New leader</th><th>Reason</th><th class="number">Writes waited</th><th class="number">Reads waited</th><td></td>
          </tr>
        </thead>
        <tbody>${timeline.leaders.toReversed().map(row)}</tbody>
      <//>
    <//>
  `;
}

/** @param {{timeline: Api.Timeline}} props */
function Timings({ timeline }) {
  return html`
    <${Panel} title="Changes of timing" about="The leader chooses the timing by its distance to the voters.">
      <${Table} label="Changes of timing">
        <thead>
          <tr><th>Time</th><th>Timing</th><th>Reason</th></tr>
        </thead>
        <tbody>
          ${timeline.timings.toReversed().map(
            ({ startMillis, timing, description }) => html`
              <tr><td>${clockTime(startMillis)}</td><td><strong>${timing}</strong></td><td class="prose">${description}</td></tr>
            `,
          )}
        </tbody>
      <//>
    <//>
  `;
}
