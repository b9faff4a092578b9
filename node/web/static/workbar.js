// The page "Fill in and sign": the preview of the marks, and sending the marked copy.
import { all, go, one, request, sayFailure } from "./page.js";
import { t } from "./text.js";

const form = one("#marked");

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
