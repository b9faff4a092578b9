package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"image"
	"image/jpeg"
	"math/rand/v2"
	"os"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
	"github.com/faxmesh/faxmesh/test/internal/netlab"
	"golang.org/x/image/font/gofont/goregular"
)

const (
	copierGrain = 4.5 // makes a page about 800 kB
	officeScans = 60
	idleAfter   = 90 * time.Second // from the last join, for the cluster to choose its voters
	idleLength  = 40 * time.Second
)

// scan returns a new PDF of grey A4 pages at 200 dpi, as a copier makes it.
func (w *wan) scan(pages int, noise float64) []byte {
	const width, height = 1654, 2339
	w.scans++
	random := rand.New(rand.NewPCG(w.scans, 1))
	var file pdftest.Writer
	var all []int
	for i := range pages {
		sheet := tone(image.NewGray(image.Rect(0, 0, width, height)), 0, 243)
		typeset(sheet, goregular.TTF, 7.5, 14, 200, 200, 20, append(slices.Repeat(letter, 30)[:30], fmt.Sprintf("Scan %d, page %d", w.scans, i+1))...)
		if noise > 0 {
			grain(sheet, random, noise)
		}
		var encoded bytes.Buffer
		_ = jpeg.Encode(&encoded, sheet, &jpeg.Options{Quality: 84}) // a Buffer does not fail
		picture := file.Stream(fmt.Sprintf("/Type/XObject/Subtype/Image/Width %d/Height %d/ColorSpace/DeviceGray/BitsPerComponent 8/Filter/DCTDecode", width, height), encoded.String())
		all = append(all, file.Add(fmt.Sprintf("<</Type/Page/Parent 2 0 R/MediaBox[0 0 595 842]/Contents %d 0 R/Resources<</XObject<</P %d 0 R>>>>>>",
			file.Stream("", "q 595 0 0 842 0 0 cm /P Do Q\n"), picture)))
	}
	return file.Document(all...)
}

// submit returns the time until a fax for tomorrow is accepted.
func (s *server) submit(ctx context.Context, file []byte) (fax.Job, time.Duration, error) {
	begun := time.Now()
	job, err := s.admin.Submit(ctx, fax.Order{Number: "+49405550100", NotBefore: fax.At(begun.Add(24 * time.Hour))}, bytes.NewReader(file), int64(len(file)), nil)
	return job, time.Since(begun), err
}

// warmUp starts a server's PDF workers.
func (s *server) warmUp(ctx context.Context) error {
	var file pdftest.Writer
	var pages []int
	for range 5 {
		pages = append(pages, file.Page(pdftest.Text(s.name)))
	}
	_, _, err := s.submit(ctx, file.Document(pages...))
	return err
}

// timeConversion submits a scan while head office is the only node, so that nothing is copied.
func (w *wan) timeConversion(ctx context.Context) error {
	err := w.office().warmUp(ctx)
	if err == nil {
		_, w.conversion, err = w.office().submit(ctx, w.scan(5, copierGrain))
	}
	return err
}

// traffic returns the bytes that each branch has sent and received.
func (w *wan) traffic() (up, down []netlab.Traffic) {
	for _, s := range w.servers[fastSites:][:w.branches] {
		up, down = append(up, s.Up.Carried()), append(down, s.Down.Carried())
	}
	return up, down
}

func (w *wan) scanAtBranch(ctx context.Context) error {
	branch, file := w.branch(), w.scan(5, copierGrain)
	if err := branch.warmUp(ctx); err != nil {
		return err
	}
	if err := awaitTransfer(ctx, branch.Up, 0); err != nil {
		return err
	}
	before, _ := w.traffic()
	job, took, err := branch.submit(ctx, file)
	if err != nil {
		return err
	}
	if job.Fax.Pages != 5 {
		return fmt.Errorf("the accepted fax has %d pages", job.Fax.Pages)
	}
	// The next branch has the same link, and is not busy with the original.
	plain, err := plainCopy(w.servers[fastSites+1], w.office(), job.Fax.Size)
	if err != nil {
		return err
	}
	w.logf("%d kB with %d kB of pages accepted after %.0f ms; conversion %.0f ms, plain copy %.0f ms", len(file)/1000, job.Fax.Size/1000, ms(took), ms(w.conversion), ms(plain))
	w.report(rowScanTime, atMost("scan at a branch / (conversion + plain copy)", ms(took)/ms(w.conversion+plain), 1.5))
	if !w.wants(thinRows[1:]...) {
		return nil
	}
	size := int64(len(file)) + job.Fax.Size
	if err := awaitTransfer(ctx, branch.Up, before[0].TCP+size); err != nil {
		return err
	}
	// This includes the packets' headers and the branch's other traffic.
	w.report(rowScanBytes, atMost("bytes on the uplink / (pages + original)", float64(branch.Up.Carried().All-before[0].All)/float64(size), 1.2))
	return nil
}

// scansAtOffice compares head office with that of a second cluster, which has only the fast sites. The two
// take turns with the same one-page scans, because the machine's speed changes from minute to minute.
func (w *wan) scansAtOffice(ctx context.Context) error {
	dir, err := os.MkdirTemp(w.cluster.dir, "")
	if err != nil {
		return err
	}
	alone := &wan{sitesOptions: w.sitesOptions, cluster: nodes{dir: dir, program: w.program}, wire: w.wire, offset: len(w.servers) + 1} // one more joins later
	defer func() {
		for _, s := range alone.servers {
			s.proc.kill()
		}
	}()
	if err := alone.startOffice(ctx); err != nil {
		return err
	}
	if err := cmp.Or(alone.startCentres(ctx), alone.office().warmUp(ctx), w.office().warmUp(ctx)); err != nil {
		return err
	}
	offices, times := []*server{w.office(), alone.office()}, map[*server][]time.Duration{}
	for range officeScans {
		file := w.scan(1, 0)
		for _, s := range offices {
			_, took, err := s.submit(ctx, file)
			if err != nil {
				return err
			}
			times[s] = append(times[s], took)
		}
		slices.Reverse(offices)
	}
	for _, s := range offices {
		slices.Sort(times[s])
	}
	ratio := func(p int) float64 {
		with, without := ms(percentile(times[w.office()], p)), ms(percentile(times[alone.office()], p))
		w.logf("p%d: %.0f ms with branches, %.0f ms without", p, with, without)
		return with / without
	}
	w.report(rowOffice, atMost("head office, median / three sites alone", ratio(50), 1.2), atMost("head office, p95 / three sites alone", ratio(95), 1.2))
	return nil
}

// idle reports the busiest of the branches that do not vote.
func (w *wan) idle(ctx context.Context) error {
	if err := pause.For(ctx, max(idleAfter-time.Since(w.joined), 5*time.Second)); err != nil {
		return err
	}
	upBefore, downBefore := w.traffic()
	if err := pause.For(ctx, idleLength); err != nil {
		return err
	}
	upAfter, downAfter := w.traffic()
	members, err := w.office().admin.Cluster(ctx)
	if err != nil {
		return err
	}
	kbit := func(from, to netlab.Traffic) float64 { return float64(to.All-from.All) / 125 / idleLength.Seconds() }
	var up, down []float64
	for i, s := range w.servers[fastSites:] {
		if slices.ContainsFunc(members, func(m fax.NodeStatus) bool { return m.Node.Name == s.name && m.Alive && !m.Voter }) {
			up, down = append(up, kbit(upBefore[i], upAfter[i])), append(down, kbit(downBefore[i], downAfter[i]))
		}
	}
	if len(up) == 0 {
		return errors.New("every live branch votes")
	}
	w.logf("kbit/s up %.0f, down %.0f", up, down)
	w.report(rowIdle, atMost("idle branch, up, kbit/s", slices.Max(up), 25), atMost("idle branch, down, kbit/s", slices.Max(down), 25))
	return nil
}
