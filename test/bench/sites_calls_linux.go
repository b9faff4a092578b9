package main

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/linekind"
	"github.com/faxmesh/faxmesh/node/linekind/sipline"
	"github.com/faxmesh/faxmesh/test/internal/netlab"
	"github.com/faxmesh/faxmesh/test/interop/lab"
)

const branchNumber = "+49305550199"

// branchCalls is a series of T.38 calls over the branch's link, to and from a carrier in this process.
type branchCalls struct {
	branch  *server
	carrier linekind.Trunk
	doc     lab.Document
	file    []byte // doc as TIFF

	last         atomic.Bool
	work         sync.WaitGroup
	made, failed int
}

// startCalls makes one call after another, in alternating directions, until finish.
func (w *wan) startCalls(ctx context.Context) (c *branchCalls, err error) {
	c = &branchCalls{branch: w.branch(), doc: lab.Scribbles(300)}
	name := filepath.Join(w.cluster.dir, "call.tif")
	if err := c.doc.Save(name); err != nil {
		return nil, err
	}
	if c.file, err = os.ReadFile(name); err != nil {
		return nil, err
	}
	c.carrier, err = sipline.Open(linekind.TrunkOpening{Log: slog.New(slog.DiscardHandler)},
		"SIPADDRESS="+netlab.HostAddr(netlab.OutsideHost).String(), "SERVER="+c.branch.Addr.String(), "PING=0", "T38=first", "CHANNELS=4")
	if err != nil {
		return nil, err
	}
	c.work.Go(func() {
		for ; !c.last.Load() && pause.For(ctx, 200*time.Millisecond) == nil; c.made++ {
			if err := c.call(ctx); err != nil {
				c.failed++
				w.logf("failed call: %v", err)
			}
		}
	})
	return c, nil
}

func (c *branchCalls) call(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 90*time.Second)
	defer cancel()
	m := c.carrier.Channel()
	defer m.Close()
	if c.made%2 == 1 {
		return callError(m.Send(ctx, modem.Outgoing{Number: branchNumber, Pages: c.doc, Confirmed: func(int) error { return nil }}), true)
	}
	if _, err := c.branch.admin.Submit(ctx, fax.Order{Number: fmt.Sprintf("+4989555%04d", c.made)}, bytes.NewReader(c.file), int64(len(c.file)), nil); err != nil {
		return err
	}
	if _, err := m.WaitRing(ctx); err != nil {
		return fmt.Errorf("the branch did not call: %w", err)
	}
	intact := false
	report := m.Receive(ctx, modem.Incoming{Store: func(_ context.Context, p modem.ReceivedPage) error {
		intact = bytes.Contains(p.Image.Pix, c.doc[0].Image.Pix) // below the header line
		return nil
	}})
	return callError(report, intact)
}

func callError(r modem.Report, intact bool) error {
	if r.Status != status.OK || !intact {
		return fmt.Errorf("%v (%v); page intact: %v\n%s", r.Status, r.Err, intact, r.Transcript)
	}
	return nil
}

// finish waits for the call in progress.
func (c *branchCalls) finish() (made, failed int) {
	c.last.Store(true)
	c.work.Wait()
	c.carrier.Close()
	return c.made, c.failed
}
