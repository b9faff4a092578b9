package books

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/roaming"
	"github.com/faxmesh/faxmesh/node/addressbook/record"
)

// Profile is the settings that follow the account, in the order of their names.
// A script that sends faxes goes by them, and by the names in address books.
func (l Library) Profile(_ context.Context) ([]fax.Setting, error) {
	a, err := l.WhoFor(reading, 0)
	if err != nil {
		return nil, err
	}
	return l.on.records.Profile(a.Roams())
}

// SetProfile changes settings; an empty value takes one away.
func (l Library) SetProfile(_ context.Context, settings []fax.Setting) error {
	a, err := l.WhoFor(fax.ScopeBooks, 0)
	if err != nil {
		return err
	}
	if err := l.on.records.SetProfile(a.Roams(), settings); err != nil {
		return err
	}
	var keys []roaming.Key
	for _, set := range settings {
		keys = append(keys, record.Profile(a.Roams()).Setting(set.Key))
	}
	l.on.news.Changed(keys, l.Client())
	return nil
}

// Changes says what has changed in the account's profile and in the books that
// it may read since the token of an earlier answer.
func (l Library) Changes(_ context.Context, token []byte) (fax.Changes, error) {
	a, err := l.WhoFor(fax.ScopeBooks, 0)
	if err != nil {
		return fax.Changes{}, err
	}
	books, _, err := l.on.Readable(a)
	if err != nil {
		return fax.Changes{}, err
	}
	return l.on.records.Changes(a.Roams(), books, token, maxChanges, maxChangeToken)
}
