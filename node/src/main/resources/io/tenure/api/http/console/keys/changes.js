// What all changes of a key share, and the dialogs that delete a key and change its TTL.
import { duration } from "../format.js";
import { html, useLayoutEffect, useRef, useState } from "../libraries.js";
import { Notice } from "../parts/basics.js";
import { Dialog } from "../parts/dialog.js";
import { changeKey } from "./store.js";
import { formatTtl, parseTtl } from "./ttl.js";
import { KeyName, Value } from "./value.js";

/** @typedef {import("./bytes.js").Bytes} Bytes */
/** @typedef {import("./store.js").KeyState} KeyState */

/**
 * @typedef {object} ChangeProps
 * @property {Bytes} name
 * @property {Partial<KeyState>} seen what the user saw; empty for a new key
 * @property {(key: Bytes) => void} onSaved
 * @property {() => void} onClose
 */

/**
 * Changes a key only if it is as the user saw it. After a conflict, the next attempt expects the state that the
 * conflict has shown. The user must accept each conflict first, so that a second click or key press cannot pass it
 * unseen.
 * @param {Bytes} key
 * @param {ChangeProps} props
 */
export function useCheckedChange(key, { seen, onSaved }) {
  const [latest, setLatest] = useState(/** @type {KeyState & {key: Bytes} | undefined} */ (undefined));
  const [isAccepted, setAccepted] = useState(false);
  const conflict = latest?.key === key ? latest : undefined;
  return {
    conflict,
    isNew: !seen.version,
    isBlocked: Boolean(conflict) && !isAccepted,
    setAccepted,
    /** @param {Api.Step} step */
    async submit(step) {
      const found = await changeKey(key, conflict ?? seen, step);
      if (!found) {
        onSaved(key);
        return true;
      }
      setLatest({ key, ...found });
      setAccepted(false);
      return false;
    },
  };
}

/**
 * The other change may be the user's own, from an earlier attempt whose outcome was unknown. So the text blames nobody.
 * @param {{change: ReturnType<typeof useCheckedChange>, consent?: string}} props `consent` labels the box that accepts
 *   the conflict
 */
export function Conflict({ change: { conflict, isNew, isBlocked, setAccepted }, consent }) {
  const element = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => void element.current?.scrollIntoView(), [conflict]);
  if (!conflict) return null;
  const { version, ttlMillis, lease } = conflict;
  const lifetime = lease ? `the etcd lease ${lease}` : ttlMillis == null ? "no TTL" : `a TTL of ${duration(ttlMillis)}`;
  return html`
    <div class="stack" ref=${element}>
      ${version
        ? html`<${Notice} tone="warn" title=${isNew ? "Conflict: this key already exists." : "Conflict: this key has changed meanwhile."}>
            This attempt changed nothing. The key now has ${lifetime} and this value, at revision ${version.revision}:
            <${Value} value=${version.value} />
          <//>`
        : html`<${Notice} tone="warn" title="Conflict: the key no longer exists.">It was deleted or has expired. This attempt changed nothing.<//>`}
      ${consent && html`<label class="consent"><input type="checkbox" checked=${!isBlocked} onChange=${() => setAccepted(isBlocked)} />${consent}</label>`}
    </div>
  `;
}

/** Warns before a write that states a lifetime, if the key has a lease. @param {{state: Partial<KeyState>}} props */
export const LeaseWarning = ({ state: { lease } }) =>
  lease &&
  html`<${Notice} tone="warn" title="This takes the key from its etcd lease.">
    The holder of the lease <code>${lease}</code> will no longer keep the key alive, and the key will not end with the lease. A lock or an election can then have two holders, or never get a new one.
  <//>`;

/**
 * Warns before a new value, if a program may hold the key. Only a short TTL shows that, and only after a renewal.
 * @param {{state: Partial<KeyState>}} props
 */
export function HolderWarning({ state: { isKept, expiryTime, lease } }) {
  if (!expiryTime || lease) return null;
  const effect = html`If <code>kv register</code> holds this key, it will write its own value back. The holder of a lock loses it.`;
  return isKept ? html`<${Notice} tone="warn" title="A program keeps renewing this key.">${effect}<//>` : html`<p class="hint">${effect}</p>`;
}

/** @param {ChangeProps} props */
export function DeleteDialog(props) {
  const change = useCheckedChange(props.name, props);
  return html`
    <${Dialog}
      title="Delete this key?"
      action=${change.conflict ? "Delete anyway" : "Delete"}
      isDangerous
      isBlocked=${change.isBlocked}
      onSubmit=${() => change.submit({ op: "delete" })}
      onClose=${props.onClose}
    >
      <p><${KeyName} name=${props.name} /></p>
      <${Conflict} change=${change} consent=${change.conflict?.version && "Delete the value shown above"} />
    <//>
  `;
}

/** @param {ChangeProps} props */
export function TtlDialog(props) {
  const change = useCheckedChange(props.name, props);
  const initial = formatTtl(props.seen.ttlMillis);
  const [text, setText] = useState(initial);
  const { millis, problem } = parseTtl(text);
  const isUntouched = text.trim() === initial && !problem && !change.conflict;
  return html`
    <${Dialog}
      title="Change the TTL"
      action=${change.conflict ? "Change anyway" : "Save"}
      isBlocked=${change.isBlocked || isUntouched || Boolean(problem)}
      hasUnsavedInput=${!isUntouched}
      onSubmit=${() => change.submit(millis ? { op: "expire", ttlMillis: millis } : { op: "persist" })}
      onClose=${props.onClose}
    >
      <p><${KeyName} name=${props.name} /></p>
      <${LeaseWarning} state=${change.conflict ?? props.seen} />
      <${TtlField} text=${text} onChange=${setText} hint=${isUntouched && initial && "Type a new TTL, such as 1h, or clear the field to remove the TTL."} />
      <${Conflict} change=${change} consent=${change.conflict?.version && "Replace the TTL shown above"} />
    <//>
  `;
}

/**
 * Says what the typed TTL means, unless there is another hint.
 * @param {{text: string, hint?: string, onChange: (text: string) => void}} props
 */
export function TtlField({ text, hint, onChange }) {
  const { millis, problem } = parseTtl(text);
  const meaning = millis ? `The key will expire ${duration(millis)} after you save.` : "The key will not expire.";
  return html`
    <div class="field">
      <label for="ttl">TTL</label>
      <input
        id="ttl"
        aria-describedby="ttl-hint"
        aria-invalid=${Boolean(problem)}
        autocapitalize="off"
        autocomplete="off"
        spellcheck=${false}
        placeholder="For example 30s, 15m, 12h or 7d"
        value=${text}
        onFocus=${(/** @type {{target: HTMLInputElement}} */ event) => event.target.select()}
        onInput=${(/** @type {{target: HTMLInputElement}} */ event) => onChange(event.target.value)}
      />
      <p id="ttl-hint" class=${problem ? "hint invalid" : "hint"}>${problem ?? (hint || meaning)}</p>
    </div>
  `;
}
