package rules

import (
	"cmp"
	"context"
	"encoding/json"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/node/internal/hl7"
	"github.com/faxmesh/faxmesh/node/internal/httpout"
)

// filingTestTime is how long the test of a destination waits for its outcome.
const filingTestTime = 45 * time.Second

// FilingDestinations lists the records systems into which people file faxes.
func (r Rules) FilingDestinations(context.Context) ([]fax.FilingDestination, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil {
		return nil, err
	}
	all, err := r.Ledger.FilingDestinations("")
	for i, t := range all {
		if isRemoteHL7(t) {
			all[i].TLS = new(t.UsesTLS()) // an export then keeps the choice of clear text
		}
	}
	return all, err
}

// isRemoteHL7 reports whether t is an HL7 receiver on another machine.
func isRemoteHL7(t fax.FilingDestination) bool {
	host, _, _ := net.SplitHostPort(t.Address) // hl7.Check reports the error
	return t.Kind == fax.KindHL7 && !httpout.IsLoopback(host)
}

// storedTLS returns the value of fax.FilingDestination.TLS to store when t replaces old, which may be
// empty. It is never false, because release 0.9 would store that differently.
func storedTLS(t, old fax.FilingDestination) *bool {
	wasClear := isRemoteHL7(old) && !old.UsesTLS()
	if t.UsesTLS() || t.TLS == nil && isRemoteHL7(t) && !wasClear {
		return new(true)
	}
	return nil
}

// PutFilingDestination adds or replaces a destination. If a webhook gets a new secret, that is returned, and
// never shown again.
func (r Rules) PutFilingDestination(ctx context.Context, c fax.FilingDestinationChange) (secret string, err error) {
	t := ledger.FilingDestination{FilingDestination: composedDestination(c.FilingDestination)}
	err = r.AdministerIf(ctx, func(a fax.Account) (err error) {
		old, err := r.Ledger.FilingDestination(t.Name)
		if err != nil && fax.KindOf(err) != fax.NotFound {
			return err
		}
		if c.FromOlderClient {
			keepNewerSettings(&t.FilingDestination, old.FilingDestination)
		}
		t.TLS = storedTLS(t.FilingDestination, old.FilingDestination)
		err = cmp.Or(checkExport(a, true, false), naming.CheckNew("destination", t.Name), t.CheckFields(), checkCA(t.CA))
		if err == nil {
			err = cmp.Or(r.checkFilingAddress(ctx, t.FilingDestination, old.FilingDestination), r.addKeyPair(&t, old, c.ClientKeyPair))
		}
		if err == nil && t.Kind == fax.KindWebhook {
			secret, err = r.addCredentials(&t, old, c)
		}
		return err
	}, func(by string, at fax.Millis) ledger.Command {
		return ledger.PutFilingDestination{Destination: t, Replace: c.Replace, By: by, Node: r.Node, At: at}
	})
	if err != nil {
		return "", err
	}
	return secret, nil
}

// composedDestination returns t with its names in the form in which they are compared.
func composedDestination(t fax.FilingDestination) fax.FilingDestination {
	clean := func(text string) string { return naming.Composed(strings.TrimSpace(text)) }
	cleanAll := func(texts []string) (all []string) {
		for _, text := range texts {
			all = append(all, clean(text))
		}
		return all
	}
	t.Name, t.Address, t.FileName, t.HeaderName = clean(t.Name), clean(t.Address), clean(t.FileName), ""
	t.ClientCertificate = ""
	t.Departments, t.Fields = cleanAll(t.Departments), slices.Clone(t.Fields)
	for i := range t.Fields {
		f := &t.Fields[i]
		f.Name, f.Choices, f.Labels = clean(f.Name), cleanAll(f.Choices), cleanAll(f.Labels)
		f.Date, f.FilledWith = strings.ToUpper(clean(f.Date)), ""
	}
	return t
}

// keepNewerSettings gives t those settings of old that release 0.8 lacks, as far as they still apply.
func keepNewerSettings(t *fax.FilingDestination, old fax.FilingDestination) {
	for _, was := range old.Fields {
		i := slices.IndexFunc(t.Fields, func(f fax.FilingField) bool { return fax.Fold(f.Name) == fax.Fold(was.Name) })
		if i < 0 {
			continue
		}
		f := &t.Fields[i]
		f.Labels = slices.DeleteFunc(was.Labels, func(text string) bool {
			choice, _ := fax.SplitLabel(text)
			return !slices.Contains(f.Choices, choice)
		})
		if f.Pattern == "" && len(f.Choices) == 0 {
			f.Date = was.Date
		}
	}
}

// checkFilingAddress validates what depends on the kind of t, except the URL of a webhook.
func (r Rules) checkFilingAddress(ctx context.Context, t, old fax.FilingDestination) error {
	switch t.Kind {
	case fax.KindFolder:
		return r.checkRuleTargets(ctx, fax.RoutingRule{Folders: []string{t.Address}})
	case fax.KindMail:
		return r.checkRuleTargets(ctx, fax.RoutingRule{Mail: []string{t.Address}})
	case fax.KindHL7:
		return hl7.Check(t, old)
	case fax.KindWebhook:
		return nil
	}
	return fax.Errorf(fax.Invalid, "the kind of a destination is one of: folder, mail, webhook, hl7")
}

// addCredentials validates the URL of t, and sets its secret and header. It returns the secret if that is new.
func (r Rules) addCredentials(t *ledger.FilingDestination, old ledger.FilingDestination, c fax.FilingDestinationChange) (
	secret string, err error) {
	if r.cfg.Prepare == nil {
		return "", fax.Errorf(fax.Unavailable, "this node is not configured to deliver events to external destinations such as webhooks")
	}
	secret, err = r.cfg.Prepare(t.Kind, t.Address)
	switch {
	case old.Secret != "" && !c.NewSecret:
		secret, t.OldSecret, t.OldUntil = "", old.OldSecret, old.OldUntil
	case old.Secret != "":
		t.OldSecret, t.OldUntil = old.Secret, fax.At(time.Now().Add(secretOverlap))
	}
	t.Secret, t.HeaderName, t.SealedHeader = cmp.Or(secret, old.Secret), old.HeaderName, old.SealedHeader
	switch hook := t.Webhook(); {
	case err != nil:
	case c.Header != nil:
		t.SealedHeader, err = r.sealHeader(&hook, *c.Header)
		t.HeaderName = hook.HeaderName
	case c.Replace && old.HeaderName != "" && hook.Address != old.Webhook().Address:
		err = fax.Errorf(fax.Invalid, "the host has changed; enter the header %s again", old.HeaderName)
	}
	return secret, err
}

// DropFilingDestination removes a destination. Its pending papers return to their teams.
func (r Rules) DropFilingDestination(ctx context.Context, name string) error {
	return r.Administer(ctx, func(by string, at fax.Millis) ledger.Command {
		return ledger.DropFilingDestination{Name: naming.Composed(name), By: by, Node: r.Node, At: at}
	})
}

// TestFilingDestination makes one attempt to deliver a made-up paper, and returns the ended delivery. A field
// that is not given has its first choice, today's date, or else the value TEST, which is nobody's number.
func (r Rules) TestFilingDestination(ctx context.Context, name string, fields map[string]string) (fax.Delivery, error) {
	var test ledger.Enqueue
	err := r.AdministerIf(ctx, func(fax.Account) error {
		t, err := r.Ledger.FilingDestination(naming.Composed(name))
		if err == nil {
			test.Target = fax.Target{Kind: fax.KindFiling, Address: t.Name}
			test.Event.Text, err = testValues(t.FilingDestination, naming.ComposedMap(fields))
		}
		return err
	}, func(by string, at fax.Millis) ledger.Command {
		test.Event = fax.Event{Kind: fax.EventTest, Fax: ids.New(at.Time()), Text: test.Event.Text, By: by, Node: r.Node, At: at}
		return test
	})
	if err != nil {
		return fax.Delivery{}, err
	}
	var d fax.Delivery
	r.Await(ctx, filingTestTime, func() bool {
		found, _ := r.Ledger.FindDeliveries(fax.DeliveryFilter{Fax: test.Event.Fax}, 1)
		if len(found) > 0 {
			d = found[0]
		}
		return d.Ended != 0
	})
	if d.Ended == 0 {
		_ = r.CancelDelivery(context.WithoutCancel(ctx), d.ID) // it may have ended just now
		return d, fax.Errorf(fax.Unavailable, "the test had no result in time; check that a running server has the folder, or a mail server")
	}
	return d, nil
}

// testValues returns the values of a test paper as a JSON array.
func testValues(t fax.FilingDestination, given map[string]string) (string, error) {
	for i := range t.Fields {
		t.Fields[i].Optional = true
	}
	values, refused := t.Values(given)
	if len(refused) > 0 {
		return "", refused
	}
	for i, f := range t.Fields {
		if f.Date != "" {
			values[i].Value = cmp.Or(values[i].Value, f.FormatDate(time.Now()))
		}
		values[i].Value = cmp.Or(values[i].Value, cmp.Or(f.Choices...), "TEST")
	}
	text, err := json.Marshal(values)
	return string(text), err
}
