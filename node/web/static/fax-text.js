// @ts-check
// The text and bar codes of the viewer's fax. They are loaded on request, because that is recorded as a view.
import { load, say } from "./page.js";
import { t } from "./text.js";

document.addEventListener("toggle", async ({ target: fold }) => {
  if (!(fold instanceof HTMLDetailsElement) || !fold.matches(".fax-text[open]")) return;
  try {
    const page = await load(`/fax/${fold.closest("article")?.dataset.fax}/text`);
    fold.lastElementChild?.replaceWith(page.getElementById("fax-text") ?? "");
    fold.scrollIntoView();
  } catch (error) {
    fold.open = false;
    say(/** @type {Error} */ (error).message);
  }
}, true);

/**
 * copy selects an element's text and copies it. Unlike navigator.clipboard, this works over plain HTTP.
 * @param {Element} element
 */
function copy(element) {
  getSelection()?.selectAllChildren(element);
  if (document.execCommand("copy")) say(t("Copied."));
}

document.addEventListener("click", event => {
  const target = /** @type {Element} */ (event.target), value = target.closest(".copyable button")?.nextElementSibling;
  if (value) copy(value);
  const fold = target.closest("[data-text]") && document.querySelector(".fax-text");
  if (!fold) return;
  event.preventDefault();
  fold.toggleAttribute("open", true);
  fold.querySelector("summary")?.focus();
}, true);
