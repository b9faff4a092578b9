// The viewer while it shows a draft: the preview of the marks, and saving, sending or downloading the marked copy.
import { autosave } from "./autosave.js";
import { all, go, one, post, request, sayFailure, setAddress, writes } from "./page.js";
import { t } from "./text.js";

const form = one("#marked"), boxes = all(".chosen-pages [name=page]");

// The pages of the view are replaced by a preview while it has marks.
const originals = all("fax-viewer .sheet"), imageOf = figure => one("img", figure);
let requests = 0, soon, unmarked, shown, latest;

function previewFields() {
  const body = new FormData();
  for (const [name, value] of new FormData(form)) if (!["cover", "receiver", "base"].includes(name)) body.append(name, value);
  body.set("markable", "1");
  return body;
}
const stateOf = body => JSON.stringify([...body].filter(([name]) => name !== "basis"));

// enclosures returns n figures after those of the original, for the pages of added documents.
function enclosures(n) {
  for (let i = all(".enclosed").length; i < n; i++) {
    const figure = Object.assign(document.createElement("figure"), { className: "sheet enclosed" }), caption = t("Added page %s", String(i + 1));
    figure.innerHTML = `<div class="face"><img width="1728" height="2292" loading="lazy"></div><figcaption></figcaption>`;
    imageOf(figure).alt = one("figcaption", figure).textContent = caption;
    one("fax-viewer .desk").append(figure);
  }
  return all(".enclosed");
}

// showPages shows a preview, and returns the figures of the pages that are sent.
function showPages(pages, canvas) {
  if (!originals.some(figure => imageOf(figure).src.includes("/preview/"))) unmarked = originals.map(figure => imageOf(figure).src);
  const figures = [...canvas.pages.map(({ page }) => originals[page - 1]), ...enclosures(canvas.appended ?? 0)];
  figures.forEach((figure, i) => Object.assign(imageOf(figure), { src: pages[i].picture, onload: () => figure.classList.add("drawn") }));
  originals.forEach((figure, i) => {
    const sent = figures.includes(figure);
    if (boxes[i] && form.only.value) boxes[i].checked = sent; // a draft may have ranges
    if (!figure.classList.toggle("left-out", !sent)) return;
    imageOf(figure).src = unmarked[i];
    one(".mark-layer", figure)?.remove();
  });
  return figures;
}

function showOriginals() {
  unmarked?.forEach((src, i) => {
    Object.assign(imageOf(originals[i]), { src }).style.aspectRatio = "";
    originals[i].classList.remove("left-out");
  });
}

// preview resolves to whether the page now shows what the form would send.
async function preview() {
  const mine = ++requests, body = previewFields(), detail = { figures: originals, sent: form.marks.value };
  if (!form.markable) return showOriginals();
  try {
    const response = await request("/preview", { method: "POST", body });
    if (!response.ok) throw new Error(await response.text());
    const { pages, canvas } = await response.json();
    if (mine !== requests) return false;
    Object.assign(detail, { canvas, figures: showPages(pages, canvas) });
    shown = stateOf(body);
    latest = { basis: canvas.basis, file: pages[0].picture.replace("1.png", "fax.pdf") };
  } catch (e) { detail.error = e.message; }
  if (mine === requests) form.dispatchEvent(new CustomEvent("previewed", { detail }));
  return !detail.error;
}

const draft = autosave(form, () => {
  const address = new URL(location);
  for (const name of ["merged", "since"]) address.searchParams.delete(name);
  address.searchParams.set("draft", form.draft.value);
  setAddress(address);
});
draft.unchanged();
if (form.markable) preview(); // marks.js has loaded those of a draft

form.addEventListener("change", () => {
  clearTimeout(soon);
  soon = setTimeout(preview, 150);
  draft.changed();
});
one(".chosen-pages")?.addEventListener("change", () => {
  form.only.value = boxes.filter(box => box.checked).map(box => box.value).join();
  if (form.markable) form.dispatchEvent(new Event("change"));
});

// A mistake that the preview finds is corrected here, where the mark is.
form.addEventListener("submit", async e => {
  e.preventDefault();
  const question = one("#no-marks");
  if (form.original.value && !form.marks.value && !question.open) return question.showModal();
  question.close();
  clearTimeout(soon);
  form.inert = true;
  await writes.settled; // a typed comment decides whether the fax returns
  if (shown === stateOf(previewFields()) || await preview()) form.submit(); else form.inert = false;
});

const actions = {
  async download() {
    if (form.marks.value) await draft.save();
    clearTimeout(soon);
    if (await preview() && latest.basis === form.basis.value) location.assign(latest.file); // otherwise the bar shows the reason
  },
  async compose() {
    await draft.save();
    go("/new?" + new URLSearchParams({ draft: form.draft.value, next: form.next.value }));
  },
  async discard() {
    form.inert = true;
    await draft.idle();
    await post("/drafts/discard", { draft: form.draft.value });
    go(form.handed ? form.next.value : one(".to-list").href);
  },
  async readdress(button) {
    await draft.save();
    all("[name=receiver]", form).forEach(input => input.remove());
    form.append(Object.assign(document.createElement("input"), { type: "hidden", name: "receiver", value: button.value }));
    try { await draft.save(); } finally { location.reload(); } // the button must name the recipient that the form has
  },
};
document.addEventListener("click", e => {
  const button = e.target.closest("[data-draft]");
  actions[button?.dataset.draft]?.(button).catch(error => {
    form.inert = false;
    sayFailure(error.message);
  });
});
