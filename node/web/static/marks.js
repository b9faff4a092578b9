// The editor for marks, in the viewer and in the preview of a new fax. The server draws the marks;
// this file only puts a handle over each one. Positions and sizes are in millimetres, as in fax.Mark.
//
// The editor keeps the form's fields "marks" and "basis" current, and fires "change" on the form when it
// needs a preview. The page responds with the event "previewed".
import { all, one } from "./page.js";
import { ensureSignature } from "./signature.js";
import { t } from "./text.js";

const tools = one("#mark-tools"), form = one("[name=marks]")?.form, bar = one("#mark-bar"), input = one("#mark-text");
const initialSizes = { text: [30, 5], tick: [5, 5], date: [22, 5], stamp: [40, 10], signature: [40, 15], "sign-here": [45, 15], redact: [50, 7] };
const clamp = (value, low, high) => Math.round(Math.max(low, Math.min(high, value)) * 10) / 10;
const hasText = mark => "text" in mark;

let marks = [], tool, selected, canvas, failure = "", notice = "", active = false;
const handles = new Map(); // from a mark to its button

const complete = () => marks.filter(mark => !hasText(mark) || mark.text.trim());
const pageOf = mark => canvas?.pages.find(p => p.page === mark.page);
const layerOf = mark => one(`.mark-layer[data-page="${mark.page}"]`);
const shifted = () => !!canvas && !!form.marks.value && canvas.basis !== form.basis.value;
const tallness = mark => mark.height * (mark.lines ?? 1);
const places = () => marks.filter(mark => mark.kind === "sign-here");
const reading = () => !!one(".workbar.reading");
const toolButton = kind => one(`[data-mark=${kind}]`, tools);

// Undo works on snapshots. The letters that are typed into one mark are one step.
const snapshot = () => JSON.stringify(complete()), undos = [], redos = [];
let current, typedInto;

function hint() {
  if (failure) return failure;
  if (!active) return "";
  if (!canvas) return t("Preparing the preview…");
  if (shifted()) return t("The pages have changed. Check that every mark is still in the right place.");
  if (notice) return notice;
  if (marks.some(mark => mark.by)) return t("Signed by a colleague. Changing the pages, recipients or cover text removes the signature.");
  if (reading() && !places().length && !marks.some(mark => mark.kind === "signature")) return t("No signature has been added. To sign, choose Fill in.");
  return selected?.blank ? t("This black box covers nothing.") : "";
}

// show brings the tools, the bar and the handles up to date.
function show() {
  all("[data-mark]", tools).forEach(button => { button.ariaPressed = button.dataset.mark === tool; });
  document.body.dataset.tool = tool ?? "";
  document.body.classList.toggle("marking", active);
  document.body.classList.toggle("unsigned", places().length > 0);
  one("#mark-hint").textContent = hint();
  one("#mark-hint").className = failure || notice || shifted() ? "error" : "";
  one("#stamps").hidden = selected?.kind !== "stamp";
  const offered = { confirm: shifted(), clear: !selected && active && (!form.matches("#marked") || !!failure), undo: undos.length > 0 && !reading() };
  all("[data-edit]", bar).forEach(button => { button.hidden = !(offered[button.dataset.edit] ?? selected); });
  bar.hidden = !hint() && !one("[data-edit]:not([hidden])", bar);
  for (const [mark, handle] of handles) {
    if (marks.includes(mark) && layerOf(mark)?.contains(handle)) continue;
    handle.remove();
    handles.delete(mark);
  }
  for (const mark of marks.filter(layerOf).filter(pageOf)) {
    const { width, height } = pageOf(mark), handle = handles.get(mark) ?? addHandle(mark), percent = (mm, of) => 100 * mm / of + "%";
    Object.assign(handle.style, { left: percent(mark.x, width), top: percent(mark.y, height), width: percent(mark.width, width), height: percent(tallness(mark), height) });
    handle.dataset.label = mark.kind === "sign-here" ? t("Sign here#place") : "";
    handle.ariaLabel = [toolButton(mark.kind).textContent, mark.text].filter(Boolean).join(": ");
    handle.ariaPressed = mark === selected;
    handle.disabled = reading();
  }
  showInput();
}

// showInput lays the text field over the selected mark. It is visible while it has the focus.
function showInput() {
  const handle = handles.get(selected);
  input.hidden = !handle || !hasText(selected);
  if (input.hidden) return;
  if (input.parentElement !== handle.parentElement) handle.parentElement.append(input);
  const { left, top, width, height } = handle.style, size = handle.offsetHeight / (selected.lines ?? 1) * (selected.kind === "stamp" ? .55 : .8);
  Object.assign(input.style, { left, top, minWidth: width, minHeight: height, maxWidth: `calc(100% - ${left})`, width: input.value.length + 3 + "ch", height: 0 });
  input.style.fontSize = Math.max(16, size) + "px"; // iOS zooms into a field with smaller text
  input.style.height = input.scrollHeight + "px";
}

function addHandle(mark) {
  const handle = Object.assign(document.createElement("button"), { type: "button", className: "mark", mark, onfocus: () => select(mark) });
  handle.append(document.createElement("span")); // the corner that resizes
  layerOf(mark).append(handle);
  handles.set(mark, handle);
  return handle;
}

function select(mark) {
  if (mark !== selected) marks = marks.filter(m => m === mark || complete().includes(m));
  selected = mark;
  input.value = mark?.text ?? "";
  input.classList.remove("caret");
  show();
}

const serialize = () => { form.marks.value = complete().length ? JSON.stringify(complete()) : ""; };

function commit(typed) {
  if (snapshot() !== current) {
    if (!typed || typed !== typedInto) undos.push(current);
    [current, typedInto, redos.length, notice] = [snapshot(), typed, 0, ""];
  }
  serialize();
  form.markable = active;
  form.signed = marks.some(mark => mark.by);
  form.dispatchEvent(new Event("change"));
  show();
}

// restore replaces the marks by the latest snapshot of one history, and adds the present one to the other.
function restore(from, to) {
  if (!from.length) return;
  to.push(current);
  marks = JSON.parse(current = from.pop());
  tool = selected = typedInto = null;
  active = true;
}

function move(mark, x, y) {
  const page = pageOf(mark), width = mark.kind === "text" ? Math.min(mark.width, 48) : mark.width; // a long text wraps
  Object.assign(mark, { x: clamp(x, 0, page.width - width), y: clamp(y, 0, page.height - tallness(mark)) });
}

// resize sets the size of a redaction. Other marks keep their proportions.
function resize(mark, width, height) {
  const page = pageOf(mark), scaled = clamp(height, 2, 50);
  if (mark.kind === "redact") Object.assign(mark, { width: clamp(width, 1, page.width - mark.x + .1), height: clamp(height, 1, page.height - mark.y + .1) });
  else Object.assign(mark, { width: clamp(mark.width * scaled / mark.height, 1, page.width), height: scaled });
}

// today formats the date in the language and time zone of the user's profile. The browser only adds its region.
function today() {
  const { lang } = document.documentElement, { zone } = document.body.dataset;
  const locale = navigator.language.startsWith(lang) ? navigator.language : lang.replace("en", "en-GB");
  return new Date().toLocaleDateString(locale, { timeZone: zone === "Local" ? undefined : zone, year: "numeric", month: "2-digit", day: "2-digit" });
}

// add places a mark of the current tool at a point of a page. Ticks and redactions often come in series,
// so their tools stay chosen.
function add(page, x, y) {
  const kind = tool, [width, height] = initialSizes[kind], mark = { kind, page, width, height };
  const text = { text: "", date: today(), stamp: one("#stamps button").textContent }[kind];
  if (text !== undefined) mark.text = text;
  move(mark, kind === "tick" ? x - width / 2 : x, y - height * ({ text: .9, date: .9, signature: .7, "sign-here": .7 }[kind] ?? .5)); // writing stands on the line that was clicked
  marks.push(mark);
  if (kind !== "tick" && kind !== "redact") tool = null;
  select(mark);
  return mark;
}

function focusOn(mark) {
  if (mark.kind === "text" || mark.kind === "stamp") { input.focus(); input.select(); } else handles.get(mark).focus({ preventScroll: true });
}

function pointOf(layer, { clientX, clientY }) {
  const box = layer.getBoundingClientRect(), page = pageOf({ page: Number(layer.dataset.page) });
  return [clamp((clientX - box.left) / box.width * page.width, 0, page.width - 1), clamp((clientY - box.top) / box.height * page.height, 0, page.height - 1)];
}

// drag calls moved with the distance of the pointer from where it went down, until it is released.
function drag(layer, down, mark, moved) {
  const [x, y] = pointOf(layer, down), end = new AbortController(), options = { signal: end.signal };
  layer.setPointerCapture(down.pointerId);
  layer.addEventListener("pointermove", e => {
    if (!(layer.dragged ||= Math.hypot(e.clientX - down.clientX, e.clientY - down.clientY) > 4)) return;
    const [toX, toY] = pointOf(layer, e);
    moved(toX - x, toY - y);
    show();
  }, options);
  layer.addEventListener("lostpointercapture", () => { end.abort(); commit(); if (layer.dragged || !hasText(mark)) handles.get(mark)?.focus({ preventScroll: true }); }, options);
}

// press starts a drag: of the selected mark, or of a new redaction. Elsewhere a finger scrolls the page.
function press(e) {
  const layer = e.currentTarget, existing = e.target.closest(".mark")?.mark;
  layer.dragged = false;
  layer.held = !e.button && canvas && e.target !== input && (existing ? existing === selected : tool === "redact");
  if (!layer.held) return;
  e.preventDefault();
  if (existing) {
    const { x, y, width, height } = existing, corner = e.target.matches("span");
    return drag(layer, e, existing, (dx, dy) => corner ? resize(existing, width + dx, height + dy / (existing.lines ?? 1)) : move(existing, x + dx, y + dy));
  }
  const [x, y] = pointOf(layer, e), mark = add(Number(layer.dataset.page), x, y);
  drag(layer, e, mark, (dx, dy) => {
    Object.assign(mark, { x: clamp(x + Math.min(dx, 0), 0, x), y: clamp(y + Math.min(dy, 0), 0, y) });
    resize(mark, Math.abs(dx), Math.abs(dy));
  });
}

// edit selects a mark, and lets the user type into its text.
function edit(mark) {
  select(mark);
  (hasText(mark) ? input : handles.get(mark)).focus({ preventScroll: true });
}

// click selects a mark, or places one. After a second click on a text, the pointer moves the caret instead of the mark.
function click(e) {
  const layer = e.currentTarget, held = layer.held && e.detail > 0, mark = held ? selected : e.target.closest(".mark")?.mark;
  if (held && layer.dragged || e.target === input || !canvas || reading()) return;
  if (mark) {
    edit(mark);
    return input.classList.toggle("caret", held);
  }
  if (!tool) return select(null);
  const page = Number(layer.dataset.page), [x, y] = pointOf(layer, e);
  const hit = marks.find(m => m.page === page && x >= m.x && x <= m.x + m.width && y >= m.y && y <= m.y + tallness(m));
  if (hit) tool = null; // see the style of ticks on touch screens
  if (hit) return edit(hit);
  focusOn(add(page, x, y));
  commit();
}

// addInView places a mark in the middle of the window, for the keyboard.
function addInView() {
  const layer = all(".mark-layer").find(l => l.getBoundingClientRect().bottom > innerHeight / 2) ?? all(".mark-layer").at(-1), box = layer.getBoundingClientRect();
  const mark = add(Number(layer.dataset.page), ...pointOf(layer, { clientX: box.left + box.width / 2, clientY: Math.max(innerHeight / 2, box.top + 40) }));
  tool = null;
  focusOn(mark);
  commit();
}

let byKeyboard = false; // the tool was chosen by keyboard before the pages were ready

function choose(e) {
  const kind = e.target.closest("[data-mark]")?.dataset.mark;
  if (!kind) return;
  const needsSignature = kind === "signature" && tool !== kind;
  byKeyboard = e.detail === 0;
  tool = tool === kind && !byKeyboard && canvas ? null : kind; // before the pages are ready, a second press retries
  active = true;
  select(null);
  if (!canvas) commit(); else if (byKeyboard) addInView();
  if (needsSignature) requireSignature();
}

// requireSignature asks for a signature if the user has none. The tool already works meanwhile, so that no click is lost.
async function requireSignature() {
  const exists = await ensureSignature();
  const own = marks.filter(mark => mark.kind === "signature" && !mark.by);
  if (!exists) {
    marks = marks.filter(mark => !own.includes(mark));
    tool = null;
    select(null);
    toolButton("signature").focus();
  }
  if (own.length) commit(); // their preview may have preceded the signature
}

// sign signs the first open place, and scrolls to the next.
async function sign() {
  if (!await ensureSignature()) return;
  if (!canvas) await new Promise(resolve => form.addEventListener("previewed", resolve, { once: true }));
  const [place, next] = places().sort((a, b) => a.page - b.page || a.y - b.y);
  if (!place || shifted()) return;
  place.kind = "signature";
  tool = selected = null;
  commit();
  handles.get(next ?? place)?.scrollIntoView({ block: "center" });
  if (!next) one("#fax-back, #go").focus({ preventScroll: true });
}

const scale = by => () => resize(selected, selected.width * by, selected.height * by);
const edits = {
  smaller: scale(1 / 1.2), larger: scale(1.2),
  remove() { marks = marks.filter(mark => mark !== selected); toolButton(selected.kind).focus(); selected = null; },
  confirm() { form.basis.value = canvas.basis; },
  undo: () => restore(undos, redos), redo: () => restore(redos, undos),
  sign,
  unlock() { one(".workbar").classList.remove("reading"); toolButton("text").focus(); },
  clear() { marks = []; tool = canvas = null; failure = ""; active = "marking" in form.dataset; all(".mark-layer").forEach(layer => layer.remove()); },
};

function key(e) {
  const mark = e.target.mark, step = e.ctrlKey || e.metaKey || e.altKey ? 10 : 1;
  const arrow = { ArrowLeft: [-step, 0], ArrowRight: [step, 0], ArrowUp: [0, -step], ArrowDown: [0, step] }[e.key];
  if (e.isComposing || one("dialog[open]")) return;
  const history = (e.ctrlKey || e.metaKey) && (e.target === input || !e.target.matches("input, textarea")) && { z: e.shiftKey ? "redo" : "undo", y: "redo" }[e.key.toLowerCase()];
  if (history && (active || undos.length)) { edits[history](); commit(); }
  else if (e.key === "Escape" && active && !one("details.drop[open]")) { tool = null; select(null); }
  else if (e.key === "Enter" && e.target === input) handles.get(selected)?.focus();
  else if (mark && hasText(mark) && e.key.length === 1 && !e.ctrlKey && !e.metaKey) return edit(mark); // the field gets the letter
  else if (mark && (e.key === "Delete" || e.key === "Backspace")) { select(mark); edits.remove(); commit(); }
  else if (mark && arrow) {
    if (e.shiftKey) resize(mark, mark.width + arrow[0], mark.height + arrow[1]); else move(mark, mark.x + arrow[0], mark.y + arrow[1]);
    commit();
    e.target.scrollIntoView({ block: "nearest" });
  } else return;
  e.preventDefault();
  e.stopImmediatePropagation();
}

// adopt takes over the marks as the server drew them: it measures and wraps texts, moves marks off the edges,
// and empties the place of a colleague's signature if the pages have changed.
function adopt(drawn) {
  const signed = marks.some(mark => mark.by), lost = signed && !drawn.some(mark => mark.by);
  complete().forEach((mark, i) => {
    for (const name of !signed ? ["x", "y", "width", "height"] : mark.by ? ["width"] : []) mark[name] = clamp(drawn[i][name], 0, Infinity);
    Object.assign(mark, { kind: drawn[i].kind, by: drawn[i].by, lines: drawn[i].lines, blank: drawn[i].blank });
  });
  current = snapshot();
  if (!lost) return;
  notice = t("The colleague’s signature no longer applies, and was removed.");
  commit();
}

// previewed takes a preview: its figures and canvas or its error, and the value of "marks" that it shows.
function previewed({ detail: { figures = [], canvas: next, error = "", sent } }) {
  tools.hidden = !figures.length && !active;
  failure = active ? error : "";
  if (!next || !active) return show();
  canvas = next;
  if (!form.marks.value || !form.basis.value) form.basis.value = canvas.basis;
  if (sent === form.marks.value && !one(".mark-layer:active")) adopt(canvas.marks);
  figures.forEach((figure, i) => {
    const page = canvas.pages[i - (figures.length - canvas.pages.length - (canvas.appended ?? 0))]; // a cover page comes first
    let layer = one(".mark-layer", figure);
    if (!page) return layer?.remove();
    layer ??= one(".face", figure).appendChild(Object.assign(document.createElement("div"), { className: "mark-layer", onpointerdown: press, onclick: click }));
    layer.dataset.page = page.page;
    const img = one("img", figure), ratio = page.width / page.height; // a turned page changes its shape before its image loads
    if (Math.abs(img.clientWidth / img.clientHeight / ratio - 1) > .1) img.style.aspectRatio = ratio;
  });
  show();
  if (byKeyboard && tool) addInView();
}

function load(text) {
  marks = JSON.parse(text || "[]");
  serialize();
  current = snapshot();
  active = marks.length > 0 || "marking" in form.dataset;
  if (active) commit(); else show(); // the page's first preview may have preceded this file
}

if (tools) {
  tools.addEventListener("click", choose);
  document.addEventListener("click", async e => {
    if (e.detail > 1 && e.target.closest("#fax-back, #go")) e.preventDefault(); // the button has just taken the place of Sign
    const run = edits[e.target.closest("[data-edit]")?.dataset.edit];
    if (run) { await run(); commit(); }
  });
  input.addEventListener("input", () => { selected.text = input.value.replace(/[\n\t]/g, " "); commit(selected); });
  all("#stamps button").forEach(button => { button.onclick = () => { input.value = selected.text = button.textContent; commit(); }; });
  addEventListener("keydown", key, true);
  form.addEventListener("previewed", previewed);
  form.addEventListener("leave", ({ detail }) => Object.assign(detail, { marks: form.marks.value, basis: form.basis.value, original: form.original.value })); // see roam.js
  form.addEventListener("come", ({ detail }) => {
    if (!detail.marks && form.matches("#marked")) return; // the page has those of its draft
    form.basis.value = detail.basis ?? "";
    form.original.value = detail.original ?? "";
    load(detail.marks ?? "");
  });
  load(form.marks.value);
}
