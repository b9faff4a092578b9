// @ts-check
// The text and bar codes of the viewer's fax. They are loaded on request, because that is recorded as a view.
import { load, say } from "./page.js";
import { t } from "./text.js";

/**
 * showText loads the text into the viewer's fold.
 * @param {HTMLDetailsElement} fold
 */
export async function showText(fold) {
  const page = await load(`/fax/${fold.closest("article")?.dataset.fax}/text`);
  fold.lastElementChild?.replaceWith(page.getElementById("fax-text") ?? "");
  fold.scrollIntoView();
}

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
}, true);
