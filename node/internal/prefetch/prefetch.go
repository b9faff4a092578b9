// Package prefetch caches the open faxes and drafts of the accounts that use this node, so that
// they can be read while its site is cut off. Other nodes of the site read them from here.
package prefetch

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/cabinet"
	"github.com/faxmesh/faxmesh/node/internal/chore"
)

// Pacing of the passes over the users' faxes.
const (
	minPause    = time.Second
	pauseFactor = 20               // a pause is at least this many times as long as listing the faxes took
	retryAfter  = 10 * time.Second // while the cache is incomplete
	idleAfter   = time.Minute      // otherwise, since copies and free space change without notice
)

// Config holds the dependencies of Run.
type Config struct {
	Ledger *ledger.Ledger
	Users  *Users
	// Changed subscribes to changes of the ledger and of the live nodes.
	Changed func() (changed <-chan struct{}, stop func())
	// Prefetch caches exactly the given documents, the first ones if not all fit.
	Prefetch func(ctx context.Context, wanted []fax.Document) (complete bool, err error)
	Chores   chore.Runner
}

// Run keeps the cache up to date until ctx is done.
func (c Config) Run(ctx context.Context) {
	defer c.Users.save() // after an error, the next requests fill the list again
	var next time.Duration
	c.Chores.Run(ctx, chore.Chore{Name: "cache-open-faxes", First: chore.AtOnce, Every: retryAfter, Wake: c.Changed, Signal: c.Users.added,
		Pace: func(time.Duration) time.Duration { return next },
		Step: func(ctx context.Context) error {
			begun := time.Now()
			wanted, err := c.wanted(begun)
			rest, complete := max(minPause, pauseFactor*time.Since(begun)), false
			unsaved := c.Users.save()
			if err == nil {
				complete, err = c.Prefetch(ctx, wanted)
			}
			if next = idleAfter; !complete {
				next = retryAfter
			}
			return cmp.Or(err, unsaved, pause.For(ctx, min(rest, idleAfter)))
		}})
}

// urgency orders the documents in the cache.
type urgency int

const (
	unread    urgency = iota // a draft, or an unread fax of a user or a user's department
	open                     // such a fax that has been read
	forAnyone                // another open fax, if a user may see all received faxes
)

type candidate struct {
	doc     fax.Document
	urgency urgency
	at      fax.Millis
}

// candidates holds the most urgent use of each document, by hash.
type candidates map[string]candidate

func (c candidate) compare(o candidate) int {
	return cmp.Or(cmp.Compare(c.urgency, o.urgency), cmp.Compare(o.at, c.at), cmp.Compare(c.doc.Hash, o.doc.Hash))
}

func (all candidates) add(c candidate) {
	if old, known := all[c.doc.Hash]; !known || c.compare(old) < 0 {
		all[c.doc.Hash] = c
	}
}

var openTray = []fax.Tray{fax.TrayOpen}

// wanted returns the documents to cache, by urgency and then newest first. It forgets users
// whose account has been removed.
func (c Config) wanted(now time.Time) ([]fax.Document, error) {
	all, seesAll := candidates{}, false
	for _, u := range c.Users.recent(now) {
		a, _, err := c.Ledger.Account(u.Name)
		if err != nil && fax.KindOf(err) != fax.NotFound {
			return nil, err
		}
		if err != nil || a.Born != u.Born {
			c.Users.forget(u)
			continue
		}
		if a.Disabled() {
			continue
		}
		if err := c.addOwn(all, a); err != nil {
			return nil, err
		}
		seesAll = seesAll || cabinet.SeesAllReceived(a.Rights)
	}
	if seesAll {
		faxes, err := c.Ledger.ReceivedAll(ledger.Page{Trays: openTray})
		if err != nil {
			return nil, err
		}
		for _, f := range faxes {
			all.add(candidate{f.Fax, forAnyone, f.At})
		}
	}
	docs := make([]fax.Document, 0, len(all))
	for _, one := range slices.SortedFunc(maps.Values(all), candidate.compare) {
		docs = append(docs, one.doc)
	}
	return docs, nil
}

// addOwn adds an account's signature, its drafts and the newest ledger.MaxList open faxes in its inbox.
func (c Config) addOwn(all candidates, a fax.Account) error {
	drafts, err := c.Ledger.Drafts(a)
	if err != nil {
		return err
	}
	if image, err := c.Ledger.Signature(a); err == nil {
		all.add(candidate{image, unread, a.Created})
	}
	for _, d := range drafts {
		for _, file := range d.Documents {
			all.add(candidate{file.Document, unread, d.Updated})
		}
	}
	faxes, err := c.Ledger.ReceivedSeen(a.Name, ledger.Page{Trays: openTray, Viewer: a.Name})
	for _, f := range faxes {
		one := candidate{f.Fax, open, f.At}
		if f.Unseen {
			one.urgency = unread
		}
		all.add(one)
	}
	return err
}
