import { capitalized } from "../format.js";
import { html } from "../libraries.js";
import { Badge } from "./basics.js";

/** @param {{member: Api.Member}} props */
export function Role({ member }) {
  if (!member.reachable) return html`<${Badge} tone="bad">Unreachable<//>`;
  if (member.role === "leader") return html`<${Badge} tone="accent">Leader<//>`;
  if (member.membership === "learner") return html`<${Badge}>Learner<//>`;
  return html`<${Badge} tone=${member.role === "candidate" ? "warn" : "plain"}>${capitalized(member.role ?? "unknown")}<//>`;
}
