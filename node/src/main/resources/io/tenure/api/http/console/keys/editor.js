import { size } from "../format.js";
import { html, useMemo, useState } from "../libraries.js";
import { Notice } from "../parts/basics.js";
import { Dialog } from "../parts/dialog.js";
import { fromArray, fromEscaped, toEscaped } from "./bytes.js";
import { Conflict, TtlField, millisOf, useCheckedChange } from "./changes.js";
import { NOTATIONS, draftOf } from "./notations.js";
import { KeyName } from "./value.js";

/** @typedef {import("./notations.js").Draft} Draft */

/** A text area cannot handle more. The node has its own limit, `limits.valueBytesMax`. */
const FILE_BYTES_MAX = 8 << 20;

/** Edits a key's value, or creates a key if there is no version. @param {import("./changes.js").ChangeProps} props */
export function Editor(props) {
  const { version, ttlMillis } = props;
  const { submit, conflictOf } = useCheckedChange(props);
  const [typedKey, setTypedKey] = useState(toEscaped(props.name));
  const [draft, setDraft] = useState(() => draftOf(version?.value ?? ""));
  const [seconds, setSeconds] = useState("");
  const value = useMemo(() => draft.notation.parse(draft.text), [draft]);
  const key = version ? props.name : fromEscaped(typedKey);
  const conflict = conflictOf(key);
  // A key that has expired meanwhile has no TTL left to keep, so the user must decide again.
  const keepsTtl = version && (!conflict || conflict.current);
  const ttl = keepsTtl ? { keepTtl: true } : seconds ? { ttlMillis: millisOf(seconds) } : {};

  return html`
    <${Dialog}
      title=${version ? "Edit the value" : "New key"}
      action=${conflict?.current ? "Overwrite" : keepsTtl ? "Save" : "Create"}
      isDangerous=${conflict?.current}
      isBlocked=${value === undefined}
      hasUnsavedInput=${value !== (version?.value ?? "")}
      onSubmit=${() => submit(key, { op: "set", valueBase64: btoa(value ?? ""), ...ttl })}
      onClose=${props.onClose}
    >
      ${version
        ? html`<p><${KeyName} name=${key} /></p>`
        : html`<label class="field">
            Key
            <input
              class="code"
              required
              autocapitalize="off"
              autocomplete="off"
              spellcheck=${false}
              value=${typedKey}
              onInput=${(/** @type {{target: HTMLInputElement}} */ event) => setTypedKey(event.target.value)}
            />
          </label>`}
      <${ValueField} draft=${draft} value=${value} onChange=${setDraft} />
      ${keepsTtl ? ttlMillis != null && html`<p class="hint">The key keeps its TTL.</p>` : html`<${TtlField} seconds=${seconds} onChange=${setSeconds} />`}
      ${conflict && html`<${Conflict} current=${conflict.current} isNew=${!version} />`}
    <//>
  `;
}

/** @param {{draft: Draft, value?: import("./bytes.js").Bytes, onChange: (draft: Draft) => void}} props */
function ValueField({ draft, value, onChange }) {
  const [problem, setProblem] = useState("");
  /** @param {Draft} changed */
  function change(changed) {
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
      (buffer) => change(draftOf(fromArray(new Uint8Array(buffer)))),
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
      <span class="hint">${value === undefined ? html`<strong>This is not valid ${draft.notation.name}.</strong>` : `${size(value.length)}. ${draft.notation.hint}`}</span>
    </div>
    ${problem && html`<${Notice} tone="warn">${problem}<//>`}
  `;
}
