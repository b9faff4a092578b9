// @ts-check
// The screen that splits and files a fax. The server lays out the parts and suggests their values; see filing_form.go.
import { asking, leaveWithUndo } from "./dialogs.js";
import { discardInput, keepInput, keptInput } from "./kept-input.js";
import { all, load, one, post, setAddress } from "./page.js";
import { t } from "./text.js";

const readingTime = 400; // ms for which a value must have been in view
const pollInterval = 2000; // ms, while the server reads the pages
const form = one("#filing"), large = one("#large-pages"), failure = one("footer .error");
const inputs = (where = form) => all(".field :is(input, select)", where);
const definesParts = (/** @type {string} */ name) => /^(page|omit|to-\d+|only|then|in)$/.test(name);

// An input gets the class "seen" when the user has edited it, or has had the time to read it.
const timers = new WeakMap();
const sight = new IntersectionObserver(entries => {
  for (const { target, intersectionRatio } of entries) {
    clearTimeout(timers.get(target));
    if (intersectionRatio >= .9) timers.set(target, setTimeout(() => target.classList.add("seen"), readingTime));
  }
}, { threshold: .9 });

/** @param {HTMLElement} input */
function reveal(input) {
  const part = input.closest("fieldset");
  if (!part?.matches(":focus-within")) one(`[data-part="${part?.id}"]`)?.scrollIntoView({ block: "nearest" });
  part?.scrollIntoView({ block: "nearest" });
  input.focus();
  if (input instanceof HTMLInputElement) input.select();
}

// A suggestion that the user has overwritten is not filled in again, after a reload or for other pages.
const kept = keptInput("overwritten"), overwritten = new Set(kept?.fax === form.dataset.fax ? kept.values : []);
const initialValue = (/** @type {HTMLInputElement} */ input) => input.defaultValue ?? one("[selected]", input)?.value;

/** @param {HTMLElement} where */
function clearOverwritten(where) {
  for (const input of inputs(where).filter(input => input.value && overwritten.has(input.value))) {
    input.value = "";
    input.nextElementSibling?.replaceChildren(t("You had corrected this value. Enter it again."));
  }
}
clearOverwritten(form);

// Parts are kept by their key, so that their input returns when a cut is taken back.
const parts = new Map(all("fieldset").map(part => [part.id, part]));

/**
 * updatePart returns the element for a part from the server. A known part keeps its values.
 * @param {HTMLElement} fresh
 */
function updatePart(fresh) {
  const part = parts.get(fresh.id), names = (/** @type {HTMLElement} */ e) => inputs(e).map(input => input.name).join();
  if (!part || names(part) !== names(fresh)) {
    parts.set(fresh.id, fresh);
    clearOverwritten(fresh);
    return fresh;
  }
  const destination = one(":scope > select", part), suggestions = all(".suggestions", fresh);
  if (destination) destination.value = one(":scope > select", fresh)?.value;
  all(".suggestions", part).forEach((list, i) => { if (!list.isEqualNode(suggestions[i])) list.replaceWith(suggestions[i]); });
  return part;
}

/** @param {Document} page */
function show(page) {
  const next = all("#parts fieldset", page).map(updatePart), list = one("#parts");
  const focused = one("#parts :focus"), sheets = all("#sheets li");
  all("fieldset", list).filter(part => !next.includes(part)).forEach(part => part.remove());
  next.forEach((part, i) => { if (list.children[i] !== part) list.insertBefore(part, list.children[i] ?? null); });
  all("#sheets li", page).forEach((sheet, i) => {
    sheets[i].dataset.part = sheet.dataset.part;
    one(".values", sheets[i]).replaceWith(one(".values", sheet));
  });
  for (const selector of ["footer .main", "footer .hint"]) one(selector).replaceChildren(...one(selector, page).childNodes);
  if (focused && !focused.isConnected) form.elements[focused.name]?.focus();
  inputs().forEach(input => sight.observe(input));
}

let arranged = Promise.resolve();

// arrange fetches the parts. The URL defines them too, so that they survive a reload or a move to another server.
function arrange() {
  const fields = [...new FormData(form)].filter(([name]) => definesParts(name)).map(([name, value]) => [name, String(value)]);
  setAddress("?" + new URLSearchParams(fields));
  const mine = arranged = load(location.href).then(page => {
    if (mine === arranged) show(page);
  }).catch(error => { failure.textContent = error.message; });
}

/** @param {Document} page */
function showErrors(page) {
  const errors = new Map(all(".field .error", page).map(e => [e.id, e.textContent]));
  failure.textContent = one("footer .error", page).textContent;
  show(page);
  for (const error of all(".field .error")) {
    error.textContent = errors.get(error.id);
    error.previousElementSibling.ariaInvalid = String(!!error.textContent);
  }
  if (one("[aria-invalid=true]")) reveal(one("[aria-invalid=true]"));
}

async function submit() {
  await arranged;
  const unseen = inputs().find(input => input.value && !input.matches(".seen"));
  if (unseen) {
    reveal(unseen);
    throw new Error(t("Nothing was filed yet. Check these values, and confirm again."));
  }
  const { next, text, undo } = await asking((/** @type {FormData} */ fields) => post(form.action, fields), new FormData(form));
  discardInput("overwritten");
  leaveWithUndo(next, text, undo && "/triage", { do: undo, fax: form.dataset.fax }, one("#back").href);
}

form.addEventListener("submit", (/** @type {Event} */ e) => {
  e.preventDefault();
  if (form.ariaBusy) return;
  form.ariaBusy = "true";
  failure.textContent = "";
  submit().catch(error => {
    form.ariaBusy = null;
    if (error.message.startsWith("<!doctype")) showErrors(new DOMParser().parseFromString(error.message, "text/html"));
    else failure.textContent = error.message;
  });
});

let edited = false;
// The names of the destinations' lists that the user has changed, also before a reload.
const chosen = new Set(all("fieldset > select")
  .filter((select, i, lists) => i > 0 && select.value !== lists[i - 1].value)
  .map(select => select.name));

/** @param {HTMLInputElement} input */
function changed(input) {
  edited = true;
  failure.textContent = "";
  if (input.matches("fieldset > select")) { // the later parts follow, unless the user has chosen for them
    chosen.add(input.name);
    const selects = all("fieldset > select").filter(select => select === input || !chosen.has(select.name));
    if (input.value) selects.slice(selects.indexOf(input)).forEach(select => { select.value = input.value; });
  }
  if (definesParts(input.name)) return arrange();
  if (input.value === initialValue(input)) overwritten.delete(input.value); else overwritten.add(initialValue(input));
  keepInput({ fax: form.dataset.fax, values: [...overwritten] }, "overwritten");
  input.classList.add("seen");
  input.ariaInvalid = "false";
  document.getElementById(input.id + "-error")?.replaceChildren();
}
form.addEventListener("input", (/** @type {{ target: HTMLInputElement }} */ { target }) => { if (target !== large) changed(target); });

form.addEventListener("click", (/** @type {{ target: Element }} */ { target }) => {
  const button = target.closest("button");
  if (button?.matches(".suggestions *")) {
    const [input] = inputs(button.closest(".field"));
    input.value = button.value;
    changed(input);
    input.focus();
  } else if (button?.matches("#sheets li:not(:only-child) *")) {
    large.checked = !large.checked;
    button.parentElement?.scrollIntoView();
  }
});

form.addEventListener("focusin", () => {
  const part = one("fieldset:focus-within");
  all("#sheets li").forEach(sheet => sheet.classList.toggle("current", sheet.dataset.part === part?.id));
});

const missing = (/** @type {HTMLInputElement} */ input) => input.required && !input.value;
const firstInput = (/** @type {Element} */ part) => inputs(part).find(missing) ?? inputs(part)[0] ?? one("select", part);

// advance moves to the next missing value of the focused part, or else to the next part. After the last, it submits.
async function advance() {
  await arranged;
  const part = one("fieldset:focus-within"), own = inputs(part ?? form), at = own.indexOf(document.activeElement);
  if (!part) return reveal(firstInput(one("fieldset")));
  const next = at < 0 && own.length ? firstInput(part) : own.slice(at + 1).find(missing);
  if (next || part.nextElementSibling) reveal(next ?? firstInput(part.nextElementSibling)); else form.requestSubmit();
}

document.addEventListener("keydown", e => {
  if (e.isComposing || one("dialog[open]")) return;
  if (e.key === "Escape" && large.checked && large.offsetParent) large.checked = false;
  else if (e.key === "Escape" && !edited) one("#back").click();
  else if (e.key === "Enter" && e.repeat) e.preventDefault();
  else if (e.key === "Enter" && one("fieldset") && !one(":is(a, button, summary):focus")) {
    e.preventDefault();
    advance();
  }
});

async function poll() {
  await arranged;
  if (one("#reading") && !form.ariaBusy && !document.hidden) arrange();
  setTimeout(poll, pollInterval);
}
setTimeout(poll, pollInterval);

inputs().forEach(input => sight.observe(input));
const first = one("fieldset") && !one(":focus") && firstInput(one("fieldset"));
if (first) reveal(first);
