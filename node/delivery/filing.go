package delivery

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

const filingTextWait = 30 * time.Minute // after this, a paper goes without its text

// SiteTime returns a time in the zone of a node's site.
type SiteTime func(ctx context.Context, node string, at time.Time) time.Time

// filer delivers papers to filing destinations.
type filer struct {
	ledger   *ledger.Ledger
	node     string
	folders  *folderWriter
	mail     Kind
	siteTime SiteTime
	warnings *sync.Map // by delivery ID, from a confirmation until its outcome is recorded
}

// Filings is FilingsAcrossZones for sites that share this machine's time zone.
func Filings(l *ledger.Ledger, node string, folders []Folder, mail Kind) Kind {
	return FilingsAcrossZones(l, node, folders, mail, func(_ context.Context, _ string, at time.Time) time.Time { return at.Local() })
}

// FilingsAcrossZones returns the delivery method for fax.KindFiling at a node with the given folders and mail.
func FilingsAcrossZones(l *ledger.Ledger, node string, folders []Folder, mail Kind, siteTime SiteTime) Kind {
	f := filer{l, node, newFolderWriter(folders, durable.Rename), mail, siteTime, new(sync.Map)}
	return Kind{
		Backoff:   []time.Duration{5 * time.Second, 15 * time.Second, 30 * time.Second, time.Minute},
		MaxAge:    fax.FilingMaxAge,
		InOrder:   true,
		Serves:    f.serves,
		NotBefore: f.textDeadline,
		Deliver:   f.deliver,
		annotate:  f.annotate,
	}
}

func (f filer) annotate(o *ledger.Outcome, d ledger.Delivery, fault error, unsure bool) {
	warning, _ := f.warnings.LoadAndDelete(d.Event.ID)
	if f.ledger.Supports(ledger.Floor) { // or the outcome could not be stored; see ledger.StoppedFloor
		o.Refused, o.Unsure = errors.As(fault, &paperRefusal{}), unsure
		o.Warning, _ = warning.(string)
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
	day := sync.OnceValue(func() time.Time {
		received, _ := a.Received() // a test paper has no fax
		return f.siteTime(ctx, cmp.Or(received.Node, f.node), p.Received)
	})
	subfolders, name := filePath(t.FilingDestination, p, day)
	p.File = name
	if t.Kind == fax.KindFolder {
		return f.writeToFolder(ctx, a, t, subfolders, p)
	}
	if len(p.File) > maxFileName { // the fields travel beside the name
		p.File = p.Document + ".pdf"
	}
	a.Subject = paperName(t.FilingDestination, p, day, func(value string) string { return value })
	response, err := f.send(ctx, a, t, p)
	if refusal, ok := errors.AsType[paperRefusal](err); ok {
		refusal.held, _ = f.ledger.HoldsRefusal(a.Event, time.Now()) // after an error, the paper returns to its team
		return "", refusal
	}
	if errors.As(err, &uncertain{}) {
		err = unconfirmed{err}
	}
	return response, err
}

// send sends p with its PDF to a destination other than a folder.
func (f filer) send(ctx context.Context, a Attempt, t ledger.FilingDestination, p fax.FiledPaper) (response string, err error) {
	var document bytes.Buffer
	if err := a.WritePDF(&document); err != nil {
		return "", err
	}
	p.PDF = document.Bytes()
	a.clientCertificates, err = clientCertificates(a, t)
	if err != nil {
		return "", Unavailable(excluded{err})
	}
	switch t.Kind {
	case fax.KindMail:
		a.Event.Target, a.Paper = placeOf(t), &p
		response, err = f.mail.Deliver(ctx, a)
		if errors.As(err, &permanent{}) {
			err = paperRefusal{words: err.Error()}
		}
		return response, err
	case fax.KindWebhook:
		return postPaper(ctx, a, t, p)
	}
	ack, err := sendHL7(ctx, a, t.FilingDestination, p)
	switch {
	case err != nil:
		return "", err
	case isTest(a.Delivery) && ack.Text != "":
		return "HL7 " + ack.Code + ": " + printable(ack.Text), nil
	case ack.Text != "": // it may name a patient, so only the fax gets it
		f.warnings.Store(a.Event.ID, printable(ack.Text))
	}
	return "HL7 " + ack.Code, nil
}

func clientCertificates(a Attempt, t ledger.FilingDestination) ([]tls.Certificate, error) {
	if t.ClientCertificate == "" {
		return nil, nil
	}
	if a.Unseal != nil {
		pem, errUnseal := a.Unseal(t.SealedKeyPair, t.KeyPairBinding())
		pair, err := tls.X509KeyPair([]byte(pem), []byte(pem))
		if errUnseal == nil && err == nil {
			return []tls.Certificate{pair}, nil
		}
	}
	return nil, errors.New("the key of the client certificate cannot be decrypted; enter it again")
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
