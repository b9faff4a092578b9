// The dialog in which users draw or upload their signature.
import { all, one, post, request } from "./page.js";
import { t } from "./text.js";

const dialog = one("#signature");

// ensureSignature resolves to whether the user has a signature. If there is none yet, it asks for one.
export async function ensureSignature() {
  const response = await request("/me/signature.png").catch(() => null);
  if (response?.status !== 404) return true; // the preview reports other errors
  dialog.returnValue = "";
  dialog.showModal();
  return new Promise(resolve => dialog.addEventListener("close", () => resolve(dialog.returnValue === "saved"), { once: true }));
}

function showSaving(saving) {
  one("[role=status]", dialog).textContent = saving ? t("Saving your signature…") : "";
  one("canvas", dialog).inert = saving;
  all("[data-sign]", dialog).forEach(button => { button.disabled = saving; });
}

async function save(image) {
  const blank = one("[data-sign=save]", dialog).disabled;
  showSaving(true);
  try {
    const response = await request("/upload", { method: "POST", body: image });
    if (!response.ok) throw new Error(await response.text());
    await post("/me/signature", { upload: (await response.json()).id });
    dialog.close("saved");
    if (one("#my-signature")) location.reload();
  } catch (e) { one(".error", dialog).textContent = e.message; }
  showSaving(false);
  one("[data-sign=save]", dialog).disabled = blank || !dialog.open;
}

if (dialog) {
  const pad = one("canvas", dialog), pen = pad.getContext("2d"), saveButton = one("[data-sign=save]", dialog);
  const clear = () => {
    pen.fillStyle = "white";
    pen.fillRect(0, 0, pad.width, pad.height);
    saveButton.disabled = true;
    one(".error", dialog).textContent = "";
  };
  const point = e => [e.offsetX * pad.width / pad.clientWidth, e.offsetY * pad.height / pad.clientHeight];
  const stroke = e => {
    if (!pad.hasPointerCapture(e.pointerId)) return;
    pen.lineTo(...point(e));
    pen.stroke();
    saveButton.disabled = false;
  };
  Object.assign(pen, { lineWidth: 7, lineCap: "round", lineJoin: "round" });
  pad.onpointerdown = e => {
    pad.setPointerCapture(e.pointerId);
    pen.beginPath();
    pen.moveTo(...point(e));
    stroke(e);
  };
  pad.onpointermove = stroke;
  const file = Object.assign(document.createElement("input"), { type: "file", accept: "image/*,.pdf" });
  file.onchange = () => { save(file.files[0]); file.value = ""; };
  saveButton.onclick = () => pad.toBlob(save);
  one("[data-sign=file]", dialog).onclick = () => file.click();
  one("[data-sign=clear]", dialog).onclick = clear;
  dialog.addEventListener("close", clear);
  clear();
}
