// A fax is handed in once, whatever becomes of the server meanwhile. When its answer is
// lost the same order is handed in again: here, or where the page goes on (roam.js).
import { request } from "./page.js";
import { t } from "./text.js";

const one = what => document.querySelector(what);
const patience = 60000; // ms in which the servers may come to agree again

const form = one("#form");
if (form) {
  const order = one("#order"), own = order.value, go = one("#go");
  let sending = false, leaving = false, tries = 0;
  let asked = []; // islands that may be sending this order: other servers wait for them before they dial
  const wrong = text => {
    one("#wrong")?.remove();
    if (!text) return;
    const box = document.createElement("div"), p = document.createElement("p"), strong = document.createElement("strong");
    Object.assign(box, { id: "wrong", className: "box bad" });
    p.setAttribute("role", "alert");
    strong.textContent = text;
    p.append(strong);
    box.append(p);
    one("#form h1").after(box);
    box.scrollIntoView({ block: "nearest" });
  };
  // Nothing is sent before the person has answered the server's questions about the numbers and the content.
  const ask = page => {
    const asking = new DOMParser().parseFromString(page, "text/html");
    for (const part of ["#questions", "#consent"]) one(part).replaceWith(asking.querySelector(part));
    if (!one("#sheets :checked")) one("#sheets").replaceWith(asking.querySelector("#sheets"));
    one(".questions .box :is(input, select)").focus();
  };
  const send = async (again, answers = []) => {
    if (sending) return;
    const data = new FormData(form);
    answers.forEach(a => data.append("confirm", a));
    asked.forEach(node => data.append("asked", node));
    data.set("tell", "1");
    sending = form.inert = go.disabled = true; // it stays as it is handed in
    wrong("");
    for (let answer, end = Date.now() + patience; sending; again = true) {
      if (again) data.set("again", "1");
      answer = await request("/new", { method: "POST", body: data }).catch(() => null);
      const island = answer?.headers.get("X-Island");
      if (island) { // it has taken nothing yet
        if (!asked.includes(island)) asked.push(island);
        data.delete("tell");
        answer = await request("/new", { method: "POST", body: data }).catch(() => null);
      }
      if (answer?.ok) { leaving = true; location.assign(form.next?.value ?? "/outgoing"); return; }
      if (answer?.status === 412) { leaving = true; location.replace(answer.headers.get("Location")); return; } // another window has changed the draft
      const unsure = answer?.status === 503; // no quorum, or a proxy's error: the fax may have been accepted
      if (!answer || unsure && Date.now() < end) { await new Promise(then => setTimeout(then, 1000)); continue; }
      sending = form.inert = go.disabled = false;
      if (answer.status === 428) return ask(await answer.text());
      form.dispatchEvent(new Event("refused"));
      // If a fax may exist under this id, the corrected form needs another. Otherwise the id stays that of
      // the draft, so that a second tab cannot send the draft again.
      if (again || unsure || asked.length || answer.status === 409) order.value = `${own}-${++tries}`;
      asked = [];
      wrong((await answer.text()).trim() + (unsure ? " " + t("Check Outgoing before you send this fax again: it may already be there.") : ""));
    }
  };
  // Send waits until all chosen files are uploaded and checked. A failed file, a warning or any change to the form ends the wait.
  let waiting = false;
  const wait = on => { waiting = on; one("#waiting").textContent = on ? t("The fax will be sent when all files are uploaded. Keep this page open until then.") : ""; };
  const submit = () => {
    const failed = one(".files .error");
    wait(!failed && (!!one(".files [aria-busy]") || !!one(".files").unchecked));
    wrong(failed && t("Nothing was sent, because %s was not uploaded. Remove it, and choose it again if you need it.", failed.parentElement.called));
    if (!failed && !waiting) send(false);
  };
  form.addEventListener("submit", e => { e.preventDefault(); if (e.submitter?.formMethod !== "dialog") submit(); }); // not for Enter in a field
  one(".files").addEventListener("click", e => { if (e.target.closest("button:not(.move)")) wrong(""); }); // a file is removed
  form.addEventListener("uploaded", () => { if (waiting) submit(); });
  form.addEventListener("warned", () => {
    if (!waiting) return;
    wait(false);
    wrong(t("Nothing was sent yet. Read the warning under Documents and check the preview, then press Send again."));
  });
  for (const change of ["input", "files", "drop", "click", "keydown"]) form.addEventListener(change, e => {
    if (!waiting || change === "click" && !e.target.closest("button") || change === "keydown" && !["Enter", "Backspace"].includes(e.key)) return;
    wait(false);
    wrong(t("The fax has changed and was not sent. Press Send when it is ready."));
  });
  // Until the server has accepted the fax, only this page can send it.
  addEventListener("beforeunload", e => { if ((waiting || sending) && !leaving) e.preventDefault(); });
  form.addEventListener("leave", ({ detail }) => {
    leaving = true;
    detail.waiting = waiting;
    if (sending) Object.assign(detail, { order: order.value, asked, answers: new FormData(form).getAll("confirm") });
  });
  form.addEventListener("come", ({ detail }) => {
    if (detail.waiting && !detail.reloaded) submit(); // a new sign-in may be hours later
    if (!detail.order) return;
    order.value = detail.order;
    asked = detail.asked ?? [];
    if (!one(".files .error")) send(true, detail.answers);
  });
}
