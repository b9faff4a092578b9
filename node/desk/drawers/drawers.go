// Package drawers implements the operations on the faxes in a user's drawers: listing,
// viewing, assigning, commenting and deleting.
package drawers

import (
	"context"
	"io"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/cabinet"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/books"
	"github.com/faxmesh/faxmesh/node/desk/pages"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/internal/lookup"
	"github.com/faxmesh/faxmesh/node/internal/recording"
)

// Config holds the dependencies of Drawers.
type Config struct {
	Dir   string // for temporary files
	Blobs pages.Blobs
	Pages *pages.Maker // adds snippets to search results
	Books *books.All
	// Headed adds the page header to a fax that was delivered without a call.
	Headed HeaderWriter
	// Receipt creates signed receipts; nil disables them.
	Receipt   ReceiptMaker
	Dialogues Dialogues
	Calls     CallSource
	Trunks    TrunkSource
	Recorders recording.Cluster
	Lookups   *Lookups
}

// Lookups is the opaque state of a node's lookups in records systems.
type Lookups = lookup.Service

// HeaderWriter adds a header to the pages of a document and returns the new document and
// its content.
type HeaderWriter func(context.Context, fax.Document, fax.PageHeader) (fax.Document, io.ReadCloser, error)

// Drawers provides the drawer operations for one caller.
type Drawers struct {
	access.Person
	cfg *Config
}

// For returns the operations on stored faxes, such as viewing and assigning, authorized as
// user p.
func (c *Config) For(p access.Person) Drawers { return Drawers{p, c} }

// Counts returns the number of faxes in each drawer (a list such as Received or Sent) that the
// caller sees.
func (d Drawers) Counts(_ context.Context) ([]fax.Count, error) {
	a, err := d.WhoFor(fax.ScopeStatus, 0)
	if err != nil {
		return nil, err
	}
	counts, _, err := CountsOf(d.Office, a)
	return counts, err
}

// CountsOf returns the number of faxes in each list, such as Received or Sent, that an account
// sees. cabinetNames identifies the fax collections that were counted: the counts are stale once
// ledger.ChangedCabinets returns one of those names.
func CountsOf(o *access.Office, a fax.Account) (counts []fax.Count, cabinetNames []string, err error) {
	in, err := o.Ledger.Memberships(a.Name)
	if err != nil {
		return nil, nil, err
	}
	seen := cabinet.Of(a.Rights, in)
	var ask []ledger.Cabinet
	for _, c := range seen {
		one := ledger.Cabinet{All: c.All, Department: c.Department}
		ask, cabinetNames = append(ask, one), append(cabinetNames, one.ChangedAs(a.Name))
	}
	counts, err = o.Ledger.Counts(a.Name, ask)
	return cabinet.Show(seen, counts), cabinetNames, err
}

// Mark marks faxes as seen or unseen for the caller. It accepts 1 to ledger.MaxMark ids.
func (d Drawers) Mark(ctx context.Context, ids []string, seen bool) error {
	a, err := d.WhoFor(fax.ScopeInbox, 0)
	if err != nil {
		return err
	}
	if len(ids) == 0 || len(ids) > ledger.MaxMark {
		return fax.Errorf(fax.Invalid, "specify 1 to %d faxes to mark", ledger.MaxMark)
	}
	full := make([]string, len(ids))
	for i, id := range ids {
		f, err := access.Found(ctx, d.Office, func() (sight.Fax, error) { return sight.Of(d.Office, a).Find(id) })
		if err != nil {
			return err
		}
		full[i] = f.ID
	}
	_, err = d.Propose(ctx, ledger.MarkFax{Faxes: full, Account: a.Name, Born: a.Born, Seen: seen, Node: d.Node, At: access.Now()})
	return err
}

// markSeen marks a fax as seen without waiting for a quorum. A download by a script does
// not count.
func (d Drawers) markSeen(a fax.Account, f sight.Fax) {
	if a.Key != "" || !f.Unseen {
		return
	}
	if err := d.Cluster.Keep(ledger.MarkFax{Faxes: []string{f.ID}, Account: a.Name, Born: a.Born, Seen: true, Node: d.Node, At: access.Now()}); err != nil {
		d.Log.Error("cannot mark fax as seen", "account", a.Name, "fax", f.ID, "err", err)
	}
}

// Comment adds a comment to a fax that the caller may see. The client chooses commentID, so
// that retries are idempotent. The error is Conflict if commentID was used for a different
// text, and Exists if another account used it.
func (d Drawers) Comment(ctx context.Context, faxID, commentID, text string) error {
	a, err := d.WhoFor(fax.ScopeAssign, 0)
	if err != nil {
		return err
	}
	f, err := access.Found(ctx, d.Office, func() (sight.Fax, error) { return sight.Of(d.Office, a).Find(faxID) })
	if err != nil {
		return err
	}
	comment := fax.Comment{ID: commentID, By: a.By(), At: access.Now(), Text: text}
	c := ledger.CommentFax{Fax: f.ID, Comment: comment, Account: a.Name, Node: d.Node}
	still, err := d.commenters(f.ID)
	if err != nil {
		return err
	}
	if _, err := d.Propose(ctx, ledger.PutComment{CommentFax: c, Still: still}); err != nil {
		return err
	}
	// The ledger keeps the first comment with an id. Checking afterwards also covers races.
	stored, err := d.Ledger.Comments(f.ID)
	if err != nil {
		return err
	}
	return checkStored(stored, c)
}

// checkStored returns an error if a different comment is stored under the id of c.
func checkStored(stored []fax.Comment, c ledger.CommentFax) error {
	for _, s := range stored {
		author, _, _ := strings.Cut(s.By, "/") // without the name of an API token
		switch {
		case s.ID != c.Comment.ID:
		case fax.Fold(author) != fax.Fold(c.Account):
			return fax.Errorf(fax.Exists, "another account has a comment with the id %s on fax %s; use another id", s.ID, c.Fax)
		case s.Text != c.Comment.Text:
			return fax.Errorf(fax.Conflict, "this idempotency key or id was already used for a different comment on fax %s, so nothing was added; use a new key", c.Fax)
		}
	}
	return nil
}

// Comments lists the comments on a fax, oldest first. The caller must be allowed to see the
// fax.
func (d Drawers) Comments(ctx context.Context, id string) ([]fax.Comment, error) {
	a, err := d.WhoFor(fax.ScopeView, 0)
	if err != nil {
		return nil, err
	}
	f, err := access.Found(ctx, d.Office, func() (sight.Fax, error) { return sight.Of(d.Office, a).Find(id) })
	if err != nil {
		return nil, err
	}
	return d.Ledger.Comments(f.ID)
}
