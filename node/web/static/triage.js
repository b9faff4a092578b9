// Actions on the chosen fax or the selected ones. The list responds at once, so that the next key
// already applies to the next fax; the requests follow in order.
import { asking, chosenReceiver, leaveWithUndo } from "./dialogs.js";
import { returnComment, storeComment } from "./kept-input.js";
import { addOlder, chosen, close, idOf, listHidden, maxPageSize, neighbour, open, remove, returning, rows, selected, selectionLost, stopReading } from "./list.js";
import { refresh } from "./live.js";
import { all, expectUnsend, go, isUndo, newFormKey, one, phone, post, say, sayFailure, setUndo } from "./page.js";
import { t } from "./text.js";

const maxFaxes = 256; // to print or download; see fax.MaxTriage

const sayLost = () => sayFailure(t("Nothing was changed, because the faxes that you selected have left this list. Choose a fax."));

// targets returns the ids of the faxes to which a key applies. A key that was meant for a selection
// must not reach the open fax because a colleague has just handled the selected ones.
export function targets() {
  if (actionBar()?.inert) return [];
  if (selected().length) return selected().map(idOf);
  if (selectionLost) {
    sayLost();
    return [];
  }
  return [openFax()].filter(Boolean);
}

const openFax = () => chosen() ? idOf(chosen()) : one("#pane:not(.gone)")?.dataset.fax;
const actionBar = () => one("#selection [data-leaves]");

// listField names the list on the screen, to which Done and Delete apply.
const listField = () => ["list", one("#selection [name=list]")?.value ?? ""];

// ticked holds the version that each selected fax had when it was selected.
let ticked = new Map();

function seenVersion(id) {
  const pane = one(".panes:not([inert]) .viewer");
  return pane?.dataset.fax === id ? pane.dataset.seen : `${id}:${ticked.get(id) ?? document.getElementById("row-" + id)?.dataset.version ?? ""}`;
}

function send(action, ids, fields, address = "/triage") {
  const seen = action === "undo" ? "" : ids.map(seenVersion).join(" "); // the server undoes only what is unchanged
  return asking(body => post(address, body), [["do", action], ["fax", ids.join(" ")], ["seen", seen], ["form-key", newFormKey()], ...fields])
    .then(outcome => outcome && { ...outcome, comment: new Map(fields).get("text") });
}

const showsPane = () => !phone.matches || one(".split.open");

// advance removes the rows that an action takes off the list. If the open fax is among them, it opens the next one.
function advance(action, ids) {
  const leaving = new Set(actionBar().dataset.leaves.split(" ").includes(action) ? ids : []), moves = leaving.has(openFax());
  const listed = chosen();
  selectAll(false);
  rows().filter(row => leaving.has(idOf(row))).forEach(remove);
  if (action === "unread") stopReading();
  document.activeElement.blur(); // the part of the pane that has the focus is not updated
  if (!moves) return chosen()?.firstElementChild.focus({ preventScroll: true });
  const next = neighbour(1, null) ?? (listed && rows().at(-1));
  if (next && showsPane()) open(next); else close();
}

let actions = 0; // counts the calls of report

// report shows the outcome of a request and offers to undo it. Undo works before the response arrives.
async function report(request) {
  const mine = ++actions, list = listField();
  const revert = async () => {
    const before = chosen()?.id;
    try {
      const { undo, faxes, comment } = await request;
      if (!undo) return;
      faxes.forEach(id => returning.add(id));
      say((await send(undo, faxes, [list])).text);
      if (comment && undo === "undo") returnComment(faxes[0], comment);
      await refresh();
      const row = document.getElementById("row-" + faxes[0]);
      const movedOn = mine !== actions || before && before !== chosen()?.id || one("dialog[open], .comments input:focus, #search:focus");
      if (row && showsPane() && !movedOn) open(row);
    } catch (e) { sayFailure(e.message); }
  };
  setUndo(revert);
  try {
    const { text, undo } = await request;
    say(text, undo && isUndo(revert) ? revert : null);
  } catch (e) { sayFailure(e.message); }
}

// sendWithComment applies an action to the open fax, with the typed comment. After a failure, the field has it again.
async function sendWithComment(action) {
  const form = one("#comment-form"), text = form.text.value, id = one("#pane").dataset.fax;
  form.text.value = "";
  storeComment(form, "");
  try {
    return await send(action, [id], [listField(), ["text", text], ["reply-to", form["reply-to"]?.value ?? ""]], form.action);
  } catch (error) {
    throw returnComment(id, text) ? error : new Error(t("The comment “%s” was not saved. %s", text, error.message));
  }
}

const hasComment = () => !!one("#comment")?.value.trim();

// act applies an action to the faxes with the given ids.
export function act(action, ids) {
  if (!ids.length) return;
  const comments = ["done", "release", "junk", "trash"].includes(action) && ids.includes(one("#pane")?.dataset.fax) && hasComment();
  if (comments && ids.length > 1) report(sendWithComment("note"));
  if (comments && ids.length === 1) return awaitAction(action, ids, sendWithComment(action), e => sayFailure(e.message));
  const request = send(action, ids, [listField()]), was = openFax();
  report(request);
  const refused = !selected().length && one(".panes:not([inert]) .viewer") && !one(`#pane [value=${action}]`); // the response says why
  advance(!refused && action, ids);
  if (ids.includes(was) && was !== openFax()) returnIfRefused(request, was);
}

// returnIfRefused leaves the next fax if an action is refused or cancelled, because further keys are not meant for it.
function returnIfRefused(request, id) {
  const mine = actions, next = openFax();
  request.catch(async error => {
    if (error.cause !== 409) return;
    returning.add(id);
    await refresh();
    if (mine !== actions || next !== openFax() || one("dialog[open], input:focus") || !showsPane()) return;
    const row = document.getElementById("row-" + id);
    if (row) open(row); else close();
  });
}

// awaitAction moves on only when a request has succeeded, so that its input stays in sight otherwise.
async function awaitAction(action, ids, request, onFailure) {
  const signal = type => document.dispatchEvent(new Event(type)); // see keys.js
  signal("sending");
  try {
    const detail = await request;
    if (detail?.next) return go(detail.next); // to the fields of a destination
    if (detail?.assigned === false) return document.dispatchEvent(new CustomEvent("sent", { detail })); // faxed to a number
  } catch (error) {
    onFailure(error);
    return signal("refused");
  }
  report(request);
  advance(action, ids);
  signal("sent");
}

const box = row => one("input", row);
let anchor; // where a range that is selected with Shift begins

function showCount() {
  ticked = new Map(selected().map(row => [idOf(row), ticked.get(idOf(row)) ?? row.dataset.version]));
  const count = one("#selection output");
  if (count) count.textContent = t("%d selected", selected().length);
  const [asked, held] = ["[data-asked]", "[data-held]"].map(mark => selected().filter(row => one(mark, row)).length);
  const finish = one("#finish-selected"), others = selected().length - asked;
  if (finish) finish.textContent = !asked ? t("Done#action") : others ? t("Done, and return %d", asked) : t("Return#selection");
  one("#selection [value=release]")?.toggleAttribute("hidden", !held);
  one("#selection .quiet[value=take]")?.toggleAttribute("hidden", held > 0 && held === selected().length);
}

// selectAll selects every fax of the list, or none. No action is possible until the last rows have loaded.
export async function selectAll(on) {
  const bar = actionBar();
  bar.inert = on;
  do {
    all(".row > input").forEach(input => { input.checked = on; });
    showCount();
  } while (on && await addOlder(maxPageSize) && bar.inert);
  if (bar.inert && one(".rows .end")) selectAll(false); // loading failed
  bar.inert = false;
}

export function select(row, on = !box(row)?.checked) {
  if (!box(row) || listHidden()) return;
  box(row).checked = on;
  anchor = row;
  showCount();
}

document.addEventListener("change", showCount);
document.addEventListener("click", e => {
  const row = e.target.closest(".row"), button = e.target.closest("button");
  if (button?.id === "fax-back" && hasComment()) report(sendWithComment("note"));
  if (button?.dataset.select) selectAll(button.dataset.select === "all");
  if (button?.name === "do" && e.detail > 1) e.preventDefault(); // the second click would hit the next fax
  if (button?.matches("#selection [formaction]") && selected().length > maxFaxes) {
    e.preventDefault();
    sayFailure(t("Select at most %d faxes.", maxFaxes));
  }
  if (!row || !box(row)) return;
  if (e.shiftKey) {
    const shown = rows(), on = e.target !== box(row) || e.target.checked;
    const ends = [selected().includes(anchor) ? anchor : chosen() ?? row, row].map(end => shown.indexOf(end));
    if (e.target !== box(row)) e.preventDefault();
    shown.slice(Math.min(...ends), Math.max(...ends) + 1).forEach(other => select(other, on));
  } else if (e.target === box(row)) anchor = row;
});

document.addEventListener("submit", e => {
  const form = e.target, button = e.submitter;
  if (e.defaultPrevented || !form.matches("[action='/triage']") || button?.name !== "do") return;
  e.preventDefault();
  const dialog = button.closest("dialog"), ids = new FormData(form).getAll("fax");
  if (ids.length && ["assign", "hand-over", "put-aside"].includes(button.value)) return submitDialog(button.value, form, dialog, ids);
  dialog?.close();
  if (ids.length) act(button.value, ids); else sayLost();
});

function submitDialog(action, form, dialog, ids) {
  const fields = new Map(all(".field input:not([type=radio])", dialog).map(input => [input.name, input.value])), offer = chosenReceiver(form);
  if (offer) fields.set("who", offer.value).set("chosen", offer.token);
  const leaves = action === "put-aside" || /(^|[,;])\s*[^@\s,;]/.test(fields.get("who")); // a department only gets a copy
  const request = send(action, ids, [listField(), ...fields]).then(outcome => {
    dialog.close();
    form.reset();
    return outcome;
  });
  one(".error", dialog).textContent = "";
  awaitAction(leaves && (action === "hand-over" ? "assign" : action), ids, request, error => { one(".error", dialog).textContent = error.message; });
}

// The dialog "Send to" has sent the fax in the pane.
document.addEventListener("sent", ({ detail }) => {
  if (!detail) return;
  const refreshed = refresh();
  if (detail.assigned) report(Promise.resolve({ ...detail, faxes: [detail.fax] }));
  else {
    expectUnsend(refreshed);
    say(detail.text);
  }
  if (actionBar()) advance(detail.left && (detail.assigned ? "assign" : "pass-on"), [detail.fax]);
});

// refuseForm returns the fax of a prepared form unsigned, and opens the next form.
async function refuseForm(action, id) {
  try {
    const { text, undo, comment } = await sendWithComment(action), fields = { do: undo, fax: id, "form-key": newFormKey() };
    leaveWithUndo(one("input[name=next]").value, text, undo && "/triage", fields, location.href, undo === "undo" ? comment : "");
  } catch (e) { sayFailure(e.message); }
}

// The fax stays open after these buttons, because a Done that follows from habit would hit the next one.
document.addEventListener("submit", e => {
  const form = e.target;
  if (e.defaultPrevented || form.id !== "comment-form") return;
  e.preventDefault();
  const { name, value } = e.submitter?.matches("button") ? e.submitter : one("button", form), ids = [one("#pane").dataset.fax];
  if (name === "retract") return report(send(name, ids, [[name, value]]));
  if (actionBar() && !["answer", "ask", "note"].includes(value)) return act(value, ids);
  const pressed = e.submitter?.matches("button"); // not by Enter
  if (!hasComment() && (value === "note" || !pressed)) return form.text.focus();
  if (one("#reply-task") && value !== "note") return refuseForm(value, ids[0]);
  report(sendWithComment(value));
  if (!phone.matches) (chosen()?.firstElementChild ?? one("#pane .desk")).focus({ preventScroll: true });
});

document.addEventListener("keydown", e => {
  if (e.key !== "Enter" || e.isComposing || e.target.id !== "comment" || !(e.shiftKey || e.ctrlKey || e.metaKey)) return;
  e.preventDefault();
  one(e.shiftKey ? "#pane button[value=note]" : "#pane [value=done]")?.click();
});
