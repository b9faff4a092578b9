package delivery

import (
	"encoding/json"
	"io"
	"math/rand/v2"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/pdf"
	"github.com/faxmesh/faxmesh/modem/t4"
)

// testPages makes the test paper as large as a typed letter, about 200 KB, so that a receiver's limit on size shows.
const testPages = 4

// describeTest returns the paper for a test event, whose text holds the values.
func describeTest(a Attempt, t fax.FilingDestination) (fax.FiledPaper, error) {
	e := a.Event.Event
	filing := fax.Filing{ID: a.Event.ID, Document: e.Fax, Destination: t.Name, By: e.By, At: e.At}
	err := json.Unmarshal([]byte(e.Text), &filing.Fields)
	p := paperOf(filing, fax.ReceivedFax{ID: e.Fax, Title: "Test paper", At: e.At, Fax: fax.Document{Pages: testPages}})
	p.Test, p.Warning = true, ""
	return p, err
}

func writeTestPaper(w io.Writer) error {
	out := pdf.NewWriter(w, pdf.Info{Title: "Test paper", Notice: "This is a made-up paper from faxmesh. It tests a destination; delete it."})
	random := rand.NewChaCha8([32]byte{})
	for range testPages {
		if err := out.WritePage(fillerPage(random), t4.Fine); err != nil {
			return err
		}
	}
	return out.Close()
}

// fillerPage returns a page with lines of random dots, which compress as poorly as print.
func fillerPage(random *rand.ChaCha8) *t4.Bitmap {
	const top, lines, leading, lineHeight, marginBytes = 200, 44, 40, 3, 20
	page := t4.NewBitmap(1728, 2200)
	for y := range lines * lineHeight {
		row := page.Row(top + y/lineHeight*leading + y%lineHeight)
		_, _ = random.Read(row[marginBytes : len(row)-marginBytes]) // never fails
	}
	return page
}
