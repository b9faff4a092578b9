// Keeps the page up to date: it listens to the server's events and reloads the parts that change.
import { isNewEvent } from "./kept-input.js";
import { reload, reloadTop, retryFailed, state, update } from "./list.js";
import { all, offerUnsend, one, say, swap, writes } from "./page.js";
import { roams } from "./roam.js";
import { t } from "./text.js";

// refresh reloads the page's content, and returns a promise for that.
export function refresh() {
  wholeList = paneStale = true;
  return refreshTop();
}

// refreshTop is refresh for events, which should appear equally fast in a list of any length. The
// rows below the window follow after a second without events. Events that arrive during a reload
// are shown together; if that happens again, only after a pause as long as the reload took.
// A reload that fails is retried at growing intervals.
let running, stale = false, wholeList = false, paneStale = false, failures = 0, restUntil = 0, catchUp, recount;
function refreshTop() {
  stale = true;
  return running ??= (async () => {
    for (let round = 0; stale; round++) {
      const rest = restUntil - performance.now();
      if (rest > 0 || wholeList) await new Promise(resolve => setTimeout(resolve, rest));
      while (writes.pending) await writes.settled;
      const begun = performance.now(), before = state(), whole = wholeList, withPane = paneStale;
      stale = wholeList = paneStale = false;
      clearTimeout(recount);
      const page = await (whole ? reload : reloadTop)({ "X-Unasked": "1", ...!withPane && { "X-List-Only": "1" } }).catch(() => null);
      if (!page) {
        clearTimeout(catchUp);
        catchUp = setTimeout(refresh, Math.min(2000 * ++failures, 60000));
      } else if (before !== state()) {
        stale = true;
        wholeList ||= whole;
        paneStale ||= withPane;
      } else {
        restUntil = performance.now() + (document.hidden ? 2000 : stale && round ? Math.min(2000, performance.now() - begun) : 0);
        clearTimeout(catchUp);
        if (one("#rows[data-partial]", page)) catchUp = setTimeout(refresh, 1000);
        show(page);
        if (failures) retryFailed();
        failures = 0;
      }
    }
  })().finally(() => { running = null; });
}
if (one("[data-live]")) setInterval(() => { if (!document.hidden) refresh(); }, 2000); // servers and lines send no events

function show(page) {
  document.title = page.title;
  for (const part of [".menu", ".tabs"]) {
    const now = one(part), next = one(part, page);
    if (!now || !next) continue;
    const links = all("a", now), fresh = all("a", next);
    if (links.length !== fresh.length) now.replaceChildren(...next.childNodes);
    else links.forEach((link, i) => { if (!link.isEqualNode(fresh[i])) link.replaceWith(fresh[i]); });
  }
  for (const part of all("[data-live]")) swap(part, one(`[data-live="${part.dataset.live}"]`, page));
  const cut = one("#cut", page);
  if (!cut) one("#cut")?.remove(); else if (!one("#cut")) one(".content")?.prepend(cut); else swap(one("#cut"), cut);
  if (!one("#search")?.value) swap(one("#rows:not([data-here])"), one("#rows", page));
  update(page);
  offerUnsend(page);
}

// The other tabs of this browser see an action at once, even one that causes no event.
const tabs = new BroadcastChannel("faxmesh");
tabs.onmessage = () => refresh();
document.addEventListener("written", () => { tabs.postMessage(null); refresh(); });

// connect opens the event stream. Over HTTP/1.1 a browser has only six connections to a server,
// so the tabs share one stream through a worker. The result has the events of an EventSource.
function connect(after) {
  const stream = new EventTarget(), script = "/static/stream-worker.js";
  const port = window.SharedWorker ? new SharedWorker(script, `${document.body.dataset.me} ${document.documentElement.lang}`).port : new Worker(script);
  port.onmessage = ({ data: { type, ...fields } }) => stream.dispatchEvent(new MessageEvent(type, fields));
  port.postMessage({ after: Number(after), me: document.body.dataset.me });
  stream.close = () => port.postMessage(null);
  return stream;
}

export function listen() {
  if (!("last" in document.body.dataset)) return;
  offerUnsend(document);
  const stream = connect(document.body.dataset.last);
  let lost;
  stream.addEventListener("fax", e => {
    const event = JSON.parse(e.data);
    document.body.dataset.last = e.lastEventId || document.body.dataset.last;
    if (event.text && isNewEvent(event.key)) {
      say(event.text);
      notify(event);
    }
    const open = one("#pane")?.dataset.fax;
    paneStale ||= !open || open === event.fax || !["received", "assigned"].includes(event.kind);
    refreshTop();
  });
  stream.addEventListener("word", e => say(JSON.parse(e.data).text));
  stream.addEventListener("look", () => {
    paneStale = true;
    recount = setTimeout(refreshTop, 250); // in a burst, the reload for the next fax covers it
  });
  stream.addEventListener("over", () => stream.close()); // roam.js reloads the page
  stream.addEventListener("open", () => { if (lost) { lost = false; say(t("Reconnected to the server.")); refresh().then(retryFailed); } });
  stream.addEventListener("error", () => { if (!lost) { lost = true; say(t("The server is not responding. Reconnecting; your input is kept.")); } });
  addEventListener("pagehide", () => stream.close());
  roams(stream, say);
}

// notify shows an event on the desktop, if the user has allowed that and is in another window.
function notify(event) {
  if (!document.hasFocus() && "Notification" in window && Notification.permission === "granted") new Notification("faxmesh", { body: event.text, tag: event.fax });
}
