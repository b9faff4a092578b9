// @ts-check
// Saves a form as a draft a moment after each change, and hands that draft to a colleague.
import { go, post, request } from "./page.js";
import { t } from "./text.js";

const unsaved = ["password", "file", "confirm", "consent", "order", "next"];

/**
 * autosave starts saving a form, one request at a time. Nothing is saved while the form is inert.
 * @param {HTMLFormElement} form
 * @param {(address: string) => void} onSaved gets the draft's URL
 */
export function autosave(form, onSaved) {
  const status = /** @type {HTMLElement} */ (document.getElementById("saved"));
  let stored = "", soon = 0, queue = Promise.resolve("");

  function content() {
    const data = new FormData(form);
    unsaved.forEach(name => data.delete(name));
    if (!data.get("marks")) data.delete("basis"); // choosing a tool is no change
    return data;
  }

  /** send resolves to an error message, or "". */
  async function send({ always = false, keepalive = false }) {
    const body = content(), state = JSON.stringify([...body]);
    if (!body.has("draft") || form.inert || state === stored && !always) return "";
    stored = ""; // unknown until the response, so a return to the previous state is saved too
    const response = await request("/draft", { method: "POST", body, keepalive }).catch(() => null);
    const failure = response?.ok ? "" : t("Draft not saved.") + " " + (await response?.text().catch(() => "") ?? "");
    if (!failure) {
      stored = state;
      onSaved(response?.headers.get("Location") ?? "");
    } else if (!response || response.status >= 500) changed(10000);
    status.textContent = failure || t("Draft saved");
    status.classList.toggle("error", !!failure);
    return failure;
  }

  const enqueue = (always = false) => queue = queue.then(() => send({ always }));
  function changed(delay = 600) {
    clearTimeout(soon);
    soon = setTimeout(enqueue, delay);
  }
  addEventListener("pagehide", () => send({ keepalive: true }));

  /** save stores the draft now, even if it is unchanged. It rejects if that fails. */
  async function save() {
    const failure = await enqueue(true);
    if (failure) throw new Error(failure);
  }
  offerHandover(form, save);
  return { changed, save, idle: () => queue, unchanged() { stored = JSON.stringify([...content()]); } };
}

/**
 * offerHandover runs the dialog "Hand to a colleague".
 * @param {HTMLFormElement} form
 * @param {() => Promise<void>} save
 */
function offerHandover(form, save) {
  const dialog = /** @type {HTMLFormElement} */ (document.querySelector("#hand-over form"));
  async function suggest() {
    const words = dialog.colleague.value, query = new URLSearchParams({ words, original: form.original.value });
    const names = await request("/colleagues?" + query).then(response => response.json()).catch(() => ({})); // any account name can be typed
    if (words === dialog.colleague.value) dialog.querySelector("datalist")?.replaceChildren(...Object.entries(names).map(([account, name]) => new Option(name, account)));
  }
  dialog.addEventListener("focusin", suggest, { once: true });
  dialog.colleague.addEventListener("input", suggest);
  dialog.addEventListener("submit", async e => {
    e.preventDefault();
    if (dialog.ariaBusy) return;
    dialog.ariaBusy = "true";
    try {
      if (form.querySelector(".files :is([aria-busy], .error)")) throw new Error(t("Wait until all files are uploaded, and remove those that failed."));
      await save();
      const fields = new FormData(dialog);
      fields.set("draft", form.draft.value);
      if (dialog.colleague.value === dialog.colleague.defaultValue) fields.set("colleague", dialog.colleague.dataset.account); // full names are not unique
      await post("/drafts/hand", fields);
      form.inert = true;
      go(form.next?.value ?? "/drafts");
    } catch (error) {
      dialog.querySelector(".error")?.replaceChildren(/** @type {Error} */ (error).message);
      dialog.ariaBusy = null;
    }
  });
}
