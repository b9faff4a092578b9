// The list of faxes and the pane beside it: choosing a fax, loading older rows, searching, and
// updating the rows without moving them.
import { all, load, one, phone, post, say, setAddress, swap, writes } from "./page.js";
import { t } from "./text.js";

const list = one("#rows[data-here]"); // null on other pages; the address book has a plain list

export const rows = () => all(".row:not([hidden])");
export const idOf = row => row.id.slice("row-".length);
const dayOf = row => row.parentElement.previousElementSibling.textContent;
const pinned = row => row.dataset.place.startsWith("u"); // urgent; see rows.go
export const chosen = () => one(".row > a[aria-current]")?.parentElement;
export const selected = () => rows().filter(row => one("input:checked", row));

// listHidden reports whether a fax has the whole window. The list still decides which fax is next.
export const listHidden = () => !!one(phone.matches ? ".split.open" : ".split.large");

export const largeAddress = row => `/fax/${idOf(row)}?${new URLSearchParams({ in: list.dataset.here })}`;
const addressOf = row => one(".split.large") ? largeAddress(row) : row.dataset.pane ?? row.firstElementChild.href;

// selectionLost is true from the update that removes the last selected row until the user chooses again.
export let selectionLost = false;

// current is the chosen fax's id, address and sort key. It outlives the fax's row.
let current;
function mark(row) {
  if (row !== chosen()) {
    unmark(document);
    row?.firstElementChild.setAttribute("aria-current", "true");
  }
  if (row) current = { id: idOf(row), href: addressOf(row), place: row.dataset.place };
}
const unmark = where => all(".row > a[aria-current]", where).forEach(a => a.removeAttribute("aria-current"));
const scroller = () => phone.matches ? document.scrollingElement : list;
const listTop = () => Math.max(list.getBoundingClientRect().top, 0);
const scrolled = () => scroller().scrollTop > 40;

function withQuery(address, fields) {
  const url = new URL(address, location);
  for (const [name, value] of Object.entries(fields)) url.searchParams.set(name, value);
  return url.href;
}

// loading is a promise while the pane still shows the previous fax and must not be used.
export let loading = null;
let reading;
export const stopReading = () => reading?.abort();

// markRead marks a fax as read a second after the pane has shown a page of it.
async function markRead(id, panes) {
  const { signal } = reading = new AbortController();
  if (one(".sheet img", panes)) await new Promise(resolve => {
    panes.addEventListener("load", e => { if (e.target.matches(".sheet img")) resolve(); }, { capture: true, signal });
  });
  setTimeout(() => { if (!signal.aborted) post(`/fax/${id}/seen`).catch(e => say(e.message)); }, 1000);
}

// open chooses a row and loads its fax into the pane.
export function open(row) {
  const a = row.firstElementChild, panes = one(".panes");
  panes.inert = true;
  selectionLost = false;
  mark(row);
  a.focus({ preventScroll: true });
  a.scrollIntoView({ block: "nearest" });
  setAddress(current.href);
  if (listHidden() && rows().slice(-spareRows).includes(row)) addOlder();
  stopReading();
  const show = nodes => {
    if (mine !== loading) return;
    loading = null;
    panes.replaceChildren(...nodes);
    panes.inert = false;
    if (phone.matches) scrollTo(0, 0);
    one(".found rect", panes)?.scrollIntoView({ block: "center" });
    one(".split").classList.add("open");
    if (nodes.length && row.classList.contains("new")) markRead(idOf(row), panes);
  };
  const mine = loading = load(withQuery(current.href, { glance: 1, opened: 1, rows: 1 })).then(page => show([...one(".panes", page).childNodes])).catch(e => { say(e.message); show([]); });
}

// close empties the pane.
export function close() {
  current = loading = null;
  stopReading();
  mark(null);
  one(".panes").replaceChildren();
  one(".panes").inert = false;
  one(".split").classList.remove("open", "large");
  setAddress(list.dataset.here);
}

// neighbour returns the row after (by = 1) or before (by = -1) the chosen fax, even if that has left the list.
// If the place of the chosen fax is unknown, it returns fallback.
export function neighbour(by, fallback = rows()[0]) {
  const shown = rows(), at = shown.indexOf(chosen());
  if (at >= 0) return shown[at + by];
  if (!current?.place) return fallback;
  return by > 0 ? shown.find(row => row.dataset.place < current.place) : shown.findLast(row => row.dataset.place > current.place);
}

export function remove(row) {
  const day = row.parentElement;
  row.remove();
  if (day.children.length) return;
  day.previousElementSibling.remove();
  day.remove();
}

// Older rows are added when the end of the list comes near.
let adding;
const nearEnd = new IntersectionObserver(entries => { if (entries.some(e => e.isIntersecting)) addOlder(); }, { root: phone.matches ? null : list, rootMargin: "1500px" });
function watchEnd() {
  nearEnd.disconnect();
  if (one(".end", list)) nearEnd.observe(one(".end", list));
}

// addOlder loads more rows, and resolves to whether it did.
export function addOlder(size = pageSize) {
  const link = one(".end a", list);
  return adding ??= link && load(withQuery(link.href, { rows: size })).then(page => {
    if (one(".end a", list)?.href === link.href) append(list, one("#rows", page));
    watchEnd();
    return true;
  }).catch(e => { say(e.message); }).finally(() => { adding = null; });
}

// append adds the next page of rows to a list.
function append(to, next) {
  one(".end", to).remove();
  one(".nothing", next)?.remove();
  one("#incomplete", next)?.remove();
  unmark(next);
  const heading = all("h2", to).at(-1), first = one("h2", next);
  if (first && heading?.textContent === first.textContent) {
    heading.nextElementSibling.append(...first.nextElementSibling.children);
    first.nextElementSibling.remove();
    first.remove();
  }
  to.append(...next.children);
}

// state identifies what the page shows. A page from reload is of no use once the state has changed.
export const state = () => `${list?.dataset.here} ${writes.started} ${rows().length}`;

export const pageSize = 50, maxPageSize = 500; // as in drawers.go
const spareRows = 10; // room for new rows, which would otherwise push the oldest into a second request
const listSize = () => Math.max(rows().length + (one(".end", list) ? 0 : spareRows), pageSize);

let work; // work.js, which the first page does not need

// reload fetches the current page with the chosen fax, down to the row with the sort key oldest.
// size is the number of rows in the first request.
export async function reload(headers, oldest = rows().at(-1)?.dataset.place, size = list && listSize()) {
  const address = list ? withQuery(current?.href ?? list.dataset.here, { glance: 1, rows: size }) : location.href;
  const page = await load(address, headers), next = one("#rows", page);
  work ??= await import("./work.js"); // only after a response, because browsers do not repeat a failed import
  if (!list) return page;
  for (let link; all(".row", next).at(-1)?.dataset.place > oldest && (link = one(".end a", next));) {
    append(next, one("#rows", await load(withQuery(link.getAttribute("href"), { rows: size }), headers)));
  }
  return page;
}

// reloadTop is like reload, but fetches a long list only down to the bottom of the window. The
// result's list then has the attribute data-partial, and update leaves the rows below it as they are.
export async function reloadTop(headers) {
  const shown = list ? rows() : [], edge = shown.findIndex(row => row.getBoundingClientRect().top > innerHeight);
  if (shown.length < pageSize || edge < 0) return reload(headers);
  const page = await reload(headers, shown[edge].dataset.place, edge + spareRows), next = one("#rows", page);
  if (!one(".end", next)) return page;
  const last = all(".row", next).at(-1), old = last && document.getElementById(last.id);
  if (!old || dayOf(old) !== dayOf(last)) return reload(headers); // the two parts do not fit together
  one(".end", next).remove();
  next.toggleAttribute("data-partial", true);
  return page;
}

// update makes the list and the pane match a page from reload.
export function update(page) {
  if (list) updateRows(one("#rows", page)); else swap(one("#form #work"), one("#work", page));
  swap(one("#reminder"), one("#reminder", page));
  swap(one("#filter:not([open]) .list-of"), one("#filter .list-of", page));
  const pane = one("#pane"), next = one("#pane", page);
  if (loading || !next || pane && pane.dataset.fax !== next.dataset.fax) return;
  if (pane && work.updatePane(pane, next)) return;
  one(".panes").replaceChildren(next);
  mark(document.getElementById("row-" + next.dataset.fax));
}

// returning holds the ids of faxes that an undo brings back. They are not announced as new.
export const returning = new Set();

function updateRows(next) {
  const counterpart = row => one("#" + CSS.escape(row.id), next), hadSelection = selected().length > 0;
  const shown = rows(), firstOrdinary = shown.find(row => !pinned(row));
  const added = all(".row", next).filter(row => row.dataset.place > (pinned(row) ? shown[0] : firstOrdinary)?.dataset.place && !returning.has(idOf(row)));
  const top = listTop(), down = scrolled(), focused = document.activeElement;
  const anchor = down && rows().find(row => row.getBoundingClientRect().bottom > top && counterpart(row)?.dataset.place === row.dataset.place);
  const anchorTop = anchor && anchor.getBoundingClientRect().top;
  const last = "partial" in next.dataset && document.getElementById(all(".row", next).at(-1).id);
  const below = e => last && last.compareDocumentPosition(e) === Node.DOCUMENT_POSITION_FOLLOWING;
  unmark(next);
  if (chosen() && "keep" in next.dataset && !counterpart(chosen()) && !below(chosen())) keep(chosen(), next);
  for (const row of added) {
    row.classList.add("came");
    setTimeout(() => row.classList.remove("came"), 2000);
  }
  for (const fresh of all(".row", next)) {
    const row = document.getElementById(fresh.id);
    if (!row || row.hidden) continue;
    if (row.dataset.pane !== fresh.dataset.pane) { // its link changes, so merge inserts the whole new row
      row.remove();
      continue;
    }
    for (const name of ["place", "version"]) if (row.dataset[name] !== fresh.dataset[name]) row.dataset[name] = fresh.dataset[name];
    row.classList.toggle("new", fresh.classList.contains("new"));
    if (row.firstElementChild.innerHTML !== fresh.firstElementChild.innerHTML) row.firstElementChild.replaceChildren(...fresh.firstElementChild.childNodes);
    if (dayOf(row) !== dayOf(fresh)) { // it moves under another heading, with its check mark
      remove(row);
      fresh.replaceWith(row);
    }
  }
  merge(list, next, below);
  mark(current && document.getElementById("row-" + current.id));
  if (focused.isConnected && focused !== document.activeElement) focused.focus({ preventScroll: true });
  if (anchor) scroller().scrollTop += anchor.getBoundingClientRect().top - anchorTop;
  announce(added.length, down);
  selectionLost ||= hadSelection && !selected().length;
  list.dispatchEvent(new Event("change", { bubbles: true })); // selected rows may be gone
  watchEnd();
}

// keep adds the chosen row to a filtered list that it no longer matches, such as that of unread faxes.
function keep(row, next) {
  const copy = row.cloneNode(true), heading = row.parentElement.previousElementSibling;
  const older = where => all(".row", where).find(other => other.dataset.place < row.dataset.place);
  let day = all("h2", next).find(h => h.textContent === heading.textContent)?.nextElementSibling;
  if (!day) {
    const before = older(next)?.parentElement.previousElementSibling ?? one(".end", next);
    next.insertBefore(heading.cloneNode(true), before);
    day = next.insertBefore(document.createElement("ul"), before);
  }
  one(".nothing", next)?.remove();
  copy.classList.remove("new");
  one(".name .heard", copy)?.remove();
  day.insertBefore(copy, older(day) ?? null);
}

// merge gives a list the children of another. Rows that are in both stay, with their check marks.
// So do the elements for which stays returns true.
function merge(now, next, stays) {
  const key = e => e.matches("ul") ? "rows of " + e.previousElementSibling?.textContent : e.id || e.innerHTML;
  const existing = new Map([...now.children].map(e => [key(e), e]));
  const children = [...next.children].map(e => {
    const same = existing.get(key(e));
    existing.delete(key(e));
    if (same?.matches("ul")) merge(same, e, stays);
    return same ?? e;
  });
  for (const e of existing.values()) if (!stays(e)) e.remove();
  children.forEach((e, i) => { if (now.children[i] !== e) now.insertBefore(e, now.children[i] ?? null); });
}

// announce counts the faxes that have arrived above the visible rows.
let arrived = 0;
function announce(count, down = scrolled()) {
  arrived = down ? arrived + count : 0;
  Object.assign(one(".fresh"), { hidden: !arrived, textContent: t("%d new fax|%d new faxes", arrived) });
}

// The server searches while the user types.
let typing, failedSearch;
export function search(form) {
  clearTimeout(typing);
  failedSearch = null;
  const mine = typing = setTimeout(async () => {
    list.ariaBusy = "true";
    try {
      const page = await load(form.action, {}, new URLSearchParams(new FormData(form)));
      if (mine !== typing) return;
      list.dataset.here = one("#rows", page).dataset.here;
      close();
      for (const part of ["#rows", ".panes", ".list-head .line", "#selection"]) one(part).replaceChildren(...one(part, page).childNodes);
      mark(chosen());
      watchEnd();
    } catch (e) {
      if (mine === typing) failedSearch = form;
      say(e.message);
    }
    list.ariaBusy = null;
  }, 200);
}

// retryFailed repeats the search and the images that failed while the server did not respond.
export function retryFailed() {
  if (failedSearch) search(failedSearch);
  for (const img of all("img[src]")) if (img.complete && !img.naturalWidth) img.setAttribute("src", img.getAttribute("src"));
}

// remember saves how much of the list is loaded and which row is at the top. While the list is
// hidden, the place from before is kept.
function remember() {
  if (listHidden()) {
    sessionStorage.setItem("list", JSON.stringify({ ...JSON.parse(sessionStorage.getItem("list")), fromFax: true, current }));
    return;
  }
  const top = scrolled() && rows().find(row => row.getBoundingClientRect().bottom > listTop());
  const anchor = top && { place: top.dataset.place, top: top.getBoundingClientRect().top };
  sessionStorage.setItem("list", JSON.stringify({ here: list.dataset.here, oldest: rows().at(-1)?.dataset.place, size: rows().length, anchor, current }));
}

// extend loads more rows; see reload for the arguments.
async function extend(oldest, size) {
  for (;;) {
    while (writes.pending) await writes.settled;
    const before = state(), page = await reload({}, oldest, size);
    if (before === state()) return update(page);
  }
}

// A list that the user returns to, from a fax or after a form, is where it was. A link to
// an older fax loads the rows down to it, within the limit of one request.
async function resume() {
  const saved = JSON.parse(sessionStorage.getItem("list")), opened = one(".split.open");
  if (saved?.here === list.dataset.here && (opened || saved.fromFax || performance.getEntriesByType("navigation")[0]?.type !== "navigate")) {
    if (saved.oldest < rows().at(-1)?.dataset.place) await extend(saved.oldest, saved.size + spareRows);
    const row = saved.anchor && !listHidden() && rows().find(row => row.dataset.place <= saved.anchor.place);
    if (row) scroller().scrollTop += row.getBoundingClientRect().top - saved.anchor.top;
  }
  if (opened && !chosen() && one("#pane:not(.gone)") && one(".end", list)) await extend(undefined, maxPageSize);
  if (new URLSearchParams(location.search).has("advance") && !chosen()) { // after a form that took the fax off the list
    if (saved?.current?.id === current.id) current = saved.current;
    const next = neighbour(1) ?? rows().at(-1);
    return next ? open(next) : close();
  }
  if (opened && !phone.matches && document.activeElement === document.body) chosen()?.firstElementChild.focus();
}

if (list) {
  if (one(".split.open")) current = { id: one("#pane").dataset.fax, href: location.href };
  mark(chosen());
  one(".fresh").onclick = () => { scroller().scrollTop = 0; };
  addEventListener("scroll", () => { if (arrived) announce(0); }, { capture: true, passive: true });
  list.addEventListener("input", () => { selectionLost = false; });
  addEventListener("pagehide", remember);
  resume().catch(e => say(e.message)).finally(watchEnd);
}
