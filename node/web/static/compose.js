// New fax: receivers from the address books, files dropped and handed in at once, and
// the pages as the receiver will get them.
import { autosave } from "./autosave.js";
import { watchImageModes } from "./image-modes.js";
import { watchLongCall } from "./long-call.js";
import { all, one, request, setAddress } from "./page.js";
import { dismiss, isName } from "./picker.js";
import { moveButtons, reorder } from "./reorder.js";
import { dropStaleSheets, offerSheets } from "./sheets.js";
import { t } from "./text.js";

const made = (tag, text, set = {}) => { const e = document.createElement(tag); if (text) e.textContent = text; return Object.assign(e, set); };

const form = one("#form"), to = one("#to");
if (form) {
  form.autocomplete = "off"; // the draft restores the input; after Back, the browser would restore that of a sent fax
  const hidden = (name, value) => made("input", "", { type: "hidden", name, value });

  // Receivers: what the person chooses becomes a label with its number.
  // The form lists the numbers that a name or group stands for, and the international form of a number.
  const members = () => one("#resolved").replaceChildren(...all(".pill").flatMap(p => p.members ?? []));
  const resolve = async pill => {
    const { name, number, group } = pill.who, words = number ? number.split(",")[0] : group ?? name; // a PIN stays out of the URL
    const answer = await request("/find/receivers?name=" + encodeURIComponent(words) + (group ? "&label=" + encodeURIComponent(name) : "")).catch(() => null);
    if (!answer) return;
    if (answer.ok) {
      const list = await answer.json(), each = list.map(r => `${r.name} ${r.to || r.number}`.trim()).join("; ");
      if (number) pill.members = list[0].to ? made("p", t("%s is %s", words, list[0].to), { className: "hint" }) : null;
      else pill.members = made("p", list.length === 1 && list[0].name === name ? each : `${name}, ${t("%d recipient|%d recipients", list.length)}: ${each}`, { className: "hint" });
    } else pill.members = made("p", (await answer.text()).trim(), { className: "error" });
    members();
  };
  const drop = pill => { pill?.remove(); members(); look(); };
  const add = f => {
    const pill = made("span", "", { className: "pill", who: f }), x = made("button", "", { type: "button" });
    const label = f.name.replace(/\{[\d*#, ]*\}/g, "****"); // secret digits
    x.setAttribute("aria-label", t("Remove %s", label));
    x.append("×");
    x.onclick = () => { drop(pill); to.focus(); };
    pill.append(made("b", label), f.number && f.number !== f.name ? " " + f.number : "", f.number ? hidden("receiver", f.number + "\n" + (f.name === f.number ? "" : f.name)) : f.group ? hidden("receiver", f.group + "\n" + f.name) : hidden("to", f.name), x);
    to.before(pill);
    if (!f.reviewed) resolve(pill);
    look();
  };
  to.addEventListener("picked", e => add(e.detail));
  to.addEventListener("keydown", e => {
    if (e.isComposing) return;
    if (e.key === "Backspace" && !to.value) drop(all(".pill").at(-1));
    if (e.key !== "Enter") return;
    e.preventDefault();
    if (to.ariaExpanded === "true" && isName(to.value)) return; // several suggestions fit
    for (const typed of to.value.split(";").map(part => part.trim()).filter(Boolean)) add({ name: typed, number: isName(typed) ? "" : typed });
    to.value = "";
    dismiss();
  });

  // Files are listed as soon as they are chosen and uploaded one after the other. A row is
  // aria-busy until its upload ends; send.js waits for that, and for failed rows to be removed.
  const file = one("#file"), files = one(".files");
  const row = (name, file) => {
    const li = made("li", "", { file, called: name, draggable: true }), text = made("span", name), x = made("button", "×", { type: "button", className: "button quiet only" });
    const removed = new AbortController();
    x.setAttribute("aria-label", t("Remove %s", name));
    x.onclick = () => { removed.abort(); li.remove(); look(); };
    li.append(text, ...moveButtons(name), x);
    files.append(li);
    return li.row = { li, text, signal: removed.signal };
  };
  const listStored = (id, name, image = "") => {
    const { li } = row(name);
    li.dataset.image = image;
    li.prepend(hidden("upload", id), hidden("title", name));
  };
  for (const li of all("li", files)) { li.remove(); listStored(one("[name=upload]", li).value, one("span", li).textContent, li.dataset.image); }
  const upload = async (f, { li, text, signal }) => {
    text.textContent = f.name + ", " + t("uploading…");
    try {
      const answer = await request("/upload", { method: "POST", body: f, signal, headers: { "X-File-Name": encodeURIComponent(f.name) } });
      if (!answer.ok) throw new Error((await answer.text()).trim());
      const { id } = await answer.json();
      text.textContent = f.name;
      li.prepend(hidden("upload", id), hidden("title", f.name));
    } catch (e) { text.className = "error"; text.textContent = `${f.name}: ${e.message}`; }
    li.removeAttribute("aria-busy");
    form.dispatchEvent(new Event("uploaded"));
    look();
  };
  let uploads = Promise.resolve();
  const enqueue = r => {
    all("input", r.li).forEach(input => input.remove());
    r.li.setAttribute("aria-busy", "true");
    r.text.append(", ", t("waiting…"));
    uploads = uploads.then(() => upload(r.li.file, r));
    look();
  };
  const take = chosen => chosen.forEach(f => enqueue(row(f.name, f)));
  // The server discards all uploads of a fax that it refuses because of one file. If the next
  // preview finds them missing, they are uploaded again.
  let refused = false;
  form.addEventListener("refused", () => { refused = true; look(); });
  const uploadAgain = () => all("li", files).filter(li => li.file && one("input", li)).forEach(li => enqueue(li.row));
  file.addEventListener("change", () => { take([...file.files]); file.value = ""; });
  form.addEventListener("files", e => take(e.detail)); // from app.js
  reorder(files, () => look());

  // The page goes on at another server (roam.js), which has no file of this one.
  form.addEventListener("leave", ({ detail }) => {
    detail.receivers = all(".pill").map(p => p.who);
    detail.files = all("li", files).map(li => li.file).filter(Boolean);
    detail.rows = all("li", files).map(li => ({ id: one("[name=upload]", li)?.value, local: !!li.file, image: li.dataset.image }));
    detail.names = all("li", files).map(li => li.called ?? one("span", li).textContent);
  });
  form.addEventListener("come", ({ detail }) => {
    all(".pill").forEach(drop);
    detail.receivers.forEach(add);
    const inDraft = all("[name=upload]", files).map(input => input.value); // these files are at every server
    files.replaceChildren();
    for (const [i, name] of detail.names.entries()) {
      const { id, local = true, image } = detail.rows?.[i] ?? {}, k = local ? detail.files.findIndex(f => f.Name === name) : -1;
      if (k >= 0) listStored(detail.files.splice(k, 1)[0].ID, name, image);
      else if (id && (!local || inDraft.includes(id))) listStored(id, name, image);
      else Object.assign(row(name).text, { className: "error", textContent: t("%s: please choose this file again.", name) });
    }
    look();
  });

  watchImageModes(form);

  // The address of the page names the draft, so that it opens again after a reload or a sign-in.
  const { changed, unchanged } = autosave(form, address => {
    setAddress(address);
    if (form.signed) preview(); // saving may have removed a colleague's signature
  });
  form.addEventListener("input", e => { if (e.target.closest("#cover-text") && !uploaded()) look(); else changed(); });

  // The preview is made of the form as it stands, a moment after the last change.
  let soon, drawn = 0;
  const look = () => { clearTimeout(soon); soon = setTimeout(preview, 400); changed(); };
  // The file list is "unchecked" until its files have had a preview, whose warnings send.js waits for.
  const uploaded = () => all("[name=upload]", form).map(input => input.value).join() + form.original.value;
  let checked = "";
  Object.defineProperty(files, "unchecked", { get: () => uploaded() !== checked });
  const warn = warnings => one("#warnings").replaceChildren(...warnings.map(w => made("p", w[0].toUpperCase() + w.slice(1) + ".", { className: "box warn" })));
  const check = (ids, warnings = [], harmless = true) => {
    checked = ids;
    warn(warnings);
    form.dispatchEvent(new Event(warnings.length && !harmless ? "warned" : "uploaded"));
  };
  const hasCoverText = () => one("#cover").checked && (one("#subject").value + one("#message").value).trim();
  const preview = async () => {
    const mine = ++drawn, note = one("#pages"), sum = one("#sum"), ids = uploaded();
    const previewed = detail => form.dispatchEvent(new CustomEvent("previewed", { detail })); // see marks.js
    if (!ids) { check(ids); previewed({}); }
    if (one("[aria-busy]", files)) { one("#preview").replaceChildren(); note.textContent = t("The pages appear when all files are uploaded."); sum.textContent = ""; return; }
    if (!ids && !hasCoverText()) { one("#preview").replaceChildren(); note.textContent = t("The pages appear here in black and white, as the recipient will see them."); sum.textContent = ""; return; }
    note.textContent = t("Preparing the preview…");
    const data = new FormData(form), sent = form.marks.value;
    if (form.markable && ids) data.set("markable", "1");
    dropStaleSheets(data, ids);
    const answer = await request("/preview", { method: "POST", body: data }).catch(() => null);
    const body = await (answer?.ok ? answer.json() : answer?.text())?.catch(() => undefined);
    if (mine !== drawn) return;
    if (body === undefined && form.markable) previewed({ error: t("The server is not responding. Please try again in a moment; your input is kept.") });
    if (body === undefined) return check(ids); // sending reports the cause
    if (offerSheets(data, answer, ids)) { form.dispatchEvent(new Event("warned")); return look(); }
    const discarded = refused && answer.status === 404;
    refused = false;
    if (discarded) return uploadAgain();
    if (!answer.ok) {
      note.textContent = body.trim();
      sum.textContent = "";
      if (!sent) one("#preview").replaceChildren(); // otherwise a mark may need to be corrected
      previewed({ error: body.trim() });
      return check(ids);
    }
    const { pages, minutes, notes, warnings, harmless = false, receivers: many } = body, n = pages.length;
    if (all("#preview .sheet").length !== n) one("#preview").replaceChildren(...pages.map(p => { // otherwise the focus and the scroll position stay
      const f = made("figure", "", { className: "sheet" }), face = made("div", "", { className: "face" });
      face.append(made("img", "", { alt: t("Page %s", p.number), loading: "lazy", width: 1728, height: 2292 }));
      f.append(face, made("figcaption", t("Page %s of %s", p.number, n)));
      return f;
    }));
    all("#preview .sheet img").forEach((img, i) => { img.src = pages[i].picture; img.style.aspectRatio = ""; });
    previewed({ figures: ids ? all("#preview .sheet") : [], canvas: body.canvas, sent, longCall: body.longCall, scans: body.scans });
    note.textContent = [t("%d page|%d pages", n), ...notes.map(text => text[0].toUpperCase() + text.slice(1))].join(". ");
    const size = ids ? t("%d page|%d pages", n) : t("Cover page only");
    sum.textContent = many > 1 ? t("%s, about %[3]d minute for each of %[2]d recipients|%s, about %[3]d minutes for each of %[2]d recipients", size, many, minutes) : t("%s, about %d minute|%s, about %d minutes", size, minutes);
    check(ids, notes.slice(0, warnings), harmless);
  };
  watchLongCall(form);
  form.addEventListener("change", e => { if (e.target !== file && e.target !== to) look(); });
  const later = () => { const when = one("[name=when]:checked").value; one("#later").hidden = when === "now" || when === "profile"; one("#go").textContent = when === "later" || when === "profile" ? t("Send later") : t("Send"); };
  all("[name=when]").forEach(r => r.addEventListener("change", later));
  const cover = () => { one("#cover-text").hidden = !one("#cover").checked; };
  one("#cover").addEventListener("change", cover);
  for (const pill of all(".pill")) { pill.remove(); add({ ...pill.dataset }); } // chosen in the address book
  later(); cover(); look();
  if (!all(".pill").some(pill => pill.who.reviewed)) unchanged(); // the recipients from a file are not in the draft yet
  if (file.files.length) file.dispatchEvent(new Event("change")); // chosen before this script had loaded
}
