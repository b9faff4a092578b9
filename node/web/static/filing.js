// @ts-check
// The screen that splits and files a fax. The server lays out the parts, and offers their people and values; see filing_form.go.
import { asking, leaveWithUndo } from "./dialogs.js";
import { discardInput, keepInput, keptInput } from "./kept-input.js";
import { all, load, one, post, request, setAddress } from "./page.js";
import { t } from "./text.js";

const pollInterval = 1000; // ms, while the server reads the pages or waits for the records system
const form = one("#filing"), large = one("#large-pages"), failure = one("footer .error");
const inputs = (where = form) => all(".field :is(input, select)", where);
const definesParts = (/** @type {string} */ name) => /^(page|omit|to-\d+|only|then|in)$/.test(name);

/** @param {HTMLElement} input */
function reveal(input) {
  input.closest("fieldset")?.scrollIntoView({ block: "nearest" });
  input.scrollIntoView({ block: "nearest" }); // its margin keeps it clear of the evidence
  input.focus();
  if (input instanceof HTMLInputElement) input.select();
}

// What the user has entered survives a reload. The name of an input has the key of its part, so it stays with its pages.
const kept = keptInput("filing");
/** @type {Record<string, string>} */
const entered = kept?.fax === form.dataset.fax ? kept.values : {};

/** @param {HTMLElement} where */
function restoreEntered(where) {
  for (const input of all(":is(.field, .people, .find) :is(input, select)", where).filter(input => input.name in entered)) {
    if (input.type === "radio") input.checked = input.value === entered[input.name]; else input.value = entered[input.name];
  }
}
restoreEntered(form);

const chosenPerson = (/** @type {Element} */ part) => one(".people :checked", part);
const searchBox = (/** @type {Element} */ part) => one("[type=search]", part);
const personInput = (/** @type {Element} */ part) => chosenPerson(part) ?? one(".people input", part) ?? searchBox(part);
// The focus stops at the reason for a doubt, not at its tick, so that the keys for the next paper cannot set that.
const openDoubt = (/** @type {Element} */ part) => one(".finding:has(:enabled:not(:checked)) .verdict", part);

/**
 * showFinding shows what the pages say about the chosen person, or else about the focused or first one.
 * @param {HTMLElement} part
 */
function showFinding(part) {
  const chosen = chosenPerson(part)?.value, shown = chosen ?? (one(".people :focus", part) ?? one(".people input", part))?.value;
  for (const finding of all(".finding", part)) {
    const tick = one("input", finding);
    finding.hidden = finding.dataset.person !== shown;
    if (!tick) continue;
    tick.disabled = finding.dataset.person !== chosen;
    tick.checked &&= !tick.disabled;
  }
}

/**
 * updateFindings adds the findings of a part from the server. One that is unchanged keeps its tick.
 * @param {HTMLElement} part
 * @param {HTMLElement} fresh
 */
function updateFindings(part, fresh) {
  for (const finding of all(".finding", fresh)) {
    const old = all(".finding", part).find(other => other.dataset.person === finding.dataset.person);
    if (old?.dataset.id === finding.dataset.id) continue;
    const hadFocus = old?.matches(":focus-within");
    old?.remove();
    one(".evidence", part).append(finding);
    finding.hidden &&= !hadFocus;
    if (hadFocus) one(".verdict", finding).focus();
  }
}

// namePeople shows each choice on its part and on the button. The server files only for a person who was named.
function namePeople() {
  const button = one("footer .main");
  for (const part of all("fieldset:has(.people)")) {
    const person = chosenPerson(part), whose = one(".whose", part);
    one(".find [type=hidden]", part).value = person?.value ?? "";
    if (whose) whose.textContent = person?.dataset.title ?? whose.dataset.read;
    if (button.dataset.unnamed) button.textContent = person ? t("File for %s", person.dataset.title) : button.dataset.unnamed;
    showFinding(part);
  }
}

/**
 * updateCandidates shows candidates that have arrived late, unless the user has searched or chosen.
 * @param {HTMLElement} part
 * @param {HTMLElement} fresh
 */
function updateCandidates(part, fresh) {
  const list = one(".people", part), next = one(".people", fresh);
  if (!list || chosenPerson(part) || "searched" in list.dataset || list.isEqualNode(next)) return;
  const focused = one(".people :focus", part) || one(".find :focus", part) && !searchBox(part).value;
  list.replaceWith(next);
  restoreEntered(next);
  if (focused) personInput(part).focus();
}

const latestSearch = new WeakMap(); // by part

/** @param {HTMLElement} part */
async function search(part) {
  const box = searchBox(part), text = box.value, fields = new URLSearchParams(/** @type {any} */ (new FormData(form)));
  fields.set("search", part.id);
  latestSearch.set(part, fields);
  const response = await request(form.action, { method: "POST", body: fields });
  if (response.status === 401) document.dispatchEvent(new Event("session-ended"));
  if (!response.ok) throw new Error(await response.text());
  const fresh = new DOMParser().parseFromString(await response.text(), "text/html").getElementById(part.id);
  const found = fresh && one(".people", fresh);
  if (!found || form.ariaBusy || latestSearch.get(part) !== fields) return;
  const focused = one(":is(.people, .find) :focus", part);
  one(".people", part).replaceWith(found);
  restoreEntered(found);
  updateFindings(part, fresh);
  namePeople();
  if (box.value === text && focused) reveal("searched" in found.dataset || !text ? personInput(part) : box);
}

// Parts are kept by their key, so that their input returns when a cut is taken back.
const parts = new Map(all("fieldset").map(part => [part.id, part]));

/**
 * updatePart returns the element for a part from the server. A known part keeps its values.
 * @param {HTMLElement} fresh
 */
function updatePart(fresh) {
  const part = parts.get(fresh.id);
  const names = (/** @type {HTMLElement} */ e) => all(".field :is(input, select), .find input", e).map(input => input.name).join();
  if (!part || names(part) !== names(fresh)) {
    parts.set(fresh.id, fresh);
    restoreEntered(fresh);
    return fresh;
  }
  const destination = one(":scope > select", part), suggestions = all(".suggestions", fresh);
  if (destination) destination.value = one(":scope > select", fresh)?.value;
  all(".suggestions", part).forEach((list, i) => { if (!list.isEqualNode(suggestions[i])) list.replaceWith(suggestions[i]); });
  one(".whose", part)?.replaceWith(one(".whose", fresh));
  updateFindings(part, fresh);
  updateCandidates(part, fresh);
  return part;
}

/** @param {Document} page */
function show(page) {
  const next = all("#parts fieldset", page).map(updatePart), list = one("#parts");
  const focused = one("#parts :focus"), sheets = all("#sheets li");
  const hasCaughtUp = one("#pending") && !one("#pending", page);
  all("fieldset", list).filter(part => !next.includes(part)).forEach(part => part.remove());
  next.forEach((part, i) => { if (list.children[i] !== part) list.insertBefore(part, list.children[i] ?? null); });
  all("#sheets li", page).forEach((sheet, i) => {
    sheets[i].dataset.part = sheet.dataset.part;
    sheets[i].toggleAttribute("data-proposed", "proposed" in sheet.dataset);
    one(".values", sheets[i]).replaceWith(one(".values", sheet));
  });
  one("footer .main").dataset.unnamed = one("footer .main", page).dataset.unnamed ?? "";
  for (const selector of ["footer .main", "footer .hint"]) one(selector).replaceChildren(...one(selector, page).childNodes);
  if (focused && !focused.isConnected && !focused.closest(".finding")) form.elements[focused.name]?.focus?.();
  namePeople();
  if (hasCaughtUp) all("fieldset:has([data-searched])").forEach(part => startSearch(part, true)); // for their findings
  const proposal = one("#proposal", page);
  if (proposal.isEqualNode(one("#proposal"))) return;
  one("#proposal").replaceWith(proposal);
  if (!edited) one("button", proposal)?.focus();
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

async function acceptCuts() {
  for (const cut of all("[data-proposed] [name=page]")) cut.checked = true;
  edited = true;
  arrange();
  await arranged;
  reveal(firstInput(one("fieldset")));
}

/** @param {Document} page */
function showErrors(page) {
  const errors = new Map(all(".field .error", page).map(e => [e.id, e.textContent]));
  const refusals = new Map(all("fieldset", page).map(part => [part.id, one(".people .error", part)?.textContent]));
  failure.textContent = one("footer .error", page).textContent;
  show(page);
  for (const error of all(".field .error")) {
    error.textContent = errors.get(error.id);
    error.previousElementSibling.ariaInvalid = String(!!error.textContent);
  }
  for (const part of all("fieldset:has(.people)")) one(".people .error", part).textContent = refusals.get(part.id);
  const first = one("[aria-invalid=true], .people .error:not(:empty)") ?? openDoubt(form);
  if (first) reveal(first.matches(".error") ? personInput(first.closest("fieldset")) : first);
}

async function submit() {
  await arranged;
  const { next, text, undo } = await asking((/** @type {FormData} */ fields) => post(form.action, fields), new FormData(form));
  discardInput("filing");
  leaveWithUndo(next, text, undo && "/triage", { do: undo, fax: form.dataset.fax }, one("#back").href);
}

// While a request is on its way, the screen must keep naming the people for whom it files.
const setBusy = (/** @type {boolean} */ busy) => {
  form.ariaBusy = busy ? "true" : null;
  all("#sheets, #parts").forEach(region => { region.inert = busy; });
};

/**
 * startSearch takes the part's choice back, unless it repeats the search that led to it.
 * @param {HTMLElement} part
 */
function startSearch(part, isRepeat = false) {
  if (!isRepeat) personChanged(searchBox(part));
  search(part).catch(error => { one(".people .error", part).textContent = error.message; });
}

form.addEventListener("submit", (/** @type {SubmitEvent} */ e) => {
  e.preventDefault();
  if (e.submitter?.matches(".find *")) return startSearch(/** @type {HTMLElement} */ (e.submitter.closest("fieldset")));
  if (form.ariaBusy) return;
  if (e.submitter?.matches("#proposal *")) return acceptCuts();
  const focused = one(":focus", form);
  setBusy(true);
  failure.textContent = "";
  submit().catch(error => {
    setBusy(false);
    focused?.focus({ preventScroll: true });
    if (error.message.startsWith("<!doctype")) showErrors(new DOMParser().parseFromString(error.message, "text/html"));
    else failure.textContent = error.message;
  });
});

let edited = false;
// The names of the destinations' lists that the user has changed, also before a reload.
const chosen = new Set(all("fieldset > select")
  .filter((select, i, lists) => i > 0 && select.value !== lists[i - 1].value)
  .map(select => select.name));

/**
 * personChanged handles a choice, or typing in the search box, which takes the choice back.
 * @param {HTMLInputElement} input
 */
function personChanged(input) {
  const part = /** @type {HTMLElement} */ (input.closest("fieldset"));
  if (input.type === "search") {
    delete entered[part.id + "=person"];
    if (chosenPerson(part)) chosenPerson(part).checked = false;
  }
  one(".people .error", part).replaceChildren();
  namePeople();
}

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
  if (input.matches(".finding *")) return; // a tick does not survive a reload
  if (input.matches(":is(.people, .find) *")) {
    personChanged(input);
  } else {
    input.ariaInvalid = "false";
    document.getElementById(input.id + "-error")?.replaceChildren();
  }
  entered[input.name] = input.value;
  keepInput({ me: document.body.dataset.me, fax: form.dataset.fax, values: entered }, "filing");
}
form.addEventListener("input", (/** @type {{ target: HTMLInputElement }} */ { target }) => { if (target !== large) changed(target); });

one("#back").addEventListener("click", () => discardInput("filing"));
form.addEventListener("change", namePeople); // roam.js restores input with this event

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

// The first page of a part comes into view when the part gets the focus, and a doubtful page when its doubt does. Only
// the list scrolls, not a phone's window.
form.addEventListener("focusin", () => {
  const part = one("fieldset:focus-within"), sheet = one(`[data-part="${part?.id}"]`);
  if (!sheet) return;
  const doubtful = one(`#sheet-${one(".finding:focus-within")?.dataset.page}`);
  if (doubtful || !sheet.matches(".current")) one("#sheets").scrollTop = (doubtful ?? sheet).offsetTop;
  all("#sheets li").forEach(other => other.classList.toggle("current", other.dataset.part === part.id));
  showFinding(part);
  one(".people :focus-visible", part)?.scrollIntoView({ block: "nearest" });
});

const missing = (/** @type {HTMLInputElement} */ input) => input.required && !input.value;
const lacksPerson = (/** @type {Element} */ part) => !!searchBox(part) && !chosenPerson(part);

/** @param {Element} part */
function firstInput(part) {
  if (lacksPerson(part)) return personInput(part);
  return inputs(part).find(missing) ?? inputs(part)[0] ?? chosenPerson(part) ?? one("select", part);
}

// advance moves to the next missing value or tick of the focused part, or else to the next part. After the last, it submits.
async function advance() {
  await arranged;
  const part = one("fieldset:focus-within"), own = inputs(part ?? form), at = own.indexOf(document.activeElement);
  if (!part) return reveal(firstInput(one("fieldset")));
  if (one(":scope > select:focus", part) && one("#proposal button")) return acceptCuts();
  if (lacksPerson(part)) { // Enter never chooses
    if (one(".people :focus", part)) one(".people .error", part).textContent = t("Press Space to choose a person, or search.");
    return reveal(personInput(part));
  }
  if (openDoubt(part) && one(".finding:focus-within", part)) {
    failure.textContent = t("Look at the page. If the person is right, tick the box with Tab and Space.");
  }
  const next = (one(":scope > select:focus", part) && own.length ? firstInput(part) : own.slice(Math.max(at, 0)).find(missing)) ?? openDoubt(part);
  if (next || part.nextElementSibling) reveal(next ?? firstInput(part.nextElementSibling)); else form.requestSubmit();
}

document.addEventListener("keydown", e => {
  if (e.isComposing || form.ariaBusy || one("dialog[open]")) return;
  if (e.key === "Escape" && large.checked && large.offsetParent) large.checked = false;
  else if (e.key === "Escape" && !edited) one("#back").click();
  else if (e.key === "Enter" && e.repeat) e.preventDefault();
  else if (e.key === " " && one(".verdict:focus")) e.preventDefault(); // it would scroll the doubt away
  else if (/^\S$/.test(e.key) && !e.ctrlKey && !e.metaKey && one(".people :focus")) reveal(searchBox(one("fieldset:focus-within")));
  else if (e.key === "Enter" && one("[type=search]:focus", form)) {
    e.preventDefault();
    startSearch(one("fieldset:focus-within"));
  } else if (e.key === "Enter" && one("fieldset") && !one(":is(a, button, summary):focus")) {
    e.preventDefault();
    advance();
  }
});

// A person who is chosen with Space or a click leads on to a missing value. The arrow keys stay in the list.
function leaveChoice() {
  const part = one("fieldset:has(.people :focus)"), next = part && inputs(part).find(missing);
  if (!next) return;
  one(".people :focus", part).click();
  reveal(next);
}
document.addEventListener("keyup", e => { if (e.key === " ") leaveChoice(); });
document.addEventListener("click", e => { if (e.detail > 0 && e.target === one(".people :focus")) leaveChoice(); });

// A choice moves the screen, so the second half of a double click would hit another person, or the tick.
let hasPressedPerson = false;
/** @param {MouseEvent} e */
function dropSecondClick(e) {
  if (e.detail <= 1) {
    hasPressedPerson = !!(/** @type {Element} */ (e.target).closest(".people"));
  } else if (hasPressedPerson) {
    e.preventDefault();
    e.stopPropagation();
  }
}
document.addEventListener("mousedown", dropSecondClick, { capture: true });
document.addEventListener("click", dropSecondClick, { capture: true });

async function poll() {
  await arranged;
  if (one("#pending") && !form.ariaBusy && !document.hidden) arrange();
  setTimeout(poll, pollInterval);
}
setTimeout(poll, pollInterval);

namePeople();
for (const part of all("fieldset").filter(lacksPerson)) {
  if (entered[part.id + "=person"] && searchBox(part).value) startSearch(part, true);
}
const firstPart = one("fieldset"), firstDestination = one("fieldset > select");
const first = firstDestination?.value === "" ? firstDestination : one("#proposal button") ?? (firstPart && firstInput(firstPart));
if (first && !one(":focus")) reveal(first);
