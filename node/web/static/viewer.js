// The pages of the viewer: paging, zoom and rotation. Without this file they are a list of images.
import { all, one, post, request, say, sayFailure, writes } from "./page.js";
import { t } from "./text.js";

const pageOf = sheet => sheet.id.slice("page-".length);

// turn shows the sheets a quarter turn further than the first of them, and saves that for a received fax.
function turn(sheets, fields = []) {
  if (!sheets.length) return;
  const degrees = (Number(sheets[0].dataset.turn ?? 0) + 90) % 360, address = one("[data-rotate]")?.dataset.rotate;
  for (const sheet of sheets) {
    sheet.dataset.turn = degrees;
    for (const img of all(`#${sheet.id} img, .thumbs [href="#${sheet.id}"] img`)) img.src = img.src.split("?")[0] + "?turn=" + degrees;
  }
  if (address) post(address, [["degrees", degrees], ...fields]).catch(e => sayFailure(t("The rotation was not saved. %s", e.message)));
}

// The buttons in the header act on the ticked pages, if there are any.
function turnChosen(current) {
  const ticked = all(".chosen-pages :checked").map(box => one("#page-" + box.value)), sheets = ticked.length ? ticked : [current];
  turn(sheets, sheets.map(sheet => ["page", pageOf(sheet)]));
}
document.addEventListener("click", e => {
  const link = e.target.closest("[data-download], [data-print]");
  if (!link || !one(".chosen-pages :checked")) return;
  e.preventDefault();
  one("print" in link.dataset ? ".chosen-pages [formaction='/print']" : ".chosen-pages .tools button").click();
}, true);

// The server applies the saved rotation, so an action on ticked pages waits until that is saved.
document.addEventListener("submit", async e => {
  const form = e.target;
  if (e.defaultPrevented || !writes.pending || !form.matches(".chosen-pages")) return;
  e.preventDefault();
  if (form.ariaBusy) return;
  form.ariaBusy = "true";
  while (writes.pending) await writes.settled;
  form.ariaBusy = null;
  if (one(":checked", form)) form.requestSubmit(e.submitter); // no ticks would mean all pages
});

const pages = () => all("fax-viewer .sheet");

// current returns the index of the page that covers the upper third of the window.
function current() {
  const at = pages().findIndex(sheet => sheet.getBoundingClientRect().bottom > innerHeight / 3);
  return at < 0 ? pages().length - 1 : at;
}
const showPage = n => pages().at(Math.max(0, Math.min(pages().length - 1, n))).scrollIntoView();

function zoom(factor) {
  const { style } = one("fax-viewer");
  style.setProperty("--zoom", factor ? Math.max(.25, Math.min(4, (style.getPropertyValue("--zoom") || 1) * factor)) : 1);
}

const commands = {
  next: () => showPage(current() + 1), back: () => showPage(current() - 1), first: () => showPage(0), last: () => showPage(Infinity),
  in: () => zoom(1.25), out: () => zoom(.8), fit: () => zoom(0), invert: () => document.body.classList.toggle("inverted"),
  turn: () => turnChosen(pages()[current()]), "turn-all": () => turn(pages()),
};

// view runs one of the commands, if the viewer has pages.
export function view(command) { if (pages().length) commands[command](); }

document.addEventListener("click", e => {
  const command = e.target.closest("[data-viewer]")?.dataset.viewer, thumb = e.target.closest(".thumbs a");
  if (command) view(command);
  if (!thumb) return;
  e.preventDefault(); // a link would add a step to Back
  one(thumb.hash).scrollIntoView();
});

// The thumbnail of the current page is marked and, if the thumbnails are a column, kept in view.
function markThumb() {
  const thumb = all(".thumbs a")[current()];
  if (!thumb || thumb.ariaCurrent) return;
  one(".thumbs [aria-current]")?.removeAttribute("aria-current");
  thumb.ariaCurrent = "true";
  if (one(".thumbs").scrollHeight > one(".thumbs").clientHeight) thumb.scrollIntoView({ block: "nearest" });
}
document.addEventListener("scroll", markThumb, { passive: true, capture: true });

// explain shows the server's reason above a page that did not load, which would look like a blank sheet.
async function explain(img) {
  const response = await request(img.src).catch(() => null); // live.js reports a server that is down
  if (!response || response.ok) return;
  const textContent = await response.text(), sheet = img.closest(".sheet");
  if (!one(".error", sheet)) sheet.prepend(Object.assign(document.createElement("p"), { className: "error", textContent }));
}
document.addEventListener("error", e => { if (e.target.matches?.(".sheet img")) explain(e.target); }, true);
document.addEventListener("load", e => e.target.closest?.(".sheet")?.querySelector(".error")?.remove(), true);
for (const type of ["error", "load"]) document.addEventListener(type, e => e.target.classList?.toggle("broken", type === "error"), true);

// Only the browser's menu prints the page itself instead of the PDF file.
addEventListener("beforeprint", () => {
  if (one("#pane .sheet")) post(`/fax/${one("#pane").dataset.fax}/printed`).catch(e => say(e.message));
});

customElements.define("fax-viewer", class extends HTMLElement {
  connectedCallback() {
    if (one(".thumbs", this)) markThumb();
    all("img").filter(img => img.complete && img.currentSrc && !img.naturalWidth).forEach(img => img.dispatchEvent(new Event("error")));
    one("#work").scrollTop = one("#work").scrollHeight;
  }
});

document.addEventListener("toggle", async ({ target: fold }) => {
  if (!fold.matches(".fax-text[open]")) return;
  try {
    const { showText } = await import("./fax-text.js");
    await showText(fold);
  } catch (error) {
    fold.open = false;
    say(error.message);
  }
}, true);

document.addEventListener("click", event => {
  const fold = event.target.closest("[data-text]") && document.querySelector(".fax-text");
  if (!fold) return;
  event.preventDefault();
  fold.toggleAttribute("open", true);
  fold.querySelector("summary")?.focus();
}, true);
