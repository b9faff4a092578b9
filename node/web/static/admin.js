// @ts-check
// Conveniences of the administration pages: copying a command, reading a certificate file, a notice while a test runs, and the demo's controls.
import { post, say } from "./page.js";
import { t } from "./text.js";

/** @type {HTMLButtonElement | null} */
const copy = document.querySelector("[data-copy]");
if (copy && navigator.clipboard) {
  const text = document.getElementById(copy.dataset.copy ?? "")?.textContent ?? "";
  copy.hidden = false;
  copy.onclick = () => navigator.clipboard.writeText(text).then(() => say(t("Copied.")), error => say(error.message));
}

for (const chooser of document.querySelectorAll("input")) {
  const field = document.getElementById(chooser.dataset.certificate ?? "");
  if (!(field instanceof HTMLTextAreaElement)) continue;
  chooser.parentElement?.removeAttribute("hidden");
  chooser.onchange = async () => {
    for (const file of chooser.files ?? []) field.value = `${field.value}\n${await certificatesIn(file)}`.trim();
    field.dispatchEvent(new Event("input", { bubbles: true }));
  };
}

/**
 * Returns a file as PEM text, which the server validates. Anything but PEM is taken for DER.
 * @param {File} file
 */
async function certificatesIn(file) {
  const text = await file.text();
  if (text.includes("-----BEGIN ")) return text;
  const bytes = Array.from(new Uint8Array(await file.arrayBuffer()), byte => String.fromCharCode(byte));
  return `-----BEGIN CERTIFICATE-----\n${btoa(bytes.join(""))}\n-----END CERTIFICATE-----`;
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
