package node

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/desk/pages"
	"github.com/faxmesh/faxmesh/node/filing"
	"github.com/faxmesh/faxmesh/node/imaging/source"
	"github.com/faxmesh/faxmesh/node/internal/reading"
)

// Reading configures the recognition of text and bar codes. With the zero value, the node leaves
// that to other nodes.
type Reading struct {
	On        bool
	Tesseract string   // as in source.Programs
	Languages []string // tesseract's names, such as "eng"
	// FolderWait is how long after its arrival a fax may wait for its text before it is written to a folder.
	FolderWait time.Duration
	// Simulated, if set, replaces tesseract and the bar code reader.
	Simulated PageReader

	log *slog.Logger // nil: the default logger
}

// A PageReader recognizes the text and bar codes of a page.
type PageReader func(context.Context, modem.Page) (fax.PageReading, error)

// Reader returns the function that reads pages, or nil if r is off. ocr reports whether it
// recognizes text. After an error, such as a missing language, the function reads what it can.
func (r Reading) Reader(ctx context.Context, scratch string) (read PageReader, ocr bool, err error) {
	if !r.On || r.Simulated != nil {
		return r.Simulated, r.Tesseract != source.Off, nil
	}
	var recognize reading.Recognizer
	t, err := source.FindTesseract(ctx, r.Tesseract, r.Languages)
	if err != nil {
		err = fmt.Errorf("[READING]: %w", err)
	}
	if t != nil {
		t.Scratch, recognize = scratch, t.Recognize
	}
	return func(ctx context.Context, p modem.Page) (fax.PageReading, error) {
		return reading.Page(ctx, cmp.Or(r.log, slog.Default()), p, recognize)
	}, t != nil, err
}

// readerRetry is the time between checks whether a missing program or language has been installed.
const readerRetry = time.Minute

// readFaxes works on the reading queue until ctx is done, or until a fault of the reader has changed.
func (n *Node) readFaxes(ctx context.Context, r Reading, p *parts) {
	c := n.cluster
	w := &reading.Worker{Node: c.Name(), Ledger: c.Ledger(), Changed: c.StateChanged, Propose: c.Propose, Put: c.Blobs().Put,
		Open: p.shownPages, Load: p.loadReading, Log: n.log, OnRead: n.linkAnswer,
		Ready: func() bool { return !p.Alone() && c.Leader() != "" && !p.Resting() && !c.Leaver().Now() }}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var fault error
	var checking sync.WaitGroup
	r.log = n.log
	if w.Read, w.OCR, fault = r.Reader(ctx, p.scratch); fault != nil && ctx.Err() == nil {
		n.log.Error("text recognition is limited or off", "err", fault)
		n.conditions.Raise(fax.AlarmGateway, "READING", fault.Error())
		defer n.conditions.Clear(fax.AlarmGateway, "READING")
		checking.Go(func() {
			for pause.For(ctx, readerRetry) == nil {
				if _, _, err := r.Reader(ctx, p.scratch); err == nil || err.Error() != fault.Error() {
					cancel()
				}
			}
		})
	}
	w.Run(ctx)
	checking.Wait()
}

func (n *Node) openReading(p *parts) {
	n.follow(func(ctx context.Context, cfg *Config, tasks *sync.WaitGroup) {
		tasks.Go(func() {
			for ctx.Err() == nil {
				n.readFaxes(ctx, cfg.Reading, p)
			}
		})
	}, "READING")
	c := n.cluster
	files := filing.Config{Ledger: c.Ledger(), Rules: &p.ruleCache, Propose: c.Propose, Logger: n.log}
	n.background(func(ctx context.Context) {
		reading.Watch(ctx, c.StateChanged, func() bool {
			if !c.IsLeader() && !p.Alone() {
				return false
			}
			if err := files.RouteAwaited(ctx, c.Name(), p.loadReading); err != nil && ctx.Err() == nil {
				n.log.Warn("cannot route a fax that has waited for its text; will retry", "err", err)
			}
			return false
		})
	})
}

// shownPages opens the pages of a fax, with the header line if a received fax has one.
func (p *parts) shownPages(ctx context.Context, item fax.Item) (reading.Pages, error) {
	switch f := item.Received; {
	case f == nil:
		return p.pages(ctx, item.Job.Fax)
	case f.Header != nil:
		return p.withHeader(ctx, f.Fax, *f.Header)
	default:
		return p.pages(ctx, f.Fax)
	}
}

func (p *parts) loadReading(ctx context.Context, doc fax.Document) (*fax.Reading, error) {
	return pages.LoadReading(ctx, blobs{p.cluster.Blobs().Replica}, doc.Hash)
}

// awaitText returns the text of a received fax. It waits for a pending reading until the fax is
// older than Reading.FolderWait, but not without a quorum.
func (p *parts) awaitText(ctx context.Context, id string) fax.FaxText {
	const poll = 200 * time.Millisecond
	limit := p.config().Reading.FolderWait
	for end := time.Now().Add(limit); ; {
		doc, queued, err := p.cluster.Ledger().ReadingOf(id)
		f, _ := p.cluster.Ledger().Received(id) // without the fax, nothing is queued
		if queued && time.Since(f.At.Time()) < limit && time.Now().Before(end) && !p.Alone() && pause.For(ctx, poll) == nil {
			continue
		}
		if err == nil && doc != nil {
			if r, err := p.loadReading(ctx, *doc); err == nil {
				return r.Text()
			}
		} else if !queued {
			return fax.FaxText{State: fax.ReadingNone}
		}
		return fax.FaxText{State: fax.ReadingPending}
	}
}
