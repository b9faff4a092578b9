// The preview's warning of an unusually long call, with a button that chooses the shorter mode.
import { one } from "./page.js";

export function watchLongCall(form) {
  const place = one("#long-call");
  form.addEventListener("previewed", ({ detail: { longCall } }) => {
    place.hidden = !longCall;
    if (!longCall) return;
    const button = one("button", place), { quality } = form;
    const having = (...fields) => [...quality.options].find(o => fields.every(field => o.value.includes(field)));
    const option = longCall.field && (having(longCall.field, quality.value) ?? having(longCall.field));
    one("p", place).textContent = longCall.text;
    button.hidden = !option;
    button.textContent = longCall.button;
    button.onclick = () => {
      place.hidden = true;
      quality.closest("details").open = true; // shows how to undo it
      option.selected = true;
      quality.dispatchEvent(new Event("change", { bubbles: true }));
      quality.focus();
    };
  });
}
