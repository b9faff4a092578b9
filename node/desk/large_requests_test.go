package desk

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/test/ground"
)

// largeBatch is a team with the fax "large", which a colleague has sent without a call.
type largeBatch struct {
	*team
	opened int // how often the header lines were drawn
}

// newLargeBatch returns a batch in which page n is n rows high.
func newLargeBatch(t *testing.T, pages int) *largeBatch {
	b := &largeBatch{team: newFilingTeam(t)}
	var file bytes.Buffer
	out := tiff.NewWriter(&file, tiff.Options{})
	for n := 1; n <= pages; n++ {
		b.succeed(out.WritePage(t4.NewBitmap(1728, n), t4.Fine))
	}
	b.succeed(out.Close())
	doc, _, err := b.Put(t.Context(), &file)
	b.succeed(err)
	doc.Pages = pages
	b.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "large", Node: "north", At: now(), Fax: doc, Departments: []string{"ward"}, Header: &fax.PageHeader{Name: "Lab"}}})

	d := b.visits["clerk"].desk
	d.drawers.Headed = func(ctx context.Context, doc fax.Document, _ fax.PageHeader) (fax.Document, io.ReadCloser, error) {
		b.opened++
		r, err := b.Open(ctx, doc.Hash)
		return doc, r, err
	}
	b.visits["clerk"] = d.VisitOf(login(t, d, "clerk"))
	return b
}

// putDestination stores the destination "archive". Its fields are lists, unless choices is 0.
func (b *largeBatch) putDestination(fields, choices, choiceBytes int) error {
	d := fax.FilingDestination{Name: "archive", Kind: fax.KindMail, Address: "archive@example.org", Everybody: true}
	for i := range fields {
		f := fax.FilingField{Name: fmt.Sprint("Field ", i)}
		for choice := range choices {
			f.Choices = append(f.Choices, fmt.Sprintf("%0*d", choiceBytes, choice))
		}
		d.Fields = append(d.Fields, f)
	}
	_, err := b.visits["admin"].PutFilingDestination(b.t.Context(), fax.FilingDestinationChange{FilingDestination: d})
	return err
}

// split copies the first pages to parts of equal length, and returns their IDs.
func (b *largeBatch) split(parts, pagesEach, titleBytes int) (ids []string, _ error) {
	r := fax.TaskRequest{Fax: "large", Action: fax.ActionCopyPages, Confirm: true}
	for i := range parts {
		p := fax.Part{ID: fmt.Sprintf("part%016d", i), Title: strings.Repeat("t", titleBytes)}
		for page := range pagesEach {
			p.Pages = append(p.Pages, i*pagesEach+page+1)
		}
		r.Parts, ids = append(r.Parts, p), append(ids, p.ID)
	}
	return ids, b.visits["clerk"].Act(b.t.Context(), r)
}

// fileEachPage files the first pages as one paper each, and returns the IDs of the new faxes.
func (b *largeBatch) fileEachPage(papers, fields, valueBytes int) (ids []string, _ error) {
	b.succeed(b.putDestination(fields, 0, 0))
	values := map[string]string{}
	for i := range fields {
		values[fmt.Sprint("Field ", i)] = strings.Repeat("v", valueBytes)
	}
	r := fax.FilingRequest{Fax: "large", Confirm: true}
	for i := range papers {
		r.Papers = append(r.Papers, fax.Paper{Pages: []int{i + 1}, Destination: "archive", Fields: values})
	}
	filings, err := b.visits["clerk"].File(b.t.Context(), r)
	for _, f := range filings {
		ids = append(ids, f.Fax)
	}
	return ids, err
}

// firstPage returns the number that the first page of a part had in the batch.
func (b *largeBatch) firstPage(id string) int {
	part, err := b.ledger.Received(id)
	b.succeed(err)
	r, err := b.Open(b.t.Context(), part.Fax.Hash)
	b.succeed(err)
	defer r.Close()
	data, err := io.ReadAll(r)
	b.succeed(err)
	file, err := tiff.Open(bytes.NewReader(data), int64(len(data)))
	b.succeed(err)
	page, _, err := file.RotatedPage(0, 0)
	b.succeed(err)
	return page.Height
}

// runOnFakeClock runs a subtest in which the pauses between a team's steps take no time.
func runOnFakeClock(t *testing.T, name string, test func(*testing.T)) {
	t.Run(name, func(t *testing.T) { synctest.Test(t, test) })
}

func TestBatchIsOpenedOncePerRequest(t *testing.T) {
	const parts = 6
	for name, cut := range map[string]func(*largeBatch) ([]string, error){
		"split":  func(b *largeBatch) ([]string, error) { return b.split(parts, 1, 0) },
		"filing": func(b *largeBatch) ([]string, error) { return b.fileEachPage(parts, 1, 7) },
	} {
		runOnFakeClock(t, name, func(t *testing.T) {
			b := newLargeBatch(t, parts)
			ids, err := cut(b)
			if err != nil || len(ids) != parts || b.opened != 1 {
				t.Fatalf("%d parts, for which the batch was opened %d times: %v", len(ids), b.opened, err)
			}
			for i, id := range ids {
				if got := b.firstPage(id); got != i+1 {
					t.Errorf("part %d starts with page %d", i+1, got)
				}
			}
		})
	}
}

func TestInvalidPartIsRefusedBeforeAnyIsCut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newLargeBatch(t, 3)
		_, err := b.split(4, 1, 0)
		if fax.KindOf(err) != fax.Invalid || b.opened != 0 {
			t.Errorf("the batch was opened %d times: %v", b.opened, err)
		}
	})
}

// The requests that fit are the examples of docs/reference/limits.md. The others are within all
// limits on counts and single values.
func TestSizeOfOneChange(t *testing.T) {
	ground.Long(t)
	destination := func(fields, choices, choiceBytes int) func(*testing.T) error {
		return func(t *testing.T) error { return newLargeBatch(t, 1).putDestination(fields, choices, choiceBytes) }
	}
	split := func(parts, pagesEach, titleBytes int) func(*testing.T) error {
		return func(t *testing.T) error {
			_, err := newLargeBatch(t, parts*pagesEach).split(parts, pagesEach, titleBytes)
			return err
		}
	}
	filing := func(papers, fields, valueBytes int) func(*testing.T) error {
		return func(t *testing.T) error {
			_, err := newLargeBatch(t, papers).fileEachPage(papers, fields, valueBytes)
			return err
		}
	}
	for _, c := range []struct {
		name    string
		request func(*testing.T) error
		refusal string
	}{
		{"short choices", destination(8, 200, 18), ""},
		{"150 long choices", destination(1, 150, 200), ""},
		{"200 long choices", destination(1, 200, 200), "too large"},
		{"titles of 150 bytes", split(200, 5, 150), ""},
		{"titles of 200 bytes", split(200, 1, 200), "too large"},
		{"100 papers with 4 fields", filing(100, 4, 20), ""},
		{"70 papers with 8 fields", filing(70, 8, 20), ""},
		{"100 papers with 8 fields", filing(100, 8, 1), "too many values"},
		{"30 papers with long values", filing(30, 8, 200), ""},
		{"40 papers with long values", filing(40, 8, 200), "too large"},
	} {
		runOnFakeClock(t, c.name, func(t *testing.T) {
			switch err := c.request(t); {
			case c.refusal == "" && err != nil:
				t.Errorf("refused: %v", err)
			case c.refusal != "" && (fax.KindOf(err) != fax.TooLarge || !strings.Contains(err.Error(), c.refusal)):
				t.Errorf("got %v: %v; want too-large: %s", fax.KindOf(err), err, c.refusal)
			}
		})
	}
}
