package ledger

import (
	"net/url"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// FilingLookup is a fax.FilingLookup with its encrypted credentials.
type FilingLookup struct {
	fax.FilingLookup `msgpack:",inline"`
	SealedHeader     []byte `msgpack:"sh,omitempty"`
	SealedSecret     []byte `msgpack:"ss,omitempty"`
}

// origin returns the URL of l without its path and query, which may hold a credential.
func (l FilingLookup) origin() string {
	u, err := url.Parse(l.URL)
	if err != nil {
		return ""
	}
	return u.Scheme + "://" + strings.ToLower(u.Host)
}

// HeaderBinding returns the text that is authenticated with SealedHeader, so that no other host can get the header.
func (l FilingLookup) HeaderBinding() string {
	return "lookup\x00" + l.origin() + "\x00" + l.HeaderName
}

// SecretBinding is like HeaderBinding, for SealedSecret and the tokens that it obtains.
func (l FilingLookup) SecretBinding() string {
	return "lookup-secret\x00" + l.origin() + "\x00" + l.TokenURL
}

// PutFilingLookup sets the lookup of a destination, or removes it if the URL is empty. It is separate from
// PutFilingDestination, with which older clients replace a whole destination.
type PutFilingLookup struct {
	Lookup FilingLookup `msgpack:"x"`
	By     string       `msgpack:"b"`
	Node   string       `msgpack:"d"`
	At     fax.Millis   `msgpack:"t"`
}

func (c PutFilingLookup) apply(d *delta) (*fax.Job, error) {
	r, err := d.filingDestination(c.Lookup.Destination)
	if err != nil || r.Lookup == nil && c.Lookup.URL == "" {
		return nil, err
	}
	s := stamp{c.By, c.Node, c.At}
	entry := s.entry("remove-lookup", r.Name, "")
	r.Lookup = nil
	if c.Lookup.URL != "" {
		r.Lookup, entry = &c.Lookup, s.entry("set-lookup", r.Name, clip(c.Lookup.origin(), maxDetail))
	}
	if err := r.fitLookup(); err != nil {
		return nil, err
	}
	d.store(inFilingDestinations, fax.Fold(r.Name), *r)
	d.record(entry)
	return nil, nil
}

// fitLookup makes the lookup of r, if any, fill only the fields that r has. It fails if the number would have no field.
func (r *filingDestinationRecord) fitLookup() error {
	if r.Lookup == nil {
		return nil
	}
	l := *r.Lookup
	if !slices.ContainsFunc(r.Fields, func(f fax.FilingField) bool { return l.Column(f.Name) == fax.ColumnNumber }) {
		return fax.Errorf(fax.Conflict, "the lookup of %s needs its field for the number; change or remove the lookup first", r.Name)
	}
	l.Destination, l.Fill = r.Name, nil
	for _, f := range r.Lookup.Filling(r.Fields) {
		if f.FilledWith != "" {
			l.Fill = append(l.Fill, f.Name+"="+f.FilledWith)
		}
	}
	r.Lookup = &l
	return nil
}

// FilingLookups returns the lookups of all destinations, by the destination's name.
func (l *Ledger) FilingLookups() (map[string]FilingLookup, error) {
	return query(l.view, func(d *delta) map[string]FilingLookup {
		found := map[string]FilingLookup{}
		for _, r := range all[filingDestinationRecord](d, inFilingDestinations) {
			if r.Lookup != nil {
				found[r.Name] = *r.Lookup
			}
		}
		return found
	})
}
