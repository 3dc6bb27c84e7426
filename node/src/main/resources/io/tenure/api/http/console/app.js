// The entry point. It finds out who the user is, and then shows the sign-in form or the console.
import { forgetToken, get, hasStatus, hasToken, sessionEvents } from "./api.js";
import { html, render, useLayoutEffect, useRef, useState } from "./libraries.js";
import { Loaded } from "./parts/loaded.js";
import { mayLeave } from "./parts/unsaved.js";
import { usePoll } from "./poll.js";
import { Shell } from "./shell.js";
import { SignIn } from "./views/sign-in.js";

/** Rights change seldom, and the node checks them with each request anyway. */
const IDENTITY_PAUSE_MILLIS = 10_000;

/** @param {{onSignOut: () => void}} props */
function Session({ onSignOut }) {
  /** @type {import("./poll.js").Polled<Api.Identity>} */
  const identity = usePoll((signal) => get("/whoami", signal), IDENTITY_PAUSE_MILLIS);
  // The loss of a right can remove the view, so it waits until the view's dialog is closed.
  const shown = useRef(identity.data);
  if (!document.querySelector("dialog[open]")) shown.current = identity.data;
  if (shown.current) return html`<${Shell} identity=${{ ...identity, data: shown.current }} onSignOut=${hasToken() ? onSignOut : undefined} />`;
  return html`<main class="gate"><${Loaded} polled=${hasStatus(identity.error, 401) ? {} : identity} /></main>`;
}

function App() {
  const [signedOut, setSignedOut] = useState(/** @type {{message?: string} | undefined} */ (undefined));
  /** @param {string} [message] */
  function signOut(message) {
    // The address can name a key that the next user may not see. A link that was opened without a token stays.
    if (hasToken()) history.replaceState(null, "", "#/");
    forgetToken();
    setSignedOut((old) => old ?? { message });
  }
  // A layout effect runs before the first request can fail.
  useLayoutEffect(() => {
    const onUnauthorized = () => mayLeave() && signOut(hasToken() ? "Your token is no longer valid. Sign in with another one." : undefined);
    sessionEvents.addEventListener("unauthorized", onUnauthorized);
    return () => sessionEvents.removeEventListener("unauthorized", onUnauthorized);
  }, []);
  return signedOut
    ? html`<${SignIn} message=${signedOut.message} onSignedIn=${() => setSignedOut(undefined)} />`
    : html`<${Session} onSignOut=${() => signOut()} />`;
}

render(html`<${App} />`, /** @type {HTMLElement} */ (document.getElementById("app")));
