// @ts-check
// The choice among the sheets of a workbook. The server offers them when a preview names none.

/** The uploads whose sheets are on offer; undefined while the choice is that of the opened draft. @type {string | undefined} */
let offered;

/** Removes a choice that was made for other uploads from the request for a preview. @param {FormData} data @param {string} uploads */
export function dropStaleSheets(data, uploads) {
  if (uploads !== offered) data.delete("sheets");
}

/**
 * Shows the sheets that the response to a preview offers. It returns true if there are any: the preview must then be repeated.
 * @param {FormData} data the request @param {Response} response @param {string} uploads
 */
export function offerSheets(data, response, uploads) {
  const offer = new URLSearchParams(response.headers.get("X-Sheets") ?? ""), names = offer.get("all")?.split("/") ?? [];
  if (data.has("sheets") || !response.ok && !names.length) return false;
  const box = /** @type {HTMLElement} */ (document.querySelector("#sheets"));
  const saved = [...box.querySelectorAll("input")].filter(input => offered === undefined && input.checked && names.includes(input.value)).map(input => input.value);
  const chosen = saved.length ? saved : offer.get("active")?.split("/") ?? [];
  box.querySelectorAll("label").forEach(label => label.remove());
  box.querySelector("fieldset")?.append(...names.map(value => {
    const label = Object.assign(document.createElement("label"), { className: "choice" });
    const input = Object.assign(document.createElement("input"), { type: "checkbox", name: "sheets", value, checked: chosen.includes(value) });
    label.append(input, value.replace(/^(\d+):/, (_, file) => `${data.getAll("title")[file - 1]}: `));
    return label;
  }));
  box.hidden = !names.length;
  offered = uploads;
  return !box.hidden;
}
