// Stores a page's typed input in its tab during a failover or a new sign-in, and unsent comments.
// Signing out in any tab discards the input of all tabs, including those that show the sign-in page.
const lastSignOut = () => localStorage.getItem("signed-out"), signOut = lastSignOut();

export const keptInput = (key = "typed") => JSON.parse(sessionStorage.getItem(key));
export const discardInput = (key = "typed") => sessionStorage.removeItem(key);

export function keepInput(input, key = "typed") {
  if (signOut === lastSignOut()) sessionStorage.setItem(key, JSON.stringify({ ...input, signOut }));
}

function discardAfterSignOut() {
  for (const key of ["typed", "comments", "filing"]) if (keptInput(key)?.signOut !== lastSignOut()) discardInput(key);
}
discardAfterSignOut();
addEventListener("storage", discardAfterSignOut);
addEventListener("submit", e => {
  if (!e.target.matches("[action='/sign-out']")) return;
  localStorage.setItem("signed-out", Date.now());
  discardAfterSignOut();
  sessionStorage.removeItem("list"); // has the last search
});

// An unsent comment is there again when its fax is shown.
const me = document.body.dataset.me, drafts = () => keptInput("comments")?.drafts ?? {};
for (const key of ["comments", "filing"]) if (me && keptInput(key)?.me !== me) discardInput(key);

const storeDrafts = more => keepInput({ me, drafts: { ...drafts(), ...more } }, "comments");

export function storeComment(form, text) {
  if (form?.matches(".comments form")) storeDrafts({ [form.getAttribute("action")]: text || undefined });
}
addEventListener("input", e => storeComment(e.target.form, e.target.value));

// returnComment puts text back into the comment field of a fax, and reports whether that is on the page.
export function returnComment(id, text) {
  const address = `/fax/${id}/comment`, field = document.querySelector(`[action="${address}"] #comment`);
  const joined = `${text} ${field?.value ?? drafts()[address] ?? ""}`.trim();
  storeDrafts({ [address]: joined });
  if (field) field.value = joined;
  return !!field;
}

function restoreComment() {
  const form = document.querySelector(".comments form");
  if (form) form.text.value ||= drafts()[form.getAttribute("action")] ?? "";
}
restoreComment();
const panes = document.querySelector(".panes");
if (panes) new MutationObserver(restoreComment).observe(panes, { childList: true });

// isNewEvent records the key of an event, and reports whether this tab has yet to display the event.
// An event from a server without quorum arrives again when it has been committed.
const maxEvents = 1000, displayed = () => keptInput("events")?.keys ?? [];
export function isNewEvent(key) {
  if (key && displayed().includes(key)) return false;
  keepInput({ keys: [...displayed(), key].slice(-maxEvents) }, "events");
  return true;
}

// A tab's storage belongs to one server, so a page that moves takes the content along.
export const exportStorage = () => ({ drafts: drafts(), events: displayed() });
export function importStorage(storage) {
  storeDrafts(storage.drafts);
  keepInput({ keys: storage.events }, "events");
  restoreComment();
}
