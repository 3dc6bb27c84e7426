import { get } from "../api.js";
import { count, sentence, shortCount, size, UNKNOWN } from "../format.js";
import { html } from "../libraries.js";
import { Heading, Notice, Panel, Table } from "../parts/basics.js";
import { Loaded } from "../parts/loaded.js";
import { usePoll } from "../poll.js";

export function Clients() {
  /** @type {import("../poll.js").Polled<Api.Clients>} */
  const busiest = usePoll((signal) => get("/cluster/clients", signal), 3000);
  return html`
    <${Heading} title="Clients" about="Who has caused the most load in the last seconds, on all nodes and ports." />
    <${Loaded} polled=${busiest}>
      ${(/** @type {Api.Clients} */ { clients, missing }) => html`
        ${missing.map((node) => html`<${Notice} tone="warn" title="The clients of a node are missing">${sentence(node)}<//>`)}
        <${ClientTable} clients=${clients} />
      `}
    <//>
  `;
}

/** @param {{clients: Api.Clients["clients"]}} props */
const ClientTable = ({ clients }) => html`
  <${Panel} title="Busiest first">
    <${Table} label="Clients">
      <thead>
        <tr>
          <th>Address</th><th>User</th><th>Port</th><th>Nodes</th><th class="number">Connections</th>
          <th class="number">Requests/s</th><th class="number">Bytes/s</th><th class="number">Refused/s</th><th>Sample</th>
        </tr>
      </thead>
      <tbody>
        ${clients.map(
          (client) => html`
            <tr key="${client.address} ${client.user} ${client.port}">
              <td>${client.address}</td>
              <td>${client.user || UNKNOWN}</td>
              <td>${client.port}</td>
              <td>${client.nodes.join(", ")}</td>
              <td class="number">${count(client.connections)}</td>
              <td class="number">${shortCount(client.requestsPerSecond)}</td>
              <td class="number">${size(Math.round(client.bytesPerSecond))}</td>
              <td class="number">${shortCount(client.refusalsPerSecond)}</td>
              <td class="prose">${client.sample || UNKNOWN}</td>
            </tr>
          `,
        )}
      </tbody>
    <//>
  <//>
`;
