package mailin

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestDraftHasTheCover(t *testing.T) {
	c, err := readContent(t.Context(), []byte(multipart("mixed", "\nHello", file("a.pdf", "application/pdf", "%PDF-1.4\n"))))
	if err != nil {
		t.Fatal(err)
	}
	to := []recipient{{number: "1", name: "Eva", company: "Clinic"}, {number: "2", name: "Kim", company: "Court"}, {number: "3", name: "Eva", company: "Clinic", subaddress: "4"}}
	d, _ := c.draftOf(to, "Results", fax.MailAccount{}, refuse("no"))
	if got, want := fmt.Sprint(d.Fields), "[{subject Results} {cover on} {message Hello} {person Eva} {company Clinic}]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if len(d.To) != 1 || !strings.HasSuffix(d.Note, "for 2, 3") {
		t.Errorf("the draft is for %v, with the note %q", d.To, d.Note)
	}
}

func (d *testDesk) SaveDraft(context.Context, fax.Draft) error { return d.record("draft") }

func TestDraftsCountTowardsTheRate(t *testing.T) {
	g, d := newTestGateway()
	g.PerHour = 1
	from, _ := d.Sender(t.Context(), ida)
	for i, want := range []fax.Kind{fax.Incomplete, fax.Busy} {
		raw := fmt.Sprintf("Subject: %d\r\nContent-Type: text/html\r\n\r\n<p>Hello</p><img src=\"https://example.com/scan.png\" width=800 height=600>", i)
		if _, err := g.accept(t.Context(), from, []string{"1@fax.example.com"}, nil, []byte(raw)); fax.KindOf(err) != want {
			t.Errorf("mail %d: %v", i, err)
		}
	}
	if got := d.drain(); got != "draft" {
		t.Errorf("the desk got %q", got)
	}
}
