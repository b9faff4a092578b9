package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
)

// documentSize is the size in bytes of the submitted document: one dense page.
const documentSize = 35_000

// The two ways of submitting to HylaFAX.
const (
	viaSendfax = "sendfax" // one process per job, as HylaFAX is normally used
	viaHfaxd   = "hfaxd"   // over connections that stay open, like faxmesh's clients
)

// comparison names the ratio of faxmesh's submission rate to HylaFAX's under one load.
type comparison struct {
	nodes, clients int
	peer           string
}

func (c comparison) String() string {
	return fmt.Sprintf("%s / %s", loadName(c.nodes, c.clients), c.peer)
}

func loadName(nodes, clients int) string {
	return fmt.Sprintf("submits/s, %d-node cluster, %d clients", nodes, clients)
}

// minRatio holds the targets. The other comparisons are reported for information: several nodes
// share this machine's cores, so the cost part compares their processor time instead.
var minRatio = map[comparison]float64{
	{1, 16, viaHfaxd}: 1.2, {1, 64, viaHfaxd}: 1.2,
}

// submitBars returns the bars of the chosen loads, without values.
func (b *clusterBench) submitBars() (bars []bar) {
	for _, nodes := range b.nodes {
		for _, clients := range b.clients {
			for _, peer := range b.peers {
				if c := (comparison{nodes, clients, peer}); minRatio[c] > 0 {
					bars = append(bars, bar{Name: c.String(), Bar: minRatio[c]})
				}
			}
		}
	}
	return bars
}

// submit compares acknowledged submissions per second. faxmesh syncs each record on a quorum
// and, in a cluster, the document on two nodes; HylaFAX syncs nothing. Without HylaFAX, only
// faxmesh's rates are reported.
func (b *clusterBench) submit(ctx context.Context) (bars []bar, err error) {
	page, err := densePage()
	if err != nil {
		return nil, err
	}
	theirs, without := b.hylafaxSubmits(ctx, page)
	if without != nil {
		without = fmt.Errorf("HylaFAX: %w", without)
	}
	for _, them := range theirs {
		bars = append(bars, info(them.name(), them.perSecond))
	}
	for _, nodes := range b.nodes {
		more, err := b.submitAt(ctx, nodes, page, theirs)
		if bars = append(bars, more...); err != nil {
			return bars, err
		}
	}
	return bars, without
}

// submitAt measures a cluster of the given size with each number of clients. The bars apply to
// files that all differ. The rate for a repeated file, which a node checks and stores only once, is
// reported too: it shows the cost of the rest of a submission.
func (b *clusterBench) submitAt(ctx context.Context, nodes int, page []byte, theirs []hylaRate) (bars []bar, err error) {
	s, err := b.startSubmitters(ctx, fmt.Sprint("submit", nodes), nodes, slices.Max(b.clients), page)
	if err != nil {
		return nil, err
	}
	defer s.close()
	const repeated = ", a repeated file"
	for _, clients := range b.clients {
		name := loadName(nodes, clients)
		distinct, err := b.submitRate(ctx, s, clients, name, s.submitDistinct)
		if err != nil {
			return bars, err
		}
		same, err := b.submitRate(ctx, s, clients, name+repeated, s.submitSame)
		if err != nil {
			return bars, err
		}
		bars = append(bars, info(name, distinct), info(name+repeated, same))
		for _, them := range theirs {
			if them.clients != clients {
				continue
			}
			c := comparison{nodes, clients, them.peer}
			ratio := info(c.String(), distinct/them.perSecond)
			if least, has := minRatio[c]; has {
				ratio = atLeast(ratio.Name, ratio.Value, least)
			}
			bars = append(bars, ratio, info(c.String()+repeated, same/them.perSecond))
		}
	}
	return bars, nil
}

// submitRate returns the submissions per second of the given number of clients, and prints
// them with their processor time under the given name.
func (b *clusterBench) submitRate(ctx context.Context, s *submitters, clients int, name string, submit func(context.Context, int) error) (float64, error) {
	before := s.usage()
	perSecond, err := rate(ctx, clients, b.slice, submit)
	if err != nil {
		return 0, err
	}
	now := s.usage()
	jobs := float64(now.jobs - before.jobs)
	fmt.Fprintf(b.out, "%s: %.0f; processor time of each: nodes %.2f ms, client %.2f ms\n",
		name, perSecond, ms(now.nodes.worked-before.nodes.worked)/jobs, ms(now.clients.worked-before.clients.worked)/jobs)
	return perSecond, nil
}

// Limits on the cost of ten times as many submissions, as a multiple of the cost of the first
// tenth. The time includes a margin for noise and for a deeper B-tree.
const (
	maxTimeGrowth   = 12.0
	maxMemoryGrowth = 2.0

	growthClients = 16

	timeGrowthName   = "processor time for ten times the submissions, as a factor"
	memoryGrowthName = "memory after ten times the submissions, as a factor"
)

// growth submits b.jobs distinct files to one node, and compares the node's total processor
// time and its memory with those after the first tenth.
func (b *clusterBench) growth(ctx context.Context) ([]bar, error) {
	page, err := densePage()
	if err != nil {
		return nil, err
	}
	s, err := b.startSubmitters(ctx, "growth", 1, growthClients, page)
	if err != nil {
		return nil, err
	}
	defer s.close()
	before := s.usage()
	var seconds, memory [2]float64
	for i, jobs := range []int{b.jobs / 10, b.jobs} {
		if err := s.submitUntil(ctx, int(before.jobs)+jobs); err != nil {
			return nil, err
		}
		seconds[i] = (s.usage().nodes.worked - before.nodes.worked).Seconds()
		if memory[i], err = residentMiB(s.all[0].proc.cmd.Process.Pid, "RssAnon"); err != nil {
			return nil, err
		}
		fmt.Fprintf(b.out, "%d submissions: %.1f s of processor time, %.0f MiB\n", jobs, seconds[i], memory[i])
	}
	return []bar{atMost(timeGrowthName, seconds[1]/seconds[0], maxTimeGrowth), atMost(memoryGrowthName, memory[1]/memory[0], maxMemoryGrowth)}, nil
}

// submitters is a cluster with clients that are spread over its nodes, each logged in to its
// own account.
type submitters struct {
	*nodes
	sessions []*clientlib.Client
	page     []byte
	jobs     atomic.Int64 // submissions begun
}

func (b *clusterBench) startSubmitters(ctx context.Context, dir string, nodes, clients int, page []byte) (*submitters, error) {
	c, err := startCluster(ctx, b.dir, dir, b.program, nodes)
	if err != nil {
		return nil, err
	}
	s := &submitters{nodes: c, page: page}
	err = c.addClerks(ctx, clients)
	for i := 0; i < clients && err == nil; i++ {
		var session *clientlib.Client
		if session, err = c.loginAs(ctx, i%nodes, clerk(i)); err == nil {
			s.sessions = append(s.sessions, session)
		}
	}
	if err == nil {
		err = s.submitUntil(ctx, 2*clients) // opens the connections between the nodes
	}
	if err != nil {
		s.close()
		return nil, err
	}
	return s, nil
}

func (s *submitters) close() {
	for _, session := range s.sessions {
		session.Close()
	}
	s.nodes.close()
}

func (s *submitters) submitSame(ctx context.Context, client int) error {
	s.jobs.Add(1)
	return s.submit(ctx, client, s.page)
}

// submitDistinct submits the page with a serial number after its end, which TIFF readers ignore.
func (s *submitters) submitDistinct(ctx context.Context, client int) error {
	return s.submit(ctx, client, binary.BigEndian.AppendUint64(slices.Clip(s.page), uint64(s.jobs.Add(1))))
}

// submit queues a file for tomorrow.
func (s *submitters) submit(ctx context.Context, client int, file []byte) error {
	order := fax.Order{Number: fmt.Sprintf("0999%d", client), Title: "page.tif", NotBefore: fax.At(time.Now().Add(24 * time.Hour))}
	_, err := s.sessions[client].Submit(ctx, order, bytes.NewReader(file), int64(len(file)), nil)
	return err
}

// submitUntil submits distinct files from all clients until there are at least total jobs.
func (s *submitters) submitUntil(ctx context.Context, total int) error {
	errs := make([]error, len(s.sessions))
	var working sync.WaitGroup
	for client := range s.sessions {
		working.Go(func() {
			for errs[client] == nil && s.jobs.Load() < int64(total) {
				errs[client] = s.submitDistinct(ctx, client)
			}
		})
	}
	working.Wait()
	return errors.Join(errs...)
}

// submitUsage holds the submissions and the processor time so far.
type submitUsage struct {
	jobs           int64
	nodes, clients processorUse
}

func (s *submitters) usage() submitUsage {
	u := submitUsage{jobs: s.jobs.Load()}
	for _, n := range s.all {
		u.nodes.add(n.proc.cmd.Process.Pid)
	}
	u.clients.add(os.Getpid())
	return u
}

// errNotTaken marks a refused job, which rate skips without counting.
var errNotTaken = errors.New("refused by sendfax")

// rate calls do from concurrent clients for the duration slice and returns the successful
// calls per second.
func rate(ctx context.Context, clients int, slice time.Duration, do func(ctx context.Context, client int) error) (float64, error) {
	var mu sync.Mutex
	done := 0
	var errs []error
	var working sync.WaitGroup
	begun := time.Now()
	var last time.Duration
	for client := range clients {
		working.Go(func() {
			for time.Since(begun) < slice && ctx.Err() == nil {
				err := do(ctx, client)
				mu.Lock()
				if err == errNotTaken {
					err = nil
				} else if err != nil {
					errs = append(errs, err)
				} else {
					done, last = done+1, time.Since(begun)
				}
				mu.Unlock()
				if err != nil {
					return
				}
			}
		})
	}
	working.Wait()
	if err := errors.Join(append(errs, ctx.Err())...); err != nil {
		return 0, err
	}
	if done == 0 {
		return 0, errors.New("no operation succeeded")
	}
	return float64(done) / last.Seconds(), nil
}

// densePage returns a one-page TIFF file of about documentSize bytes.
func densePage() ([]byte, error) {
	noise := rand.New(rand.NewPCG(1, 1))
	for rows := 100; ; rows += 50 {
		page := t4.NewBitmap(1728, rows)
		for i := range page.Pix {
			if noise.IntN(12) == 0 {
				page.Pix[i] = byte(noise.Uint32())
			}
		}
		var file bytes.Buffer
		w := tiff.NewWriter(&file, tiff.Options{Coding: tiff.Group4})
		if err := errors.Join(w.WritePage(page, t4.Fine), w.Close()); err != nil {
			return nil, err
		}
		if file.Len() >= documentSize {
			return file.Bytes(), nil
		}
	}
}
