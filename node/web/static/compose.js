// New fax: receivers from the address books, files dropped and handed in at once, and
// the pages as the receiver will get them.
const all = (what, where = document) => [...where.querySelectorAll(what)];
const one = (what, where = document) => where.querySelector(what);
const made = (tag, text, set = {}) => { const e = document.createElement(tag); if (text) e.textContent = text; return Object.assign(e, set); };

const form = one("#form"), to = one("#to");
if (form) {
  form.addEventListener("formdata", ({ formData: d }) => { // summer time may begin before the chosen day
    d.set("zone", -(d.get("when") === "now" ? new Date() : new Date(d.get("day") + "T" + d.get("hour"))).getTimezoneOffset());
  });
  const hidden = (name, value) => made("input", "", { type: "hidden", name, value });

  // Receivers: what the person chooses becomes a label with its number.
  const offers = one("#offers");
  let found = [], at = -1, asked = 0, wait;
  Object.entries({ role: "combobox", "aria-controls": "offers", "aria-autocomplete": "list", "aria-expanded": "false" }).forEach(([k, v]) => to.setAttribute(k, v));
  const draw = () => {
    offers.hidden = !found.length;
    to.setAttribute("aria-expanded", String(!!found.length));
    offers.replaceChildren(...found.map((f, k) => {
      const li = made("li", "", { id: "offer" + k });
      li.setAttribute("role", "option");
      li.setAttribute("aria-selected", String(k === at));
      li.append(made("span", f.name), made("span", f.number || "group"), made("small", f.where));
      li.onmousedown = e => { e.preventDefault(); add(f); };
      return li;
    }));
    if (at >= 0 && found.length) to.setAttribute("aria-activedescendant", "offer" + at); else to.removeAttribute("aria-activedescendant");
  };
  const add = f => {
    const pill = made("span", "", { className: "pill", who: f }), x = made("button", "", { type: "button" });
    x.setAttribute("aria-label", "Remove " + f.name);
    x.append("×");
    x.onclick = () => { pill.remove(); to.focus(); look(); };
    pill.append(made("b", f.name), f.number && f.number !== f.name ? " " + f.number : "", f.number ? hidden("receiver", f.number + "\n" + (f.name === f.number ? "" : f.name)) : hidden("to", f.name), x);
    to.before(pill);
    to.value = ""; found = []; at = -1;
    draw(); look();
  };
  to.addEventListener("input", () => {
    clearTimeout(wait);
    wait = setTimeout(async () => {
      const words = to.value.trim(), mine = ++asked;
      const answer = words.length < 2 || words.includes(";") ? null : await fetch("/find?words=" + encodeURIComponent(words));
      if (mine !== asked) return;
      found = answer?.ok ? await answer.json() : [];
      at = found.length ? 0 : -1;
      draw();
    }, 120);
  });
  to.addEventListener("keydown", e => {
    if (e.key === "ArrowDown" && found.length) { e.preventDefault(); at = (at + 1) % found.length; draw(); }
    if (e.key === "ArrowUp" && found.length) { e.preventDefault(); at = (at + found.length - 1) % found.length; draw(); }
    if (e.key === "Escape" && found.length) { e.stopPropagation(); found = []; draw(); }
    if (e.key === "Enter") {
      e.preventDefault();
      if (found.length) add(found[at]);
      else if (to.value.trim()) add({ name: to.value.trim(), number: /\p{L}/u.test(to.value) ? "" : to.value.trim() });
    }
    if (e.key === "Backspace" && !to.value) { all(".pill").at(-1)?.remove(); look(); }
  });
  to.addEventListener("keypress", e => { if (e.key === "Enter") e.preventDefault(); }); // it chooses, and does not send
  to.addEventListener("blur", () => { found = []; draw(); });

  // Files go to the server as soon as they are chosen, and the form names them.
  const zone = one(".dropzone"), file = one("#file"), files = one(".files");
  const row = (name, file) => {
    const li = made("li", "", { file, called: name }), text = made("span", name), x = made("button", "×", { type: "button", className: "button quiet only" });
    x.setAttribute("aria-label", "Remove " + name);
    x.onclick = () => { li.remove(); look(); };
    li.append(text, x);
    files.append(li);
    return { li, text };
  };
  const take = async f => {
    const { li, text } = row(f.name, f);
    text.append(", on its way…");
    try {
      const answer = await fetch("/upload", { method: "POST", body: f, headers: { "X-File-Name": encodeURIComponent(f.name) } });
      if (!answer.ok) throw new Error((await answer.text()).trim());
      const { id } = await answer.json();
      text.textContent = f.name;
      li.prepend(hidden("upload", id), hidden("title", f.name));
    } catch (e) { text.className = "error"; text.textContent = `${f.name}: ${e.message}`; }
    look();
  };
  file.addEventListener("change", async () => { const chosen = [...file.files]; file.value = ""; for (const f of chosen) await take(f); });
  for (const t of ["dragover", "dragleave", "drop"]) zone.addEventListener(t, async e => {
    e.preventDefault();
    zone.classList.toggle("over", t === "dragover");
    if (t === "drop") for (const f of e.dataTransfer.files) await take(f);
  });

  // The page goes on at another server (roam.js), which has no file of this one.
  form.addEventListener("leave", ({ detail }) => {
    detail.receivers = all(".pill").map(p => p.who);
    detail.files = all("li", files).map(li => li.file).filter(Boolean);
    detail.names = all("li", files).map(li => li.called ?? one("span", li).textContent);
  });
  form.addEventListener("come", ({ detail }) => {
    all(".pill").forEach(p => p.remove());
    detail.receivers.forEach(add);
    for (const name of detail.names) {
      const k = detail.files.findIndex(f => f.Name === name), { li, text } = row(name);
      if (k >= 0) li.prepend(hidden("upload", detail.files.splice(k, 1)[0].ID), hidden("title", name));
      else { text.className = "error"; text.textContent = name + ": please choose this file again."; }
    }
  });

  // The preview is made of the form as it stands, a moment after the last change.
  let soon, drawn = 0;
  const look = () => { clearTimeout(soon); soon = setTimeout(preview, 400); };
  const preview = async () => {
    const mine = ++drawn, note = one("#pages"), sum = one("#sum");
    if (!one("[name=upload]", form)) { one("#preview").replaceChildren(); note.textContent = "The pages appear here, black and white, as on their paper."; sum.textContent = ""; return; }
    note.textContent = "The pages are being made…";
    const answer = await fetch("/preview", { method: "POST", body: new FormData(form) }).catch(() => null);
    if (mine !== drawn || !answer) return;
    if (!answer.ok) { note.textContent = (await answer.text()).trim(); one("#preview").replaceChildren(); return; }
    const { pages, minutes, notes } = await answer.json(), n = pages.length, many = all(".pill").length;
    one("#preview").replaceChildren(...pages.map(p => {
      const f = made("figure", "", { className: "sheet" });
      f.append(made("img", "", { src: p.picture, alt: "Page " + p.number, loading: "lazy", width: 1728, height: 2292 }), made("figcaption", `Page ${p.number} of ${n}`));
      return f;
    }));
    note.textContent = [n === 1 ? "1 page" : n + " pages", ...notes].join(". ");
    sum.textContent = (n === 1 ? "1 page" : n + " pages") + (minutes === 1 ? ", about 1 minute" : `, about ${minutes} minutes`) + (many > 1 ? ` for each of ${many} receivers` : "");
  };
  form.addEventListener("change", e => { if (e.target !== file && e.target !== to) look(); });
  const later = () => { const when = one("[name=when]:checked").value; one("#later").hidden = when === "now"; one("#go").textContent = when === "later" ? "Send later" : "Send"; };
  all("[name=when]").forEach(r => r.addEventListener("change", later));
  const cover = () => { one("#cover-text").hidden = !one("#cover").checked; };
  one("#cover").addEventListener("change", cover);
  for (const pill of all(".pill")) { pill.remove(); add({ ...pill.dataset }); } // chosen in the address book
  later(); cover(); look();
}
