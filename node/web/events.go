package web

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

// eventsPath is the URL of the event stream.
const eventsPath = "/news"

// Limits of the event stream.
const (
	eventBuffer   = 256              // events queued for a slow browser; on overflow it must reconnect
	heartbeat     = 3 * time.Second  // static/roam.js probes a server that misses one
	stateInterval = 15 * time.Second // for updates of the failover information and the quorum
)

// subscriber is a browser tab that receives the event stream.
type subscriber struct {
	events  chan fax.Event
	refresh chan struct{}   // signals that counts or other displayed data changed
	notices chan fax.Notice // messages for the user
	gone    chan struct{}   // closed when the session ends or the page is too slow
}

// Push forwards events to the session's browser tabs. A disconnected tab catches up by
// sequence number when it reconnects.
func (v *visit) Push(events []fax.Event) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, e := range events {
		if !e.Tentative() {
			v.last = max(v.last, e.Seq)
		}
		for x := range v.subscribers {
			select {
			case x.events <- e:
			default:
				v.dropLocked(x)
			}
		}
	}
	return nil
}

// Changed makes the session's browser tabs refresh after the user's data has changed.
func (v *visit) Changed(fax.Changed) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	for x := range v.subscribers {
		select {
		case x.refresh <- struct{}{}:
		default: // a refresh is already pending
		}
	}
	return nil
}

// Warn forwards a notice to the session's browser tabs. If n.Renew is set, it renews the
// session token instead.
func (v *visit) Warn(n fax.Notice) error {
	if n.Renew {
		go v.renew(v)
		return nil
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	for x := range v.subscribers {
		select {
		case x.notices <- n:
		default:
		}
	}
	return nil
}

// End records why the session ended and disconnects its browser tabs.
func (v *visit) End(why error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.endErr = why
	for x := range v.subscribers {
		v.dropLocked(x)
	}
}

func (v *visit) dropLocked(x *subscriber) {
	delete(v.subscribers, x)
	close(x.gone)
}

func (v *visit) subscribe() (*subscriber, error) {
	x := &subscriber{events: make(chan fax.Event, eventBuffer), refresh: make(chan struct{}, 1), notices: make(chan fax.Notice, 4), gone: make(chan struct{})}
	v.mu.Lock()
	defer v.mu.Unlock()
	switch {
	case v.endErr != nil:
		return nil, v.endErr
	case len(v.subscribers) >= maxSubscribers:
		return nil, fax.Errorf(fax.Busy, "Too many open tabs (%d). Close one of them.", maxSubscribers)
	}
	v.subscribers[x] = true
	return x, nil
}

func (v *visit) unsubscribe(x *subscriber) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.subscribers[x] {
		v.dropLocked(x)
	}
	v.seen = time.Now()
}

// pageEvent is the JSON form of an event sent to the browser.
type pageEvent struct {
	Kind fax.EventKind `json:"kind"`
	Fax  string        `json:"fax,omitempty"`
	Text string        `json:"text,omitempty"` // notification to display, if any
	Key  string        `json:"key,omitempty"`  // see eventKey
}

// eventKey returns a key that is the same at every node, and for an event's tentative and committed
// forms. A page displays one notification for each key.
func eventKey(e fax.Event) string {
	sum := sha256.Sum256(fmt.Append(nil, e.Identity()))
	return hex.EncodeToString(sum[:8])
}

// events streams server-sent events to the browser. Each event's ID is its per-account
// sequence number. The browser sends its last ID when it connects to any node, so no event is
// missed.
func (r *request) events() error {
	x, err := r.visit.subscribe()
	if err != nil {
		return err
	}
	defer r.visit.unsubscribe(x)
	last := r.visit.lastSeq()
	for _, said := range []string{r.FormValue("after"), r.Header.Get("Last-Event-ID")} {
		if n, err := strconv.ParseUint(said, 10, 64); err == nil {
			last = n
		}
	}
	h := r.w.Header()
	h.Set("Content-Type", "text/event-stream")
	h.Set("X-Accel-Buffering", "no") // disable proxy buffering
	out := &stream{locale: r.Locale, w: r.w, control: http.NewResponseController(r.w), last: last, muted: r.muted, name: r.personName}
	out.printf("retry: 2000\n: %s\n\n", r.cfg.Node)
	missed, err := r.visit.Events(r.Context(), last, 0)
	if err != nil {
		return err
	}
	for _, e := range missed {
		out.event(e)
	}
	alive := time.NewTicker(heartbeat)
	defer alive.Stop()
	state := time.NewTicker(stateInterval)
	defer state.Stop()
	cut := r.visit.CutOff()
	version := *cmp.Or(r.visit.listed.Swap(nil), new(r.inboxVersion()))
	r.sendFailoverInfo(out)
	for out.flush(); out.err == nil; out.flush() {
		select {
		case e := <-x.events:
			out.event(e)
		case <-x.refresh:
			version = r.inboxVersion()
			out.refresh()
		case n := <-x.notices:
			out.message("word", pageEvent{Text: r.Sentence(n.Text)})
		case <-alive.C:
			if !r.sheds() { // otherwise the page probes this server, and moves
				out.printf("event: alive\ndata:\n\n")
			}
			if now := r.inboxVersion(); now != version { // a colleague's action or a due task may cause no event
				version = now
				out.refresh()
			}
		case <-state.C:
			if now := r.visit.CutOff(); now != cut {
				cut = now
				out.refresh()
			}
			r.sendFailoverInfo(out)
		case <-x.gone:
			out.printf("event: over\ndata:\n\n")
			out.flush()
			return nil
		case <-r.stopping:
			return nil
		case <-r.Context().Done():
			return nil
		}
	}
	return nil // the page disconnected
}

func (r *request) inboxVersion() uint64 {
	version, _ := r.visit.InboxVersion(r.Context()) // the list reports the error
	return version
}

type stream struct {
	w       http.ResponseWriter
	control *http.ResponseController
	locale  *locale.Locale
	last    uint64
	muted   func(fax.EventKind) bool // reports whether the user turned this notification off
	name    func(account string) string
	err     error
}

func (s *stream) printf(format string, args ...any) {
	if s.err == nil {
		_, s.err = fmt.Fprintf(s.w, format, args...)
	}
}

func (s *stream) refresh() { s.printf("event: look\ndata:\n\n") }

func (s *stream) flush() {
	if s.err == nil {
		s.err = s.control.Flush()
	}
}

// event sends e to the browser unless it was already sent. Events from a node without quorum
// have no sequence number yet, and are sent again when they get one.
func (s *stream) event(e fax.Event) {
	if !e.Tentative() {
		if e.Seq <= s.last {
			return
		}
		s.last = e.Seq
		s.printf("id: %d\n", e.Seq)
	}
	key := eventKey(e)
	if author, _, ok := strings.Cut(e.Text, ": "); ok && e.Kind == fax.EventComment {
		e.Text = s.name(author) // the comment itself would appear over another patient's fax
	}
	if e.Kind == fax.EventMessage && e.Fax != "" { // from a colleague who has taken the fax
		e.By = s.name(e.By)
	}
	t := pageEvent{Kind: e.Kind, Fax: e.Fax, Text: notificationText(e, s.locale), Key: key}
	if s.muted(e.Kind) {
		t.Text = ""
	}
	s.message("fax", t)
}

func (s *stream) message(event string, t pageEvent) {
	data, err := json.Marshal(t) // contains no newlines
	if s.err == nil {
		s.err = err
	}
	s.printf("event: %s\ndata: %s\n\n", event, data)
}
