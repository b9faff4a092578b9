// The actions of the large view: triage, the next fax, and sending a copy with marks.
import { all, go, one, post, request, sayFailure } from "./page.js";
import { t } from "./text.js";

const work = one("#work"), form = one("#marked");
const marking = () => document.body.matches(".marking");

// replace shows another page without adding a step to Back, which should lead to the list.
const replace = address => location.replace(address);

work?.addEventListener("submit", async e => {
  e.preventDefault();
  if (work.ariaBusy) return;
  work.ariaBusy = "true";
  try {
    const result = await post("/triage", new FormData(work, e.submitter));
    sessionStorage.setItem("outcome", JSON.stringify({ ...result, list: work.elements.list.value, address: location.href, me: document.body.dataset.me })); // see triage.js
    if (["done", "trash"].includes(e.submitter.value)) replace(work.to.value); else location.reload();
  } catch (error) {
    work.ariaBusy = null;
    sayFailure(error.message);
  }
});
one("#next-fax")?.addEventListener("click", e => {
  if (e.ctrlKey || e.metaKey || e.shiftKey) return;
  e.preventDefault();
  replace(e.currentTarget.href);
});

if (work) addEventListener("keydown", e => {
  if (e.ctrlKey || e.metaKey || e.altKey || e.target.matches("input:not([type=checkbox]), textarea") || one("dialog[open]")) return;
  const key = e.key.toLowerCase(), button = all("[data-key]", work).find(b => b.dataset.key === key);
  if (marking()) { // Forward, Print and Turn would use the pages without their redactions
    if (["f", "p", "r"].includes(key)) e.stopImmediatePropagation();
  } else if (button && one("#letters").checked) {
    e.preventDefault();
    if (!e.repeat) button.click();
  }
}, true);

// The pages of the view are replaced by a preview while it has marks.
const figures = all("fax-viewer .sheet"), images = figures.map(figure => one("img", figure));
let requests = 0, soon, unmarked, leaving = false;

async function preview() {
  const mine = ++requests, sent = form.marks.value, body = new FormData();
  if (!form.markable) return unmarked?.forEach((src, i) => { images[i].src = src; images[i].style.aspectRatio = ""; });
  for (const [name, value] of Object.entries({ original: form.original.value, marks: sent, markable: "1" })) body.set(name, value);
  const detail = { figures, sent };
  try {
    const response = await request("/preview", { method: "POST", body });
    if (!response.ok) throw new Error(await response.text());
    const { pages, canvas } = await response.json();
    if (mine !== requests) return;
    if (!images[0].src.includes("/preview/")) unmarked = images.map(image => image.src);
    pages.forEach((page, i) => { images[i].src = page.picture; });
    detail.canvas = canvas;
  } catch (e) { detail.error = e.message; }
  if (mine === requests) form.dispatchEvent(new CustomEvent("previewed", { detail }));
}

if (form) {
  form.addEventListener("change", () => { clearTimeout(soon); soon = setTimeout(preview, 150); });
  form.addEventListener("formdata", ({ formData }) => {
    formData.set("only", all(".chosen-pages :checked").map(box => box.value).join());
    formData.set("zone", -new Date().getTimezoneOffset());
  });
  form.addEventListener("submit", () => { leaving = true; });
  one("[data-compose]", form).onclick = async () => {
    const response = await request("/draft", { method: "POST", body: new FormData(form) }).catch(() => null);
    if ((leaving = !!response?.ok)) go(response.headers.get("Location"));
    else sayFailure(await response?.text() ?? t("The server is not responding. Please try again in a moment; your input is kept."));
  };
  addEventListener("beforeunload", e => { if (form.marks.value && !leaving) e.preventDefault(); });
}
