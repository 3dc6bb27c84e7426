import { identify, keepToken } from "../api.js";
import { sentence } from "../format.js";
import { html, useEffect, useRef, useState } from "../libraries.js";
import { Notice } from "../parts/basics.js";

/** @param {{message?: string, onSignedIn: () => void}} props */
export function SignIn({ message, onSignedIn }) {
  const input = useRef(/** @type {HTMLInputElement | null} */ (null));
  const [problem, setProblem] = useState(message);
  const [isBusy, setBusy] = useState(false);
  useEffect(() => {
    document.title = "Sign in · Tenure";
    input.current?.focus();
  }, []);

  /** @param {Event} event */
  async function submit(event) {
    event.preventDefault();
    const token = input.current?.value.trim() ?? "";
    if (!/^[!-~]+$/.test(token)) {
      setProblem("This is not a token. A token is one word of ASCII characters.");
      return;
    }
    setBusy(true);
    try {
      await identify(token);
      keepToken(token);
      onSignedIn();
    } catch (error) {
      setProblem(sentence(/** @type {Error} */ (error).message));
      setBusy(false);
    }
  }

  const secureAddress = location.href.replace(/^http:/, "https:");
  return html`
    <main class="gate">
      <form class="panel stack" onSubmit=${submit}>
        <img src="logo.svg" alt="" width="40" height="40" />
        <h1>Sign in to Tenure</h1>
        ${location.protocol === "https:"
          ? html`
              <label class="field">
                Token
                <input ref=${input} type="password" autocomplete="off" spellcheck=${false} required />
              </label>
              ${problem && html`<${Notice} tone="bad">${problem}<//>`}
              <button class="primary" aria-busy=${isBusy}>Sign in</button>
              <p class="hint">This tab keeps the token until you sign out or close it. An administrator creates tokens with <code>kv user add</code>.</p>
            `
          : html`<p>This cluster is secured, and a token must not be sent without TLS. Continue at <a href=${secureAddress}>https://${location.host}</a>.</p>`}
      </form>
    </main>
  `;
}
