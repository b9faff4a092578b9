// When the server of this page dies, the page goes on at another one, with all that was
// typed. The news say where that can be, and bring what opens the session there.
import { discardInput, keepInput, keptInput } from "./kept-input.js";
import { all, one, retryKeys, setAddress } from "./page.js";
import { t } from "./text.js";

const made = (tag, set = {}) => Object.assign(document.createElement(tag), set);

const silence = 40000, patience = 4000; // ms without news; ms in which a server may start again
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
    fields: now.filter(f => changed(f.e)).map(({ e, key }) => ({ key, value: choice(e) ? e.checked : e.value })),
    focus: now.find(f => f.e === active)?.key, at: active?.matches("textarea, [type=text]") ? active.selectionStart : null,
  } };
}

function unpack(kept) {
  if (!kept.reloaded) document.body.dataset.last = kept.last; // what has happened since comes with the news
  kept.retryKeys?.forEach(([path, key]) => retryKeys.set(path, key));
  const now = new Map(fields().map(f => [f.key, f.e]));
  for (const { key, value } of kept.fields) {
    const e = now.get(key);
    if (!e) continue;
    if (choice(e)) e.checked = value; else e.value = value;
    e.dispatchEvent(new Event("change", { bubbles: true }));
    const fold = e.closest("details");
    if (fold && value) fold.open = true;
  }
  one("#form, #marked")?.dispatchEvent(new CustomEvent("come", { detail: kept }));
  if (kept.dialog) document.getElementById(kept.dialog)?.showModal?.();
  const focus = now.get(kept.focus);
  focus?.focus();
  if (kept.at !== null) focus?.setSelectionRange?.(kept.at, kept.at);
}

const kept = keptInput(), came = kept?.place === location.pathname + location.search && kept.me === document.body.dataset.me;
if (came) unpack(kept);
if (came || kept && kept.me !== document.body.dataset.me) discardInput(); // it is for nobody else

// signInAgain reloads a page whose session has ended. Its input returns when the same account signs in.
function signInAgain() {
  const chosen = one(".row > [aria-current]");
  if (chosen && (one(".comments input")?.value || one("dialog[open]"))) setAddress(chosen.href); // otherwise the list opens its newest fax
  keepInput({ ...pack().typed, place: location.pathname + location.search, files: [], reloaded: true });
  location.reload();
}
document.addEventListener("session-ended", signInAgain);

const answer = origin => fetch(origin + "/here", { cache: "no-store", credentials: "omit", signal: AbortSignal.timeout(3000) });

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

// As a form, because only where the browser goes itself it takes the cookie of the session.
async function leave(origin, passage) {
  const { typed, files } = pack(), form = made("form", { method: "post", enctype: "multipart/form-data", action: origin + "/go-on", hidden: true });
  const add = (name, value) => form.append(made("input", { type: "hidden", name, value }));
  add("passage", passage);
  add("place", location.pathname + location.search);
  add("typed", JSON.stringify(typed));
  form.append(made("input", { type: "file", name: "file", multiple: true, files: await readable(files) }));
  document.head.append(made("meta", { name: "referrer", content: "strict-origin" })); // the other server lets in pages of the cluster alone
  document.body.append(form);
  form.submit();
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
  let ways = { others: [] }, heard = Date.now(), down = 0, asking = false, leaving = false;
  if (came && !kept.reloaded) say(t("Your server stopped responding, so you were moved to another one. Your input was kept."));
  const look = async () => {
    if (asking || leaving) return;
    asking = true;
    if (await answer("").catch(() => null)) {
      down = 0;
      heard = Date.now();
      one("#elsewhere")?.remove();
    } else {
      down ||= Date.now();
      if (Date.now() - down >= patience) {
        const next = await Promise.any(ways.others.map(async o => { if (!(await answer(o.origin)).ok) throw o; return o; })).catch(() => null);
        if (next) { leaving = true; news.close(); await leave(next.origin, ways.passage); } else offer(ways.others);
      }
    }
    asking = false;
  };
  news.addEventListener("ways", e => { ways = JSON.parse(e.data); heard = Date.now(); });
  news.addEventListener("error", look);
  news.addEventListener("over", signInAgain);
  setInterval(() => { if (down || Date.now() - heard > silence) look(); }, 1000);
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
