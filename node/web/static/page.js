// Helpers for all pages: element lookup, requests, and the status line with Undo.
import { t } from "./text.js";

/** @type {(selector: string, where?: ParentNode) => any[]} */
export const all = (selector, where = document) => [...where.querySelectorAll(selector)];
/** @type {(selector: string, where?: ParentNode) => any} */
export const one = (selector, where = document) => where.querySelector(selector);
export const phone = matchMedia("(max-width: 47.5rem), (max-width: 62rem) and (max-height: 30rem)");

let undoLast;
const reverts = new WeakMap(); // from a line to the action of its Undo

// say shows a line at the foot of the screen for showFor ms, which screen readers announce. If revert
// is given, the line has an Undo button that calls it. The line replaces the earlier ones, except
// for failures, the Undo of a fax that is about to be sent and, if it has no Undo itself, any line
// with Undo. It returns the new element.
export function say(text, revert, showFor = 10000) {
  const toast = one(".toast"), line = document.createElement("p");
  if (!toast || !text) return;
  line.append(text);
  if (revert) {
    undoLast = revert;
    reverts.set(line, revert);
    line.append(Object.assign(document.createElement("button"), { type: "button", textContent: t("Undo"), ariaKeyShortcuts: "Z", onclick: () => run(revert) }));
  }
  const stays = old => one("button", old) ? !revert || old.matches(".unsend") : old.matches(".failure") && old.textContent !== text;
  toast.replaceChildren(...all("p", toast).filter(stays), line);
  const expire = () => {
    if (line.matches(":hover, :focus-within")) return setTimeout(expire, 3000);
    if (undoLast === revert && line.isConnected) undoLast = null;
    line.remove();
  };
  setTimeout(expire, showFor);
  return line;
}

// sayFailure shows an error in a line that the results of later actions do not replace.
export const sayFailure = text => say(text)?.classList.add("failure");

// setUndo replaces the action of Undo, before there is a line to show. revert may be null.
export function setUndo(revert) {
  one(".toast p:has(button):not(.unsend)")?.remove();
  undoLast = revert;
}

export const isUndo = revert => revert === undoLast;

// run calls the action of an Undo and removes its line.
function run(revert) {
  all(".toast p").find(line => reverts.get(line) === revert)?.remove();
  if (isUndo(revert)) undoLast = null;
  revert();
}

// undo reverts the last action, or else the last fax that can still be stopped. It skips a fax that
// is older than an action on an earlier page, because the user means that action.
export function undo() {
  const revert = undoLast ?? reverts.get(all(".toast .unsend:not(.older)").at(-1));
  if (revert) run(revert);
}

const noResponse = () => t("The server is not responding. Please try again in a moment; your input is kept.");

// A request or navigation that takes overdueAfter ms makes roam.js probe the server.
const overdueAfter = 1000, reportOverdue = () => document.dispatchEvent(new Event("overdue"));
addEventListener("beforeunload", () => { setTimeout(reportOverdue, overdueAfter); });

// abortRequests makes all requests fail, including later ones. It resolves when their callers have
// put unsaved input back into the page.
const requests = new AbortController();
export async function abortRequests() {
  requests.abort(new Error(noResponse()));
  await writes.settled;
  await new Promise(resolve => setTimeout(resolve));
}

// request is fetch for this server, whose errors are then plain text. A proxy's error becomes a 503 with
// a text for the user: as with the server's own 503, the request may or may not have been executed.
// Only its refusal of a large body is final.
export async function request(address, options = {}) {
  const headers = { "X-Requested-With": "fetch", ...options.headers }, timer = setTimeout(reportOverdue, overdueAfter);
  headers["X-Page-Account"] = encodeURIComponent(document.body.dataset.me ?? ""); // see page_account.go
  const response = await fetch(address, { signal: requests.signal, ...options, headers }).finally(() => clearTimeout(timer));
  if (response.ok || response.headers.has("X-Faxmesh")) return response;
  if (response.status === 413) return new Response(t("The upload is too large for the proxy in front of this server. Ask your administrator to raise its size limit."), { status: 413 });
  return new Response(noResponse(), { status: response.status === 401 ? 401 : 503 }); // a proxy can have its own sign-in
}

// load fetches a page, by posting body if there is one. A list whose fax is gone has the status 404 and is still a page.
export async function load(address, headers = {}, body = undefined) {
  const response = await request(address, { method: body ? "POST" : "GET", body, headers: { Accept: "text/html", ...headers } });
  if (response.status === 401) document.dispatchEvent(new Event("session-ended")); // roam.js reloads the page
  if (!response.headers.get("Content-Type")?.startsWith("text/html")) throw new Error(await response.text());
  return new DOMParser().parseFromString(await response.text(), "text/html");
}

// writes tracks the requests of post, so that a page loaded before one ended can be discarded.
export const writes = { started: 0, pending: 0, settled: Promise.resolve() };

// retryKeys maps an address to the form key of a post with an unknown outcome. Posts to that address use
// the key until one succeeds, so that the server recognizes a retry even if the form has been replaced.
export const retryKeys = new Map();

// post submits form fields after all earlier ones have been answered, so that the server
// executes actions in the order in which the user made them. It returns the JSON response, if any.
// The cause of an error is the HTTP status; only one below 500 means that nothing was executed.
export function post(address, fields) {
  const body = new URLSearchParams(fields), path = new URL(address, location).pathname;
  if (retryKeys.has(path)) body.set("form-key", retryKeys.get(path));
  const key = body.get("form-key");
  if (offered.size) sessionStorage.setItem("older-unsends", [...offered].join(" "));
  const result = writes.settled.then(async () => {
    const response = await request(address, { method: "POST", body, keepalive: String(body).length < 60000 }); // the limit is 64 KiB
    if (!response.ok) throw new Error(await response.text(), { cause: response.status });
    const outcome = response.status === 204 ? null : await response.json();
    if (retryKeys.get(path) === key) retryKeys.delete(path);
    return outcome;
  }).catch(error => {
    if (key && !(error.cause < 500)) retryKeys.set(path, key);
    throw error.cause ? error : new Error(noResponse(), { cause: 503 });
  });
  writes.started++;
  writes.pending++;
  writes.settled = result.catch(() => {}).then(() => {
    if (--writes.pending === 0) document.dispatchEvent(new Event("written"));
  });
  return result;
}

// setAddress changes the URL of the current history entry to match what a script has put on the page.
const withoutFragment = () => location.pathname + location.search;
let shownAddress = withoutFragment();
export function setAddress(address) {
  history.replaceState(null, "", address);
  shownAddress = withoutFragment();
}
addEventListener("popstate", () => { if (withoutFragment() !== shownAddress) location.reload(); }); // links within the page also fire it

// go leaves the page once all actions have reached the server.
export async function go(address) {
  while (writes.pending) await writes.settled;
  location.assign(address);
}
addEventListener("beforeunload", e => { if (writes.pending > 1) e.preventDefault(); }); // the first is already on its way

// Every response has new form keys, which are no reason to replace anything.
const markup = e => e.innerHTML.replace(/name="form-key" value="\w+"/g, "");

// swap gives an element the content of its newer version, unless the user is working in it.
export function swap(now, next) {
  if (now && next && markup(now) !== markup(next) && !now.contains(document.activeElement)) now.replaceChildren(...next.childNodes);
}

export const newFormKey = () => crypto.getRandomValues(new Uint32Array(4)).join("");

// Undo for a fax that was just submitted. The server delays the fax, and puts a form with the
// remaining time into every page of the session.
const offered = new Set();
let unsendLatest;

// pendingUnsends maps the address of each unanswered Undo to its fields. A page that moves repeats them.
export const pendingUnsends = new Map();

export async function requestUnsend(address, fields) {
  pendingUnsends.set(address, fields);
  try {
    const { text, draft } = await post(address, fields);
    retryKeys.clear(); // sending the fax after this is no retry
    if (draft) go(draft); else say(text);
  } catch (e) {
    if (!(e.cause < 500)) {
      const retry = () => requestUnsend(address, fields);
      say(t("Undo failed, so the fax may still be sent. Try again, or stop the fax under Outgoing."), retry, 60000).classList.add("unsend");
      return;
    }
    sayFailure(e.message);
  }
  pendingUnsends.delete(address);
}

// offerUnsend shows the line with Undo if a page has the form, once for each fax.
export function offerUnsend(page) {
  const form = one("#unsend", page), address = form?.getAttribute("action");
  form?.remove();
  if (!form || offered.has(address)) return;
  offered.add(address);
  const unsend = unsendLatest = () => requestUnsend(address, [...new FormData(form)]);
  const line = say(one("span", form).textContent, unsend, Number(form.dataset.for));
  line?.classList.add("unsend");
  if (!line || !sessionStorage.getItem("older-unsends")?.split(" ").includes(address)) return;
  line.classList.add("older");
  one("button", line).ariaKeyShortcuts = null;
  undoLast = null;
}

// expectUnsend makes Undo work at once for a fax whose offer comes with a refresh that is still running.
export function expectUnsend(refreshed) {
  const previous = unsendLatest;
  setUndo(async () => {
    await refreshed;
    if (unsendLatest !== previous) run(unsendLatest);
  });
}
