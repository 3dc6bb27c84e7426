import { UNKNOWN, duration, size } from "../format.js";
import { html, useEffect, useMemo, useRef, useState } from "../libraries.js";
import { Choice, Empty } from "../parts/basics.js";
import { Icon } from "../parts/icons.js";
import { Loaded } from "../parts/loaded.js";
import { usePoll } from "../poll.js";
import { DeleteDialog, TtlDialog } from "./changes.js";
import { Editor } from "./editor.js";
import { KeyHistory } from "./history.js";
import { RestoreDialog } from "./restore.js";
import { NO_REVISION, RELOAD_MILLIS, keyLoader } from "./store.js";
import { KeyName, Value, download } from "./value.js";

/** @typedef {import("./bytes.js").Bytes} Bytes */
/** @typedef {import("./store.js").KeyState} KeyState */

const TABS = [
  ["value", "Value"],
  ["history", "History"],
];

/** The selected key, which follows changes. @param {{name: Bytes, mayWrite: boolean, closeLink: string}} props */
export function KeyDetails({ name, mayWrite, closeLink }) {
  const [saves, setSaves] = useState(0);
  // A new loader knows no value, so the user's own change shows at once, however large it is.
  const load = useMemo(() => keyLoader(name), [name, saves]);
  const state = usePoll(load, RELOAD_MILLIS, name);
  const [tab, setTab] = useState("value");
  // A dialog keeps the state that the user saw when opening it, which is what the revision check compares.
  const [dialog, setDialog] = useState(/** @type {{Form: Function, seen: KeyState} | undefined} */ (undefined));
  const [restored, setRestored] = useState(/** @type {import("./store.js").Change | undefined} */ (undefined));
  const panel = useRef(/** @type {HTMLElement | null} */ (null));
  useEffect(() => panel.current?.focus({ preventScroll: true }), []);

  function onSaved() {
    setSaves(saves + 1);
    state.refresh();
  }
  return html`
    <section class="panel details" aria-label="Selected key" ref=${panel} tabindex="-1">
      <header>
        <h2><${KeyName} name=${name} /></h2>
        <a class="button icon" href=${closeLink} aria-label="Close"><${Icon} name="close" /></a>
      </header>
      <div class="padded stack">
        <${Choice} label="Show" choices=${TABS} value=${tab} onChange=${setTab} />
        ${tab === "history"
          ? html`<${KeyHistory} key=${saves} name=${name} onRestore=${mayWrite && setRestored} />`
          : html`<${Loaded} polled=${state}>
              ${(/** @type {KeyState} */ seen) =>
                html`<${Current} name=${name} state=${seen} onOpen=${mayWrite && ((/** @type {Function} */ Form) => setDialog({ Form, seen }))} />`}
            <//>`}
      </div>
      ${dialog && html`<${dialog.Form} name=${name} seen=${dialog.seen} onSaved=${onSaved} onClose=${() => setDialog(undefined)} />`}
      ${restored && html`<${RestoreDialog} name=${name} past=${restored} onSaved=${onSaved} onClose=${() => setRestored(undefined)} />`}
    </section>
  `;
}

/** @param {{name: Bytes, state: KeyState, onOpen: false | ((Form: Function) => void)}} props */
function Current({ name, state: { version, revision, ttlMillis, lease }, onOpen }) {
  if (!version) return html`<${Empty} icon="keys" title="This key does not exist">It was deleted, has expired, or was never written. History has its earlier values.<//>`;
  return html`
    <dl class="figures">
      <div><dt>Revision</dt><dd>${version.revision === NO_REVISION ? UNKNOWN : version.revision}</dd></div>
      <div><dt>Size</dt><dd>${size(version.value.length)}</dd></div>
      <div><dt>TTL</dt><dd>${ttlMillis == null ? "None" : duration(ttlMillis)}</dd></div>
      ${lease && html`<div><dt>etcd lease</dt><dd>${lease}</dd></div>`}
    </dl>
    <${Value} value=${version.value} />
    ${version.revision < revision && html`<p class="hint">Revision ${revision} is newer. A large value is reloaded less often.</p>`}
    <div class="actions">
      ${onOpen && html`<button onClick=${() => onOpen(Editor)}>Edit</button><button onClick=${() => onOpen(TtlDialog)}>Change TTL</button>`}
      <button onClick=${() => download(name, version.value)}>Download</button>
      ${onOpen && html`<button class="destructive" onClick=${() => onOpen(DeleteDialog)}>Delete</button>`}
    </div>
  `;
}
