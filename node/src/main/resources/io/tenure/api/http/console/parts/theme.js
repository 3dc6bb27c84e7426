// The page follows the system's light or dark theme, until the user chooses the other one.
import { html } from "../libraries.js";
import { Icon } from "./icons.js";

const THEME_ITEM = "tenure.theme";
const systemIsDark = matchMedia("(prefers-color-scheme: dark)");

/** Fires "change" after the colors have changed. */
export const themeEvents = new EventTarget();

const systemTheme = () => (systemIsDark.matches ? "dark" : "light");
const currentTheme = () => localStorage.getItem(THEME_ITEM) ?? systemTheme();

function applyTheme() {
  document.documentElement.dataset.theme = currentTheme();
  themeEvents.dispatchEvent(new Event("change"));
}

function switchTheme() {
  const other = currentTheme() === "dark" ? "light" : "dark";
  if (other === systemTheme()) localStorage.removeItem(THEME_ITEM);
  else localStorage.setItem(THEME_ITEM, other);
  applyTheme();
}

export function ThemeButton() {
  const label = "Switch between light and dark";
  return html`<button class="icon" title=${label} aria-label=${label} onClick=${switchTheme}><${Icon} name="theme" /></button>`;
}

systemIsDark.addEventListener("change", applyTheme);
applyTheme();
