package books

import (
	"cmp"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// Cover returns a copy of c with empty sender fields filled in from the account's profile.
// The name defaults to the person's full name, or else to the account name.
func (s *All) Cover(a fax.Account, c *fax.Cover) *fax.Cover {
	if c == nil {
		return nil
	}
	p, err := s.ProfileOf(a)
	if err != nil {
		s.office.Log.Warn("cannot read the sender's profile; the cover page will lack the sender's details", "account", a.Name, "err", err)
	}
	filled := *c
	for _, f := range [...]struct {
		to   *string
		keys []string
	}{
		{&filled.FromName, []string{"cover.from", "cover.name"}},
		{&filled.FromCompany, []string{"cover.company"}},
		{&filled.FromDepartment, []string{"cover.department"}},
		{&filled.FromPhone, []string{"cover.phone"}},
		{&filled.FromFax, []string{"cover.fax"}},
	} {
		for _, key := range f.keys {
			if *f.to == "" {
				*f.to = oneLine(p.Get(key))
			}
		}
	}
	if filled.FromName == "" {
		filled.FromName = cmp.Or(oneLine(a.PersonName()), a.Name)
	}
	return &filled
}

func oneLine(s string) string {
	return naming.Clip(strings.Join(strings.Fields(s), " "), fax.MaxCoverText)
}

// WantsEach reports whether an account wants one notification per recipient when it sends a
// fax to several numbers.
func (s *All) WantsEach(a fax.Account) bool {
	p, err := s.ProfileOf(a)
	if err != nil {
		s.office.Log.Warn("cannot read the sender's profile; a fax to several numbers gets one notification instead of one per number", "account", a.Name, "err", err)
	}
	return p.On("notify.each")
}

// Sender returns the user's name as shown on cover pages, or "".
func (s *All) Sender(a fax.Account) string {
	p, err := s.ProfileOf(a)
	if err != nil {
		return ""
	}
	return oneLine(cmp.Or(p.Get("cover.from"), p.Get("cover.name")))
}
