package delivery

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem/pdf"
	"github.com/faxmesh/faxmesh/modem/t4"
)

const (
	filingTextWait = 30 * time.Minute // after this, a paper goes without its text
	maxFileName    = 250              // bytes; most file systems allow 255
)

// filer delivers papers to filing destinations.
type filer struct {
	ledger  *ledger.Ledger
	node    string
	folders *folderWriter
	mail    Kind
}

// Filings returns the delivery method for fax.KindFiling at a node with the given folders and mail.
func Filings(l *ledger.Ledger, node string, folders []Folder, mail Kind) Kind {
	f := filer{l, node, newFolderWriter(folders, durable.Rename), mail}
	return Kind{
		Backoff:   []time.Duration{5 * time.Second, 15 * time.Second, 30 * time.Second, time.Minute},
		MaxAge:    fax.FilingMaxAge,
		InOrder:   true,
		Serves:    f.serves,
		NotBefore: f.textDeadline,
		Deliver:   f.deliver,
	}
}

func (f filer) serves(target fax.Target) bool {
	t, err := f.ledger.FilingDestination(target.Address)
	return err == nil && f.reaches(t)
}

func (f filer) reaches(t ledger.FilingDestination) bool {
	switch place := placeOf(t); t.Kind {
	case fax.KindFolder:
		return f.folders.index(place) >= 0 && cmp.Or(place.Node, f.node) == f.node
	case fax.KindMail:
		return f.mail.serves(place)
	}
	return true
}

// placeOf returns the folder or mailbox of t.
func placeOf(t ledger.FilingDestination) fax.Target {
	place, _ := fax.ParseTarget(t.Kind, t.Address) // it was checked when it was stored
	return place
}

// textDeadline returns the time until which d waits for the text that makes its PDF searchable.
func (f filer) textDeadline(d ledger.Delivery) time.Time {
	received, _ := f.ledger.Received(d.Fax()) // the attempt reports an error
	if !received.TextPending || d.Event.Requeued != 0 {
		return time.Time{}
	}
	return d.Since().Add(filingTextWait)
}

func (f filer) deliver(ctx context.Context, a Attempt) (string, error) {
	t, err := f.ledger.FilingDestination(a.To())
	if err != nil || !f.reaches(t) {
		return "", cmp.Or(err, errors.New("the destination has just changed"))
	}
	describe := f.describe
	if isTest(a.Delivery) {
		describe, a.WritePDF = describeTest, writeTestPaper
	}
	p, err := describe(a, t.FilingDestination)
	if err != nil {
		return "", err
	}
	p.File = fileName(t.FilingDestination, p)
	if t.Kind == fax.KindFolder {
		return f.writeToFolder(ctx, a, t, p)
	}
	if len(p.File) > maxFileName { // the fields travel beside the name
		p.File = p.Document + ".pdf"
	}
	var document bytes.Buffer
	if err := a.WritePDF(&document); err != nil {
		return "", err
	}
	p.PDF = document.Bytes()
	switch t.Kind {
	case fax.KindMail:
		a.Event.Target, a.Paper = placeOf(t), &p
		return f.mail.Deliver(ctx, a)
	case fax.KindWebhook:
		return postPaper(ctx, a, t, p)
	}
	return sendHL7(ctx, a, t.FilingDestination, p)
}

// describe returns the paper of a delivery, without its file.
func (f filer) describe(a Attempt, t fax.FilingDestination) (p fax.FiledPaper, err error) {
	received, errReceived := a.Received()
	filings, errFilings := f.ledger.Filings(a.Fax())
	i := slices.IndexFunc(filings, func(x fax.Filing) bool { return x.ID == a.Event.ID && x.State == fax.DeliveryPending })
	if errReceived != nil || i < 0 {
		return p, cmp.Or(errReceived, errFilings, errors.New("the filing has ended"))
	}
	var refused fax.FieldErrors
	filings[i].Fields, refused = t.Values(byName(filings[i].Fields))
	if len(refused) > 0 {
		return p, Permanent(errors.New("the fields of the destination have changed; file the paper again"))
	}
	return paperOf(filings[i], received), nil
}

func byName(values []fax.FieldValue) map[string]string {
	fields := map[string]string{}
	for _, v := range values {
		fields[v.Name] = v.Value
	}
	return fields
}

func paperOf(filing fax.Filing, f fax.ReceivedFax) fax.FiledPaper {
	return fax.FiledPaper{
		ID:          filing.ID,
		Document:    filing.Document,
		Destination: filing.Destination,
		Fields:      byName(filing.Fields),
		Fax:         f.ID,
		Title:       f.Title,
		Pages:       f.Fax.Pages,
		Warning:     f.Warning(),
		Caller:      f.Caller,
		Received:    f.At.Time().UTC(),
		Filed:       filing.At.Time().UTC(),
		By:          filing.By,
	}
}

// describeTest returns the paper for a test event, whose text holds the values.
func describeTest(a Attempt, t fax.FilingDestination) (fax.FiledPaper, error) {
	e := a.Event.Event
	filing := fax.Filing{ID: a.Event.ID, Document: e.Fax, Destination: t.Name, By: e.By, At: e.At}
	err := json.Unmarshal([]byte(e.Text), &filing.Fields)
	p := paperOf(filing, fax.ReceivedFax{ID: e.Fax, Title: "Test paper", At: e.At, Fax: fax.Document{Pages: 1}})
	p.Test, p.Warning = true, ""
	return p, err
}

func writeTestPaper(w io.Writer) error {
	out := pdf.NewWriter(w, pdf.Info{Title: "Test paper", Notice: "This is a made-up paper from faxmesh. It tests a destination; delete it."})
	return cmp.Or(out.WritePage(t4.NewBitmap(1728, 2200), t4.Fine), out.Close())
}

// fileName returns the name of the PDF. Characters that a file system would interpret are written as in a URL, so
// that different values never give the same name.
func fileName(t fax.FilingDestination, p fax.FiledPaper) string {
	values := map[string]string{"id": p.Document, "date": p.Received.Format(time.DateOnly)}
	for name, value := range p.Fields {
		values[fax.Fold(name)] = value
	}
	return t.ExpandFileName(func(name string) string {
		var text strings.Builder
		for i, r := range values[name] {
			if unicode.IsGraphic(r) && !strings.ContainsRune(`<>:"/\|?*%`, r) && (i > 0 || r != '.' && r != '-') {
				text.WriteRune(r)
				continue
			}
			for _, b := range []byte(string(r)) {
				fmt.Fprintf(&text, "%%%02X", b)
			}
		}
		return text.String()
	}) + ".pdf"
}
