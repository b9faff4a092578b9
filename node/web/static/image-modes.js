// @ts-check
// The choice among Automatic, Darker and Photo, above the pages of each image or scan. A document's row in the
// file list holds its mode, so the mode follows when the rows are moved or uploaded again.

/** @typedef {{document: number, page: number, mode: string, samples?: Record<string, string>}} Scan see scanChoice */

/** The controls of each row. They are reused, so that they keep the focus. @type {WeakMap<HTMLElement, HTMLFieldSetElement>} */
const controls = new WeakMap();
let groups = 0;

/** @param {HTMLFormElement} form */
export function watchImageModes(form) {
  const template = /** @type {HTMLTemplateElement | null} */ (document.querySelector("#image-modes")); // missing if the mode is locked
  const rows = () => /** @type {HTMLElement[]} */ ([...form.querySelectorAll(".files li:has([name=upload])")]);

  form.addEventListener("formdata", ({ formData }) => {
    formData.set("images", template ? rows().map(row => row.dataset.image ?? "").join().replace(/,+$/, "") : "");
    formData.set("ask-images", "1");
  });
  if (!template) return;

  /** @param {HTMLElement} row */
  const create = row => {
    const box = /** @type {HTMLFieldSetElement} */ (document.importNode(template.content, true).firstElementChild), name = "image-" + ++groups;
    box.querySelectorAll("legend").forEach(legend => { legend.textContent = row.querySelector("span")?.textContent ?? ""; });
    box.querySelectorAll("input").forEach(input => { input.name = name; });
    box.addEventListener("change", e => {
      row.dataset.image = /** @type {HTMLInputElement} */ (e.target).value;
      if (box.classList.contains("asking")) document.querySelector("#wrong.bad")?.remove();
      form.dispatchEvent(new Event("change"));
    });
    controls.set(row, box);
    return box;
  };

  /** @param {Scan} scan */
  const show = scan => {
    const row = rows()[scan.document];
    if (!row) return; // the list has changed, and another preview follows
    const box = controls.get(row) ?? create(row), page = document.querySelectorAll("#preview .sheet")[scan.page];
    box.classList.toggle("asking", !!scan.samples);
    for (const input of box.querySelectorAll("input")) {
      const src = scan.samples?.[input.value];
      input.checked = input.value === (row.dataset.image || scan.mode);
      input.parentElement?.querySelector("img")?.remove();
      if (src) input.parentElement?.append(Object.assign(new Image(), { src, alt: "" }));
    }
    if (box.nextElementSibling !== page) page.before(box);
    return box;
  };

  form.addEventListener("previewed", e => {
    const shown = (/** @type {CustomEvent<{scans?: Scan[]}>} */ (e).detail.scans ?? []).map(show);
    document.querySelectorAll("#preview fieldset").forEach(box => { if (!shown.some(other => other === box)) box.remove(); });
  });
  // The server refuses a fax with an open question. send.js then shows its reason at the top, which a phone has far from here.
  form.addEventListener("refused", () => requestAnimationFrame(() => {
    const question = document.querySelector("#preview .asking");
    question?.scrollIntoView();
    question?.querySelector("input")?.focus({ preventScroll: true });
  }));
}
