// Actions on the chosen fax or the selected ones. The list responds at once, so that the next key
// already applies to the next fax; the requests follow in order.
import { storeComment } from "./kept-input.js";
import { addOlder, chosen, close, idOf, listHidden, maxPageSize, neighbour, open, remove, returning, rows, selected, selectionLost, stopReading } from "./list.js";
import { refresh } from "./live.js";
import { all, expectUnsend, isUndo, newFormKey, one, phone, post, say, sayFailure, setUndo } from "./page.js";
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

const send = (action, ids, fields) => post("/triage", [["do", action], ["fax", ids.join(" ")], ...fields]);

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
      const { undo, faxes } = await request;
      if (!undo) return;
      faxes.forEach(id => returning.add(id));
      say((await send(undo, faxes, [list])).text);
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

// addTypedComment posts what the user has typed for the open fax, so that finishing the fax does not drop an answer.
function addTypedComment() {
  const form = one("#pane .comments form");
  if (form?.text.value.trim()) form.requestSubmit();
}

// act applies an action to the faxes with the given ids.
export function act(action, ids) {
  if (!ids.length) return;
  if (action === "done" && ids.includes(one("#pane")?.dataset.fax)) addTypedComment();
  report(send(action, ids, [listField()]));
  const refused = !selected().length && one(".panes:not([inert]) .viewer") && !one(`#pane [value=${action}]`); // the response says why
  advance(!refused && action, ids);
}

const box = row => one("input", row);
let anchor; // where a range that is selected with Shift begins

function showCount() {
  const count = one("#selection output");
  if (count) count.textContent = t("%d selected", selected().length);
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
  if (button?.id === "fax-back") addTypedComment();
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
  if (ids.length && button.value === "assign") return forwardSelected(form, dialog, ids);
  dialog?.close();
  if (ids.length) act(button.value, ids); else sayLost();
});

async function forwardSelected(form, dialog, ids) {
  const request = send("assign", ids, [["who", form.who.value]]);
  const signal = type => form.dispatchEvent(new Event(type, { bubbles: true })); // see keys.js
  signal("sending");
  try {
    await request;
  } catch (error) {
    one(".error", dialog).textContent = error.message;
    return signal("refused");
  }
  const toColleague = /(^|[,;])\s*[^@\s,;]/.test(form.who.value); // a department only gets a copy
  dialog.close();
  form.who.value = one(".error", dialog).textContent = "";
  report(request);
  advance(toColleague && "assign", ids);
  signal("sent");
}

// The dialog "Forward" has sent the fax in the pane.
document.addEventListener("sent", ({ detail }) => {
  if (!detail) return;
  const refreshed = refresh();
  if (detail.assigned) report(Promise.resolve({ text: detail.text, undo: "recall", faxes: [detail.fax] }));
  else {
    expectUnsend(refreshed);
    say(detail.text);
  }
  if (actionBar()) advance(detail.left && (detail.assigned ? "assign" : "pass-on"), [detail.fax]);
});

// A comment is added without leaving the page.
document.addEventListener("submit", async e => {
  const form = e.target;
  if (e.defaultPrevented || !form.matches(".comments form")) return;
  e.preventDefault();
  const text = form.text.value, request = post(form.action, new FormData(form));
  form.text.value = "";
  form["form-key"].value = newFormKey();
  if (!phone.matches) chosen()?.firstElementChild.focus();
  try {
    await request;
  } catch (error) {
    form.text.value ||= text;
    storeComment(form, form.text.value);
    sayFailure(form.isConnected ? error.message : t("The comment “%s” was not saved. %s", text, error.message));
  }
});
