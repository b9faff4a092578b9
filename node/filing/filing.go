// Package filing stores received faxes in the cluster and routes them. The usual word for that is
// receiving; the filing of papers in a records system is in node/desk/drawers and node/delivery.
package filing

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/faxfile"
	"github.com/faxmesh/faxmesh/node/numbering"
	"github.com/faxmesh/faxmesh/node/routing"
	"github.com/faxmesh/faxmesh/node/scratch"
)

// Config holds the settings and dependencies for filing faxes.
type Config struct {
	Numbers map[string]string   // telephone numbers of this node's lines, by line name
	Blocks  map[string][]string // all numbers of the lines that are channels of a trunk; see routing.Call
	Place   numbering.Place     // location of the lines
	Scratch string              // directory for temporary files
	Ledger  *ledger.Ledger
	Rules   *RuleCache // may be nil

	// Put stores a document and returns the number of nodes that have it.
	Put     func(ctx context.Context, content io.Reader) (fax.Document, int, error)
	Propose func(ctx context.Context, c ledger.Command) (ledger.Result, error)
	Logger  *slog.Logger
}

// File stores a received fax and records it in the ledger. The caller must retry until File
// succeeds; until then the fax is only on this node's disk and is not visible to users.
func (c Config) File(ctx context.Context, f fax.ReceivedFax, pages modem.Pages) error {
	doc, err := c.store(ctx, pages)
	if err != nil {
		return fmt.Errorf("cannot store the pages: %w", err)
	}
	doc.Pages = pages.Len()
	f.Fax = doc
	f.Reason = strings.TrimSpace(f.Reason + " " + f.DescribeDamage())
	// Record the call first. That also brings this node's ledger, and so the routes, up to
	// date, which they may not be just after startup.
	if _, err := c.Propose(ctx, ledger.Note{Activity: fax.Activity{At: f.At, Who: f.Node, Node: f.Node, What: "call-taken",
		Object: f.ID, Detail: fmt.Sprintf("line %s, %d pages, status %d", f.Line, doc.Pages, f.Status)}}); err != nil {
		return err
	}
	rules, err := c.Rules.Get(c.Ledger)
	if err != nil {
		return err
	}
	call := routing.Call{
		Line:   c.Numbers[f.Line],
		Blocks: c.Blocks[f.Line],
		Called: f.Called,
		Place:  f.Node + "/" + f.Line,
		Site:   c.Place,
		At:     f.At.Time(),
		Filed:  time.Now(),
	}
	if rules.Route(&f, call).Truncated {
		c.Logger.Warn("the routing rules have more actions than one fax may have; the last ones are left out", "fax", f.ID, "rules", f.Rules)
	}
	if _, err := c.Propose(ctx, ledger.Receive{Fax: f}); err != nil {
		return err
	}
	if number := rules.Confirms(call); number != "" {
		if _, err := c.Propose(ctx, ledger.ConfirmNumber{Number: number, Node: f.Node, At: f.At}); err != nil {
			c.Logger.Warn("cannot confirm the called number; it is dialled until its next call", "number", number, "err", err)
		}
	}
	c.Logger.Info("received", "fax", f.ID, "line", f.Line, "pages", doc.Pages, "from", f.Remote, "for", f.Assigned, "departments", f.Departments, "rules", f.Rules)
	return nil
}

// store saves pages in the document store, by way of a temporary file.
func (c Config) store(ctx context.Context, pages modem.Pages) (fax.Document, error) {
	file, err := scratch.Create(c.Scratch, "store-*")
	if err != nil {
		return fax.Document{}, err
	}
	defer file.Remove()
	if err := faxfile.Write(file, pages); err != nil {
		return fax.Document{}, err
	}
	doc, copies, err := c.Put(ctx, file.Reader())
	if err == nil && copies < 2 { // replication adds a copy later
		c.Logger.Info("received fax is stored only on this node until it can be copied to another node", "hash", doc.Hash)
	}
	return doc, err
}
