// @ts-check
// The picker suggests colleagues, departments and address book entries. It replaces the browser's own
// list for every field with a datalist, because Firefox matches only labels and WebKit only values.
//
// With data-find, the datalist is filled from that URL, and the field gets the event "offered".
// With data-several, the last item of a comma-separated list is completed. A choice fires "picked".
import { request } from "./page.js";

/**
 * An offer without a value empties the field; the listener of "picked" shows it elsewhere. One that is
 * typed is a meaning of the text as it stands, and is not listed.
 * @typedef {{ name: string, value?: string, number?: string, where?: string, typed?: boolean }} Offer
 */

const maxShown = 50, typingPause = 120;
const list = Object.assign(document.createElement("ul"), { id: "offers", className: "offers", role: "listbox", hidden: true });
let field = document.createElement("input"), shown = /** @type {Offer[]} */ ([]), active = -1, lookup = 0;

const fold = (/** @type {string} */ text) => text.trim().normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();
const signal = (/** @type {string} */ type, /** @type {unknown} */ detail) => field.dispatchEvent(new CustomEvent(type, { bubbles: true, detail }));
const datalist = () => /** @type {HTMLDataListElement} */ (document.getElementById(field.dataset.list ?? ""));
export const isName = (/** @type {string} */ text) => /\p{L}/u.test(text);

/** @param {Offer[]} offers */
function show(offers, index = -1) {
  [shown, active] = [offers, index];
  list.hidden = !offers.length;
  list.replaceChildren(...offers.map((offer, i) => {
    const item = Object.assign(document.createElement("li"), { id: `offer${i}`, role: "option", ariaSelected: String(i === index), onclick: () => pick(offer) });
    item.append(...[offer.name, offer.number, offer.where].map(textContent => Object.assign(document.createElement("span"), { textContent })));
    return item;
  }));
  field.ariaExpanded = String(!list.hidden);
  field.setAttribute("aria-activedescendant", list.children[index]?.id ?? "");
  list.children[index]?.scrollIntoView({ block: "nearest" });
}

/** dismiss drops the suggestions, and those that are still being fetched. */
export function dismiss() {
  clearTimeout(lookup);
  lookup = 0;
  show([]);
}

/** @param {Offer} offer */
function pick(offer) {
  dismiss();
  field.value = offer.value ?? "";
  signal("picked", offer);
}

/**
 * obvious returns the index of the offer that Enter takes without an arrow key, or -1: the only one with
 * the typed name, or else the only one. A number is never completed to a longer one.
 * @param {Offer[]} offers
 */
function obvious(offers) {
  const exact = offers.filter(o => fold(o.name) === fold(field.value)), fitting = exact.length || !isName(field.value) ? exact : offers;
  return fitting.length === 1 ? offers.indexOf(fitting[0]) : -1;
}

/** @param {Offer[]} offers */
function present(offers) {
  const complete = (/** @type {Offer} */ o) => o.typed || o.value?.toLowerCase() === field.value.trim().toLowerCase();
  if (field !== document.activeElement || offers.every(complete)) return;
  show(offers.filter(o => !o.typed), field.dataset.find && !offers.some(complete) ? obvious(offers) : -1);
}

function matchOptions() {
  const head = "several" in field.dataset && field.value.match(/^.*[,;]\s*/)?.[0] || "", words = fold(field.value.slice(head.length));
  const options = [...datalist().options].filter(o => fold(`${o.label} ${o.value}`).includes(words));
  return options.slice(0, maxShown).map(o => ({ name: o.label || o.value, value: head + o.value, where: o.label && o.value }));
}

function suggest() {
  dismiss();
  if (!field.dataset.find) return present(matchOptions());
  const url = new URL(field.dataset.find, location.href), words = field.value;
  url.searchParams.set("words", words);
  const mine = lookup = setTimeout(async () => {
    /** @type {Offer[]} */
    const offers = await request(url).then(response => response.json()).catch(() => []); // the server also interprets typed text
    if (mine !== lookup || words !== field.value || !field.isConnected) return;
    datalist().replaceChildren(...offers.filter(o => !o.typed).map(offer => Object.assign(new Option(offer.name, offer.value), { offer })));
    present(offers);
    signal("offered", offers);
  }, typingPause);
}

/**
 * attach moves the picker to target, and reports whether that is a field with suggestions.
 * @param {EventTarget | null} target
 */
function attach(target) {
  if (!(target instanceof HTMLInputElement) || !target.matches(".field :is([list], [data-list]):read-write")) return false;
  if (target === field) return true;
  dismiss();
  field = Object.assign(target, { role: "combobox", ariaAutoComplete: "list", ariaExpanded: "false" });
  field.dataset.list ??= field.list?.id;
  field.removeAttribute("list");
  field.setAttribute("aria-controls", list.id);
  list.ariaLabel = field.labels?.[0]?.textContent ?? null;
  field.after(list);
  return true;
}

attach(document.activeElement);
document.addEventListener("focusin", e => attach(e.target));
document.addEventListener("focusout", e => { if (e.target === field) show([]); });
for (const type of ["input", "click"]) document.addEventListener(type, e => { if (attach(e.target)) suggest(); });
list.addEventListener("mousedown", e => e.preventDefault()); // the field keeps the focus

document.addEventListener("keydown", e => {
  if (e.target !== field || e.isComposing) return;
  if (e.key === "ArrowDown" && list.hidden) suggest();
  else if (list.hidden) return;
  else if (e.key === "ArrowDown") show(shown, (active + 1) % shown.length);
  else if (e.key === "ArrowUp") show(shown, (active > 0 ? active : shown.length) - 1);
  else if (e.key === "Escape") dismiss();
  else if (e.key === "Enter" && active >= 0) pick(shown[active]);
  else return;
  e.preventDefault();
  e.stopPropagation();
}, true);
