// @ts-check
// Saves a form as a draft a moment after each change, and hands that draft to a colleague.
import { leaveWithUndo } from "./dialogs.js";
import { request } from "./page.js";
import { t } from "./text.js";

const versionFields = ["version", "window", "base", "seen"]; // see draft_merge.go and outdated.go
const unsaved = ["password", "file", "confirm", "consent", "order", "next", ...versionFields];

/**
 * autosave starts saving a form, one request at a time. Nothing is saved while the form is inert.
 * If another window has changed the draft, the server merges the changes, and the page catches up.
 * @param {HTMLFormElement} form
 * @param {(address: string) => void} onSaved gets the draft's URL
 */
export function autosave(form, onSaved) {
  const status = /** @type {HTMLElement} */ (document.getElementById("saved"));
  let stored = "", soon = 0, behind = false, queue = Promise.resolve("");

  function content() {
    const data = new FormData(form);
    unsaved.forEach(name => data.delete(name));
    if (!data.get("marks")) data.delete("basis"); // choosing a tool is no change
    return data;
  }

  const snapshot = () => JSON.stringify([...content()]);

  /** catchUp shows the merged draft, unless that would lose input. */
  function catchUp() {
    if (snapshot() !== stored || form.querySelector(".files [aria-busy]")) return;
    const address = new URL(location.href);
    address.searchParams.set("merged", "1");
    history.replaceState(null, "", address);
    form.inert = true;
    location.reload();
  }

  /** send resolves to an error message, or "". */
  async function send({ always = false, keepalive = false }) {
    const body = content(), state = snapshot();
    if (!body.has("draft") || form.inert || state === stored && !always) return "";
    stored = ""; // unknown until the response, so a return to the previous state is saved too
    versionFields.forEach(name => body.set(name, form[name].value));
    const response = await request("/draft", { method: "POST", body, keepalive }).catch(() => null);
    const failure = response?.ok ? "" : t("Draft not saved.") + " " + (await response?.text().catch(() => "") ?? "");
    if (!failure) {
      form.base.value = stored = state;
      behind = !!response?.headers.has("X-Draft-Merged");
      onSaved(response?.headers.get("Location") ?? "");
      if (behind && !keepalive && !document.querySelector("textarea:focus, input:read-write:focus, dialog[open]")) catchUp();
    } else if (!response || response.status >= 500) changed(10000);
    status.textContent = failure || (behind ? t("This draft was changed in another window.") : t("Draft saved"));
    status.classList.toggle("error", !!failure || behind);
    return failure;
  }

  const enqueue = (always = false) => queue = queue.then(() => send({ always }));
  function changed(delay = 600) {
    clearTimeout(soon);
    soon = setTimeout(enqueue, delay);
  }
  addEventListener("pagehide", () => send({ keepalive: true }));

  // Input that roam.js restores belongs to the version on which it was typed.
  form.addEventListener("leave", e => { /** @type {CustomEvent} */ (e).detail.versions = versionFields.map(name => form[name].value); });
  form.addEventListener("come", e => versionFields.forEach((name, i) => { form[name].value = /** @type {CustomEvent} */ (e).detail.versions?.[i] ?? form[name].value; }));

  /** save stores the draft now, even if it is unchanged. It rejects if that fails, or if the page was behind. */
  async function save() {
    const failure = await enqueue(true);
    if (failure) throw new Error(failure);
    if (!behind) return;
    catchUp();
    throw new Error(t("This draft was changed in another window."));
  }
  offerHandover(form, save);
  return { changed, save, idle: () => queue, unchanged() { stored = snapshot(); form.base.value ||= stored; } };
}

/**
 * offerHandover makes the dialog "Send to" hand over the draft; see dialogs.js.
 * @param {HTMLFormElement} form
 * @param {() => Promise<void>} save
 */
function offerHandover(form, save) {
  const dialog = /** @type {HTMLFormElement} */ (document.querySelector("#forward form"));
  dialog.who.dataset.find = "/colleagues?" + new URLSearchParams({ original: form.original.value, offers: "1" });
  dialog.prepare = async (/** @type {FormData} */ fields) => {
    if (form.querySelector(".files :is([aria-busy], .error)")) throw new Error(t("Wait until all files are uploaded, and remove those that failed."));
    await save();
    for (const name of ["draft", "seen"]) fields.set(name, form[name].value);
    if (dialog.who.value === dialog.who.defaultValue) fields.set("colleague", dialog.who.dataset.account); // full names are not unique
  };
  dialog.addEventListener("sent", e => {
    e.stopPropagation();
    form.inert = true;
    leaveWithUndo(form.next?.value ?? "/drafts", /** @type {CustomEvent} */ (e).detail.text, "/drafts/recall", { draft: form.draft.value, undo: 1 });
  });
}
