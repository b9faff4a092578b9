// When the server of this page dies, the page goes on at another one, with all that was
// typed. The news say where that can be, and bring what opens the session there.
import { discardInput, exportStorage, importStorage, keepInput, keptInput } from "./kept-input.js";
import { abortRequests, all, one, pendingUnsends, request, requestUnsend, retryKeys, sayFailure, setAddress } from "./page.js";
import { t } from "./text.js";

const made = (tag, set = {}) => Object.assign(document.createElement(tag), set);

const silence = 4000; // ms without a heartbeat (see events.go) before the server is probed
const patience = 4000; // ms in which the server may respond, or start again
const slowLinkFactor = 5; // the server gets this many times another server's response time in addition
const ownTimeout = 15000, otherTimeout = 5000, retryDelay = 2000; // ms, for probes
// Keystrokes reach neither page while the new one loads. A page therefore moves at a click, or else after a
// long pause in typing, and warns if the typing resumes right after that.
const typingPause = 10000, arrivalTime = 2000; // ms
const mostFiles = 250 << 20; // octets that go along

// What was typed, by the form, the name and the place among fields of that name.
const fields = () => {
  const seen = {};
  return all("input, textarea, select").filter(e => e.name && !e.matches("[type=hidden], [type=password], [type=file]")).map(e => {
    const name = `${e.form?.getAttribute("action")} ${e.matches(".row > input") ? e.value : e.name}`; // new faxes move the rows
    return { e, key: `${name} ${seen[name] = (seen[name] ?? -1) + 1}` };
  });
};
const choice = e => e.matches("[type=checkbox], [type=radio]");
const changed = e => e.form?.id === "form" || (choice(e) ? e.checked !== e.defaultChecked : e.matches("select") || e.value !== e.defaultValue);

// What a page of its own kind has beside fields it adds itself, as compose.js does.
function pack() {
  const own = { files: [] }, now = fields();
  one("#form, #marked")?.dispatchEvent(new CustomEvent("leave", { detail: own }));
  const { files, ...more } = own, active = document.activeElement;
  return { files, typed: {
    ...more, me: document.body.dataset.me, last: document.body.dataset.last, dialog: one("dialog[open]")?.id, retryKeys: [...retryKeys],
    seen: one("#pane")?.dataset.seen,
    fields: now.filter(f => changed(f.e)).map(({ e, key }) => ({ key, value: choice(e) ? e.checked : e.value })),
    focus: now.find(f => f.e === active)?.key, at: active?.matches("textarea, [type=text]") ? active.selectionStart : null,
  } };
}

function unpack(kept) {
  if (!kept.reloaded) document.body.dataset.last = kept.last; // what has happened since comes with the news
  kept.retryKeys?.forEach(([path, key]) => retryKeys.set(path, key));
  const pane = one("#pane"); // restored input belongs to the version on which it was typed
  if (!kept.followedLink && kept.seen?.startsWith(pane?.dataset.fax + ":")) Object.assign(pane.dataset, { shown: pane.dataset.seen, seen: kept.seen });
  if (kept.storage) importStorage(kept.storage);
  const resubmit = kept.submitted && all("form").find(form => form.getAttribute("action") === kept.submitted.action);
  if (resubmit?.["form-key"]) resubmit["form-key"].value = kept.submitted.key; // the first attempt may have been executed
  const now = new Map(fields().map(f => [f.key, f.e]));
  for (const { key, value } of kept.fields) {
    const e = now.get(key);
    if (!e) continue;
    if (choice(e)) e.checked = value; else e.value = value;
    e.dispatchEvent(new Event("change", { bubbles: true }));
    const fold = e.closest("details");
    if (fold && value) fold.open = true;
  }
  if (!kept.followedLink) one("#form, #marked")?.dispatchEvent(new CustomEvent("come", { detail: kept }));
  if (kept.dialog) document.getElementById(kept.dialog)?.showModal?.();
  const focus = now.get(kept.focus);
  focus?.focus();
  if (kept.at !== null) focus?.setSelectionRange?.(kept.at, kept.at);
}

const kept = keptInput(), came = kept?.place === location.pathname + location.search && kept.me === document.body.dataset.me;
if (came) unpack(kept);
if (came || kept && kept.me !== document.body.dataset.me) discardInput(); // it is for nobody else

// Signing out ends the session too. A reload would overtake it, and take the next person to this page.
let signingOut = false;
addEventListener("submit", e => { signingOut = !e.defaultPrevented && e.target.matches("[action='/sign-out']"); });

// signInAgain reloads a page whose session has ended. Its input returns when the same account signs in.
// If another account has signed in already, nothing of the page is kept, not even its address.
async function signInAgain() {
  const options = { method: "HEAD", headers: { "X-Unasked": "1" }, signal: AbortSignal.timeout(patience) };
  const response = await request("/me", options).catch(() => null);
  if (signingOut) return;
  if (response?.headers.has("X-Other-Account")) return location.replace("/");
  const chosen = one(".row > [aria-current]");
  if (chosen && (one(".comments input")?.value || one("dialog[open]"))) setAddress(chosen.href); // otherwise the list opens its newest fax
  keepInput({ ...pack().typed, place: location.pathname + location.search, files: [], reloaded: true });
  location.reload();
}
document.addEventListener("session-ended", signInAgain);

const sleep = ms => new Promise(resolve => setTimeout(resolve, ms));

// probe resolves to a server's response, or null. Without credentials it gets a connection of its own,
// and does not wait behind the page's requests.
const probe = (origin, timeout) =>
  fetch(origin + "/here", { cache: "no-store", credentials: "omit", signal: AbortSignal.timeout(timeout) }).catch(() => null);

// firstReady resolves to the first of the servers that can take the page, or null.
const firstReady = servers => Promise.any(servers.map(async server => {
  const response = await probe(server.origin, otherTimeout);
  return response?.ok ? server : Promise.reject();
})).catch(() => null);

// The navigation that the server has not answered: a link to another page, or a submitted form.
let pending = {}, edited = came && !kept.followedLink || !!one("#form, #marked");
let lastInput = -Infinity;
addEventListener("input", () => { edited = true; lastInput = performance.now(); });
addEventListener("click", e => { if (e.target.closest("a, button")) lastInput = -Infinity; }, true);
addEventListener("submit", () => { lastInput = -Infinity; }, true);
addEventListener("click", e => {
  const link = e.target.closest("nav a[href^='/'], .row > a");
  if (link && !e.defaultPrevented && !e.ctrlKey && !e.metaKey && !e.shiftKey) pending = { link: link.pathname + link.search };
});
addEventListener("submit", e => {
  const key = e.target["form-key"]?.value;
  if (key && !e.defaultPrevented) pending = { submitted: { action: e.target.getAttribute("action"), key } };
});

async function readable(files) {
  let size = 0;
  const good = new DataTransfer();
  for (const f of files) {
    if (size + f.size > mostFiles || !await f.slice(0, 1).arrayBuffer().catch(() => null)) continue; // the page asks for it again
    size += f.size;
    good.items.add(f);
  }
  return good.files;
}

const typing = () => performance.now() - lastInput < typingPause;

// leave moves the page. Input that is typed on the way would stay behind, so it restarts the move.
async function leave(origin, passage) {
  await abortRequests();
  for (;;) {
    const input = new Promise(resolve => addEventListener("input", resolve, { once: true }));
    const form = await submitPage(origin, passage);
    await input;
    window.stop();
    form.remove();
    while (typing()) await sleep(100);
  }
}

// As a form, because only where the browser goes itself it takes the cookie of the session.
async function submitPage(origin, passage) {
  const { typed, files } = pack(), form = made("form", { method: "post", enctype: "multipart/form-data", action: origin + "/go-on", hidden: true });
  const add = (name, value) => form.append(made("input", { type: "hidden", name, value }));
  const link = !edited && pending.link; // input can be restored only on its own page
  if (link) Object.assign(typed, { followedLink: true, fields: [], focus: null, dialog: null });
  typed.storage = exportStorage();
  typed.submitted = pending.submitted;
  typed.unsends = [...pendingUnsends];
  typed.unprompted = lastInput > 0;
  typed.failures = all(".toast .failure").map(line => line.textContent);
  add("passage", passage);
  add("place", link || location.pathname + location.search);
  add("typed", JSON.stringify(typed));
  form.append(made("input", { type: "file", name: "file", multiple: true, files: await readable(files) }));
  document.head.append(made("meta", { name: "referrer", content: "strict-origin" })); // the other server lets in pages of the cluster alone
  document.body.append(form);
  form.submit();
  return form;
}

// Where no other server answers this page, as with a certificate that the browser does not
// know, the person can open one beside it.
function offer(others) {
  if (one("#elsewhere") || !others.length) return;
  const text = made("p"), box = made("section", { id: "elsewhere", className: "banner" });
  box.setAttribute("aria-label", t("Notice"));
  text.append(made("strong", { textContent: t("This server is not responding.") }), " ", t("Reconnecting; your input is kept. You can also use:"), " ");
  others.forEach((o, i) => text.append(i ? ", " : "", made("a", { href: o.origin, target: "_blank", rel: "noopener", textContent: o.node })));
  box.append(text);
  one(".content")?.prepend(box);
}

export function roams(news, say) {
  let ways = { others: [] }, down = false, checking = false, lastHeartbeat = 0, watchdog;
  if (came && !kept.reloaded) say(t("Your server stopped responding, so you were moved to another one. Your input was kept."));
  if (came && kept.failures) {
    const moved = one(".toast p:last-child");
    kept.failures.forEach(sayFailure);
    one(".toast")?.prepend(moved);
  }
  if (came) kept.unsends?.forEach(([address, fields]) => requestUnsend(address, fields));
  if (came && kept.unprompted) {
    const warn = () => sayFailure(t("The page was reloading while you typed. Check your text for missing characters."));
    addEventListener("input", warn, { once: true, signal: AbortSignal.timeout(arrivalTime) });
  }
  const expectHeartbeat = () => {
    clearTimeout(watchdog);
    watchdog = setTimeout(check, silence);
  };
  // check probes the server until it responds. The page moves only if another server responds much
  // sooner, which is not so if the browser's own link is slow.
  async function check() {
    if (checking) return;
    checking = true;
    let onResponse, answered = false;
    const responded = new Promise(resolve => { onResponse = resolve; });
    // Each wait sends another probe, because an earlier one may be stuck on a dead connection.
    const respondsWithin = ms => {
      probe("", ownTimeout).then(response => {
        if (answered) return;
        answered = !!response;
        down = !answered;
        if (answered) onResponse(response);
      });
      return Promise.race([responded, sleep(ms)]);
    };
    for (let waited = retryDelay; !await respondsWithin(retryDelay); waited += retryDelay) {
      if (waited < patience) continue;
      down = true;
      const begun = performance.now(), next = await firstReady(ways.others);
      if (next && !await respondsWithin(slowLinkFactor * (performance.now() - begun))) {
        if (typing()) continue;
        news.close();
        return leave(next.origin, ways.passage);
      }
      if (answered) break;
      offer(ways.others);
    }
    const next = (await responded).status === 507 && await firstReady(ways.others); // its disk has failed
    if (next && !typing()) {
      news.close();
      return leave(next.origin, ways.passage);
    }
    checking = false;
    one("#elsewhere")?.remove();
    // Reloading keeps the list current without events. It also opens a connection for the shared worker,
    // which cannot open its own if the user has made an exception for the certificate.
    if (performance.now() - lastHeartbeat >= silence) news.dispatchEvent(new Event("look"));
    expectHeartbeat();
  }
  expectHeartbeat();
  news.addEventListener("alive", () => { lastHeartbeat = performance.now(); expectHeartbeat(); });
  news.addEventListener("ways", e => { ways = JSON.parse(e.data); });
  news.addEventListener("error", check);
  news.addEventListener("over", signInAgain);
  document.addEventListener("overdue", check);
  // A link or a form would lead to an error of the browser, and what was typed would be gone.
  const hold = e => {
    if (!down) return;
    const a = e.target.closest("a[href]");
    if (e.type === "click" ? !a || a.target || a.getAttribute("href").startsWith("#") : e.target.method === "dialog") return;
    e.preventDefault();
    e.stopImmediatePropagation();
    say(t("The server is not responding. Please try again in a moment; your input is kept."));
  };
  addEventListener("click", hold, true);
  addEventListener("submit", hold, true);
}
