package node

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/test/ground"
)

func TestRuleDecidesBeforeTheLastPageIsRead(t *testing.T) {
	ground.Long(t)
	reader := &fakeReader{delay: 20 * time.Second}
	inVirtualTime(t, testCluster{alter: reader.on(names...)}, func(t *testing.T, w *testCluster) {
		admin, ctx := w.login("north", "admin"), testContext(t)
		awaitReaders(t, admin, len(names))
		if err := errors.Join(admin.AddAccount(ctx, "clerk", password, fax.Individual), admin.AddAccount(ctx, "stranger", password, fax.Individual),
			admin.PutRoutingRule(ctx, fax.RoutingRule{Name: "lab", Codes: []string{"LAB-*"}, Wait: 30, Accounts: []string{"clerk"}})); err != nil {
			t.Fatal(err)
		}
		clerk := w.login("north", "clerk")
		until(t, admin, send(t, admin, "0201", 2).ID, fax.EventSent)
		f := awaitOneFax(t, clerk)
		if own, other := must(clerk.AwaitingReading(ctx))(t), must(w.login("north", "stranger").AwaitingReading(ctx))(t); own != 1 || other != 0 {
			t.Errorf("%d of the clerk's faxes await reading, and %d of a stranger's", own, other)
		}
		for range 3 { // as faxmesh text --wait does
			if text := must(clerk.Text(ctx, f.ID))(t); text.State != fax.ReadingPending || len(text.Pages) == 0 {
				t.Fatalf("the partial text is %+v", text)
			}
		}
		if text := awaitText(t, clerk, f.ID); len(text.Pages) != 2 || text.Pages[1].Text == "" {
			t.Errorf("the text is %+v", text)
		}
		waitFor(t, "a near match is found", func() bool {
			near := must(clerk.SearchFaxes(ctx, fax.Query{Words: "raport", Near: true}))(t)
			return len(near) == 1 && near[0].Near && near[0].Snippet().Match == "report,"
		})
		if exact := must(clerk.SearchFaxes(ctx, fax.Query{Words: "raport"}))(t); len(exact) > 0 {
			t.Errorf("the exact matches are %+v", exact)
		}
		token := must(clerk.NewAPIToken(ctx, "crm", fax.KnownScopes, 0))(t)
		for path, near := range map[string]int{"/search": 1, "/faxes/received": 0} {
			var page struct{ Items, Near []any }
			response := w.callAPI("north", token, "GET", path+"?search=raport", "")
			if err := json.Unmarshal(response.Body.Bytes(), &page); err != nil || response.Code != http.StatusOK || len(page.Items) > 0 || len(page.Near) != near {
				t.Errorf("%s: %s", path, response.Body)
			}
		}
		var views []fax.Activity
		waitFor(t, "the views are recorded", func() bool {
			views = slices.DeleteFunc(must(clerk.History(ctx, f.ID))(t), func(a fax.Activity) bool { return a.What != "view" })
			return len(views) >= 1
		})
		if len(views) != 1 {
			t.Errorf("%d views, want one for the partial and the complete text together", len(views))
		}
	})
}

func TestFailedAndTurnedPagesAreReadAgain(t *testing.T) {
	ground.Long(t)
	var word atomic.Pointer[string] // nil makes the reader fail
	alter := func(_ string, c *Config) {
		c.Reading = Reading{On: true, Simulated: func(context.Context, modem.Page) (fax.PageReading, error) {
			if w := word.Load(); w != nil {
				return fax.PageReading{Words: []fax.PageWord{{Text: *w}}}, nil
			}
			return fax.PageReading{}, errors.New("out of memory")
		}}
	}
	inVirtualTime(t, testCluster{alter: alter}, func(t *testing.T, w *testCluster) {
		admin := w.login("north", "admin")
		awaitReaders(t, admin, len(names))
		until(t, admin, send(t, admin, "0201", 2).ID, fax.EventSent)
		f := awaitOneFax(t, admin)
		if text := awaitText(t, admin, f.ID); !text.Pages[0].Failed {
			t.Fatalf("the text is %+v", text)
		}
		word.Store(new("retried"))
		waitFor(t, "the pages are retried", func() bool { return !awaitText(t, admin, f.ID).Pages[1].Failed })
		word.Store(new("turned"))
		if err := admin.RotatePages(testContext(t), f.ID, []int{2}, 90); err != nil {
			t.Fatal(err)
		}
		if text := awaitText(t, admin, f.ID); text.Pages[0].Text != "retried\n" || text.Pages[1].Text != "turned\n" {
			t.Errorf("after turning page 2, the text is %+v", text)
		}
	})
}

func TestMailWaitsForTextAndWebhookAnnouncesIt(t *testing.T) {
	ground.Long(t)
	for delay, searchable := range map[time.Duration]bool{10 * time.Second: true, time.Hour: false} {
		t.Run(delay.String(), func(t *testing.T) {
			hook, mail, reader := newReceiver(t), withMail(nil), &fakeReader{delay: delay}
			alter := func(name string, c *Config) {
				mail.alter(name, c)
				reader.on(names...)(name, c)
				c.Reading.MailWait = 30 * time.Second
			}
			inVirtualTime(t, testCluster{alter: alter}, func(t *testing.T, w *testCluster) {
				mails, admin, ctx := w.startMailServer(&mailServer{}), w.login("north", "admin"), testContext(t)
				awaitReaders(t, admin, len(names))
				must(admin.AddDestination(ctx, fax.Destination{Name: "records", Kind: fax.KindWebhook, Address: hook.URL, Events: []fax.EventKind{fax.EventText}}))(t)
				if err := admin.PutRoutingRule(ctx, fax.RoutingRule{Name: "all", Mail: []string{evaMail}}); err != nil {
					t.Fatal(err)
				}
				until(t, admin, send(t, admin, "0201", 1).ID, fax.EventSent)
				mails.await(t, "Fax from 0101")
				if read := awaitOneFax(t, admin).Reading != nil; read != searchable {
					t.Errorf("with %v for a page, the mail follows the text: %v", delay, read)
				}
				if searchable {
					hook.await(t, "text")
				}
			})
		})
	}
}
