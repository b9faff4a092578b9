package delivery

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// hook is a site with one webhook, implemented by a function.
type hook struct {
	*site
	begun  time.Time
	answer func(fax string) error
	heard  []string
}

func newHook(t *testing.T) *hook {
	h := &hook{site: &site{t: t, dirs: [2]string{t.TempDir(), t.TempDir()}}, begun: time.Now()}
	var err error
	if h.ledger, err = ledger.Open(filepath.Join(h.dirs[1], "ledger"), slog.New(slog.DiscardHandler)); err != nil {
		t.Fatal(err)
	}
	h.must(ledger.PutDestination{
		Destination: fax.Destination{
			Name:    "archive",
			Kind:    fax.KindWebhook,
			Address: "https://example.org",
			Events:  []fax.EventKind{fax.EventReceived, fax.EventDeleted},
		},
		Secret: "s",
	})
	return h
}

// happens receives and then deletes a fax.
func (h *hook) happens(id string) {
	h.must(ledger.Receive{Fax: fax.ReceivedFax{ID: id, Node: "north", At: fax.At(time.Now()), Fax: fax.Document{Hash: strings.Repeat("a", 64), Pages: 1}}})
	h.must(ledger.DeleteFax{ID: id, Received: true, Node: "north", At: fax.At(time.Now())})
}

// during runs a node for d and returns the requests received since the last call.
func (h *hook) during(d time.Duration) string {
	h.t.Helper()
	k := webhooks
	k.Deliver = func(_ context.Context, d Attempt) (string, error) {
		err := h.answer(d.Fax())
		took := "takes"
		if err != nil {
			took = "refuses"
		}
		h.heard = append(h.heard, fmt.Sprintf("%v %s %s of %s", time.Since(h.begun).Round(time.Minute), took, d.Event.Event.Kind, d.Fax()))
		return "200 OK", err
	}
	r, err := Open(Config{Node: "north", Cluster: h.site, Dir: h.dirs[0], Scratch: h.dirs[1], Log: slog.New(slog.DiscardHandler), Kinds: map[string]Kind{fax.KindWebhook: k}})
	if err != nil {
		h.t.Fatal(err)
	}
	time.Sleep(d)
	r.Close()
	heard := strings.Join(h.heard, "\n")
	h.heard = nil
	return heard
}

func (h *hook) expect(when, got, want string) {
	h.t.Helper()
	if want = strings.ReplaceAll(strings.TrimSpace(want), "\t", ""); got != want {
		h.t.Errorf("%s:\n%s\nwant:\n%s", when, got, want)
	}
}

// A rejected event delays only later events of the same fax, even after a restart.
func TestInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHook(t)
		defer h.ledger.Close()
		h.answer = func(fax string) error {
			if fax == "a" && time.Since(h.begun) < 20*time.Minute {
				return errors.New("500")
			}
			return nil
		}
		h.happens("a")
		h.happens("b")
		h.expect("first", h.during(10*time.Minute), `
			0s refuses received of a
			0s takes received of b
			0s takes deleted of b
			0s refuses received of a
			1m0s refuses received of a
			3m0s refuses received of a`)
		h.expect("after a restart", h.during(time.Hour), `
			13m0s refuses received of a
			43m0s takes received of a
			43m0s takes deleted of a`)
	})
}

// A successful delivery is recorded even while the receiver is unavailable.
func TestRecordedWhileUnavailable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHook(t)
		defer h.ledger.Close()
		h.answer = func(fax string) error {
			synctest.Wait() // for the outcome of the previous event
			if h.dropOutcomes = fax == "a"; h.dropOutcomes {
				return nil
			}
			return unavailable{errors.New("no answer")}
		}
		h.happens("a")
		h.happens("b")
		h.during(recordRetry + 5*time.Second)
		told, err := h.ledger.DeliveriesTo("archive", 10)
		if err != nil || len(told) != 4 || told[0].Ended == 0 || told[0].Event.Fax != "a" {
			t.Errorf("on record is %+v, %v", told, err)
		}
	})
}

// Deliveries are retried for three days. Then the oldest fails, and later ones are still
// delivered.
func TestUnavailableReceiver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHook(t)
		defer h.ledger.Close()
		const day = 24 * time.Hour
		h.answer = func(string) error { return unavailable{errors.New("no answer")} }
		h.happens("a")
		h.happens("b")
		h.during(2 * day)
		h.happens("c")
		tries := strings.Count(h.during(day-time.Hour), "refuses received of ")
		if tries < 20 || tries > 30 {
			t.Errorf("in a day it was tried %d times", tries)
		}
		got := h.during(2 * time.Hour)
		if strings.Count(got, "refuses") > 10 { // a restart resets the backoff
			t.Errorf("faxes are given up with\n%s", got)
		}
		h.answer = func(string) error { return nil }
		got = h.during(time.Hour)
		if _, told, _ := strings.Cut(got, " takes "); told == "" || strings.Contains(got, " of a") || !strings.Contains(got, "takes received of c\n") || !strings.HasSuffix(got, "takes deleted of c") {
			t.Errorf("when it is back it hears\n%s", got)
		}
		all, err := h.ledger.DeliveriesTo("archive", 10)
		if err != nil || len(all) != 6 {
			t.Fatalf("%+v, %v", all, err)
		}
		for i, d := range all {
			if late := strings.HasPrefix(d.Text, "not delivered within 72 hours: no answer") || strings.HasPrefix(d.Text, "tried "); d.Ended == 0 || d.Failed != (i < 4) || late != (i < 4) {
				t.Errorf("%d: %+v", i, d)
			}
		}
	})
}

// An administrator's test skips the backoff and the queue and is not retried. Its success
// releases the pending deliveries.
func TestTestAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHook(t)
		defer h.ledger.Close()
		h.answer = func(string) error {
			if time.Since(h.begun) < 5*time.Hour+20*time.Minute {
				return unavailable{errors.New("no answer")}
			}
			return nil
		}
		for _, id := range []string{"a", "b", "c", "d", "e", "f"} { // more than the site's window
			h.happens(id)
		}
		h.during(5 * time.Hour)
		time.AfterFunc(10*time.Minute, func() { h.must(ledger.TestDestination{Name: "archive", ID: "first", At: fax.At(time.Now())}) })
		time.AfterFunc(20*time.Minute, func() { h.must(ledger.TestDestination{Name: "archive", ID: "second", At: fax.At(time.Now())}) })
		got := h.during(25 * time.Minute)
		for _, want := range []string{
			"5h10m0s refuses test of first",
			"5h20m0s takes test of second\n5h20m0s takes received of a\n",
			"5h20m0s takes deleted of a",
			"5h20m0s takes deleted of f",
		} {
			if strings.Count(got, want) != 1 || strings.Count(got, "first") != 1 {
				t.Errorf("%s\nwant %s", got, want)
			}
		}
	})
}

// A webhook that is removed and added again with a corrected URL does not inherit the
// backoff.
func TestAddedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHook(t)
		defer h.ledger.Close()
		h.answer = func(id string) error {
			if id == "a" {
				return unavailable{errors.New("no answer")}
			}
			return nil
		}
		h.happens("a")
		time.AfterFunc(5*time.Hour, func() {
			h.must(ledger.DropDestination{Name: "archive"})
			h.must(ledger.PutDestination{
				Destination: fax.Destination{
					Name:    "archive",
					Kind:    fax.KindWebhook,
					Address: "https://example.org/right",
					Events:  []fax.EventKind{fax.EventReceived},
					At:      fax.At(time.Now()),
				},
				Secret: "s",
			})
			h.happens("b")
		})
		if got := h.during(6 * time.Hour); !strings.HasSuffix(got, "5h0m0s takes received of b") {
			t.Errorf("it hears\n%s", got)
		}
	})
}

// Many rejected deliveries do not delay the next fax.
func TestManyRejections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHook(t)
		defer h.ledger.Close()
		h.answer = func(id string) error {
			if id == "wanted" {
				return nil
			}
			return errors.New("400")
		}
		for i := range 12 { // the site's window is 10 deliveries
			h.happens(fmt.Sprint("a", i))
		}
		time.AfterFunc(5*time.Hour, func() { h.happens("wanted") })
		if got := h.during(5*time.Hour + time.Second); !strings.HasSuffix(got, "5h0m0s takes received of wanted\n5h0m0s takes deleted of wanted") {
			t.Errorf("it hears\n%s", got)
		}
	})
}

// Events that make the receiver look unavailable delay no other fax, and keep their own backoff.
func TestStuckEventsWaitAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHook(t)
		defer h.ledger.Close()
		h.answer = func(id string) error {
			if strings.HasPrefix(id, "stuck") {
				return statusError(&http.Response{StatusCode: http.StatusBadGateway})
			}
			return nil
		}
		h.happens("stuck1")
		h.happens("stuck2")
		for i := range 20 {
			time.AfterFunc(5*time.Hour+time.Duration(i)*time.Minute, func() { h.happens(fmt.Sprint("f", i)) })
		}
		got := h.during(5*time.Hour + 20*time.Minute)
		for i := range 20 {
			if want := fmt.Sprintf("5h%dm0s takes deleted of f%d", i, i); !strings.Contains(got, want) {
				t.Fatalf("%s\nwant %s", got, want)
			}
		}
		if _, later, _ := strings.Cut(got, "takes"); strings.Count(later, "refuses") != 2 || strings.Contains(got, "deleted of stuck") {
			t.Errorf("want one more attempt of each stuck event:\n%s", got)
		}
	})
}

func TestTooManyRequestsDelaysAll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHook(t)
		defer h.ledger.Close()
		h.answer = func(string) error { return statusError(&http.Response{StatusCode: http.StatusTooManyRequests}) }
		h.happens("a")
		h.happens("b")
		h.expect("during the backoff", h.during(4*time.Second), "0s refuses received of a")
	})
}

func TestTestReleasesRejectedEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHook(t)
		defer h.ledger.Close()
		h.answer = func(string) error {
			if time.Since(h.begun) < time.Hour {
				return errors.New("401")
			}
			return nil
		}
		h.happens("a")
		time.AfterFunc(time.Hour, func() { h.must(ledger.TestDestination{Name: "archive", ID: "t", At: fax.At(time.Now())}) })
		if got := h.during(time.Hour + time.Second); !strings.HasSuffix(got, "takes deleted of a") {
			t.Error(got)
		}
	})
}
