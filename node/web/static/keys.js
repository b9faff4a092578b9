// Keyboard shortcuts. Letters can be switched off (WCAG 2.1.4), and never apply while the user types.
import { chosen, largeAddress, listHidden, loading, neighbour, open, selected, selectionLost } from "./list.js";
import { all, go, one, say, sayFailure, undo } from "./page.js";
import { t } from "./text.js";
import { act, select, selectAll, targets } from "./triage.js";
import { view } from "./viewer.js";

const letters = one("#letters");
if (letters) {
  letters.checked = localStorage.getItem("letters") !== "off";
  letters.onchange = () => localStorage.setItem("letters", letters.checked ? "on" : "off");
}

const isField = e => e.matches("input:not(.row > input, .chosen-pages input), textarea, select");

// held collects the keys that are typed while their target is not there yet, such as a name for
// a dialog whose fax is still loading. It is null otherwise.
let held = null;

function release() {
  const keys = held ?? [];
  held = null;
  for (const key of keys) if (held) held.push(key); else replay(key);
}

function replay({ key, shiftKey }) {
  const target = document.activeElement;
  if (!target.dispatchEvent(new KeyboardEvent("keydown", { key, shiftKey: shiftKey && key === "Enter", bubbles: true, cancelable: true }))) return;
  if (key === "Escape") one("dialog[open]")?.close();
  if (!isField(target)) return;
  if (key === "Enter" && target.matches(".comments input, #assign input, #rename input, #put-aside input")) return one("button:not([type])", target.closest("dialog, form")).click();
  if (key === "Backspace") target.value = target.value.slice(0, -1); else if ([...key].length === 1) target.setRangeText(key, target.selectionStart, target.selectionEnd, "end"); else return;
  target.dispatchEvent(new Event("input", { bubbles: true }));
}

document.addEventListener("sending", () => { held ??= []; });
document.addEventListener("sent", release); // triage.js has already chosen the next fax
document.addEventListener("refused", () => { held = null; }); // the keys were meant for the next fax
addEventListener("keydown", e => {
  if (!held || e.ctrlKey || e.metaKey) return;
  e.preventDefault();
  e.stopImmediatePropagation();
  held.push(e);
}, true);

// inPane returns a shortcut that waits until the pane shows the chosen fax.
const inPane = run => async () => {
  if (!loading) return run();
  held ??= [];
  while (loading) await loading;
  if (!one("#pane:not(.gone)")) held = null;
  run();
  release();
};

function step(by, extend) {
  const from = chosen(), next = neighbour(by);
  if (!next) return;
  if (extend) [from, next].forEach(row => row && select(row, true));
  open(next);
}

// press returns a shortcut for a button of the open fax.
const press = selector => inPane(() => one(`#pane :is(${selector})`)?.click());

// The buttons of the selection bar define which actions a list has. With one fax selected and another
// one open, a key could mean either.
const action = (key, otherwise) => () => {
  const button = one(`#selection [data-key="${key}"]`), [first, second] = selected();
  if (!button) return first || otherwise?.();
  if (!first || second || first === chosen() || !one(".viewer")?.offsetParent) return act(button.value, targets());
  button.focus();
  say(t("“%s” is selected, but another fax is open. Press Enter for the selected one, or Esc to clear the selection.", one(".name", first).title));
};

// Keys that are typed while the filing screen loads are meant for its fields, and must not act on the fax.
let mutedUntil = 0;
function openFiling() {
  if (!one("#pane [data-file]")) return;
  mutedUntil = performance.now() + 5000;
  one("#pane [data-file]").click();
}

function showTimeline() {
  one("#work details")?.toggleAttribute("open", true);
  (all("#work [name=retract]").at(-1) ?? one("#work"))?.focus();
}

// deleteFaxes deletes the targets, or shows why the user may not. A supervisor's right depends on
// the fax, so the pane may offer the action although the selection bar does not.
function deleteFaxes() {
  const refusal = one("#may-not-delete");
  if (!refusal) action("#")();
  else if (one("#pane [value=trash]")) act("trash", targets());
  else if (targets().length) sayFailure(refusal.textContent);
}

const ifSelected = (selector, otherwise) => () => {
  if (selected().length) one("#selection " + selector)?.click();
  else if (!selectionLost || targets().length) otherwise();
};

// unmarked returns a shortcut that is off while the pages have marks.
const unmarked = run => () => { if (!document.body.matches(".marking")) run(); };
const viewing = command => inPane(() => view(command));
const printPages = () => one("[data-print]")?.click();

const shortcuts = {
  "+": viewing("in"), "-": viewing("out"), 0: viewing("fit"), r: unmarked(viewing("turn")), i: viewing("invert"),
  j: () => step(1), k: () => step(-1), J: () => step(1, true), K: () => step(-1, true), x: () => chosen() && select(chosen()),
  g: ifSelected("[value=release]", press("[value=release]")), w: press("[value=resume], [commandfor=put-aside]"), "!": press("button[value$=urgent]"), h: inPane(showTimeline),
  b: inPane(openFiling), o: press("[commandfor=correct]"), m: ifSelected("[value=junk]", press("button[value=junk]")),
  e: action("e", press("button[value=done]")), t: action("t", press("#take")), u: action("u"), "#": deleteFaxes, z: undo,
  f: ifSelected("[command=show-modal][commandfor=assign]", inPane(() => one(".actions > [commandfor=forward], #marked .hand-over")?.click())), p: ifSelected("[formaction]", inPane(printPages)),
  l: inPane(() => one(".rename")?.click()), s: inPane(() => one("#fill")?.click()),
  c: inPane(() => one(".comments input")?.focus()), "/": () => one("#search")?.focus(), n: unmarked(() => go("/new")), "?": () => one("#keys")?.showModal(),
};

function escape(target) {
  const drop = one("details.drop[open]");
  if (drop) {
    drop.open = false;
    one("summary", drop).focus();
  } else if (isField(target)) target.blur();
  else if (selected().length) selectAll(false);
  else all(".viewer :is(.back, .to-list)").find(link => link.offsetParent)?.click();
}

// listKey returns the function of a key that is not a letter, when the focus is in the list or nowhere.
function listKey({ key, shiftKey, target }) {
  if (!one(".rows") || listHidden() || target !== document.body && !target.closest(".row")) return null;
  const row = target.closest(".row") ?? chosen();
  return {
    ArrowDown: () => step(1, shiftKey), ArrowUp: () => step(-1, shiftKey), Delete: deleteFaxes,
    Enter: row && one("#selection") && (() => row === chosen() ? go(row.dataset.pane ? row.firstElementChild.href : largeAddress(row)) : open(row)),
  }[key];
}

// pageKey returns the function of a key that moves between the pages of a fax. Beside a list, keys that
// also scroll apply only when the focus is in the viewer.
function pageKey({ key, target }) {
  const scrolls = !one(".rows") || listHidden() || target.closest(".viewer");
  const command = { ArrowRight: "next", ArrowLeft: "back", ...scrolls && { PageDown: "next", PageUp: "back", Home: "first", End: "last" } }[key];
  return command && one("fax-viewer") && viewing(command);
}

// shortcutOf returns the function of a letter or sign. Caps Lock changes nothing, and Shift only J and K.
function shortcutOf(e) {
  const key = e.getModifierState("CapsLock") && !e.shiftKey ? e.key.toLowerCase() : e.key;
  const name = [e.shiftKey ? key.toUpperCase() : key, key.toLowerCase()].find(k => Object.hasOwn(shortcuts, k));
  return name && shortcuts[name];
}

// The browser's shortcut for printing opens the PDF file, as the viewer's button does.
addEventListener("keydown", e => {
  if (e.key !== "p" || !e.ctrlKey && !e.metaKey || !one("[data-print]")) return;
  e.preventDefault();
  printPages();
});

addEventListener("keydown", e => {
  if (e.ctrlKey || e.metaKey || e.altKey || e.defaultPrevented || one("dialog[open], #filing") || performance.now() < mutedUntil) return;
  if (e.key === "Escape") return escape(e.target);
  if (isField(e.target) || e.target.mark && (e.key !== "f" || "text" in e.target.mark)) return;
  const run = listKey(e) || pageKey(e) || (letters?.checked ?? true) && shortcutOf(e);
  if (!run) return;
  e.preventDefault();
  if (!e.repeat || /^([jk+-]|Arrow.*|Page.*)$/i.test(e.key)) run(); // a key that is held down moves, but does not act again
});
