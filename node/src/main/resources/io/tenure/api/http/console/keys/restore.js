import { html, useState } from "../libraries.js";
import { Notice } from "../parts/basics.js";
import { Dialog } from "../parts/dialog.js";
import { Loaded } from "../parts/loaded.js";
import { usePoll } from "../poll.js";
import { Conflict, HolderWarning, TtlField, useCheckedChange } from "./changes.js";
import { Difference } from "./difference.js";
import { keyLoader, readFullValue } from "./store.js";
import { parseTtl } from "./ttl.js";
import { KeyName } from "./value.js";

/**
 * Writes an earlier value again, if the key is still as the dialog shows it.
 * @param {Omit<import("./changes.js").ChangeProps, "seen"> & {past: import("./store.js").Change}} props
 */
export function RestoreDialog(props) {
  const { name, past } = props;
  const loaded = usePoll(async (signal) => ({ value: await readFullValue(name, past, signal), seen: await keyLoader(name)(signal) }), Infinity);
  const change = useCheckedChange(name, { ...props, seen: loaded.data?.seen ?? {} });
  const [ttlText, setTtlText] = useState("");
  const { millis, problem } = parseTtl(ttlText);
  const stored = change.conflict ?? loaded.data?.seen ?? {};
  const { version: current, lease } = /** @type {Partial<import("./store.js").KeyState>} */ (stored);
  const kept = lease ? "its etcd lease" : "its TTL, if it has one";
  const ttl = current ? { keepTtl: true } : { ttlMillis: millis || undefined };

  /** @param {{value: import("./bytes.js").Bytes}} data */
  const effect = ({ value }) => html`
    <p class="hint">${current ? `The current value changes as follows. The key keeps ${kept}.` : "The key is created again with this value."}</p>
    <${Difference} before=${current?.value} after=${value} />
    <${HolderWarning} state=${stored} />
    ${!current && past.hasTtl && html`<${Notice} tone="warn" title=${`This version had ${past.lease ? "an etcd lease" : "a TTL"}.`}>Type a TTL if the key should expire again.<//>`}
    ${!current && html`<${TtlField} text=${ttlText} onChange=${setTtlText} />`}
  `;
  return html`
    <${Dialog}
      title=${`Restore revision ${past.revision}?`}
      action=${change.conflict ? "Restore anyway" : "Restore"}
      isBlocked=${!loaded.data || change.isBlocked || Boolean(problem && !current)}
      onSubmit=${async () => loaded.data && change.submit({ op: "set", valueBase64: btoa(loaded.data.value), ...ttl })}
      onClose=${props.onClose}
    >
      <p><${KeyName} name=${name} /></p>
      <${Loaded} polled=${loaded}>${effect}<//>
      <${Conflict} change=${change} consent=${current ? "Replace the value shown above" : "Create the key again"} />
    <//>
  `;
}
