// @ts-check
// Saves a form as a draft a moment after each change, and hands that draft to a colleague.
import { keepInput } from "./kept-input.js";
import { go, post, request, writes } from "./page.js";
import { t } from "./text.js";

const versionFields = ["version", "window", "base"]; // see draft_merge.go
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

/** addComment submits a comment that is still in its field, where the colleague would not see it. */
async function addComment() {
  const field = /** @type {HTMLInputElement | null} */ (document.querySelector(".comments #comment"));
  if (!field?.value.trim()) return;
  field.form?.requestSubmit();
  await writes.settled;
  if (field.value) throw new Error(t("The comment “%s” was not saved. %s", field.value, "")); // triage.js has put it back
}

/**
 * offerHandover runs the dialog "Hand to a colleague".
 * @param {HTMLFormElement} form
 * @param {() => Promise<void>} save
 */
function offerHandover(form, save) {
  const dialog = /** @type {HTMLFormElement} */ (document.querySelector("#hand-over form"));
  dialog.colleague.dataset.find = "/colleagues?" + new URLSearchParams({ original: form.original.value, offers: "1" });
  dialog.addEventListener("submit", async e => {
    e.preventDefault();
    if (dialog.ariaBusy) return;
    dialog.ariaBusy = "true";
    try {
      if (form.querySelector(".files :is([aria-busy], .error)")) throw new Error(t("Wait until all files are uploaded, and remove those that failed."));
      await addComment();
      await save();
      const fields = new FormData(dialog);
      fields.set("draft", form.draft.value);
      if (dialog.colleague.value === dialog.colleague.defaultValue) fields.set("colleague", dialog.colleague.dataset.account); // full names are not unique
      keepInput({ ...await post("/drafts/hand", fields), draft: form.draft.value, address: location.href }, "handed"); // see dialogs.js
      form.inert = true;
      go(form.next?.value ?? "/drafts");
    } catch (error) {
      dialog.querySelector(".error")?.replaceChildren(/** @type {Error} */ (error).message);
      dialog.ariaBusy = null;
    }
  });
}
