package web

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// newsPath is where pages listen.
const newsPath = "/news"

// Limits of news.
const (
	earRoom   = 256              // events that wait for a slow browser; one that is slower has to connect again
	heartbeat = 15 * time.Second // so that a browser, and what is between, knows that the line is alive
)

// ear is a page that listens.
type ear struct {
	events chan fax.Event
	look   chan struct{}   // the counts have changed, or something else that a page shows
	words  chan fax.Notice // to the person
	gone   chan struct{}   // closed when the session is over, or the page too slow
}

// Push passes events on. A page that is not there asks for
// what it has missed when it comes again, by the number of its last event.
func (v *visit) Push(events []fax.Event) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, e := range events {
		if !e.Tentative() {
			v.last = max(v.last, e.Seq)
		}
		for x := range v.ears {
			select {
			case x.events <- e:
			default:
				v.dropLocked(x)
			}
		}
	}
	return nil
}

// Changed says that the counts are others.
func (v *visit) Changed(fax.Changed) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	for x := range v.ears {
		select {
		case x.look <- struct{}{}:
		default: // it is going to look anyway
		}
	}
	return nil
}

// Warn passes a word on to the person, or fetches the next token.
func (v *visit) Warn(n fax.Notice) error {
	if n.Renew {
		go v.renew(v)
		return nil
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	for x := range v.ears {
		select {
		case x.words <- n:
		default:
		}
	}
	return nil
}

// End ends the visit because the session is over.
func (v *visit) End(why error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.over = why
	for x := range v.ears {
		v.dropLocked(x)
	}
}

func (v *visit) dropLocked(x *ear) {
	delete(v.ears, x)
	close(x.gone)
}

func (v *visit) listen() (*ear, error) {
	x := &ear{events: make(chan fax.Event, earRoom), look: make(chan struct{}, 1), words: make(chan fax.Notice, 4), gone: make(chan struct{})}
	v.mu.Lock()
	defer v.mu.Unlock()
	switch {
	case v.over != nil:
		return nil, v.over
	case len(v.ears) >= maxEars:
		return nil, fax.Errorf(fax.Busy, "There are %d pages open already. Close one of them.", maxEars)
	}
	v.ears[x] = true
	return x, nil
}

func (v *visit) unlisten(x *ear) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.ears[x] {
		v.dropLocked(x)
	}
	v.seen = time.Now()
}

// told is an event as a page gets it.
type told struct {
	Kind fax.EventKind `json:"kind"`
	Fax  string        `json:"fax,omitempty"`
	Text string        `json:"text,omitempty"` // a sentence; empty: nothing is said
}

// news tells a page what happens, as server-sent events. The id of an event is its
// number in the account's stream: the page names the last one that it knows, the browser
// the last one that it had when it comes again, at whatever node, and nothing is missed.
func (r *request) news() error {
	x, err := r.visit.listen()
	if err != nil {
		return err
	}
	defer r.visit.unlisten(x)
	last := r.visit.newest()
	for _, said := range []string{r.FormValue("after"), r.Header.Get("Last-Event-ID")} {
		if n, err := strconv.ParseUint(said, 10, 64); err == nil {
			last = n
		}
	}
	h := r.w.Header()
	h.Set("Content-Type", "text/event-stream")
	h.Set("X-Accel-Buffering", "no") // a proxy is to pass each one on at once
	out := &stream{w: r.w, control: http.NewResponseController(r.w), last: last, quiet: r.quiet}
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
	cut := r.visit.CutOff()
	r.tellWays(out)
	for out.flush(); out.err == nil; out.flush() {
		select {
		case e := <-x.events:
			out.event(e)
		case <-x.look:
			out.lookAgain()
		case n := <-x.words:
			out.message("word", told{Text: sentence(n.Text)})
		case <-alive.C:
			out.printf(": alive\n\n")
			if now := r.visit.CutOff(); now != cut {
				cut = now
				out.lookAgain()
			}
			r.tellWays(out)
		case <-x.gone:
			out.printf("event: over\ndata:\n\n")
			out.flush()
			return nil
		case <-r.Context().Done():
			return nil
		}
	}
	return nil // the page has gone
}

// stream is server-sent events on their way out.
type stream struct {
	w       http.ResponseWriter
	control *http.ResponseController
	last    uint64
	quiet   func(fax.EventKind) bool // the person does not want to be told
	err     error
}

func (s *stream) printf(format string, args ...any) {
	if s.err == nil {
		_, s.err = fmt.Fprintf(s.w, format, args...)
	}
}

// lookAgain has the page fetch what it shows.
func (s *stream) lookAgain() { s.printf("event: look\ndata:\n\n") }

func (s *stream) flush() {
	if s.err == nil {
		s.err = s.control.Flush()
	}
}

// event writes an event once. Tentative ones, of a node that is cut off, have no place
// in the stream yet: the page hears them again when they have.
func (s *stream) event(e fax.Event) {
	if !e.Tentative() {
		if e.Seq <= s.last {
			return
		}
		s.last = e.Seq
		s.printf("id: %d\n", e.Seq)
	}
	t := told{Kind: e.Kind, Fax: e.Fax, Text: newsOf(e)}
	if s.quiet(e.Kind) {
		t.Text = ""
	}
	s.message("fax", t)
}

func (s *stream) message(event string, t told) {
	data, err := json.Marshal(t) // has no line ends
	if s.err == nil {
		s.err = err
	}
	s.printf("event: %s\ndata: %s\n\n", event, data)
}
