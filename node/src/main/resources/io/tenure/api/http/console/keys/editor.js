import { size } from "../format.js";
import { html, useMemo, useState } from "../libraries.js";
import { Notice } from "../parts/basics.js";
import { Dialog } from "../parts/dialog.js";
import { fromArray, fromEscaped, toName } from "./bytes.js";
import { Conflict, HolderWarning, LeaseWarning, TtlField, useCheckedChange } from "./changes.js";
import { isJson, isObjectOrArray } from "./json.js";
import { NOTATIONS, draftOf } from "./notations.js";
import { parseTtl } from "./ttl.js";
import { KeyName } from "./value.js";

/** @typedef {import("./notations.js").Draft} Draft */

/** A text area cannot handle more. The node has its own limit, `limits.valueBytesMax`. */
const FILE_BYTES_MAX = 8 << 20;

/** Edits a key's value, or creates a key if there is no version. @param {import("./changes.js").ChangeProps} props */
export function Editor(props) {
  const { version } = props.seen;
  const [typedKey, setTypedKey] = useState(toName(props.name));
  const [draft, setDraft] = useState(() => draftOf(version?.value ?? ""));
  const [typedTtl, setTypedTtl] = useState("");
  const value = useMemo(() => draft.notation.parse(draft.text), [draft]);
  const key = version ? props.name : fromEscaped(typedKey);
  const change = useCheckedChange(key, props);
  const stored = change.conflict ?? props.seen;
  // A key that has expired meanwhile has no TTL left to keep, so the user must decide again.
  const keepsTtl = Boolean(version && stored.version);
  const ttl = parseTtl(keepsTtl ? "" : typedTtl);
  // Writing the same value would still change the revision, on which a lock's guard depends.
  const isSame = keepsTtl && value === stored.version?.value;
  const wasJson = useMemo(() => isObjectOrArray(stored.version?.value ?? ""), [stored.version]);
  const breaksJson = wasJson && value !== undefined && !isJson(value);
  // The answer applies to one draft, so that it does not cover a later mistake.
  const [confirmed, setConfirmed] = useState(/** @type {Draft | undefined} */ (undefined));
  const isConfirmed = confirmed === draft;
  const consent = keepsTtl ? "Replace the value shown above" : stored.version ? "Replace the value and the TTL shown above" : "Create it again";

  return html`
    <${Dialog}
      title=${version ? "Edit the value" : "New key"}
      action=${change.conflict?.version ? "Overwrite" : keepsTtl ? "Save" : "Create"}
      isDangerous=${change.conflict?.version}
      isBlocked=${change.isBlocked || isSame || value === undefined || Boolean(ttl.problem) || (breaksJson && !isConfirmed)}
      hasUnsavedInput=${version ? !isSame : value !== "" || key !== props.name || typedTtl !== ""}
      onSubmit=${() => change.submit({ op: "set", valueBase64: btoa(value ?? ""), keepTtl: keepsTtl, ttlMillis: ttl.millis })}
      onClose=${props.onClose}
    >
      ${version ? html`<p><${KeyName} name=${key} /></p>` : html`<${KeyField} text=${typedKey} onChange=${setTypedKey} />`}
      <${ValueField} draft=${draft} value=${value} onChange=${setDraft} />
      ${keepsTtl
        ? html`<p class="hint">${isSame ? "The value is unchanged, so there is nothing to save." : `Saving changes the revision, and keeps ${stored.lease ? "the etcd lease" : "any TTL"}.`}</p>`
        : html`<${TtlField} text=${typedTtl} onChange=${setTypedTtl} /><${LeaseWarning} state=${stored} />`}
      <${HolderWarning} state=${stored} />
      ${breaksJson &&
      html`<label class="consent">
        <input type="checkbox" checked=${isConfirmed} onChange=${() => setConfirmed(isConfirmed ? undefined : draft)} />
        The stored value is JSON, but the new one is not valid JSON. Save it anyway?
      </label>`}
      <${Conflict} change=${change} consent=${!isSame && consent} />
    <//>
  `;
}

/**
 * Points out what the field does not show, such as a pasted space at the end.
 * @param {{text: string, onChange: (text: string) => void}} props
 */
function KeyField({ text, onChange }) {
  const key = fromEscaped(text);
  return html`
    <label class="field">
      Key
      <input
        class="code"
        required
        autocapitalize="off"
        autocomplete="off"
        spellcheck=${false}
        value=${text}
        onInput=${(/** @type {{target: HTMLInputElement}} */ event) => onChange(event.target.value)}
      />
    </label>
    ${toName(key) !== text && html`<p class="hint">The exact key is <${KeyName} name=${key} /></p>`}
  `;
}

/** @param {{draft: Draft, value?: import("./bytes.js").Bytes, onChange: (draft: Draft) => void}} props */
function ValueField({ draft, value, onChange }) {
  const [problem, setProblem] = useState("");
  const [beforeFile, setBeforeFile] = useState(/** @type {Draft | undefined} */ (undefined));
  /**
   * @param {Draft} changed
   * @param {Draft} [replaced] what a file has replaced, which the browser's own undo cannot restore
   */
  function change(changed, replaced) {
    setBeforeFile(replaced);
    setProblem("");
    onChange(changed);
  }
  /** Another notation shows the same bytes. @param {{target: HTMLSelectElement}} event */
  function switchNotation({ target }) {
    const notation = NOTATIONS[target.selectedIndex] ?? draft.notation;
    const text = value === undefined ? draft.text : notation.format(value);
    if (text !== undefined) return change({ notation, text });
    target.value = draft.notation.name;
    setProblem(`The notation “${notation.name}” cannot show this value without altering it.`);
  }
  /** @param {{target: HTMLInputElement}} event */
  async function loadFile({ target }) {
    const file = target.files?.[0];
    if (!file) return;
    if (file.size > FILE_BYTES_MAX) return setProblem(`The file has ${size(file.size)}. The editor takes up to ${size(FILE_BYTES_MAX)}.`);
    await file.arrayBuffer().then(
      (buffer) => change(draftOf(fromArray(new Uint8Array(buffer))), beforeFile ?? draft),
      (error) => setProblem(`The file cannot be read: ${error.message}`),
    );
    target.value = "";
  }
  return html`
    <label class="field">
      Value
      <textarea
        rows="9"
        autocapitalize="off"
        spellcheck=${false}
        value=${draft.text}
        onInput=${(/** @type {{target: HTMLTextAreaElement}} */ event) => change({ ...draft, text: event.target.value })}
      ></textarea>
    </label>
    <div class="actions">
      <select aria-label="Notation" value=${draft.notation.name} onChange=${switchNotation}>
        ${NOTATIONS.map(({ name }) => html`<option value=${name}>${name}</option>`)}
      </select>
      <label class="button">Load a file<input type="file" class="unseen" onChange=${loadFile} /></label>
      ${beforeFile?.text && html`<button type="button" onClick=${() => change(beforeFile)}>Undo loading</button>`}
      <span class="hint">${value === undefined ? html`<strong>This is not valid ${draft.notation.name}.</strong>` : `${size(value.length)}. ${draft.notation.hint}`}</span>
    </div>
    ${problem && html`<${Notice} tone="warn">${problem}<//>`}
  `;
}
