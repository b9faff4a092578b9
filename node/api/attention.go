package api

import (
	"context"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/attention"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Where things are looked for that need a person.
const (
	lookedAt   = 1000               // faxes of each kind, at most
	lookedBack = 7 * 24 * time.Hour // how old those are at most that have ended
	readWithin = 4 * time.Hour      // after that, a received fax that nobody has looked at is one of them
)

// Matter is something that needs a person.
type Matter struct {
	What  string     `json:"what"` // node, line, failing, failed, stuck, held, asked, unassigned or unread
	Name  string     `json:"name"` // of the node or line, or the id of the fax
	Who   string     `json:"who"`
	Since fax.Millis `json:"since"`
	Text  string     `json:"text"`
}

// Situation is how things stand, as far as somebody may see them.
type Situation struct {
	Nodes   []fax.NodeStatus
	Pending []fax.Job
	Matters []Matter
}

// Survey finds out how things stand.
func Survey(ctx context.Context, v Visit, now time.Time) (s Situation, err error) {
	all, since := v.Session().Rights.Has(fax.MaySeeAll), fax.At(now.Add(-lookedBack))
	if s.Nodes, err = v.Cluster(ctx); err != nil {
		return s, err
	}
	if s.Pending, err = v.FindJobs(ctx, fax.JobFilter{Drawer: fax.Pending, All: all}, ""); err != nil {
		return s, err
	}
	recent, err := v.FindJobs(ctx, fax.JobFilter{Since: since, All: all, Limit: lookedAt}, "")
	if err != nil {
		return s, err
	}
	faxes, err := v.FindReceived(ctx, fax.InboxFilter{Since: since, Limit: lookedAt}, fax.Search{})
	if err != nil {
		return s, err
	}
	for _, m := range attention.List(fax.At(now), s.Nodes, slices.Concat(s.Pending, recent), faxes, readWithin) {
		s.Matters = append(s.Matters, Matter(m))
	}
	return s, nil
}
