package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// Parameters for generating records.
const (
	batchWriters  = 8      // concurrent proposers of batches
	singleWriters = 64     // concurrent proposers of the last records
	recordSpan    = 500    // records per unit of work
	recordsSingly = 12_000 // the last records get one log entry per command, for a realistic log
	recordTries   = 10     // attempts per batch, for slow disks
	jobEvery      = 4      // one record in this many is a sent fax; the rest are received
	settleBefore  = 2 * time.Second
)

// start measures the startup time and memory of a node with many fax records.
func (b *clusterBench) start(ctx context.Context) ([]bar, error) {
	c := &nodes{dir: filepath.Join(b.dir, "start"), program: b.program}
	c.ip = fmt.Sprintf("127.%d.%d.2", 64+os.Getpid()>>8&63, os.Getpid()&255)
	if err := os.Mkdir(c.dir, 0o700); err != nil {
		return nil, err
	}
	if err := os.WriteFile(filepath.Join(c.dir, "admin.pw"), []byte(benchPassword+"\n"), 0o600); err != nil {
		return nil, err
	}
	n := &benchNode{name: "north", clients: c.ip + ":7488"}
	c.all = []*benchNode{n}
	err := c.tool(ctx, "init", "--password-file", "admin.pw", "--token-file", "token", "--data", n.name, "--name", n.name,
		"--listen", c.ip+":7487", "--client-listen", n.clients)
	if err != nil {
		return nil, err
	}
	begun := time.Now()
	if err := fillLedger(ctx, filepath.Join(c.dir, n.name), c.ip, b.records, recordOf); err != nil {
		return nil, fmt.Errorf("create %d records: %w", b.records, err)
	}
	fmt.Fprintf(b.out, "created %d records in %.0f s\n", b.records, time.Since(begun).Seconds())
	begun = time.Now()
	if err := c.up(ctx, n); err != nil {
		return nil, err
	}
	defer n.proc.kill()
	took := time.Since(begun)
	time.Sleep(settleBefore) // let the background work begin
	memory, err := residentMiB(n.proc.cmd.Process.Pid, "VmRSS")
	if err != nil {
		return nil, err
	}
	own, err := residentMiB(n.proc.cmd.Process.Pid, "RssAnon")
	if err != nil {
		return nil, err
	}
	if err := b.checkRecords(ctx, c); err != nil {
		return nil, err
	}
	return []bar{atMost(b.startName(), took.Seconds(), maxStart), atMost(b.startMemoryName(), memory, maxStartMemory),
		info("MiB of that without mapped files", own)}, nil
}

// checkRecords checks that the node lists the newest records.
func (b *clusterBench) checkRecords(ctx context.Context, c *nodes) error {
	s, err := c.login(ctx, 0)
	if err != nil {
		return err
	}
	defer s.Close()
	faxes, err := s.Inbox(ctx, 10)
	if err == nil && len(faxes) == 0 {
		err = errors.New("the records are missing")
	}
	return err
}

// residentMiB returns a memory field of /proc/PID/status in MiB (proc(5)). VmRSS includes
// mapped files; RssAnon does not.
func residentMiB(pid int, field string) (float64, error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, err
	}
	found := regexp.MustCompile(field + `:\s+(\d+) kB`).FindSubmatch(status)
	if found == nil {
		return 0, errors.New("no " + field)
	}
	kib, err := strconv.Atoi(string(found[1]))
	return float64(kib) / 1024, err
}

// fillLedger writes records to the ledger of a stopped node with ordinary client commands.
// Most are batched; the last are proposed one by one, as clients would.
func fillLedger(ctx context.Context, dir, ip string, records int, record func(int) []ledger.Command) (err error) {
	c, err := cluster.Open(ctx, cluster.Options{Dir: dir, PeerListen: ip + ":7487", ClientAddr: ip + ":7488"})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	batched := max(0, records-recordsSingly)
	if err := fillSpan(ctx, c, record, batchWriters, 0, batched, false); err != nil {
		return err
	}
	return fillSpan(ctx, c, record, singleWriters, batched, records, true)
}

// fillSpan writes the records from begin to end with count writers.
func fillSpan(ctx context.Context, c *cluster.Cluster, record func(int) []ledger.Command, count, begin, end int, singly bool) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	work := make(chan [2]int)
	var writers sync.WaitGroup
	for writer := range count {
		writers.Go(func() {
			f := filler{cluster: c, record: record, era: fmt.Sprintf("bench-%v-%d", singly, writer), singly: singly}
			for span := range work {
				if err := f.file(ctx, span[0], span[1]); err != nil {
					cancel(fmt.Errorf("records %d to %d: %w", span[0], span[1], err))
					return
				}
			}
		})
	}
	for first := begin; first < end; first += recordSpan {
		select {
		case work <- [2]int{first, min(first+recordSpan, end)}:
			continue
		case <-ctx.Done():
		}
		break
	}
	close(work)
	writers.Wait()
	return context.Cause(ctx)
}

// filler writes records under its own import era, which makes retries idempotent.
type filler struct {
	cluster *cluster.Cluster
	record  func(int) []ledger.Command
	era     string
	filed   uint64 // commands committed so far
	singly  bool
}

// file writes the records from first to end, in order.
func (f *filler) file(ctx context.Context, first, end int) error {
	batch := ledger.Import{Node: "north", Era: f.era, At: fax.At(time.Unix(1_700_000_000, 0))}
	size := 0
	for i := first; i < end; i++ {
		for _, command := range f.record(i) {
			data, err := ledger.Encode(command)
			if err != nil {
				return err
			}
			full := len(batch.Commands) == ledger.MaxImported || f.singly && len(batch.Commands) == 1
			if full || size+len(data)+8 > ledger.MaxImport-ledger.ImportOverhead {
				if err := f.propose(ctx, batch); err != nil {
					return err
				}
				batch.Commands, size = nil, 0
			}
			batch.Commands, size = append(batch.Commands, data), size+len(data)+8
		}
	}
	return f.propose(ctx, batch)
}

// propose commits a batch, retrying while its outcome is unknown.
func (f *filler) propose(ctx context.Context, batch ledger.Import) (err error) {
	batch.First = f.filed + 1
	for range recordTries {
		_, err = f.cluster.Propose(ctx, batch)
		if err == nil {
			f.filed += uint64(len(batch.Commands))
			return nil
		}
		if fax.KindOf(err) != fax.Unavailable && !errors.Is(err, context.DeadlineExceeded) || ctx.Err() != nil {
			return err
		}
	}
	return err
}

func recordID(i int) string { return fmt.Sprintf("record%09d", i) }

// numberOf and nameOf return the sender of record i. Numbers are unique.
func numberOf(i int) string { return strconv.Itoa(10_000_000 + i*7919%89_999_999) }

func nameOf(i int) string {
	places := [...]string{"North", "Harbour", "Old Town", "Łódź", "Station Road", "County", "Südstadt"}
	kinds := [...]string{"Laboratory", "Pharmacy", "Court", "Surgery", "Care Home"}
	return places[i%len(places)] + " " + kinds[i%len(kinds)]
}

// recordOf returns the commands that create record i.
func recordOf(i int) []ledger.Command {
	at := fax.At(time.Unix(1_700_000_000, 0)) + fax.Millis(i)*1000
	document := fax.Document{Hash: fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, i))), Size: documentSize, Pages: 2}
	id := recordID(i)
	if i%jobEvery != 0 {
		return []ledger.Command{ledger.Receive{Fax: fax.ReceivedFax{ID: id, Node: "north", Line: "line1", Called: "0301", Caller: "030" + numberOf(i),
			Name: nameOf(i), Remote: "+49 30 " + numberOf(i), Fax: document, At: at, Details: "V.17 14400, ECM, MMR", Assigned: []string{"admin"}}}}
	}
	return []ledger.Command{
		ledger.Submit{Job: fax.Job{ID: id, Owner: "admin", Number: "0401", Title: "letter.pdf", Source: document, Fax: document,
			State: fax.Queued, Submitted: at, Home: "north", Updated: at}},
		ledger.Assign{Job: id, Attempt: 1, Node: "north", Line: "line1", At: at, Until: at + 30_000},
		ledger.Finish{Job: id, Attempt: 1, Node: "north", State: fax.Done, Confirmed: 2, Remote: "+49 30 401", Details: "V.17 14400, ECM, MMR", At: at + 40_000},
	}
}
