// Package bookmirror copies an LDAP directory into a shared address book.
package bookmirror

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/roaming"
	"github.com/faxmesh/faxmesh/node/addressbook"
	"github.com/faxmesh/faxmesh/node/addressbook/record"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// Directory configures an LDAP directory that is mirrored into a shared address book. Its exported
// fields are public, as those of node.Directory.
type Directory struct {
	Source interface {
		Read(ctx context.Context) (intake.File, error)
	}
	Book  string
	Every time.Duration // refresh interval

	country string // of the node; may be ""
}

// Limits for mirroring a directory.
const (
	directoryTimeout = 10 * time.Minute
	directoryRetry   = 10 * time.Minute // longest delay before a retry
	mirrorBatch      = 100              // entries changed per batch
)

// methodMirror is the RPC of the chore.Shared that mirrors the directory.
const methodMirror = "directory-mirror"

// Config configures New. All fields are required.
type Config struct {
	Cluster *cluster.Cluster
	Changed func([]roaming.Key) // receives the keys of changed entries
	Problem func() string       // returns a fault of the directory that has its own alarm, or ""
	Chores  chore.Runner
	Log     *slog.Logger
}

// Mirror copies directories at one node.
type Mirror struct {
	Config
	shared *chore.Shared
}

// New returns a Mirror that has no directory yet.
func New(cfg Config) *Mirror { return &Mirror{cfg, chore.Share(cfg.Cluster, methodMirror)} }

// Start copies d, unless it is nil, periodically in wg until ctx is done. Only one of the nodes
// whose settings have the same digest does so.
func (m *Mirror) Start(ctx context.Context, d *Directory, country, digest string, wg *sync.WaitGroup) {
	m.shared.Offer(digest)
	if d != nil {
		located := *d
		located.country = country
		wg.Go(func() { m.run(ctx, &located) })
	}
}

func (m *Mirror) run(ctx context.Context, d *Directory) {
	var wait time.Duration
	retry := min(d.Every, directoryRetry)
	m.Chores.Run(ctx, chore.Chore{
		Name:  "copy-directory-book",
		First: max(m.shared.FirstDelay(), chore.AtOnce),
		Every: retry,
		Pace:  func(time.Duration) time.Duration { return wait },
		Step: func(ctx context.Context) error {
			wait = retry
			if m.shared.DoneElsewhere(ctx) {
				return nil
			}
			ctx, cancel := context.WithTimeout(ctx, directoryTimeout)
			defer cancel()
			err := m.Copy(ctx, d)
			m.shared.SetFailing(err != nil)
			if err == nil {
				wait = d.Every
			} else if !m.Cluster.HasQuorum() || m.Problem() != "" {
				err = fmt.Errorf("%w: %w", chore.ErrPostponed, err)
			}
			return err
		},
	})
}

// Book returns the shared address book that mirrors d.
func (m *Mirror) Book(d *Directory) (record.Book, error) {
	shared, err := m.Cluster.Ledger().Book(d.Book)
	if fax.KindOf(err) == fax.NotFound {
		err = fmt.Errorf("there is no shared address book %q: create it with faxmesh admin book set %q", d.Book, d.Book)
	}
	return record.SharedBook(shared.ID), err
}

// Copy reads the directory once and applies the differences to the address book.
func (m *Mirror) Copy(ctx context.Context, d *Directory) error {
	book, err := m.Book(d)
	if err != nil {
		return err
	}
	file, err := d.Source.Read(ctx)
	if err == nil {
		err = file.UseCountries(d.convert)
	}
	if err != nil {
		return err
	}
	books := addressbook.New(m.Cluster.Roaming(), m.Cluster.Roaming().Edit)
	size, err := books.Size(book)
	if err != nil {
		return err
	}
	have, err := books.Entries(book, "", size)
	if err != nil {
		return err
	}
	nodes, err := m.Cluster.Ledger().Nodes()
	if err != nil {
		return err
	}
	addAreas(file.Items, have, numbering.AreasOf(nodes))
	plan := intake.Mirror(have, &file)
	done, err := inBatches(ctx, plan.Entries, func(part []fax.EntryChange) error {
		if err := books.Edit(book, part); err != nil {
			return err
		}
		m.Changed(keysOf(book, part))
		return nil
	})
	if len(done) == 0 {
		return err
	}
	added, changed, removed := countChanges(done)
	detail := fmt.Sprintf("synchronized with the directory: %d added, %d changed, %d removed", added, changed, removed)
	m.Log.Info("address book updated from the directory",
		"book", d.Book, "added", added, "changed", changed, "removed", removed, "left_out", len(plan.Faults))
	return errors.Join(err, m.Cluster.Keep(ledger.Note{Activity: fax.Activity{
		At:     fax.At(time.Now()),
		Who:    m.Cluster.Name(),
		Node:   m.Cluster.Name(),
		What:   "edit-book",
		Object: d.Book,
		Detail: detail,
	}}))
}

// convert implements the argument of intake.File.UseCountries. Unlike an import it also converts domestic
// numbers, so that nodes in different countries write the same entries.
func (d *Directory) convert(all []intake.NationalNumber) error {
	for i, n := range all {
		if number, ok := numbering.FromCountry(n.Number, n.Country); ok {
			all[i].Number = number
		} else if d.country != "" && !strings.EqualFold(n.Country, d.country) { // at home it may be an extension
			all[i].Problem = "it is not a valid number in " + n.Country
		}
	}
	return nil
}

// addAreas completes each local fax number whose area is certain, or is already stored in its entry.
func addAreas(items []intake.Item, have []fax.Entry, areas numbering.Areas) {
	stored := map[string][]fax.Reachable{}
	for _, e := range have {
		stored[e.UID] = e.Numbers
	}
	for _, in := range items {
		for i, n := range in.Entry.Numbers {
			readings, certain := areas.Readings(n.Number)
			for _, full := range readings {
				isStored := slices.ContainsFunc(stored[in.Entry.UID], func(r fax.Reachable) bool { return r.Number == full })
				if intake.IsFax(n) && (certain || isStored) {
					in.Entry.Numbers[i].Number = full
				}
			}
		}
	}
}

// inBatches passes changes to edit in batches until one fails. It returns the applied changes.
func inBatches(ctx context.Context, changes []fax.EntryChange, edit func([]fax.EntryChange) error) (done []fax.EntryChange, err error) {
	for len(done) < len(changes) {
		if ctx.Err() != nil {
			return done, ctx.Err()
		}
		next := min(len(done)+mirrorBatch, len(changes))
		if err := edit(changes[len(done):next]); err != nil {
			return done, err
		}
		done = changes[:next]
	}
	return done, nil
}

func countChanges(changes []fax.EntryChange) (added, changed, removed int) {
	for _, c := range changes {
		switch {
		case c.Was == nil:
			added++
		case c.Now == nil:
			removed++
		default:
			changed++
		}
	}
	return added, changed, removed
}

func keysOf(book record.Book, changes []fax.EntryChange) (keys []roaming.Key) {
	for _, c := range changes {
		e := c.Now
		if e == nil {
			e = c.Was
		}
		keys = append(keys, book.Entry(e.ID))
	}
	return keys
}
