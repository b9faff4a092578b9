package node

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/delivery"
	"github.com/faxmesh/faxmesh/node/filing"
	"github.com/faxmesh/faxmesh/node/imaging/source"
	"github.com/faxmesh/faxmesh/node/internal/reading"
	"github.com/faxmesh/faxmesh/node/internal/task"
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

	log     *slog.Logger // nil: the default logger
	country string
}

// A PageReader recognizes the text and bar codes of a page.
type PageReader func(context.Context, modem.Page) (fax.PageReading, error)

// Reader returns the function that reads pages, or nil if r is off. ocr reports whether it
// recognizes text. After an error, such as a missing language, the function reads what it can.
func (r Reading) Reader(ctx context.Context, scratch string) (read PageReader, ocr bool, err error) {
	readWith, ocr, err := r.reader(ctx, scratch)
	if readWith != nil {
		read = func(ctx context.Context, p modem.Page) (fax.PageReading, error) {
			return readWith(ctx, p, reading.Options{})
		}
	}
	return read, ocr, err
}

func (r Reading) reader(ctx context.Context, scratch string) (read func(context.Context, modem.Page, reading.Options) (fax.PageReading, error), ocr bool, err error) {
	if r.Simulated != nil {
		return r.simulate, r.Tesseract != source.Off, nil
	} else if !r.On {
		return nil, r.Tesseract != source.Off, nil
	}
	var recognize reading.Recognizer
	languages := r.Languages
	if len(languages) == 0 {
		languages = reading.LanguagesOf(r.country)
	}
	t, err := source.FindTesseract(ctx, r.Tesseract, languages)
	if t != nil && len(r.Languages) == 0 { // nobody has asked for the missing ones
		err = nil
	} else if err != nil {
		err = fmt.Errorf("[READING]: %w", err)
	}
	if t != nil {
		t.Scratch, recognize = scratch, t.Recognize
	}
	return func(ctx context.Context, p modem.Page, o reading.Options) (fax.PageReading, error) {
		return reading.Page(ctx, cmp.Or(r.log, slog.Default()), p, recognize, o)
	}, t != nil, err
}

func (r Reading) simulate(ctx context.Context, page modem.Page, o reading.Options) (fax.PageReading, error) {
	p, err := r.Simulated(ctx, page)
	if o.CodesOnly {
		p = fax.PageReading{Codes: p.Codes}
	}
	return p, err
}

// readerRetry is the time between checks whether a missing program or language has been installed.
const readerRetry = time.Minute

// readFaxes works on the reading queue until ctx is done, or until a fault of the reader has changed.
func (n *Node) readFaxes(ctx context.Context, r Reading, p *parts, files filing.Config) {
	c := n.cluster
	w := &reading.Worker{Node: c.Name(), Ledger: c.Ledger(), Changed: c.StateChanged, Propose: c.Propose, Put: c.Blobs().Put,
		Open: p.shownPages, Load: p.faxes.LoadReading, Log: n.log, Tasks: n.tasks, OnRead: n.linkAnswer, Settled: files.Settled,
		Ready: func() bool {
			return !p.cluster.IsIsland() && c.Leader() != "" && !p.cluster.Resting(p.cluster.Name()) && !c.Leaver().Now()
		}}
	w.Outclassed = func(nodes []string) bool {
		links := c.Links()
		return slices.ContainsFunc(c.Presence().Alive(), func(other string) bool {
			return links[other].Grade < links[c.Name()].Grade && slices.Contains(nodes, other) && !c.Resting(other)
		})
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var fault error
	var checking sync.WaitGroup
	r.log = n.log
	if w.Read, w.OCR, fault = r.reader(ctx, p.scratch); fault != nil && ctx.Err() == nil {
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
	c := n.cluster
	files := filing.Config{Ledger: c.Ledger(), Rules: &p.ruleCache, Propose: c.Propose, Logger: n.log}
	n.followInward(func(ctx context.Context, cfg *Config, tasks *sync.WaitGroup) {
		r := cfg.Reading
		r.country = cfg.Place.Country
		tasks.Go(func() {
			for ctx.Err() == nil {
				n.readFaxes(ctx, r, p, files)
			}
		})
	}, "READING", "TELEPHONE")
	load := func(ctx context.Context, doc fax.Document) (*fax.Reading, error) {
		r, err := p.faxes.LoadReading(ctx, doc)
		if err != nil { // its nodes may be down; when the rule's wait ends, the fax is routed without it
			err = fmt.Errorf("%w: %w", task.ErrPostponed, err)
		}
		return r, err
	}
	n.repeat(task.Task{Name: "route-by-text", When: func() bool { return c.IsLeader() || p.cluster.IsIsland() }, First: task.AtOnce, Every: reading.MaxPause, Wake: c.StateChanged,
		Step: func(ctx context.Context) error { return files.RouteAwaited(ctx, c.Name(), load) }})
}

// shownPages opens the pages of a fax, with the header line if a received fax has one.
func (p *parts) shownPages(ctx context.Context, item fax.Item) (reading.Pages, error) {
	if item.Received != nil {
		return p.faxes.OpenReceived(ctx, item.Received)
	}
	return p.faxes.Open(ctx, item.Job.Fax)
}

// awaitReading waits for the pending reading of a received fax until the fax is older than limit, but
// not without a quorum. It returns the last result of Ledger.ReadingOf.
func (p *parts) awaitReading(ctx context.Context, id string, limit time.Duration) (doc *fax.Document, queued bool, err error) {
	const poll = 200 * time.Millisecond
	for end := time.Now().Add(limit); ; {
		doc, queued, err = p.cluster.Ledger().ReadingOf(id)
		f, _ := p.cluster.Ledger().Received(id) // without the fax, nothing is queued
		if !queued || time.Since(f.At.Time()) >= limit || !time.Now().Before(end) || p.cluster.IsIsland() || pause.For(ctx, poll) != nil {
			return doc, queued, err
		}
	}
}

// awaitText returns the text of a received fax for a folder.
func (p *parts) awaitText(ctx context.Context, id string) fax.FaxText {
	doc, queued, err := p.awaitReading(ctx, id, p.config().Reading.FolderWait)
	if err == nil && doc != nil {
		if r, err := p.faxes.LoadReading(ctx, *doc); err == nil {
			return r.Text()
		}
	} else if !queued {
		return fax.FaxText{State: fax.ReadingNone}
	}
	return fax.FaxText{State: fax.ReadingPending}
}

// afterReading makes the mails that carry a received fax wait for its text.
func (p *parts) afterReading(mail delivery.Kind) delivery.Kind {
	deliver := mail.Deliver
	mail.Deliver = func(ctx context.Context, a delivery.Attempt) (string, error) {
		if kind := a.Event.Event.Kind; (kind == fax.EventReceived || kind == fax.EventAssigned) && !a.Target().Link {
			_, _, _ = p.awaitReading(ctx, a.Fax(), p.config().Reading.MailWait) // the mail goes without the text, too
		}
		return deliver(ctx, a)
	}
	return mail
}
