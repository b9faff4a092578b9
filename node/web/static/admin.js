// @ts-check
// Conveniences of the administration pages: copying a command, a notice while a test runs, and the demo's controls.
import { post, say } from "./page.js";
import { t } from "./text.js";

/** @type {HTMLButtonElement | null} */
const copy = document.querySelector("[data-copy]");
if (copy && navigator.clipboard) {
  const text = document.getElementById(copy.dataset.copy ?? "")?.textContent ?? "";
  copy.hidden = false;
  copy.onclick = () => navigator.clipboard.writeText(text).then(() => say(t("Copied.")), error => say(error.message));
}

addEventListener("submit", event => {
  if (event.submitter?.matches("[value=test], [value=trust]")) say(t("Testing. This can take up to a minute."), undefined, 120000);
});

addEventListener("submit", event => {
  const form = event.target, button = event.submitter;
  if (!(form instanceof HTMLFormElement) || !form.matches(".demo form") || !button) return;
  event.preventDefault();
  button.ariaDisabled = "true";
  /** @type {HTMLElement} */ (form.closest("li")).focus(); // a form with the focus is not updated
  post(form.action, new FormData(form, button)).catch(error => say(error.message));
});
