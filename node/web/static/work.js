// @ts-check
// Keeps the open fax up to date, and tracks the version of it that the user has seen; see outdated.go.
// The pane has that version in data-seen, and the one that it displays in data-shown.
import { all, one, swap } from "./page.js";
import { t } from "./text.js";

const readingTime = 2000; // ms for which a change must be in sight

// Updated parts of the pane have newer hidden fields.
document.addEventListener("formdata", ({ target, formData }) => {
  const seen = one("#pane")?.dataset.seen;
  if (seen && formData.has("seen") && /** @type {Element} */ (target).closest("#pane")) formData.set("seen", seen);
});

const isRead = (/** @type {HTMLElement} */ { dataset }) => dataset.seen === (dataset.shown ?? dataset.seen);
const hasInput = () => !!(one("#comment")?.value || one("dialog[open], .filling"));

/**
 * inSight reports whether an element is neither covered nor scrolled away.
 * @param {Element} element
 */
function inSight(element) {
  const { x, y, width, height } = element.getBoundingClientRect();
  return element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
}

let watch = 0;

/**
 * renewWhenRead accepts the displayed version once the user has had the time to read its new entries.
 * @param {HTMLElement} pane
 */
function renewWhenRead(pane) {
  let since = performance.now();
  clearInterval(watch);
  watch = setInterval(() => {
    if (document.hidden || hasInput() || !all("#work, #work .unseen").every(inSight)) since = performance.now();
    if (performance.now() - since >= readingTime) pane.dataset.seen = pane.dataset.shown;
    if (!pane.isConnected || isRead(pane)) clearInterval(watch);
  }, 200);
}

/**
 * swapPart is like swap, but also updates a part in which only a button has the focus.
 * @param {Element | null} now
 * @param {Element | null} next
 */
function swapPart(now, next) {
  if (!now || !next || one("dialog[open], .drop[open]", now)) return;
  const focused = /** @type {HTMLElement} */ (document.activeElement);
  if (!now.contains(focused) || now.textContent === next.textContent) return swap(now, next);
  now.replaceChildren(...next.childNodes);
  all(focused.tagName, now).find(e => e.isEqualNode(focused))?.focus({ preventScroll: true });
}

/**
 * updateTimeline marks the entries that colleagues have added or changed, and reports whether there are any.
 * @param {HTMLElement} pane
 * @param {HTMLElement} next
 */
function updateTimeline(pane, next) {
  const now = one("#work", pane), fresh = one("#work", next), fold = one("details", fresh);
  if (now.textContent === fresh.textContent) return false;
  const before = all("li", now), pending = !isRead(pane);
  all("li", fresh).forEach((li, i) => {
    const unseen = li.textContent !== before[i]?.textContent || pending && before[i].matches(".unseen");
    li.classList.toggle("unseen", unseen && !li.matches(".own"));
  });
  if (fold) fold.open = !!(one("details[open]", now) || one(".unseen", fold));
  swapPart(now, fresh);
  now.scrollTop = now.scrollHeight;
  return !!one(".unseen", now);
}

/**
 * updatePane gives the pane the content of next. It returns false if the caller must replace the pane instead.
 * @param {HTMLElement} pane
 * @param {HTMLElement} next
 */
export function updatePane(pane, next) {
  const marking = !!one(".filling");
  if (pane.className !== next.className || !marking && all(".sheet", pane).length !== all(".sheet", next).length) return hasInput();
  if (!one("#work", next)) return true;
  if (updateTimeline(pane, next)) renewWhenRead(pane);
  else if (isRead(pane)) pane.dataset.seen = next.dataset.seen; // only the user has acted
  pane.dataset.shown = next.dataset.seen;
  for (const img of all("img.broken", pane)) img.setAttribute("src", img.getAttribute("src")); // its server may be back
  const parts = marking ? [".summary", "#reply-task"] : [".pane-title", ".actions", ".notes", ".details"];
  if (!one("#comment").value || isRead(pane)) parts.push(".comment-buttons"); // an answer must not become a note
  if (one(".holder-choices", pane)?.textContent !== one(".holder-choices", next)?.textContent) parts.push(".holder-choices");
  for (const part of parts) swapPart(one(part, pane), one(part, next));
  return true;
}

/**
 * ask shows the form of a confirmation page as a dialog. It resolves to its fields, or to null after Cancel.
 * @param {Document} page
 * @returns {Promise<FormData | null>}
 */
function ask(page) {
  const form = one("#question", page), title = one("h1", page).textContent;
  const dialog = Object.assign(document.createElement("dialog"), { ariaLabel: title });
  const cancel = Object.assign(document.createElement("button"), { className: "button quiet", textContent: t("Cancel"), autofocus: true });
  Object.assign(form, { method: "dialog", className: "" }).prepend(Object.assign(document.createElement("h2"), { textContent: title }));
  form.removeAttribute("action");
  one(".tools a", form).replaceWith(cancel);
  one(".main", form).value = "yes";
  document.dispatchEvent(new Event("refused")); // keys that were typed ahead are no answer
  document.body.appendChild(dialog).append(form);
  dialog.showModal();
  return new Promise(resolve => dialog.addEventListener("close", () => {
    resolve(dialog.returnValue ? new FormData(form) : null);
    dialog.remove();
  }));
}

/**
 * confirmedFields asks the server's question, and returns the fields to post again. It throws after Cancel.
 * @param {Error} error
 */
export async function confirmedFields(error) {
  const page = new DOMParser().parseFromString(error.message, "text/html");
  if (!one("#question", page)) throw error;
  const answer = await ask(page), pane = one("#pane");
  if (!answer) throw new Error(t("Nothing was changed."), { cause: 409 });
  if (pane && pane.dataset.shown === answer.get("seen")) pane.dataset.seen = pane.dataset.shown;
  return answer;
}
