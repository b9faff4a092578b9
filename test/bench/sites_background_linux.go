package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/test/internal/netlab"
)

const (
	branchFaxes = 180 // a third of them lose a copy with a data centre
	officeFaxes = 400
	faxSize     = 30_000 // bytes, roughly
)

// importFaxes stores the faxes that repair, a backup and a join then transfer. The branch's link is
// fast meanwhile, to save time.
func (w *wan) importFaxes(ctx context.Context) error {
	w.branch().Up.SetRate(fastRate)
	err := w.branch().importFaxes(ctx, branchFaxes)
	w.branch().Up.SetRate(branchUp)
	return cmp.Or(err, w.office().importFaxes(ctx, officeFaxes), awaitTransfer(ctx, w.branch().Down, 0))
}

func (s *server) importFaxes(ctx context.Context, count int) error {
	errs := make([]error, 4)
	var importers sync.WaitGroup
	for n := range errs {
		importers.Go(func() {
			for i := n; i < count && errs[n] == nil; i += len(errs) {
				errs[n] = s.importFax(ctx, fmt.Sprint(s.name, "-", i))
			}
		})
	}
	importers.Wait()
	return cmp.Or(errs...)
}

// importFax imports a strip of noise that is as large as a page of text, with a long note for the ledger.
func (s *server) importFax(ctx context.Context, key string) error {
	var seed [32]byte
	copy(seed[:], key)
	page := t4.NewBitmap(1728, 76)
	rand.NewChaCha8(seed).Read(page.Pix)
	var file bytes.Buffer
	encoder := tiff.NewWriter(&file, tiff.Options{})
	if err := cmp.Or(encoder.WritePage(page, t4.Fine), encoder.Close()); err != nil {
		return err
	}
	m := fax.Import{Key: key, Origin: key, Drawer: fax.Received, At: fax.At(time.Now().Add(-time.Hour)), Accounts: []string{"admin"},
		Note: fmt.Sprintf("%x", page.Pix[:fax.MaxImportNote/2])}
	_, _, err := s.admin.ImportFax(ctx, m, io.NewSectionReader(bytes.NewReader(file.Bytes()), 0, int64(file.Len())))
	return err
}

// linkUse describes the branch's link during some work.
type linkUse struct {
	delay time.Duration // 95th percentile of the two queues together
	rate  float64       // bytes of TCP a second
	bytes int64
}

// watch samples the branch's link while work runs. The rate is that of pipe, from the first to the last
// twentieth of the bytes. The delay covers the same period, so that waiting for the work does not dilute it.
func (w *wan) watch(pipe *netlab.Pipe, work func() error) (linkUse, error) {
	link, before, done := w.branch().Access, pipe.Carried().TCP, make(chan error, 1)
	go func() { done <- work() }()
	var times []time.Time
	var carried []int64
	var delays []time.Duration
	for len(done) == 0 || len(times) == 0 {
		time.Sleep(20 * time.Millisecond)
		times, carried, delays = append(times, time.Now()), append(carried, pipe.Carried().TCP-before), append(delays, link.Up.Wait()+link.Down.Wait())
	}
	total := carried[len(carried)-1]
	from, _ := slices.BinarySearch(carried, total/20)
	to, _ := slices.BinarySearch(carried, total-total/20)
	if err := <-done; err != nil || from == to {
		return linkUse{}, cmp.Or(err, errors.New("nothing was transferred"))
	}
	slices.Sort(delays[from:to])
	return linkUse{percentile(delays[from:to], 95), float64(carried[to]-carried[from]) / times[to].Sub(times[from]).Seconds(), total}, nil
}

// backgroundWork runs repair, a backup and a join over the branch's link, which carries calls too.
func (w *wan) backgroundWork(ctx context.Context) error {
	office, lost, branch := w.office(), w.servers[fastSites-1], w.branch()
	up, errUp := w.watch(branch.Up, func() error { _, err := plainCopy(branch, office, 3*branchUp/8); return err })
	down, errDown := w.watch(branch.Down, func() error { _, err := plainCopy(office, branch, 3*branchDown/8); return err })
	if err := cmp.Or(errUp, errDown); err != nil {
		return err
	}
	w.logf("a plain copy adds %.0f ms at %.0f kB/s up, and %.0f ms at %.0f kB/s down", ms(up.delay), up.rate/1000, ms(down.delay), down.rate/1000)
	begun := time.Now()
	if err := w.kill(ctx, lost); err != nil {
		return err
	}
	calls, err := w.startCalls(ctx)
	if err != nil {
		return err
	}
	for _, work := range []struct {
		name  string
		pipe  *netlab.Pipe
		plain linkUse
		least int64 // bytes
		start func() error
	}{
		{"repair", branch.Up, up, branchFaxes * faxSize / 6, func() error { return w.tool(ctx, office, "remove", lost.name, "--force") }},
		{"backup", branch.Down, down, officeFaxes * faxSize / 2, func() error { return w.tool(ctx, branch, "backup", "backup", "--passphrase-file", "admin.pw") }},
		{"join", branch.Down, down, officeFaxes * fax.MaxImportNote / 2, func() error { return w.add(ctx, "second", branch.name, branch.Access) }},
	} {
		total := work.pipe.Carried().TCP + work.least
		use, err := w.watch(work.pipe, func() error {
			if err := work.start(); err != nil {
				return err
			}
			return awaitTransfer(ctx, work.pipe, total)
		})
		if err != nil {
			return fmt.Errorf("%s: %w", work.name, err)
		}
		w.logf("%s: %d kB at %.0f kB/s, adding %.0f ms", work.name, use.bytes/1000, use.rate/1000, ms(use.delay))
		w.report(rowDelay, atMost(work.name+": added delay, p95, ms", ms(use.delay), 100))
		w.report(rowRate, atLeast(work.name+": rate / plain copy", use.rate/work.plain.rate, 0.6))
	}
	made, failed := calls.finish()
	dead := w.takenForDead(begun)
	if !dead[lost.name] {
		return errors.New("the logs do not show the loss of the data centre, so they would not show a false one")
	}
	w.report(rowDelay, atMost("nodes taken for dead", float64(len(dead)-1), 0), atMost("failed T.38 calls", float64(failed), 0), atLeast("T.38 calls", float64(made), 2))
	return nil
}

// kill ends a server, and waits until head office has noticed.
func (w *wan) kill(ctx context.Context, s *server) error {
	s.proc.kill()
	for pause.For(ctx, 200*time.Millisecond) == nil {
		members, err := w.office().admin.Cluster(ctx)
		if err != nil || slices.ContainsFunc(members, func(m fax.NodeStatus) bool { return m.Node.Name == s.name && !m.Alive }) {
			return err
		}
	}
	return ctx.Err()
}

// takenForDead returns the nodes that any other has marked as down since the given time.
func (w *wan) takenForDead(since time.Time) map[string]bool {
	dead := map[string]bool{}
	for _, s := range w.servers {
		for _, l := range s.log() {
			if _, rest, ok := strings.Cut(l.line, " peer="); ok && l.at.After(since) && strings.Contains(rest, "alive=false") {
				dead[strings.Fields(rest)[0]] = true
			}
		}
	}
	return dead
}
