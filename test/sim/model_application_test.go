package sim

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// recordsSystem is an application that sends for surgery and receives for billing.
type recordsSystem struct {
	*clinic
	token    string
	entitled map[string]bool // the faxes that it has submitted, or that billing has ever had
	reported *sync.Map       // the IDs of the faxes in its webhook's events
}

// TestModelApplication lets an application work on both sides of a partition, while people move and pass
// faxes on. Its token and its webhook must reach exactly what its form has stated.
func TestModelApplication(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	var reported sync.Map
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var m fax.WebhookMessage
		err := json.NewDecoder(r.Body).Decode(&m)
		if err != nil || m.Data.Received != nil && m.Type == fax.EventWithdrawn && !fax.Names(m.Data.Received.Departments, "billing") {
			t.Errorf("the webhook got %+v, %v", m.Data.Received, err)
		}
		reported.Store(m.Data.Fax, true)
	}))
	defer receiver.Close()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, layouts[1], nil)
		defer func() {
			w.close()
			if p := recover(); p != nil && p != (abandoned{}) {
				panic(p)
			}
			if len(w.faults) > 0 || !w.commands["PutApplicationToken"] || !w.commands["TransferFax"] || !w.commands["Submit"] {
				t.Errorf("faults: %v; commands: %v\n%s", w.faults, w.commands, w.result)
			}
		}()
		c, r := recordsSystem{clinic: newClinic(w), entitled: map[string]bool{}, reported: &reported}, rand.New(rand.NewPCG(1, 0))
		form := url.Values{"name": {"records"}, "sends-for": {"surgery"}, "department": {"billing"}, "webhook": {receiver.URL}}
		_, err := w.office(step{}).web("/admin/applications/save", form)
		w.must("add an application", err)
		page, err := w.office(step{}).web("/admin/applications/token", url.Values{"account": {"records"}, "token": {"second"}})
		w.must("create a token", err)
		c.token = regexp.MustCompile(`faxmesh-[\w-]{43}`).FindString(page)
		for range 4 {
			for range 40 {
				s := step{who: r.IntN(120), where: r.IntN(2), which: r.IntN(3), how: r.IntN(120)}
				pick([]func(step){c.arrive, c.transfer, c.passOn, c.passOn, c.sendFor, c.sendLetter}, r.Int())(s)
				c.check()
				c.checkSight()
			}
			c.cutOrMerge()
		}
		c.checkEvents()
	})
}

func (c recordsSystem) connectTo(h *host) *clientlib.Client {
	client, err := c.connect(h)
	c.must("connect", err)
	_, err = client.LoginByToken(c.within(), c.token)
	c.must("use the application's token", err)
	return client
}

// sendLetter submits a fax for a person twice under one key, and cancels it.
func (c recordsSystem) sendLetter(s step) {
	h, name := pick(c.hosts, s.where), pick(clinicStaff, s.who)
	client, file := c.connectTo(h), c.newDocument(1).pages.tiff()
	defer client.Close()
	o := fax.Order{Number: "0999", For: name, Key: clientlib.NewID(), AllowDuplicate: true, NotBefore: fax.At(time.Now().AddDate(0, 1, 0))}
	j, err := client.Submit(c.within(), o, bytes.NewReader(file), int64(len(file)), nil)
	again, _ := client.Submit(c.within(), o, bytes.NewReader(file), int64(len(file)), nil)
	if c.sightsAt(h).isMember(name, "surgery") != (err == nil) || again.ID != j.ID || err == nil && j.Owner != name {
		c.must("follow the manual", fmt.Errorf("sending for %s at %s: %+v, %v; again: %s", name, h.name, j, err, again.ID))
	}
	if err == nil {
		c.entitled[j.ID] = true
		_, err = client.Direct(c.within(), j.ID, fax.Cancelled)
		c.must("cancel the application's fax", err)
	}
}

func (c recordsSystem) checkSight() {
	for _, h := range c.hosts {
		client := c.connectTo(h)
		items, err := client.SearchFaxes(c.within(), fax.Query{Trays: allTrays})
		client.Close()
		c.must("list the application's faxes", err)
		for _, f := range c.sightsAt(h).charts {
			sees := slices.ContainsFunc(items, func(i fax.Item) bool { return i.Place().ID == f.id })
			if sees != (f.sender == "" && f.department == "billing") {
				c.must("follow the manual", fmt.Errorf("at %s, the application sees %+v: %v", h.name, *f, sees))
			}
			c.entitled[f.id] = c.entitled[f.id] || sees
		}
	}
}

func (c recordsSystem) checkEvents() {
	time.Sleep(time.Minute) // virtual time, for the deliveries
	c.checkSight()
	for id, entitled := range c.entitled {
		if _, reported := c.reported.Load(id); reported != entitled {
			c.fault(takesEffect, "the application may learn of fax %s: %v, but its webhook did: %v", id, entitled, reported)
		}
	}
}
