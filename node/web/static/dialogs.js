// Dialogs that change or forward a fax are submitted in the background, so that an error stays beside the input.
import { discardInput, keepInput, keptInput, returnComment, storeComment } from "./kept-input.js";
import { chosen } from "./list.js";
import { all, go, newFormKey, offerUnsend, one, post, retryKeys, say, sayFailure } from "./page.js";
import { t } from "./text.js";

const retryPeriod = 8000, retryDelay = 1000;

// signal reports the progress of a dialog, so that keys.js holds the keys that are typed ahead.
const signal = (form, type, detail) => (form.isConnected ? form : document).dispatchEvent(new CustomEvent(type, { bubbles: true, detail }));

// asking calls send, and calls it again after each question of the server to which the user says yes.
export const asking = (send, fields) => send(fields).catch(async error => {
  if (error.cause !== 428) throw error;
  const { confirmedFields } = await import("./work.js");
  return asking(send, await confirmedFields(error));
});

const submit = (form, fields) => asking(confirmed => postUntilKnown(form, confirmed), fields);

// postUntilKnown posts a dialog's fields, and repeats them unchanged while the outcome is unknown. The user
// might otherwise change the number, not knowing that a fax to the first one is on its way.
async function postUntilKnown(form, fields) {
  for (const end = performance.now() + retryPeriod; ;) {
    try {
      return await post(form.action, fields);
    } catch (error) {
      if (error.cause < 500) throw error;
      if (performance.now() > end) throw new Error(`${error.message.trim()} ${t("It may have worked nevertheless. Trying again unchanged is safe while this dialog stays open; otherwise check Pending and Sent first.")}`);
    }
    say(t("The server is not responding. Reconnecting; your input is kept."), null, 2 * retryDelay);
    await new Promise(resolve => setTimeout(resolve, retryDelay));
  }
}

// A dialog opens with its prefilled number or name selected, so that typing replaces it.
document.addEventListener("click", e => {
  const id = e.target.closest("[command=show-modal]")?.getAttribute("commandfor");
  const field = id ? one(`#${id} [data-select]`) : null;
  field?.addEventListener("focus", () => field.select(), { once: true });
  const text = id ? one(`#${id} [name=text]`) : null; // a comment that is still in its field would reach nobody
  if (text && !text.value.includes(one("#comment")?.value ?? "")) text.value = `${text.value} ${one("#comment").value}`.trim();
});

// A dialog that has been sent is reset. Its comment began with the text of the comment field.
document.addEventListener("reset", ({ target: form }) => {
  const field = one("#comment");
  if (!field || !form.text?.value) return;
  field.value = "";
  storeComment(field.form, "");
});

// What the user submits after closing a dialog is no retry: the first fax may have been stopped since.
document.addEventListener("close", ({ target: dialog }) => {
  all(".actions .drop").forEach(menu => { menu.open = false; }); // an open menu is not updated
  if (dialog.id === "assign") one("#assign-say").value = ""; // the next selection has other patients
  const form = one("form", dialog);
  if (form && retryKeys.delete(form.getAttribute("action"))) form["form-key"].value = newFormKey();
}, true);

document.addEventListener("submit", async e => {
  const form = e.target;
  if (e.defaultPrevented || !form.matches("dialog form[data-stay]") || e.submitter?.formMethod === "dialog") return;
  e.preventDefault();
  if (form.ariaBusy) return;
  form.ariaBusy = "true";
  one(".error", form).textContent = "";
  signal(form, "sending");
  try {
    await submit(form, new FormData(form, e.submitter));
    form["form-key"].value = newFormKey();
    form.closest("dialog").close();
    if (e.submitter?.matches("[data-then-download]")) Object.assign(document.createElement("a"), { href: e.submitter.value, download: "" }).click();
    document.activeElement.blur(); // the part of the pane that has the focus is not updated
    chosen()?.firstElementChild.focus({ preventScroll: true });
    signal(form, "sent");
  } catch (error) {
    signal(form, "refused");
    if (error.cause === 428) form.submit(); // nothing was sent; the page that follows asks for confirmation
    else one(".error", form).textContent = error.message;
  } finally {
    form.ariaBusy = null;
  }
});

// The dialog forwards the pages that are ticked in it, whether or not their list is folded. It starts
// with those ticked in the viewer.
const ticked = where => all(`${where} [name=page]:checked`).map(box => box.value);
const awaitsTicks = () => one("#forward .some-pages[open]:not(:has(:checked))");

// describePages names the pages beside the submit button, like describePages in the server.
function describePages() {
  const total = all("#forward [name=page]").length, pages = ticked("#forward");
  if (!total) return;
  let text = t("%d page|All %d pages", total);
  if (awaitsTicks()) text = t("No pages ticked");
  else if (pages.length === 1) text = t("Page %s of %s", pages[0], total);
  else if (pages.length && pages.length < total) text = t("Pages %s of %d", t("%s and %s", pages.slice(0, -1).join(", "), pages.at(-1)), total);
  one("#forward-pages").textContent = text;
}

function copyTicks() {
  const fold = one("#forward .some-pages"), pages = ticked(".chosen-pages");
  if (!fold) return;
  all("input", fold).forEach(box => { box.checked = pages.includes(box.value); });
  fold.open = pages.length > 0;
  describePages();
}

// clearTicks ends a selection that has been used, so that the next action does not include its pages.
function clearTicks() {
  if (one(".chosen-pages .tools:focus-within")) one(".chosen-pages [name=page]").focus({ preventScroll: true }); // the buttons disappear
  all(".chosen-pages :checked").forEach(box => { box.checked = false; });
  copyTicks();
}

// Shift extends a tick to the page that was clicked before.
let lastTick;
document.addEventListener("click", ({ target: box, shiftKey }) => {
  if (!box.matches(":is(.chosen-pages, .some-pages) [name=page]")) return;
  const boxes = all("[name=page]", box.form), ends = [box, lastTick].map(end => boxes.indexOf(end));
  if (shiftKey && !ends.includes(-1)) boxes.slice(Math.min(...ends), Math.max(...ends) + 1).forEach(other => { other.checked = box.checked; });
  lastTick = box;
});

document.addEventListener("click", e => { if (e.target.closest(".chosen-pages, [commandfor=forward]")) copyTicks(); });
document.addEventListener("close", e => { if (e.target.id === "forward") copyTicks(); }, true);
for (const type of ["change", "toggle"]) document.addEventListener(type, e => { if (e.target.closest(".some-pages")) describePages(); }, true);
document.addEventListener("formdata", e => { if (e.target.matches(".chosen-pages")) clearTicks(); }); // the request already has the pages
describePages(); // pages can be ticked before this file has loaded

// The receiver's text can stand for a colleague, an address book entry and a fax number. The form
// carries the one that is chosen, and its button says what will happen.

const receiverField = ":is(#forward-to, #assign-to)";

// chosenReceiver returns the offer (see forwardOffer in the server) that the form will submit, if any.
export const chosenReceiver = form => one("[name=receiver]:checked", form)?.offer;

const sendsSomePages = () => !!one("#forward [name=page]:checked") && !!one("#forward [name=page]:not(:checked)");
const takesFromHolder = form => !!one("[name=holder]:checked", form) && !sendsSomePages();

function describeReceiver(form) {
  const offer = chosenReceiver(form), tools = one(".intent", form).parentElement, [first, second] = all(".intent", form);
  const hints = offer?.hints?.[takesFromHolder(form) ? 1 : 0];
  first.firstChild.textContent = offer?.action ?? t("Send");
  first.lastChild.textContent = hints?.ask ?? "";
  second.firstChild.textContent = offer?.handOver ?? "";
  second.lastChild.textContent = hints?.handOver ?? "";
  tools.classList.toggle("intents", !!offer?.handOver);
  one(".holder-choices", form)?.toggleAttribute("hidden", !!offer && !offer.hints || sendsSomePages());
  form.classList.toggle("dials", !!offer?.dials);
  form.draft?.parentElement.toggleAttribute("hidden", !!offer?.dials);
  one("[data-away]", form).replaceChildren(offer?.away ?? "");
}

// leaveWithUndo goes to the page next, which shows text. With an action, its Undo posts fields there and goes to address.
// Undo withdraws the comment of the action on fields.fax, which then is in its input field again.
export function leaveWithUndo(next, text, action, fields, address = location.href, comment = "") {
  keepInput({ text, action, fields, address, comment }, "undo");
  go(next);
}
const left = keptInput("undo");
discardInput("undo");
if (left) offerUnsend(document); // first, because that fax is older, and Undo is for the last action
if (left) say(left.text, left.action && (() => post(left.action, left.fields).then(goBack, e => sayFailure(e.message))));

function goBack() {
  if (left.comment) returnComment(left.fields.fax, left.comment);
  go(left.address);
}

// showChoices lists the receivers that the text stands for. A choice survives newer offers for the same
// text. Otherwise its only meaning is preselected, or else its only colleague, unless a destination has the same name.
function showChoices(form, offers, kept) {
  const colleagues = offers.filter(o => !o.dials), colleague = !offers.some(o => o.files) && colleagues.length === 1 && colleagues[0];
  const chosen = offers.find(o => o.token === kept?.token) ?? (offers.length === 1 ? offers[0] : colleague);
  const list = one("[role=radiogroup]", form);
  list.hidden = offers.length < 2;
  list.replaceChildren(...offers.map(offer => {
    const label = Object.assign(document.createElement("label"), { className: "choice" });
    label.append(Object.assign(document.createElement("input"), { type: "radio", name: "receiver", value: offer.token, checked: offer === chosen, offer }), offer.action);
    return label;
  }));
  describeReceiver(form);
}

// highlightedColleague returns the only completion of the text while the picker highlights it, unless it dials or files.
function highlightedColleague(field, offers) {
  const highlighted = offers.length === 1 && field.getAttribute("aria-activedescendant");
  return highlighted && !offers[0].dials && !offers[0].files ? offers[0] : undefined;
}

document.addEventListener("input", ({ target: field }) => {
  if (field.matches("dialog [name=receiver], #forward :is([name=holder], [name=page])")) describeReceiver(field.form);
  if (field.matches(receiverField)) { // only the server knows the namesakes of a destination or an account
    const offers = all("datalist option", field.form).map(option => option.offer);
    showChoices(field.form, offers.some(o => o.files) || offers.filter(o => !o.dials).length > 1 ? [] : offers.filter(o => o.value === field.value));
  }
});
for (const type of ["input", "picked"]) document.addEventListener(type, ({ target: field }) => {
  if (field.name === "who") field.closest("dialog")?.querySelector(".error").replaceChildren();
});
document.addEventListener("picked", ({ target: field, detail }) => {
  if (field.matches(receiverField)) showChoices(field.form, [detail]);
  if (detail.files) one(".main", field.form).click(); // only opens the fields
});
document.addEventListener("offered", ({ target: field, detail }) => {
  if (!field.matches("[open] " + receiverField)) return;
  const kept = chosenReceiver(field.form) ?? highlightedColleague(field, detail); // a picked entry stays, although its name may also stand for another
  showChoices(field.form, [...new Map([...detail.filter(o => o.typed), ...kept ? [kept] : []].map(o => [o.token, o])).values()], kept);
});
document.addEventListener("focusin", ({ target: field }) => {
  if (field.id !== "assign-to") return;
  const [id, second] = new FormData(field.form).getAll("fax"), several = one(".row:has(> :checked) [data-asked]") ? "asked" : "1";
  field.dataset.find = `/fax/${id}/recipients?${new URLSearchParams({ list: field.form.list.value, selected: "1", ...second && { several } })}`;
});

document.addEventListener("reset", ({ target: form }) => { if (one(receiverField, form)) showChoices(form, []); });

// Enter on a name leads to the comment. So does text that is typed outside the fields: its first space would
// press a button, and the rest would be shortcuts for the next fax.
const focusComment = () => one("[open] :is(#forward-say, #assign-say)")?.focus();
document.addEventListener("picked", ({ detail }) => { if (!detail.dials) focusComment(); });

// Enter in the comment asks colleagues, and with Shift hands over to them, but never dials. Text with a digit may be a fax number, which
// needs the button unless a colleague is chosen. The server refuses to dial other text.
let byEnter = false;
document.addEventListener("keydown", e => {
  if (/^\S$/u.test(e.key) && !e.ctrlKey && !e.metaKey && !e.target.matches(":read-write, select")) focusComment();
  if (e.key !== "Enter" || e.isComposing || !e.target.matches("#forward-to, #forward-say, #assign-to, #assign-say")) return;
  if (e.shiftKey && !e.repeat) return handOver(e);
  if (e.target.name === "who" && !chosenReceiver(e.target.form)?.files && one("#forward-say, #assign-say", e.target.form) || e.repeat) {
    e.preventDefault();
    return focusComment();
  }
  const receiver = chosenReceiver(e.target.form);
  if (e.target.id === "assign-say" || (receiver ? receiver.dials : /\p{N}/u.test(e.target.form.who.value))) return;
  e.preventDefault();
  byEnter = true;
  one(".main", e.target.form).click();
  byEnter = false;
});

// handOver presses the second button, unless the chosen receiver has none.
function handOver(e) {
  const form = e.target.form, receiver = chosenReceiver(form);
  e.preventDefault();
  if (receiver ? !receiver.handOver : /\p{N}/u.test(form.who.value)) return;
  byEnter = true;
  one(".second button", form).click();
  byEnter = false;
}

document.addEventListener("click", e => {
  if (e.detail > 1 && e.target.matches("#forward .intent button")) e.preventDefault(); // a double click leaves no time to read
});

document.addEventListener("submit", async e => {
  const form = e.target;
  if (e.defaultPrevented || !form.matches("#forward form") || e.submitter?.formMethod === "dialog") return;
  e.preventDefault();
  if (form.ariaBusy) return;
  form.ariaBusy = "true";
  signal(form, "sending");
  try {
    if (awaitsTicks()) throw new Error(t("Tick the pages to send, or close the list of pages to send them all."));
    form["form-key"].value = newFormKey(); // post restores the key for a retry
    const fields = new FormData(form, e.submitter);
    if (byEnter) fields.set("enter", "1");
    await form.prepare?.(fields); // see autosave.js
    const outcome = await submit(form, fields);
    form.closest("dialog").close();
    form.reset();
    if (outcome?.next) return go(outcome.next);
    clearTicks();
    signal(form, "sent", outcome && { ...outcome, comment: fields.get("text") });
  } catch (error) {
    signal(form, "refused");
    if (error.cause === 428) form.submit(); // nothing was sent; the page that follows asks for confirmation
    else one(".error", form).textContent = error.message;
    if (error.cause === 404 && !chosenReceiver(form)) { // the name is incomplete or misspelt
      form.who.focus();
      form.who.click(); // shows the completions again
    }
  } finally {
    form.ariaBusy = null;
  }
});
