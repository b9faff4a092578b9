package signon

import (
	"maps"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/directory"
	"github.com/faxmesh/faxmesh/node/internal/expiry"
)

// Expiries returns expiry.Warnings for the search account's password and the servers' certificates,
// as this node's synchronization last saw them.
func (s *Service) Expiries(now time.Time) map[string]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return expiry.Warnings(append(slices.Collect(maps.Values(s.certificates)), s.password), "", now)
}

// watchExpiry stores the dates for Expiries.
func (v *view) watchExpiry(source *directory.Source) {
	set, expires, err := v.PasswordLifetime()
	s := v.service
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil {
		s.password = expiry.SearchPassword(source.Account, set, expires)
	}
	if s.certificates == nil {
		s.certificates = map[*directory.Source]expiry.Credential{}
	}
	s.certificates[source] = expiry.ServerCertificate(source.URL(), v.Certificate())
}

func (v *view) diagnoseExpiry(d *Diagnosis, source *directory.Source) {
	set, expires, _ := v.PasswordLifetime() // the date is optional
	if !expires.IsZero() {
		d.addf("the search account's password expires on %s", expires.UTC().Format(time.DateOnly))
	}
	all := []expiry.Credential{expiry.SearchPassword(source.Account, set, expires), expiry.ServerCertificate(source.URL(), v.Certificate())}
	d.Warnings = slices.AppendSeq(d.Warnings, maps.Values(expiry.Warnings(all, "", time.Now())))
}
