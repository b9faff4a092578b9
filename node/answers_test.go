package node

import (
	"bytes"
	"errors"
	"image"
	"image/png"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/imaging/source"
	"github.com/faxmesh/faxmesh/test/ground"
)

// Real pages go out by telephone and within the cluster, and come back in standard resolution.
func TestAnswersFindTheirFax(t *testing.T) {
	ground.Long(t)
	hook, mail := newReceiver(t), withMail(nil)
	reading := func(name string, c *Config) {
		mail.alter(name, c)
		c.Inside, c.Reading = true, Reading{On: true, Tesseract: source.Off}
	}
	inVirtualTime(t, testCluster{alter: reading}, func(t *testing.T, w *testCluster) {
		ctx, admin := t.Context(), w.login("north", "admin")
		if err := errors.Join(admin.AddAccount(ctx, "clerk", password, fax.Individual), admin.AddAccount(ctx, "ward", password, fax.Individual),
			admin.PutRoute(ctx, fax.Route{Number: "0201", Accounts: []string{"ward"}}), admin.PutRoute(ctx, fax.Route{Number: "0302", Accounts: []string{"ward"}}),
			admin.SetClusterSetting(ctx, "call-own-numbers", "0302"), admin.SetClusterSetting(ctx, "near-numbers", "off")); err != nil {
			t.Fatal(err)
		}
		waitFor(t, "the readers and numbers are known", func() bool {
			return len(must(admin.ReadingProgress(ctx))(t).CodeNodes) == len(names) && len(must(w.nodes["north"].Cluster().Ledger().Offices())(t)) == len(names)
		})
		clerk, ward := w.login("north", "clerk"), w.login("south", "ward")
		awaiting := func() int { return len(must(clerk.Jobs(ctx, fax.JobFilter{Awaiting: true}))(t)) }
		read := func(c *clientlib.Client, n int) (in []fax.ReceivedFax) {
			waitFor(t, "the faxes are read", func() bool {
				in = must(c.Inbox(ctx, 0))(t)
				return len(in) == n && !slices.ContainsFunc(in, func(f fax.ReceivedFax) bool { return f.Reading == nil })
			})
			return in
		}
		faxBack := func(f fax.ReceivedFax) {
			var page bytes.Buffer
			must(ward.Fetch(ctx, f.ID, &page))(t)
			must(ward.Submit(ctx, fax.Order{Number: "0101", Layout: &fax.Layout{Resolution: "standard"}}, &page, int64(page.Len()), nil))(t)
		}
		order := must(clerk.SubmitTo(ctx, fax.Order{ExpectAnswer: true}, []fax.Recipient{{Number: "0201"}, {Number: "0302"}},
			[]clientlib.Document{{Content: strings.NewReader("Sign below."), Size: 11}}, clientlib.Progress{}))(t)
		copies := read(ward, 2)
		waitFor(t, "both faxes await an answer", func() bool { return awaiting() == 2 })
		if links := must(admin.Answers(ctx, order.ID))(t); len(links) > 0 {
			t.Fatalf("the faxes are their own answers: %+v", links)
		}

		time.Sleep(2 * time.Second) // virtual; no answer is as quick as the call's end
		faxBack(copies[0])
		hidden := read(admin, 3)[0]
		if links := must(admin.Answers(ctx, hidden.ID))(t); len(links) != 1 || links[0].To != copies[0].Called {
			t.Fatalf("the answer from %s is linked to %+v", copies[0].Called, links)
		}
		if links := must(clerk.Answers(ctx, order.ID))(t); len(links) > 0 || awaiting() != 2 {
			t.Errorf("the sender learns of a hidden answer: %+v", links)
		}

		if err := admin.PutRoutingRule(ctx, fax.RoutingRule{Name: "answers", ToSender: true}); err != nil {
			t.Fatal(err)
		}
		mails := w.startMailServer(&mailServer{})
		must(admin.AddDestination(ctx, fax.Destination{Name: "records", Kind: fax.KindWebhook, Address: hook.URL, Events: []fax.EventKind{fax.EventAnswered}}))(t)
		if err := admin.PutMailAccount(ctx, fax.MailAccount{Account: "clerk", Address: evaMail, Notify: []string{fax.MailReceived}}); err != nil {
			t.Fatal(err)
		}
		faxBack(copies[1])
		assigned := read(clerk, 1)[0]
		events := until(t, clerk, assigned.ID, fax.EventAnswered)
		links := must(clerk.Answers(ctx, order.ID))(t)
		if len(links) != 1 || links[0].To != copies[1].Called || links[0].Job != events[len(events)-1].Event.AnswerTo || awaiting() != 1 {
			t.Errorf("the sender sees the links %+v, and %d faxes that await an answer", links, awaiting())
		}
		hook.await(t, "answered")
		if text := mails.await(t, "Fax to "+copies[1].Called+" was answered"); !strings.Contains(text, "/fax/"+links[0].Job) {
			t.Errorf("the mail is %s", text)
		}
		send(t, ward, "0101", 1)
		if other := read(admin, 5)[0]; len(other.Assigned) > 0 {
			t.Errorf("a fax without a code is assigned to %v", other.Assigned)
		}
	})
}

func TestDepartmentsCoverPage(t *testing.T) {
	inVirtualTime(t, testCluster{lone: true}, func(t *testing.T, w *testCluster) {
		var logo bytes.Buffer
		ctx, admin := t.Context(), w.login("north", "admin")
		if err := errors.Join(png.Encode(&logo, image.NewGray(image.Rect(0, 0, 400, 200))), admin.AddAccount(ctx, "clerk", password, fax.Individual),
			admin.AddDepartment(ctx, "ward", fax.DepartmentEdit{Members: []string{"clerk"}}),
			admin.PutCoverPage(ctx, fax.CoverPage{Name: "plain", Template: "text {subject}"}),
			admin.PutCoverPage(ctx, fax.CoverPage{Name: "ward", Logo: logo.Bytes(), Language: "de", Departments: []string{"ward"}})); err != nil {
			t.Fatal(err)
		}
		if err := admin.PutCoverPage(ctx, fax.CoverPage{Name: "bad", Template: "text {nothing}"}); fax.KindOf(err) != fax.Invalid {
			t.Errorf("a faulty template: %v", err)
		}
		clerk := w.login("north", "clerk")
		hasLogo := func(c *clientlib.Client, page string) bool {
			j := must(c.Submit(ctx, fax.Order{Number: "0201", Cover: &fax.Cover{Subject: "Referral", Page: page}}, strings.NewReader("text"), 4, nil))(t)
			cover := fetch(t, c, j.ID)[0]
			return bytes.Contains(cover.Row(cover.Height/10), bytes.Repeat([]byte{0xff}, 48))
		}
		if !hasLogo(clerk, "") || hasLogo(clerk, "plain") || hasLogo(admin, "") || !hasLogo(admin, "WARD") {
			t.Error("a sender gets the wrong cover page")
		}
	})
}
