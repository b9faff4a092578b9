package reading

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/filing"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/internal/faxstore"
)

// Service runs the QueueReader of one node, and lets deliveries wait for its results. All fields are required.
type Service struct {
	Cluster    *cluster.Cluster
	Faxes      faxstore.Store
	Routing    filing.Config // routes the faxes whose rules wait for their text
	Conditions *alarm.Conditions
	Chores     chore.Runner
	Log        *slog.Logger
}

// Run works on the reading queue until ctx is done.
func (s *Service) Run(ctx context.Context, settings Settings) {
	for ctx.Err() == nil {
		s.readFaxes(ctx, settings)
	}
}

// RoutingChore routes the faxes whose text has arrived or is overdue.
func (s *Service) RoutingChore() chore.Chore {
	c := s.Cluster
	load := func(ctx context.Context, doc fax.Document) (*fax.Reading, error) {
		r, err := s.Faxes.LoadReading(ctx, doc)
		if err != nil { // its nodes may be down; when the rule's wait ends, the fax is routed without it
			err = fmt.Errorf("%w: %w", chore.ErrPostponed, err)
		}
		return r, err
	}
	return chore.Chore{
		Name:  "route-by-text",
		When:  func() bool { return c.IsLeader() || c.IsIsland() },
		First: chore.AtOnce,
		Every: MaxPause,
		Wake:  c.StateChanged,
		Step:  func(ctx context.Context) error { return s.Routing.RouteAwaited(ctx, c.Name(), load) },
	}
}

// readerRetry is the time between checks whether a missing program or language has been installed.
const readerRetry = time.Minute

// readFaxes works on the reading queue until ctx is done, or until a fault of the reader has changed.
func (s *Service) readFaxes(ctx context.Context, settings Settings) {
	c := s.Cluster
	w := &QueueReader{
		Node:    c.Name(),
		Ledger:  c.Ledger(),
		Changed: c.StateChanged,
		Propose: c.Propose,
		Put:     c.Blobs().Put,
		Open:    s.shownPages,
		Load:    s.Faxes.LoadReading,
		Log:     s.Log,
		Chores:  s.Chores,
		OnRead:  s.linkAnswer,
		Settled: s.Routing.Settled,
		Suited:  s.suited,
		Ready: func() bool {
			return !c.IsIsland() && c.Leader() != "" && !c.Resting(c.Name()) && !c.Leaver().Now()
		},
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var fault error
	var checking sync.WaitGroup
	if w.Read, w.OCR, fault = settings.Reader(ctx, s.Faxes.Scratch, s.Log); fault != nil && ctx.Err() == nil {
		s.Log.Error("text recognition is limited or off", "err", fault)
		s.Conditions.Raise(fax.AlarmGateway, "READING", fault.Error())
		defer s.Conditions.Clear(fax.AlarmGateway, "READING")
		checking.Go(func() {
			for pause.For(ctx, readerRetry) == nil {
				if _, _, err := settings.Reader(ctx, s.Faxes.Scratch, s.Log); err == nil || err.Error() != fault.Error() {
					cancel()
				}
			}
		})
	}
	w.Run(ctx)
	checking.Wait()
}

// suited implements QueueReader.Suited.
func (s *Service) suited(nodes []string) (best []string, outclassed bool) {
	c := s.Cluster
	links, branches := c.Links(), c.Branches()
	gradeOf := func(node string) int {
		if branches[node] { // worse than any link, so that the pages stay at the main sites
			return len(links) + links[node].BulkGrade()
		}
		return links[node].BulkGrade()
	}
	grade := gradeOf(c.Name())
	for _, node := range c.Presence().Alive() {
		switch g := gradeOf(node); {
		case g > grade || !slices.Contains(nodes, node) || c.Resting(node):
		case g < grade:
			best, grade, outclassed = []string{node}, g, true
		default:
			best = append(best, node)
		}
	}
	return best, outclassed
}

// shownPages opens the pages of a fax, with the header line if a received fax has one.
func (s *Service) shownPages(ctx context.Context, item fax.Item) (Pages, error) {
	if item.Received != nil {
		return s.Faxes.OpenReceived(ctx, item.Received)
	}
	return s.Faxes.Open(ctx, item.Job.Fax)
}

// linkAnswer registers the answer codes that were read on a received fax.
func (s *Service) linkAnswer(ctx context.Context, item fax.Item, r *fax.Reading) error {
	codes := r.AnswerCodes()
	if item.Received == nil || len(codes) == 0 {
		return nil
	}
	c := ledger.LinkAnswer{Fax: item.Received.ID}
	for _, code := range codes {
		c.Hashes = append(c.Hashes, ledger.HashAnswerCode(code))
	}
	_, err := s.Cluster.Propose(ctx, c)
	return err
}

// Await waits for the pending reading of a received fax until the fax is older than limit, but
// not without a quorum. It returns the last result of Ledger.ReadingOf.
func (s *Service) Await(ctx context.Context, id string, limit time.Duration) (doc *fax.Document, queued bool, err error) {
	const poll = 200 * time.Millisecond
	for end := time.Now().Add(limit); ; {
		doc, queued, err = s.Cluster.Ledger().ReadingOf(id)
		f, _ := s.Cluster.Ledger().Received(id) // without the fax, nothing is queued
		if !queued || time.Since(f.At.Time()) >= limit || !time.Now().Before(end) || s.Cluster.IsIsland() || pause.For(ctx, poll) != nil {
			return doc, queued, err
		}
	}
}

// AwaitText returns the text of a received fax after Await.
func (s *Service) AwaitText(ctx context.Context, id string, limit time.Duration) fax.FaxText {
	doc, queued, err := s.Await(ctx, id, limit)
	if err == nil && doc != nil {
		if r, err := s.Faxes.LoadReading(ctx, *doc); err == nil {
			return r.Text()
		}
	} else if !queued {
		return fax.FaxText{State: fax.ReadingNone}
	}
	return fax.FaxText{State: fax.ReadingPending}
}
