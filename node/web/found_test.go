package web

import (
	"context"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// fakeIndex is a text index with one fax, which has text and labels.
type fakeIndex struct {
	labels   []string
	title    string
	indexing bool
	unread   int
}

func (d *fakeIndex) desk() *fakeDesk {
	return &fakeDesk{on: overrides{
		Reading:             d.Reading,
		SearchFaxes:         d.SearchFaxes,
		AwaitingReading:     d.AwaitingReading,
		TextIndexIncomplete: d.TextIndexIncomplete,
		SetTitle:            d.SetTitle,
		SetLabels:           d.SetLabels,
	}}
}

func (d *fakeIndex) Reading(context.Context, string) (*fax.Reading, error) {
	return &fax.Reading{OCR: true, Pages: []fax.PageReading{{Words: []fax.PageWord{{Text: "Anna"}, {Text: "Müller,", Box: fax.Box{X: 1025, Y: 2025, W: 950, H: 150}}}}}}, nil
}

func (d *fakeIndex) SearchFaxes(_ context.Context, q fax.Query) ([]fax.Item, error) {
	near := q.Words == "miller"
	if near && !q.AddNear {
		return nil, nil
	}
	f, err := sampleFax("in1")
	if f.Labels, f.Title = d.labels, d.title; q.Words != "" {
		f.Snippet = &fax.Snippet{Page: 1, Before: "<Anna> ", Match: "Müller,"}
	} else if q.Captions {
		f.Snippet = &fax.Snippet{Person: "<Anna>"}
	}
	return []fax.Item{{Received: &f, Near: near}}, err
}

func (d *fakeIndex) AwaitingReading(context.Context) (int, error) { return d.unread, nil }

func (d *fakeIndex) TextIndexIncomplete(context.Context) (bool, error) { return d.indexing, nil }

func (d *fakeIndex) SetTitle(context.Context, string, string) error { return nil }

func (d *fakeIndex) SetLabels(_ context.Context, _ string, labels []string) error {
	d.labels = labels
	return nil
}

func TestSearchHitIsMarked(t *testing.T) {
	b := signedInAt(t, fakeLogin{(&fakeIndex{}).desk()})
	const mark = `aria-hidden="true"><rect x="10" y="200" width="10" height="20"/></svg>`
	for path, wanted := range map[string][]string{
		"/received?search=muller":               {"&lt;Anna&gt; </span><mark>Müller,</mark>", mark, "muller#page-1"},
		"/fax/in1?in=/received%3Fsearch=muller": {mark},
		"/fax/in1?search=muller":                {mark},
		"/received?search=miller":               {"<h2>Near matches</h2>", "<mark>Müller,</mark>", mark},
		"/fax/in1/fax.pdf":                      {"<pdfaid:conformance>U"},
	} {
		for _, want := range wanted {
			if !strings.Contains(b.get(path).Body.String(), want) {
				t.Errorf("%s lacks %s", path, want)
			}
		}
	}
	if strings.Contains(b.get("/fax/in1?search=berg").Body.String(), `class="found"`) {
		t.Error("a word that was not searched for is marked")
	}
}

func TestSearchWarnsWhileIndexing(t *testing.T) {
	for _, indexing := range []bool{false, true} {
		b := signedInAt(t, fakeLogin{(&fakeIndex{indexing: indexing}).desk()})
		for path, want := range map[string]bool{"/received?search=muller": indexing, "/received": false} {
			if got := strings.Contains(b.get(path).Body.String(), "may miss some"); got != want {
				t.Errorf("%s, indexing %v: the warning is shown: %v", path, indexing, got)
			}
		}
	}
}

func TestSearchCountsUnreadFaxes(t *testing.T) {
	b := signedInAt(t, fakeLogin{(&fakeIndex{unread: 3}).desk()})
	for path, want := range map[string]bool{"/received?search=muller": true, "/received": false} {
		if got := strings.Contains(b.get(path).Body.String(), "The text of 3 faxes has not been read yet"); got != want {
			t.Errorf("%s: the count is shown: %v", path, got)
		}
	}
}

func TestRowWithoutTitleShowsPerson(t *testing.T) {
	for title, want := range map[string]bool{"": true, "Referral": false} {
		b := signedInAt(t, fakeLogin{(&fakeIndex{title: title}).desk()})
		if got := strings.Contains(b.get("/received").Body.String(), `>&lt;Anna&gt;</span>`); got != want {
			t.Errorf("with the title %q, the person is shown: %v", title, got)
		}
	}
}

func TestLabelsAreSavedAndListed(t *testing.T) {
	d := &fakeIndex{}
	b := signedInAt(t, fakeLogin{d.desk()})
	b.post("/fax/in1/title", url.Values{"labels": {" urgent, ,case 7"}})
	b.post("/fax/in1/title", url.Values{"labels": {"un, edited"}, "was-labels": {"un, edited"}})
	if !slices.Equal(d.labels, []string{"urgent", "case 7"}) || !strings.Contains(b.get("/received").Body.String(), "<span>case 7</span>") {
		t.Errorf("the labels are %q, or are not listed", d.labels)
	}
}
