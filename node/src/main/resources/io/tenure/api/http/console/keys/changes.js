// What all changes of a key share, and the dialogs that delete a key and change its TTL.
import { count } from "../format.js";
import { html, useState } from "../libraries.js";
import { Notice } from "../parts/basics.js";
import { Dialog } from "../parts/dialog.js";
import { changeKey } from "./store.js";
import { KeyName, Value } from "./value.js";

/** @typedef {import("./bytes.js").Bytes} Bytes */
/** @typedef {import("./store.js").Version} Version */

/** A hundred years, which is the node's limit. */
const TTL_SECONDS_MAX = 36_525 * 86_400;

/**
 * @typedef {object} ChangeProps
 * @property {Bytes} name
 * @property {Version} [version] what the user saw; nothing for a new key
 * @property {number | null} [ttlMillis]
 * @property {(key: Bytes) => void} onSaved
 * @property {() => void} onClose
 */

/**
 * Changes a key only if it is as the user saw it. After a conflict, the next attempt expects the version that the conflict has shown.
 * @param {ChangeProps} props
 */
export function useCheckedChange({ version, onSaved }) {
  const [conflict, setConflict] = useState(/** @type {{key: Bytes, current?: Version} | undefined} */ (undefined));
  return {
    /** @param {Bytes} key */
    conflictOf: (key) => (conflict?.key === key ? conflict : undefined),
    /** @param {Bytes} key @param {Api.Step} step */
    async submit(key, step) {
      const found = await changeKey(key, conflict?.key === key ? conflict.current : version, step);
      if (found) setConflict({ key, ...found });
      else onSaved(key);
      return !found;
    },
  };
}

/**
 * The other change may be the user's own, from an earlier attempt whose outcome was unknown. So the text blames nobody.
 * @param {{current?: Version, isNew?: boolean}} props
 */
export function Conflict({ current, isNew }) {
  if (!current) return html`<${Notice} tone="warn" title="Conflict: the key no longer exists.">It was deleted or has expired. This attempt changed nothing.<//>`;
  return html`
    <${Notice} tone="warn" title=${isNew ? "Conflict: this key already exists." : "Conflict: this key has changed meanwhile."}>
      This attempt changed nothing. The key now has this value, at revision ${count(current.revision)}:
      <${Value} value=${current.value} />
    <//>
  `;
}

/** @param {ChangeProps} props */
export function DeleteDialog(props) {
  const { submit, conflictOf } = useCheckedChange(props);
  const conflict = conflictOf(props.name);
  return html`
    <${Dialog}
      title="Delete this key?"
      action=${conflict ? "Delete anyway" : "Delete"}
      isDangerous
      isBlocked=${conflict && !conflict.current}
      onSubmit=${() => submit(props.name, { op: "delete" })}
      onClose=${props.onClose}
    >
      <p><${KeyName} name=${props.name} /></p>
      ${conflict && html`<${Conflict} current=${conflict.current} />`}
    <//>
  `;
}

/** @param {ChangeProps} props */
export function TtlDialog(props) {
  const { submit, conflictOf } = useCheckedChange(props);
  const [seconds, setSeconds] = useState(props.ttlMillis ? `${Math.ceil(props.ttlMillis / 1000)}` : "");
  const conflict = conflictOf(props.name);
  return html`
    <${Dialog}
      title="Change the TTL"
      action=${conflict ? "Change anyway" : "Save"}
      isBlocked=${conflict && !conflict.current}
      onSubmit=${() => submit(props.name, seconds ? { op: "expire", ttlMillis: millisOf(seconds) } : { op: "persist" })}
      onClose=${props.onClose}
    >
      <p><${KeyName} name=${props.name} /></p>
      <${TtlField} seconds=${seconds} onChange=${setSeconds} />
      ${conflict && html`<${Conflict} current=${conflict.current} />`}
    <//>
  `;
}

/** @param {string} seconds */
export const millisOf = (seconds) => Math.round(Number(seconds) * 1000);

/** @param {{seconds: string, onChange: (seconds: string) => void}} props */
export const TtlField = ({ seconds, onChange }) => html`
  <label class="field">
    TTL in seconds
    <input
      type="number"
      min="0.001"
      max=${TTL_SECONDS_MAX}
      step="0.001"
      placeholder="None: the key does not expire"
      value=${seconds}
      onInput=${(/** @type {{target: HTMLInputElement}} */ event) => onChange(event.target.value)}
    />
  </label>
`;
