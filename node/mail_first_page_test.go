package node

import (
	"bytes"
	"image/png"
	"testing"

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
