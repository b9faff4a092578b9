// @ts-check
// Conveniences of the administration pages: copying a command, and a notice while a test runs.
import { say } from "./page.js";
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
