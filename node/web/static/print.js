// Printing of the fax pages that a page shows.
import { all, one, post, say } from "./page.js";
import { t } from "./text.js";

// recorded is set while the next print is already in the history. The server records the first
// print of the page /print.
let recorded = Boolean(one("[data-print-at-once]"));

// recordPrint adds the pages on the screen to the history of their faxes.
function recordPrint() {
  const faxes = new Map();
  for (const img of all(".sheet img")) {
    const [, fax, page] = new URL(img.src).pathname.match(/^(\/fax\/[^/]+)\/(\d+)\.png$/) ?? [];
    if (fax) faxes.set(fax, [...faxes.get(fax) ?? [], ["page", page]]);
  }
  return Promise.all([...faxes].map(([fax, pages]) => post(`${fax}/printed`, pages))).catch(e => say(e.message));
}

addEventListener("beforeprint", () => { if (!recorded) recordPrint(); }); // the browser's own print command
addEventListener("afterprint", () => { recorded = false; });

// printPages prints once every image has loaded.
export async function printPages() {
  if (one(".chosen-pages :checked")) return one(".chosen-pages [formaction='/print']").click();
  const loaded = await Promise.all(all(".sheet img").map(img => img.complete ? img.naturalWidth > 0 : new Promise(resolve => {
    Object.assign(img, { loading: "eager", onload: () => resolve(true), onerror: () => resolve(false) });
  })));
  if (!loaded.every(Boolean)) return say(t("A page is missing, so nothing was printed. Open the fax again."));
  if (!recorded) await recordPrint();
  recorded = true;
  print();
}

if (one("[data-print-at-once]")) printPages();
