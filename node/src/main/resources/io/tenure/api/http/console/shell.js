// The frame around each view: the navigation, the cluster's health, and the user.
import { get, isUnreachable } from "./api.js";
import { html, useEffect, useErrorBoundary, useRef } from "./libraries.js";
import { linkTo, usePlace } from "./location.js";
import { Badge, Empty } from "./parts/basics.js";
import { Icon } from "./parts/icons.js";
import { ThemeButton } from "./parts/theme.js";
import { usePoll } from "./poll.js";
import { Clients } from "./views/clients.js";
import { Keys } from "./views/keys.js";
import { Members } from "./views/members.js";
import { HEALTH, Overview } from "./views/overview.js";
import { Regions } from "./views/regions.js";
import { SlowWrites } from "./views/slow-writes.js";
import { Timeline } from "./views/timeline.js";

/**
 * @typedef {object} ViewProps
 * @property {Api.Identity} identity
 * @property {import("./poll.js").Polled<Api.Cluster>} cluster stays empty without the monitor role
 * @property {URLSearchParams} parameters
 */

/** @param {Api.Identity} identity */
const mayMonitor = (identity) => identity.monitor;

const VIEWS = [
  { name: "overview", title: "Overview", View: Overview, isAllowed: mayMonitor },
  { name: "timeline", title: "Timeline", View: Timeline, isAllowed: mayMonitor },
  { name: "regions", title: "Regions", View: Regions, isAllowed: mayMonitor },
  { name: "keys", title: "Keys", View: Keys, isAllowed: (/** @type {Api.Identity} */ identity) => identity.read.length > 0 },
  { name: "slow-writes", title: "Slow writes", View: SlowWrites, isAllowed: mayMonitor },
  { name: "clients", title: "Clients", View: Clients, isAllowed: (/** @type {Api.Identity} */ identity) => identity.admin },
  { name: "members", title: "Members", View: Members, isAllowed: mayMonitor },
];

/**
 * @param {{identity: import("./poll.js").Polled<Api.Identity> & {data: Api.Identity}, onSignOut?: () => void}} props
 */
export function Shell({ identity, onSignOut }) {
  const me = identity.data;
  const place = usePlace();
  const allowed = VIEWS.filter((view) => view.isAllowed(me));
  // The address may come from another user. One who has only the keys has nowhere else to go.
  const view = allowed.length === 1 ? allowed[0] : (VIEWS.find(({ name }) => name === place.view) ?? allowed[0]);
  /** @type {import("./poll.js").Polled<Api.Cluster>} */
  const cluster = usePoll(me.monitor ? (signal) => get("/cluster", signal) : undefined, view?.name === "overview" ? 1000 : 2000, me.monitor);
  const main = useRef(/** @type {HTMLElement | null} */ (null));

  useEffect(() => {
    document.title = `${view?.title ?? "Console"} · ${me.cluster} · Tenure`;
    scrollTo(0, 0);
  }, [view, me.cluster]);

  return html`
    <div class="shell">
      <button class="skip" onClick=${() => main.current?.focus()}>Skip to the content</button>
      <header class="sidebar">
        <div class="brand">
          <img src="logo.svg" alt="" width="32" height="32" />
          <div><strong>Tenure</strong><span title="The cluster">${me.cluster}</span></div>
          <${Status} cluster=${cluster} error=${me.monitor ? cluster.error : identity.error} />
        </div>
        <nav aria-label="Views">
          ${allowed.map(
            (each) => html`
              <a href=${linkTo(each.name)} aria-current=${each === view ? "page" : undefined}><${Icon} name=${each.name} />${each.title}</a>
            `,
          )}
        </nav>
        <div class="account">
          <p>
            ${me.kind !== "anonymous" && html`<strong>${me.user ?? `${me.kind} certificate`}</strong>`}
            <span>Node ${me.node} · ${me.version}</span>
          </p>
          <${ThemeButton} />
          ${onSignOut && html`<button class="icon" title="Sign out" aria-label="Sign out" onClick=${onSignOut}><${Icon} name="sign-out" /></button>`}
        </div>
      </header>
      <main ref=${main} tabindex="-1">
        <${Guard} key=${view?.name}>
          ${view?.isAllowed(me)
            ? html`<${view.View} identity=${me} cluster=${cluster} parameters=${place.parameters} />`
            : html`<${NoRights} view=${view?.name} />`}
        <//>
      </main>
    </div>
  `;
}

/** @param {{cluster: import("./poll.js").Polled<Api.Cluster>, error?: Error}} props */
function Status({ cluster, error }) {
  if (error) return html`<${Badge} tone="bad">${isUnreachable(error) ? "Offline" : "Unknown"}<//>`;
  const health = cluster.data && HEALTH[cluster.data.health];
  return health && html`<${Badge} tone=${health.tone}>${health.label}<//>`;
}

/** @param {{view?: string}} props */
function NoRights({ view }) {
  const missing = view === "keys" ? "may not read any keys" : view === "clients" ? "is not an administrator" : view ? "does not have the monitor role" : "has no rights";
  return html`
    <${Empty} icon="lock" title=${`Your user ${missing}`}>An administrator can grant rights with <code>kv user set</code>.<//>
  `;
}

/** Keeps the navigation usable if a view fails. @param {{children: import("./libraries.js").Children}} props */
function Guard({ children }) {
  const [error] = useErrorBoundary((thrown) => reportError(thrown));
  return error ? html`<${Empty} icon="warning" title="This view has failed">Reload the page. The error was: ${String(error)}<//>` : children;
}
