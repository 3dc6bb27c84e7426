import { isOutcomeUnknown } from "../api.js";
import { sentence } from "../format.js";
import { html, useLayoutEffect, useRef, useState } from "../libraries.js";
import { Notice } from "./basics.js";
import { useLeaveGuard } from "./unsaved.js";

/**
 * A modal form that makes one change. It closes when the change has succeeded, and otherwise shows why it has not.
 * @param {object} props
 * @param {string} props.title
 * @param {string} props.action the label of the button that makes the change
 * @param {boolean} [props.isDangerous]
 * @param {boolean} [props.isBlocked] disables that button
 * @param {boolean} [props.hasUnsavedInput] makes Cancel the only way to close the dialog without saving
 * @param {() => Promise<boolean>} props.onSubmit returns whether the dialog is finished
 * @param {() => void} props.onClose
 * @param {import("../libraries.js").Children} props.children
 */
export function Dialog({ title, action, isDangerous, isBlocked, hasUnsavedInput, onSubmit, onClose, children }) {
  const dialog = useRef(/** @type {HTMLDialogElement | null} */ (null));
  const [isBusy, setBusy] = useState(false);
  const [error, setError] = useState(/** @type {Error | undefined} */ (undefined));
  const hasTriedToLeave = useLeaveGuard(isBusy || Boolean(hasUnsavedInput));
  useLayoutEffect(() => dialog.current?.showModal(), []);

  /** @param {Event} event */
  async function submit(event) {
    event.preventDefault();
    if (isBusy || isBlocked) return;
    // The fields are disabled meanwhile, because what is typed now would not be saved. They cannot keep the focus.
    dialog.current?.focus();
    setBusy(true);
    setError(undefined);
    try {
      if (await onSubmit()) dialog.current?.close();
    } catch (thrown) {
      setError(/** @type {Error} */ (thrown));
    }
    setBusy(false);
  }

  /** @param {KeyboardEvent} event */
  function onKeyDown(event) {
    if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) dialog.current?.querySelector("form")?.requestSubmit();
  }

  return html`
    <dialog ref=${dialog} tabindex="-1" aria-label=${title} onClose=${onClose} onKeyDown=${onKeyDown}>
      <form class="stack" onSubmit=${submit}>
        <h2>${title}</h2>
        <fieldset class="stack" disabled=${isBusy}>${children}</fieldset>
        ${error && html`<${Failure} error=${error} />`}
        ${hasTriedToLeave && hasUnsavedInput && html`<p class="hint" role="status">Your changes are not saved. Choose Cancel to discard them.</p>`}
        <footer>
          <button type="button" disabled=${isBusy} onClick=${() => dialog.current?.close()}>Cancel</button>
          <button class=${isDangerous ? "danger" : "primary"} disabled=${isBlocked} aria-busy=${isBusy}>${action}</button>
        </footer>
      </form>
    </dialog>
  `;
}

/** @param {{error: Error}} props */
function Failure({ error }) {
  const reason = sentence(error.message.replace(/^(not done|outcome unknown): /, ""));
  return isOutcomeUnknown(error)
    ? html`<${Notice} tone="warn" title="The outcome is unknown.">${reason} The change may have been made, so check before you repeat it.<//>`
    : html`<${Notice} tone="bad" title="Nothing was changed.">${reason}<//>`;
}
