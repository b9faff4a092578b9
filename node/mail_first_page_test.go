package node

import (
	"bytes"
	"image/png"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emersion/go-smtp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/imaging/mail"
	"github.com/faxmesh/faxmesh/test/ground"
)

func TestMailShowsFirstPageOnRequest(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, withMail(nil), func(t *testing.T, w *testCluster) {
		server, admin := w.startMailServer(&mailServer{}), w.addEva(fax.MailAccount{})
		eva := w.login("north", "eva")
		for _, c := range []struct {
			subject, setting string
			linkOnly, shown  bool
		}{
			{subject: "default"},
			{subject: "wanted", setting: "on", shown: true},
			{subject: "link", setting: "on", linkOnly: true},
		} {
			account := fax.MailAccount{Account: "eva", Address: evaMail, Notify: []string{fax.MailSent}, Link: c.linkOnly}
			if err := admin.PutMailAccount(testContext(t), account); err != nil {
				t.Fatal(err)
			}
			if err := eva.SetProfile(testContext(t), fax.Setting{Key: "notify.first-page", Value: c.setting}); err != nil {
				t.Fatal(err)
			}
			server.mu.Lock()
			server.mails = nil
			server.mu.Unlock()
			if err := w.submitMail("north", "", evaMail, letter(c.subject, "x@example.com", c.subject, "text"), "0301@fax.example.com"); err != nil {
				t.Fatal(err)
			}
			files := mail.Read([]byte(server.await(t, "was sent"))).Files
			if (len(files) > 0) != c.shown {
				t.Fatalf("%s: the mail has %d files", c.subject, len(files))
			}
			if c.shown {
				page := must(png.DecodeConfig(bytes.NewReader(files[0].Content)))(t)
				if page.Width != 1728 {
					t.Errorf("the page is %d pixels wide", page.Width)
				}
			}
		}
		handedOut := 0
		for _, a := range must(admin.Activity(testContext(t), 0, 500))(t) {
			if a.What == "hand-out" && a.Who == "eva" {
				handedOut++
			}
		}
		if handedOut != 1 {
			t.Errorf("the activity record has %d pages handed out, want 1", handedOut)
		}
	})
}

func TestMailShowsPageAfterCover(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, withMail(nil), func(t *testing.T, w *testCluster) {
		var busy atomic.Bool
		server := w.startMailServer(&mailServer{hook: func(string, string) error {
			if busy.Load() {
				return &smtp.SMTPError{Code: 451, Message: "try again later"}
			}
			return nil
		}})
		w.addEva(fax.MailAccount{Notify: []string{fax.MailSent}})
		eva := w.login("north", "eva")
		if err := eva.SetProfile(testContext(t), fax.Setting{Key: "notify.first-page", Value: "on"}); err != nil {
			t.Fatal(err)
		}
		send := func(title, text string, cover *fax.Cover) fax.Job {
			order := fax.Order{Number: "0301", Title: title, Cover: cover}
			return must(eva.Submit(testContext(t), order, strings.NewReader(text), int64(len(text)), nil))(t)
		}
		send("plain", "one\ftwo", nil)
		send("covered", "one\ftwo", &fax.Cover{Subject: "results"})
		plain, covered := mail.Read([]byte(server.await(t, "plain"))).Files, mail.Read([]byte(server.await(t, "covered"))).Files
		if len(plain) != 1 || len(covered) != 1 || !bytes.Equal(plain[0].Content, covered[0].Content) {
			t.Error("the mails about a letter with and without a cover page do not show the same page")
		}

		busy.Store(true)
		lost := send("lost", "three", nil)
		for must(eva.Job(testContext(t), lost.ID))(t).State != fax.Done {
			time.Sleep(time.Second)
		}
		w.lose(lost.Fax.Hash)
		busy.Store(false)
		raw := server.await(t, "lost")
		if len(mail.Read([]byte(raw)).Files) > 0 || !strings.Contains(raw, "The first page could not be attached.") {
			t.Errorf("the mail about a fax whose pages are lost is %.1000q", raw)
		}
	})
}
