package node

import (
	"context"
	"fmt"
	"log/slog"
	"path/filepath"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/replica"
	"github.com/faxmesh/faxmesh/cluster/search"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/desk/pages"
	"github.com/faxmesh/faxmesh/node/filing"
	"github.com/faxmesh/faxmesh/node/internal/reading"
	"github.com/faxmesh/faxmesh/node/internal/textindex"
)

// Reading configures the recognition of text and bar codes. With the zero value, the node leaves
// that to other nodes.
type Reading struct {
	On        bool
	Tesseract string   // as in source.Programs
	Languages []string // tesseract's names, such as "eng"; if empty, English and the installed ones of the node's country
	// FolderWait is how long after its arrival a fax may wait for its text before it is written to a folder.
	FolderWait time.Duration
	MailWait   time.Duration // like FolderWait, for a mail with the PDF
	// Simulated, if set, replaces tesseract and the bar code reader.
	Simulated PageReader
}

// A PageReader recognizes the text and bar codes of a page.
type PageReader func(context.Context, modem.Page) (fax.PageReading, error)

// Reader returns the function that reads pages, or nil if r is off. ocr reports whether it
// recognizes text. After an error, such as a missing language, the function reads what it can.
func (r Reading) Reader(ctx context.Context, scratch string) (read PageReader, ocr bool, err error) {
	readWith, ocr, err := r.in("").Reader(ctx, scratch, slog.Default())
	if readWith != nil {
		read = func(ctx context.Context, p modem.Page) (fax.PageReading, error) {
			return readWith(ctx, p, reading.Options{})
		}
	}
	return read, ocr, err
}

// in returns the settings of a node in the given country.
func (r Reading) in(country string) reading.Settings {
	return reading.Settings{
		On:        r.On,
		Tesseract: r.Tesseract,
		Languages: r.Languages,
		Country:   country,
		Simulated: r.Simulated,
	}
}

func (n *Node) openReading() {
	n.reading = &reading.Service{
		Cluster:    n.cluster,
		Faxes:      n.faxes,
		Routing:    filing.Config{Ledger: n.cluster.Ledger(), Rules: &n.ruleCache, Propose: n.cluster.Propose, Logger: n.log},
		Conditions: &n.conditions,
		Chores:     n.chores,
		Log:        n.log,
	}
	n.followInward(func(ctx context.Context, cfg *Config, wg *sync.WaitGroup) {
		wg.Go(func() { n.reading.Run(ctx, cfg.Reading.in(cfg.Place.Country)) })
	}, "READING", "TELEPHONE")
	n.repeat(n.reading.RoutingChore())
}

// openTextIndex opens the search index of fax text and starts updating it.
func (n *Node) openTextIndex(cfg Config) (*search.TextIndex, error) {
	index, err := search.OpenTextIndex(filepath.Join(cfg.Cluster.Dir, datadir.Own, datadir.TextIndex), n.cluster.Blobs().AtRest)
	if err != nil {
		return nil, fmt.Errorf("open the search index: %w", err)
	}
	n.repeat(textindex.Config{
		Ledger: n.cluster.Ledger(), Index: index, Changed: n.cluster.StateChanged, Log: n.log,
		Load: func(ctx context.Context, hash string) (search.Text, error) {
			return pages.LoadText(replica.InBackground(ctx), n.faxes.Blobs, hash)
		},
	}.Chore())
	return index, nil
}
