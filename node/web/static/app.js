// The entry point of all pages. Without scripts, everything still works through links and forms.
import "./dialogs.js";
import "./keys.js";
import "./kept-input.js";
import "./picker.js";
import { addOlder, open, search } from "./list.js";
import { listen } from "./live.js";
import { all, go, one, phone, request, say, writes } from "./page.js";
import { t } from "./text.js";

const desktop = one("#desktop");
if (desktop && "Notification" in window) {
  const show = permission => {
    one("p", desktop).textContent = {
      default: t("Get desktop notifications while you work in another window."),
      granted: t("Notifications appear on the desktop while you work in another window. Keep this page open."),
      denied: t("This browser blocks notifications on the desktop. You can allow them in its settings for this site."),
    }[permission];
    one(".tools", desktop).hidden = permission !== "default";
  };
  one("button", desktop).onclick = () => Notification.requestPermission().then(show);
  show(Notification.permission);
  desktop.hidden = false;
}

// Other lists show those of their rows that fit, until Enter asks the server.
function sift() {
  const words = (one("#search")?.value || "").toLowerCase().split(/\s+/).filter(Boolean);
  for (const row of all(".row")) {
    const text = row.textContent.toLowerCase(), digits = text.replace(/\D/g, "");
    row.hidden = !words.every(w => text.includes(w) || (/^\d+$/.test(w) && digits.includes(w)));
  }
  all(".rows h2").forEach(h => h.hidden = !one(".row:not([hidden])", h.nextElementSibling));
}
document.addEventListener("input", e => { if ("asks" in e.target.dataset) search(e.target.form); else if (e.target.id === "search") sift(); });

// A browser joins pasted lines and cells with spaces, which would make one number of two.
document.addEventListener("paste", e => {
  const items = e.clipboardData.getData("text/plain").split(/[\r\n\t]+/).map(item => item.trim()).filter(Boolean);
  const isList = e.target.matches("#to, #forward-to, [name=who]") || !items.some(item => /\p{L}/u.test(item));
  if (!e.target.matches("input:not([type=password], [type=search], :read-only)") || items.length < 2 || !isList) return;
  e.preventDefault();
  document.execCommand("insertText", false, items.join("; ")); // unlike setRangeText, this can be undone
});

document.addEventListener("click", e => {
  const b = e.target.closest("button, a, summary");
  all("details.drop[open]").forEach(d => { if (!d.contains(e.target) || b?.closest(".viewer .list-of") && !b.hasAttribute("commandfor")) d.open = false; });
  if (!b || e.defaultPrevented) return;
  const plain = !e.ctrlKey && !e.metaKey && !e.shiftKey && e.button === 0;
  const instead = run => { e.preventDefault(); run(); };
  if (plain && b.matches(".row:not(.handed) > a") && !phone.matches) instead(() => open(b.parentElement));
  else if (plain && b.matches("[data-here] .end a")) instead(addOlder);
  else if (b.hash === "#comment") instead(() => one(b.hash).focus());
  else if (b.hash === "#menu" && location.hash === "#menu") instead(() => history.back());
  else if (plain && b.href && writes.pending) instead(() => b.target ? writes.settled.then(() => b.click()) : go(b.href));
  else if (b.hasAttribute("commandfor") && !("command" in b)) { // newer browsers do it themselves
    one("#" + b.getAttribute("commandfor"))[b.getAttribute("command") === "close" ? "close" : "showModal"]();
  }
});

// A page from the browser's cache has form keys that may have been used, and in WebKit empty fields, which must not be saved.
addEventListener("pageshow", e => {
  if (!e.persisted) return;
  all("form").forEach(form => { form.inert = true; });
  location.reload();
});

// Files can be dropped anywhere. The form "New fax" takes them; on other pages they start a draft.
let internal = false; // a browser also presents an image that is dragged within the page as a file
addEventListener("dragstart", () => { internal = true; });
addEventListener("dragend", () => { internal = false; });

// A page with another file field, such as the import of an address book, is left to the browser.
const wanted = e => !internal && e.dataTransfer.types.includes("Files") && !one("[type=file]:not(#form *)");
const ready = () => !one("dialog[open], #form[inert]");
const highlight = on => document.body.classList.toggle("dropping", on);

async function startDraft(files) {
  const body = new FormData();
  files.forEach(f => body.append("file", f));
  say(t("Uploading the files for a new fax…"));
  const response = await request("/draft", { method: "POST", body }).catch(() => null);
  if (response?.ok) go(response.headers.get("Location"));
  else say(await response?.text() ?? t("The server is not responding. Please try again in a moment; your input is kept."));
}

addEventListener("dragover", e => {
  if (!wanted(e)) return;
  e.preventDefault(); // otherwise the browser would replace the page with the file
  e.dataTransfer.dropEffect = ready() ? "copy" : "none";
  highlight(ready());
});
addEventListener("dragleave", e => { if (!e.relatedTarget) highlight(false); });
addEventListener("drop", e => {
  highlight(false);
  if (!wanted(e)) return;
  e.preventDefault();
  const files = [...e.dataTransfer.files];
  if (!ready() || !files.length) return;
  if (one("#form")) one("#form").dispatchEvent(new CustomEvent("files", { detail: files })); else startDraft(files);
});

listen();
