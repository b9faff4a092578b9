package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/internal/netlab"
)

const (
	webhookName      = "bench"
	webhookAddress   = "127.0.0.1:8000" // in each server's network namespace
	webhookRoundTrip = 15 * time.Millisecond
	webhookClients   = 10
	webhookFaxes     = 200
	eventsPerFax     = 4 // as many as a sent fax of one page has
)

type nodeEvent struct {
	node string
	kind fax.EventKind
}

// eventCounter is a webhook that responds at once.
type eventCounter struct {
	unavailable atomic.Bool
	refusesOne  bool // every event of the first fax gets 502
	refusals    atomic.Int64

	mu          sync.Mutex
	events      map[string]nodeEvent // by Webhook-Id
	first, last time.Time
	firstFax    string
}

func (c *eventCounter) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var m struct {
		Type fax.EventKind
		Data struct{ Node, Fax string }
	}
	if json.NewDecoder(r.Body).Decode(&m) != nil || c.unavailable.Load() {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.refusesOne && m.Type != fax.EventTest && m.Data.Fax != "" {
		c.firstFax = cmp.Or(c.firstFax, m.Data.Fax)
		if m.Data.Fax == c.firstFax {
			c.refusals.Add(1)
			w.WriteHeader(http.StatusBadGateway)
			return
		}
	}
	if c.events == nil {
		c.events = map[string]nodeEvent{}
	}
	c.events[r.Header.Get("Webhook-Id")] = nodeEvent{m.Data.Node, m.Type}
	c.first, c.last = cmp.Or(c.first, time.Now()), time.Now()
}

func (c *eventCounter) count(kind fax.EventKind) (n int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range c.events {
		if e.kind == kind {
			n++
		}
	}
	return n
}

// take returns the numbers of events since the last call.
func (c *eventCounter) take() map[nodeEvent]int {
	c.mu.Lock()
	defer c.mu.Unlock()
	counts := map[nodeEvent]int{}
	for _, e := range c.events {
		counts[e]++
	}
	clear(c.events)
	return counts
}

func (c *eventCounter) perSecond() float64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return float64(len(c.events)-1) / c.last.Sub(c.first).Seconds()
}

func addWebhook(ctx context.Context, admin *clientlib.Client, url string) error {
	_, err := admin.AddDestination(ctx, fax.Destination{Name: webhookName, Kind: fax.KindWebhook, Address: url, Events: fax.ToldOutside})
	return err
}

// measureWebhook measures how fast three sites deliver the events that have queued up for a webhook.
func (w *wan) measureWebhook(ctx context.Context, stuck bool) error {
	if err := netlab.SetUpSandbox(w.wire); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(w.cluster.dir, "admin.pw"), []byte(benchPassword+"\n"), 0o600); err != nil {
		return err
	}
	hook, faxes := eventCounter{refusesOne: stuck}, webhookFaxes
	if stuck {
		faxes--
	}
	hook.unavailable.Store(true)
	for i, name := range nodeNames {
		if err := w.add(ctx, name, name, siteLink(fastRate, fastRate, webhookRoundTrip/4)); err != nil {
			return err
		}
		err := w.servers[i].Within(func() error {
			l, err := net.Listen("tcp4", webhookAddress)
			if err == nil {
				go http.Serve(l, &hook) // ends with the sandbox
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	if err := w.cluster.settled(ctx); err != nil {
		return err
	}
	admin := w.office().admin
	if err := addWebhook(ctx, admin, "http://"+webhookAddress); err != nil {
		return err
	}
	if err := w.queueEvents(ctx); err != nil {
		return err
	}
	hook.unavailable.Store(false)
	if _, err := admin.TestDestination(ctx, webhookName); err != nil { // ends the backoff
		return err
	}
	err := pollUntil(ctx, func() (bool, error) {
		return hook.count(fax.EventQueued)+hook.count(fax.EventComment) == faxes*eventsPerFax, nil
	})
	if err == nil {
		w.bars = append(w.bars, atLeast("events/s to one webhook, 15 ms between servers", hook.perSecond(), minEventRate))
	}
	if stuck {
		w.bars = append(w.bars, atLeast("refusals of the stuck event", float64(hook.refusals.Load()), 1))
	}
	return err
}

// queueEvents submits faxes for tomorrow, and comments on them.
func (w *wan) queueEvents(ctx context.Context) error {
	page, err := densePage()
	if err != nil {
		return err
	}
	return eachAtOnce(webhookClients, func(int) error {
		admin := w.office().admin
		order := fax.Order{Number: "+49301234567", Title: "page.tif", NotBefore: fax.At(time.Now().Add(24 * time.Hour))}
		for range webhookFaxes / webhookClients {
			job, err := admin.Submit(ctx, order, bytes.NewReader(page), int64(len(page)), nil)
			for i := 1; i < eventsPerFax && err == nil; i++ {
				err = admin.Comment(ctx, job.ID, fmt.Sprint("comment ", i))
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}
