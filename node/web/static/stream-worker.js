// A shared worker that relays one event stream to all tabs of a browser. To subscribe, a tab sends
// {after, me}: the number of the last event that its page reflects, and its account. To unsubscribe, it sends null.
// A browser without shared workers runs one for each tab.
const maxRecent = 256, retryDelay = 2000, maxSilence = 12000;
const tabs = new Map(); // port -> after
let stream, recent, failover, account;

function deliver(port, event) {
  if (!event.numbered || Number(event.lastEventId) > tabs.get(port)) port.postMessage(event);
}

function connect(after) {
  const mine = stream = new EventSource("/news?" + new URLSearchParams({ after, "page-account": account }));
  recent = [];
  failover = null;
  let last = "", watchdog;
  const reopen = () => { // an EventSource does not notice a dead connection
    if (mine.readyState === EventSource.CLOSED) return;
    mine.close();
    connect(last || after);
  };
  const expectEvent = () => { clearTimeout(watchdog); watchdog = setTimeout(reopen, maxSilence); };
  expectEvent();
  for (const type of ["fax", "word", "look", "over", "ways", "alive", "open", "error"]) {
    stream.addEventListener(type, ({ data, lastEventId = last }) => {
      const event = { type, data, lastEventId, numbered: type === "fax" && lastEventId !== last }; // an island's events repeat the last number
      last = lastEventId;
      expectEvent();
      if (event.numbered) recent = [...recent.slice(1 - maxRecent), event];
      if (type === "ways") failover = event;
      if (type === "over") stream.close();
      for (const port of tabs.keys()) deliver(port, event);
    });
  }
  // An EventSource gives up after any response that is not a stream, such as a proxy's error or the
  // sign-in page. Reloading their content tells the tabs whether the session has ended.
  stream.addEventListener("error", () => {
    if (mine.readyState !== EventSource.CLOSED) return;
    for (const port of tabs.keys()) deliver(port, { type: "look" });
    setTimeout(() => { if (stream === mine && tabs.size) connect(last || after); }, retryDelay);
  });
}

function serve(port) {
  port.onmessage = ({ data }) => {
    if (!data) {
      tabs.delete(port);
      if (!tabs.size) stream.close();
      return;
    }
    tabs.set(port, data.after);
    account = data.me ?? "";
    if (!stream || stream.readyState === EventSource.CLOSED) return connect(data.after);
    for (const event of recent) deliver(port, event);
    if (failover) deliver(port, failover);
  };
}

if ("onconnect" in self) addEventListener("connect", ({ ports: [port] }) => serve(port)); else serve(self);
