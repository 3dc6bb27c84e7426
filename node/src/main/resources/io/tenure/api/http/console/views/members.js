import { get, post } from "../api.js";
import { UNKNOWN, capitalized, count } from "../format.js";
import { fromJson, toName } from "../keys/bytes.js";
import { html, useState } from "../libraries.js";
import { Badge, Empty, Heading, NodeName, Notice, Outage, Panel, Table } from "../parts/basics.js";
import { Dialog } from "../parts/dialog.js";
import { Loaded } from "../parts/loaded.js";
import { Role } from "../parts/role.js";
import { usePoll } from "../poll.js";

/** @param {import("../shell.js").ViewProps} props */
export function Members({ identity, cluster }) {
  const [target, setTarget] = useState(/** @type {number | undefined} */ (undefined));
  const [done, setDone] = useState(/** @type {Api.Transferred | undefined} */ (undefined));
  const isLeading = cluster.data?.leader === target;
  async function transfer() {
    setDone(await post("/cluster/transfer", { to: target }));
    cluster.refresh();
    return true;
  }
  return html`
    <${Heading} title="Members and users" />
    ${!cluster.error && html`<${Outage} cluster=${cluster.data} />`}
    ${done && done.term >= (cluster.data?.term ?? 0) && html`<${Notice} tone="good">Node ${done.leader} now leads in term ${done.term}.<//>`}
    <${Loaded} polled=${cluster}>
      ${(/** @type {Api.Cluster} */ data) => html`<${MemberTable} cluster=${data} onTransfer=${identity.admin ? setTarget : undefined} />`}
    <//>
    <${Users} identity=${identity} />
    ${target !== undefined &&
    html`
      <${Dialog} title="Transfer leadership to node ${target}?" action="Transfer leadership" isBlocked=${isLeading} onSubmit=${transfer} onClose=${() => setTarget(undefined)}>
        <p>Requests wait briefly while node ${target} takes over. If a placement setting prefers another member, leadership later moves there again.</p>
        ${isLeading && html`<${Notice} tone="good">Node ${target} has become the leader.<//>`}
      <//>
    `}
  `;
}

/** @param {{cluster: Api.Cluster, onTransfer?: (node: number) => void}} props */
function MemberTable({ cluster, onTransfer }) {
  /** @param {Api.Member} member */
  const canLead = (member) => cluster.leader !== null && member.node !== cluster.leader && member.reachable && member.membership === "voter";
  return html`
    <${Panel} title="Members" about=${html`Add, replace and remove members with <code>kv members</code>.`}>
      <${Table} label="Members">
        <thead>
          <tr>
            <th>Member</th><th>Role</th><th>Membership</th><th>Addresses</th><th>Version</th>
            <th class="number">Priority</th><th class="number">Commit index</th><td></td>
          </tr>
        </thead>
        <tbody>
          ${cluster.members.map(
            (member) => html`
              <tr key=${member.node}>
                <th scope="row"><${NodeName} node=${member.node} region=${member.region} /></th>
                <td><${Role} member=${member} /></td>
                <td>${capitalized(member.membership)}${member.readLease && html`<small>With a read lease${member.readLeasePrefixes.length > 0 && ` for ${member.readLeasePrefixes.join(", ")}`}</small>`}</td>
                <td>${member.clientAddress}${member.peerAddress && html`<small>Peers: ${member.peerAddress}</small>`}
                  ${member.etcdAddress && html`<small>etcd: ${member.etcdAddress}</small>`}</td>
                <td>${member.version ?? UNKNOWN}</td>
                <td class="number">${member.priority}</td>
                <td class="number">${count(member.commitIndex)}</td>
                <td class="number">${onTransfer && canLead(member) && html`<button class="small" onClick=${() => onTransfer(member.node)}>Make leader</button>`}</td>
              </tr>
            `,
          )}
        </tbody>
      <//>
    <//>
  `;
}

/** @param {{identity: Api.Identity}} props */
function Users({ identity }) {
  // Each request for the users adds a line to audit.txt, so they are loaded once.
  /** @type {import("../poll.js").Polled<Api.Users>} */
  const users = usePoll(identity.manageUsers ? (signal) => get("/users", signal) : undefined, Infinity);
  if (!identity.manageUsers) {
    return html`
      <${Panel} title="Users">
        ${identity.secured
          ? html`<${Empty} icon="lock" title="Only administrators can list users">This needs the admin role or the root certificate, and TLS.<//>`
          : html`<${Empty} icon="lock" title="This cluster is not secured">
              Anyone who can reach it can read and write every key. The page Security of the manual explains how to add TLS and users.
            <//>`}
      <//>
    `;
  }
  const reload = html`<button class="small" onClick=${users.refresh}>Reload</button>`;
  return html`
    <${Panel} title="Users" about=${html`Change users and their rights with <code>kv user</code>.`} actions=${reload}>
      <${Loaded} polled=${users} isSecondary>${(/** @type {Api.Users} */ data) => html`<${UserTable} users=${data.users} />`}<//>
    <//>
  `;
}

/** @param {{users: Api.Users["users"]}} props */
function UserTable({ users }) {
  if (users.length === 0) return html`<${Empty} icon="members" title="There are no users">Create one with <code>kv user add</code>.<//>`;
  /** @param {Api.Prefix[]} granted */
  function prefixes(granted) {
    const names = granted.map(({ prefix, prefixBase64 }) => toName(fromJson(prefix, prefixBase64)));
    return names.includes("") ? "All keys" : names.length === 0 ? UNKNOWN : names.map((name) => html`<code>${name}</code>${" "}`);
  }
  return html`
    <${Table} label="Users">
      <thead>
        <tr><th>User</th><th>Role</th><th>May read</th><th>May write</th><th class="number">Tokens</th></tr>
      </thead>
      <tbody>
        ${users.map(
          (user) => html`
            <tr key=${user.name}>
              <th scope="row">${user.name}</th>
              <td>${user.admin ? html`<${Badge} tone="accent">Admin<//>` : user.monitor ? html`<${Badge}>Monitor<//>` : UNKNOWN}</td>
              <td class="prose">${user.admin ? "All keys" : prefixes([...user.read, ...user.write])}</td>
              <td class="prose">${user.admin ? "All keys" : prefixes(user.write)}</td>
              <td class="number">${user.tokens}</td>
            </tr>
          `,
        )}
      </tbody>
    <//>
  `;
}
