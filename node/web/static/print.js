// Printing. The viewer's button and keys open a PDF file; only the browser's menu prints the page itself.
import { one, post, say } from "./page.js";

export const printPages = () => one("[data-print]")?.click();

addEventListener("keydown", e => {
  if (e.key !== "p" || !e.ctrlKey && !e.metaKey || !one("[data-print]")) return;
  e.preventDefault();
  printPages();
});

addEventListener("beforeprint", () => {
  if (one("#pane .sheet")) post(`/fax/${one("#pane").dataset.fax}/printed`).catch(e => say(e.message));
});
