//go:build linux

package releases

import (
	"cmp"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// look returns the state of the story's faxes, everybody's inbox, and the new events.
func (d *day) look() result {
	faxes, inboxes, events, webhooks := object{}, object{}, object{}, object{}
	for _, name := range d.faxes {
		r := d.request("admin", "GET", "/faxes/"+d.vars[name]+"/received", "")
		if r.failed {
			r = d.request("admin", "GET", "/faxes/"+d.vars[name], "")
		}
		faxes[name] = r.json()
	}
	for name := range d.people {
		inbox := d.request(name, "GET", "/search?todo=1", "")
		inboxes[name] = inbox.json()
		if inbox.failed { // further refused logins of a leaver would be throttled
			delete(d.people, name)
			continue
		}
		events[name] = d.byFax(d.newEvents(name), "fax")
	}
	for name, h := range d.webhooks {
		webhooks[name] = d.byFax(h.take(), "data", "fax")
	}
	return result{values: object{
		"fax":     faxes,
		"inbox":   inboxes,
		"events":  events,
		"webhook": webhooks,
	}}
}

func (d *day) newEvents(who string) []any {
	p := d.people[who]
	page := d.request(who, "GET", "/events?limit=1000&after="+p.cursor, "").json()
	p.cursor = cmp.Or(text(page, "next"), p.cursor)
	return list(page, "items")
}

// byFax groups events by the fax ID at path, because their order is promised only for each fax. It omits
// events about no fax, such as alarms, which depend on the machine.
func (d *day) byFax(events []any, path ...string) object {
	groups, names := object{"unnamed": []any{}}, map[string]string{}
	for _, name := range d.faxes {
		groups[name], names[d.vars[name]] = []any{}, name
	}
	for _, e := range events {
		id := text(e, path...)
		if id != "" {
			name := cmp.Or(names[id], "unnamed")
			groups[name] = append(list(groups, name), e)
		}
	}
	return groups
}

func (d *day) awaitDeliveries() {
	d.await("all events are delivered", func() bool { return len(list(d.get("/deliveries?state=pending"), "items")) == 0 })
}

// webhook collects the events that a cluster posts.
type webhook struct {
	status int // of every response

	mu     sync.Mutex
	ids    []string // delivery is at least once
	events []any
}

// listen starts the receiver name, and stores its URL in $name. args may hold the status of its responses.
func (d *day) listen(name string, args []string) {
	status, err := strconv.Atoi(cmp.Or(strings.Join(args, ""), "200"))
	must(d.t, err)
	d.webhooks[name] = &webhook{status: status}
	server := httptest.NewServer(d.webhooks[name])
	d.t.Cleanup(server.Close)
	d.vars[name] = server.URL
}

func (h *webhook) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	event, id := decode(body), r.Header.Get("Webhook-Id")
	data, _ := field(event, "data").(object)
	if slices.Contains([]string{"queued", "dialing", "page"}, text(event, "type")) || text(data, "reason") == "resend" {
		delete(data, "outgoing") // the call goes on during the delivery
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if !slices.Contains(h.ids, id) {
		h.ids, h.events = append(h.ids, id), append(h.events, event)
	}
	w.WriteHeader(h.status)
}

// take returns the events since its last call.
func (h *webhook) take() (events []any) {
	h.mu.Lock()
	defer h.mu.Unlock()
	events, h.events = h.events, nil
	return events
}
