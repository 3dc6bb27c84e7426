import { get } from "../api.js";
import { UNKNOWN, duration, plural, shortCount, size } from "../format.js";
import { html, useState } from "../libraries.js";
import { linkTo } from "../location.js";
import { Badge, Choice, Heading, Meter, NodeName, Panel } from "../parts/basics.js";
import { Chart } from "../parts/chart.js";
import { Icon } from "../parts/icons.js";
import { Loaded } from "../parts/loaded.js";
import { Role } from "../parts/role.js";
import { usePoll } from "../poll.js";

export const HEALTH = {
  healthy: { label: "Healthy", tone: "good", icon: "ok" },
  degraded: { label: "Degraded", tone: "warn", icon: "warning" },
  unavailable: { label: "Unavailable", tone: "bad", icon: "error" },
};

/** Its advice is long, so it follows the members, which show who is dead. @param {Api.Problem} problem */
const isLostMajority = ({ code }) => code === "no_majority";

/** @param {import("../shell.js").ViewProps} props */
export function Overview({ cluster }) {
  return html`
    <${Heading} title="Overview" />
    <${Loaded} polled=${cluster}>
      ${(/** @type {Api.Cluster} */ data) => html`
        <${Health} cluster=${data} isOld=${Boolean(cluster.error)} />
        <div class="cards">${data.members.map((member) => html`<${MemberCard} key=${member.node} member=${member} cluster=${data} />`)}</div>
        ${data.problems.filter(isLostMajority).map(({ advice }) => html`<${Panel} title="What to do"><p class="padded">${advice}</p><//>`)}
      `}
    <//>
    ${cluster.data && html`<${Traffic} />`}
  `;
}

/** @param {{cluster: Api.Cluster, isOld: boolean}} props */
function Health({ cluster, isOld }) {
  const { tone, icon } = HEALTH[cluster.health];
  const leader = cluster.members.find((member) => member.node === cluster.leader);
  return html`
    <section class="health ${tone}" aria-label="Health">
      <${Icon} name=${icon} />
      <div>
        <h2 role="status">${isOld && "Last known state: "}${cluster.summary}</h2>
        <p>
          ${leader && cluster.health !== "healthy" ? `Node ${leader.node} leads in term` : "Term"} ${cluster.term}
          ${leader?.keys != null && ` · ${plural(leader.keys, "key")}`}${describeTiming(cluster, leader)}${describeCheck(cluster)}${" · "}<a href=${linkTo("timeline")}>Changes of leader</a>
        </p>
        ${cluster.problems.length > 0 &&
        html`<ul>${cluster.problems.map((problem) => html`<li><strong>${problem.message}</strong> ${!isLostMajority(problem) && problem.advice}</li>`)}</ul>`}
      </div>
    </section>
  `;
}

/** @param {Api.Cluster} cluster @param {Api.Member} [leader] */
function describeTiming({ timing }, leader) {
  return timing ? ` · Timing: ${timing}, ${leader?.profile === "auto" ? "chosen" : "fixed"}` : "";
}

/** @param {Api.Cluster} cluster */
function describeCheck({ lastCheck }) {
  if (!lastCheck) return "";
  const { ageMillis, equal, different, notChecked } = lastCheck;
  return ` · Data checked ${duration(ageMillis)} ago: ${equal} of ${equal + different + notChecked} equal`;
}

/** @param {{member: Api.Member, cluster: Api.Cluster}} props */
function MemberCard({ member, cluster }) {
  const memory = member.memoryBytes != null && member.memoryBytesMax ? member.memoryBytes / member.memoryBytesMax : undefined;
  const leaseLeftMillis = member.leaseLeftMillis ?? member.readLeaseLeftMillis;
  const isDiskFull = member.diskFreeBytes != null && member.diskFreeBytes < (member.diskReservedBytes ?? 0);
  const state = !member.reachable ? "down" : member.node === cluster.leader ? "leads" : "";
  return html`
    <article class="card ${state}" aria-label="Node ${member.node}">
      <header>
        <h3><${NodeName} node=${member.node} region=${member.region} /></h3>
        <${Role} member=${member} />
      </header>
      <dl>
        <dt>Lease</dt>
        <dd>
          ${leaseLeftMillis != null && cluster.leaseMillis && html`<${Meter} fraction=${leaseLeftMillis / cluster.leaseMillis} />`}
          ${describeLease(member)}
        </dd>
        ${member.quorumReads && html`<dt>Reads</dt><dd>Confirmed by a quorum</dd>`}
        <dt>Lag</dt>
        <dd>${member.lagEntries == null ? UNKNOWN : member.lagEntries === 0 ? "None" : plural(member.lagEntries, "entry", "entries")}</dd>
        <dt>Memory</dt>
        <dd>
          ${memory === undefined
            ? size(member.memoryBytes)
            : html`<${Meter} fraction=${memory} tone=${memory > 0.9 ? "bad" : memory > 0.75 ? "warn" : "accent"} />
                ${size(member.memoryBytes)} of ${size(member.memoryBytesMax)}`}
        </dd>
        <dt>Disk</dt>
        <dd>${isDiskFull && html`<${Badge} tone="bad">Full<//>`}${member.diskFreeBytes == null ? UNKNOWN : `${size(member.diskFreeBytes)} free`}</dd>
      </dl>
      <footer>
        <span>${member.clientAddress}</span>
        <span>${[member.version, member.uptimeMillis != null && `up ${duration(member.uptimeMillis)}`].filter(Boolean).join(" · ")}</span>
      </footer>
    </article>
  `;
}

/** A follower without a lease is normal, so it must not look like a fault. @param {Api.Member} member */
function describeLease(member) {
  if (!member.reachable) return UNKNOWN;
  if (member.leaseLeftMillis != null) return `${duration(member.leaseLeftMillis)} left`;
  if (member.readLeaseLeftMillis != null) return `Read lease, ${duration(member.readLeaseLeftMillis)} left`;
  if (member.role === "leader") return html`<${Badge} tone="warn">No lease<//>`;
  if (member.readLease && member.quorumReads) return "Read lease is unused";
  return member.readLease ? "Read lease has lapsed" : html`<span class="muted">Not needed</span>`;
}

function Traffic() {
  const [seconds, setSeconds] = useState(60);
  /** @type {import("../poll.js").Polled<Api.Traffic>} */
  const traffic = usePoll((signal) => get(`/cluster/traffic?seconds=${seconds}`, signal), 2000);
  /** @param {number} chosen */
  function choose(chosen) {
    setSeconds(chosen);
    traffic.refresh();
  }
  const periods = [60, 300, 600].map((each) => [each, duration(each * 1000)]);
  return html`
    <div class="heading">
      <h2>Traffic</h2>
      <${Choice} label="Period" choices=${periods} value=${seconds} onChange=${choose} />
    </div>
    <${Loaded} polled=${traffic} isSecondary>
      ${(/** @type {Api.Traffic} */ data) => html`
        <div class="columns">
          <${Chart}
            title="Requests per second"
            seconds=${data.seconds}
            format=${shortCount}
            series=${[
              { label: "Reads", tone: "teal", values: data.reads },
              { label: "Writes", tone: "accent", values: data.writes },
              { label: "Failed", tone: "bad", values: data.failed },
            ]}
          />
          <${Chart}
            title="Write latency"
            seconds=${data.seconds}
            format=${duration}
            series=${[
              { label: "p50", tone: "accent", values: data.writeP50Millis },
              { label: "p99", tone: "warn", values: data.writeP99Millis },
            ]}
          />
        </div>
      `}
    <//>
  `;
}
