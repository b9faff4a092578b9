package books

import (
	"cmp"
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/roaming"
	"github.com/faxmesh/faxmesh/node/addressbook/record"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// Profile returns the caller's roaming settings, sorted by name. Scripts that send faxes
// may read them too.
func (l Library) Profile(_ context.Context) ([]fax.Setting, error) {
	a, err := l.WhoFor(readScopes, 0)
	if err != nil {
		return nil, err
	}
	return l.all.Under(l.Person).ProfileOf(a)
}

// SetProfile changes settings. An empty value deletes a setting. Nothing is changed if the
// administrator has locked one of the settings to another value.
func (l Library) SetProfile(_ context.Context, settings []fax.Setting) error {
	a, err := l.WhoFor(fax.ScopeBooks, 0)
	if err != nil {
		return err
	}
	return l.setProfile(a, settings)
}

func (l Library) setProfile(a fax.Account, settings []fax.Setting) error {
	p, err := l.all.Under(l.Person).ProfileOf(a)
	if err != nil {
		return err
	}
	for _, s := range settings {
		if err := p.CheckOverride(s.Key, s.Value); err != nil {
			return err
		}
		if s.Key == fax.DepartmentSetting && !slices.Contains([]string{"", fax.Personally, p.Get(s.Key)}, s.Value) {
			in, err := l.Ledger.Memberships(a.Name)
			if !slices.ContainsFunc(in, func(m fax.Membership) bool { return fax.Fold(m.Department) == fax.Fold(naming.Composed(s.Value)) }) {
				return cmp.Or[error](err, fax.Errorf(fax.Invalid, "you cannot send for %.80q, because it is not one of your departments", s.Value))
			}
		}
	}
	if err := l.all.records.SetProfile(a.Roams(), settings); err != nil {
		return err
	}
	var keys []roaming.Key
	for _, set := range settings {
		keys = append(keys, record.Profile(a.Roams()).Setting(set.Key))
	}
	l.all.news.Changed(keys, l.Client())
	return nil
}

// Changes returns the changes to the caller's profile and readable address books since the
// earlier call that returned cursor.
func (l Library) Changes(_ context.Context, cursor []byte) (fax.Changes, error) {
	a, err := l.WhoFor(fax.ScopeBooks, 0)
	if err != nil {
		return fax.Changes{}, err
	}
	books, _, err := l.all.Readable(a)
	if err != nil {
		return fax.Changes{}, err
	}
	return l.all.records.Changes(a.Roams(), books, cursor, maxChanges, maxChangeToken)
}
