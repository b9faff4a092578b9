//go:build linux

package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/journal"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/lines"
	"github.com/faxmesh/faxmesh/test/ground"
)

// Parameters of the writer process.
const (
	writerDir  = "CHAOS_WRITER" // environment variable that makes the test binary the writer
	powerCuts  = 8
	writes     = 6 // acknowledged before each power failure
	writerTime = 20 * time.Second
)

var noLog = slog.New(slog.DiscardHandler)

func TestMain(m *testing.M) {
	if launched() {
		fmt.Fprintln(os.Stderr, "become the writer:", becomeNode(os.Args[1:]))
		os.Exit(exitNotRun)
	}
	if dir := os.Getenv(writerDir); dir != "" {
		fmt.Fprintln(os.Stderr, "write:", write(dir))
		os.Exit(exitNotRun)
	}
	os.Exit(m.Run())
}

// Paths and contents of the writer's files.
func journalIn(dir string) string     { return filepath.Join(dir, "sub", "journal") }
func fileIn(dir string, n int) string { return filepath.Join(dir, "sub", fmt.Sprintf("file%d", n)) }
func contentOf(n int) []byte          { return bytes.Repeat([]byte{byte('a' + n%26)}, 3*pageSize) }
func accountOf(n int) string          { return fmt.Sprintf("account-%04d", n) }
func openJournal(dir string) (*journal.Journal, error) {
	return journal.Open(journalIn(dir), noLog)
}

// leadAlone starts a Raft cluster of one node. It has a ledger of its own, because replaying the
// log would hide a loss in the writer's ledger.
func leadAlone(dir string) (*consensus.Node, error) {
	l, err := ledger.OpenBuffered(filepath.Join(dir, ledgerFile), noLog)
	if err != nil {
		return nil, err
	}
	n, err := consensus.Open(consensus.Config{
		Name:    "north",
		Dir:     dir,
		Machine: consensus.OverLedger(l),
		Stream:  consensus.Nobody(),
		Logger:  noLog,
	})
	if err != nil {
		return nil, err
	}
	if err := n.Bootstrap(); err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
		return nil, err
	}
	for !n.IsLeader() {
		<-n.Leadership()
	}
	return n, nil
}

// endlessCall is a modem that rings at once and never hangs up.
type endlessCall struct {
	modem.Modem
	answered chan modem.Incoming
}

func (endlessCall) WaitRing(context.Context) (modem.Ring, error) { return modem.Ring{}, nil }

func (c endlessCall) Receive(_ context.Context, in modem.Incoming) modem.Report {
	c.answered <- in
	select {}
}

// answerCall begins to receive a fax that stays in the spool.
func answerCall(dir, id string) (modem.Incoming, error) {
	call := endlessCall{answered: make(chan modem.Incoming)}
	_, err := lines.Open(lines.Config{
		Dir:     dir,
		Lines:   []lines.Line{{Name: "LINE1", Modem: call}},
		NewID:   func() string { return id },
		Publish: func(fax.LineState) {},
		Deliver: func(context.Context, fax.ReceivedFax, modem.Pages) error { return errors.New("no cluster") },
		Log:     noLog,
	})
	if err != nil {
		return modem.Incoming{}, err
	}
	return <-call.answered, nil
}

// write stores a Raft entry, a received page, a ledger entry, a file and a journal record for each
// number until killed, and prints the number once all are durable. It fails if the ledger has lost an entry.
func write(dir string) error {
	if err := durable.MkdirAll(filepath.Join(dir, "sub"), 0o700); err != nil {
		return err
	}
	j, err := openJournal(dir)
	if err != nil {
		return err
	}
	records, err := j.Records()
	if err != nil {
		return err
	}
	l, err := ledger.OpenBuffered(filepath.Join(dir, "sub", ledgerFile), noLog)
	if err != nil {
		return err
	}
	if applied, _ := l.Applied(); applied < uint64(len(records)) {
		return fmt.Errorf("ledger entry %d was acknowledged; after the power cut there are %d", len(records), applied)
	}
	leader, err := leadAlone(dir)
	if err != nil {
		return err
	}
	call, err := answerCall(dir, fmt.Sprint("fax", len(records)))
	if err != nil {
		return err
	}
	for n := len(records); ; n++ {
		entry, err := ledger.Encode(ledger.DropAccount{Name: accountOf(n)}) // a rejected command advances the index too
		if err != nil {
			return err
		}
		if _, err := leader.Apply(context.Background(), entry); err != nil {
			return err
		}
		page := modem.ReceivedPage{Index: n - len(records), Image: t4.NewBitmap(1728, n+1), Resolution: t4.Fine}
		if err := call.Store(context.Background(), page); err != nil {
			return err
		}
		if _, err := l.ApplyBatch([]ledger.Entry{{Index: uint64(n) + 1, Data: entry}}); err != nil {
			return err
		}
		if err := durable.WriteFile(fileIn(dir, n), contentOf(n), 0o600); err != nil {
			return err
		}
		if err := j.Append([]byte(strconv.Itoa(n))); err != nil {
			return err
		}
		fmt.Println(n)
	}
}

// loggedCommands returns the concatenated entries of the Raft log in dir.
func loggedCommands(t *testing.T, dir string) (all []byte) {
	log, err := raftboltdb.NewBoltStore(filepath.Join(dir, "raft.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	var entry raft.Log
	for index := uint64(1); log.GetLog(index, &entry) == nil; index++ {
		all = append(all, entry.Data...)
	}
	return all
}

// deliveredHeights delivers the faxes in the spool of dir, and returns the heights of their pages.
func deliveredHeights(t *testing.T, dir string) map[int]bool {
	heights := map[int]bool{}
	deliver := func(_ context.Context, _ fax.ReceivedFax, pages modem.Pages) error {
		for i := range pages.Len() {
			p, err := pages.Page(i)
			if err != nil {
				return err
			}
			heights[p.Image.Height] = true
		}
		return nil
	}
	synctest.Test(t, func(t *testing.T) {
		l, err := lines.Open(lines.Config{Dir: dir, Deliver: deliver, Log: noLog})
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		synctest.Wait()
	})
	return heights
}

// TestAcknowledgedIsOnDisk checks that acknowledged Raft entries, received pages, ledger entries,
// files and journal records survive repeated power failures.
func TestAcknowledgedIsOnDisk(t *testing.T) {
	ground.Long(t)
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(t.TempDir(), "data")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	d, err := newDisk(dir)
	if err != nil {
		t.Fatal(err)
	}
	rng := rand.New(rand.NewPCG(1, 1))
	lost, last := 0, 0
	for range powerCuts {
		last = writeUntilKilled(t, program, dir, d)
		files, err := d.loseUnflushed(rng)
		if err != nil {
			t.Fatal(err)
		}
		lost += files
		j, err := openJournal(dir)
		if err != nil {
			t.Fatal(err)
		}
		records, err := j.Records()
		if err != nil || j.Close() != nil {
			t.Fatal(err)
		}
		if len(records) <= last {
			t.Errorf("record %d was acknowledged; after the power cut there are %d", last, len(records))
		}
		for n := range last + 1 {
			if n < len(records) && string(records[n]) != strconv.Itoa(n) {
				t.Errorf("record %d says %q", n, records[n])
			}
			if content, err := os.ReadFile(fileIn(dir, n)); err != nil || !bytes.Equal(content, contentOf(n)) {
				t.Errorf("file %d was acknowledged; after the power cut it has %d bytes, %v", n, len(content), err)
			}
		}
		if t.Failed() {
			return
		}
	}
	logged, heights := loggedCommands(t, dir), deliveredHeights(t, dir)
	for n := range last + 1 {
		if !bytes.Contains(logged, []byte(accountOf(n))) {
			t.Errorf("command %d was acknowledged; after the power cuts the Raft log lacks it", n)
		}
		if !heights[n+1] {
			t.Errorf("page %d was confirmed; after the power cuts it is not delivered", n)
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.flushes < powerCuts*writes {
		t.Errorf("only %d flushes were seen", d.flushes)
	}
	t.Logf("%d flushes, %d files that were not as they were", d.flushes, lost)
}

// writeUntilKilled runs the writer for a few writes, kills it and returns the last
// acknowledged number.
func writeUntilKilled(t *testing.T, program, dir string, d *disk) (last int) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), writerTime)
	defer cancel()
	cmd, handOver, err := launchOn(d, program)
	if err != nil {
		t.Fatal(err)
	}
	cmd.Env = append(os.Environ(), writerDir+"="+dir)
	var errs strings.Builder
	cmd.Stderr = &errs
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	dark := func() {
		_ = cmd.Process.Kill() // it may have exited
		_ = cmd.Wait()         // always reports the kill
	}
	defer context.AfterFunc(ctx, func() { _ = cmd.Process.Kill() })()
	if err := handOver(); err != nil {
		dark()
		t.Fatalf("%v\n%s", err, errs.String())
	}
	printed := bufio.NewScanner(out)
	output := 0
	for output < writes && printed.Scan() {
		if last, err = strconv.Atoi(printed.Text()); err != nil {
			break
		}
		output++
	}
	dark()
	if output < writes {
		t.Fatalf("the writer printed %d numbers: %v, %v\n%s", output, err, ctx.Err(), errs.String())
	}
	return last
}
