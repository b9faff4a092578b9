package consensus

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/faxmesh/faxmesh/test/ground"
)

func TestMustRestore(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name                  string
		applied, first, last  uint64
		newest                snapshotInfo
		restore, refused, fed bool
	}{
		{name: "new"},
		{name: "log only", applied: 5, first: 1, last: 9},
		{name: "barriers after the last command", applied: 7, first: 1, last: 9, newest: snapshotInfo{index: 7, applied: 7}},
		{name: "state newer than the snapshot", applied: 9, first: 3, last: 9, newest: snapshotInfo{index: 7, file: true}},
		{name: "state newer than the mark", applied: 9, first: 8, last: 9, newest: snapshotInfo{index: 7, applied: 7}},
		{name: "snapshot ends with a barrier", applied: 6, first: 3, last: 9, newest: snapshotInfo{index: 7, file: true}, restore: true},
		{name: "mark ends with a barrier", applied: 6, first: 8, last: 9, newest: snapshotInfo{index: 7, applied: 6}},
		{name: "state lost", first: 3, last: 9, newest: snapshotInfo{index: 7, file: true}, restore: true},
		{name: "state lost, only a mark", first: 3, last: 9, newest: snapshotInfo{index: 7, applied: 6}, refused: true},
		{name: "state older than the mark", applied: 5, first: 3, last: 9, newest: snapshotInfo{index: 7, applied: 6}, refused: true},
		{name: "only a snapshot", applied: 7, newest: snapshotInfo{index: 7, file: true}},
		{name: "only a mark", applied: 7, newest: snapshotInfo{index: 7, applied: 7}},
		{name: "gap after a mark", applied: 7, first: 9, last: 9, newest: snapshotInfo{index: 7, applied: 7}, refused: true},
		{name: "log lost", applied: 7, refused: true},
		{name: "another log", applied: 7, first: 1, last: 6, refused: true},
		{name: "fed beyond its log", applied: 7, first: 1, last: 6, fed: true},
		{name: "fed without a log", applied: 7, fed: true},
		{name: "fed, then a snapshot ahead", applied: 6, newest: snapshotInfo{index: 7, file: true}, fed: true, restore: true},
		{name: "mark lost", applied: 7, first: 3, last: 9, refused: true},
		{name: "gap", applied: 1, first: 3, last: 9, refused: true},
	} {
		restore, err := mustRestore(c.applied, c.first, c.last, c.newest, c.fed)
		if restore != c.restore || (err != nil) != c.refused {
			t.Errorf("%s: restore %v, %v", c.name, restore, err)
		}
	}
}

// longEntry is the entry size of large logs in bytes.
const longEntry = 32 << 10

// storeLong appends entries from first to last.
func storeLong(t *testing.T, s logStore, first, last uint64) {
	t.Helper()
	for first <= last {
		var batch []*raft.Log
		for ; first <= last && len(batch) < 64; first++ {
			batch = append(batch, &raft.Log{Index: first, Term: 1, Data: longData(first)})
		}
		if err := s.StoreLogs(batch); err != nil {
			t.Fatal(err)
		}
	}
}

func longData(index uint64) []byte {
	return bytes.Repeat([]byte{byte(index), byte(index >> 8)}, longEntry/2)
}

func reopen(t *testing.T, s logStore, path string) logStore {
	t.Helper()
	if s != nil {
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
	s, err := openStore(path)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// A reopened log is complete, and reuses its free pages.
func TestFreePagesAreUsedAgain(t *testing.T) {
	ground.Bulk(t)
	t.Parallel()
	path := filepath.Join(t.TempDir(), "raft.db")
	s := reopen(t, nil, path)
	storeLong(t, s, 1, 512)
	if err := s.DeleteRange(1, 400); err != nil {
		t.Fatal(err)
	}
	var size int64
	for round := range uint64(3) {
		s = reopen(t, s, path)
		storeLong(t, s, 513+round*100, 612+round*100)
		if err := s.DeleteRange(401+round*100, 500+round*100); err != nil {
			t.Fatal(err)
		}
		if f, err := os.Stat(path); err != nil {
			t.Fatal(err)
		} else if size != 0 && f.Size() > size {
			t.Errorf("round %d: the file has grown from %d to %d bytes", round, size, f.Size())
		} else {
			size = f.Size()
		}
	}
	s = reopen(t, s, path)
	defer s.Close()
	first, err := s.FirstIndex()
	if err != nil || first != 701 {
		t.Errorf("it begins at %d, want 701: %v", first, err)
	}
	last, err := s.LastIndex()
	if err != nil || last != 812 {
		t.Errorf("it ends at %d, want 812: %v", last, err)
	}
	for index := first; index <= last; index++ {
		var l raft.Log
		if err := s.GetLog(index, &l); err != nil || !bytes.Equal(l.Data, longData(index)) {
			t.Errorf("entry %d has %d bytes and is another one: %v", index, len(l.Data), err)
		}
	}
}

// checkLong verifies a log written by storeLong and returns its first and last index.
func checkLong(t *testing.T, s logStore) (first, last uint64) {
	t.Helper()
	first, err := s.FirstIndex()
	last, lastErr := s.LastIndex()
	if err := errors.Join(err, lastErr); err != nil {
		t.Fatal(err)
	}
	for index := max(first, 1); index <= last; index++ {
		var l raft.Log
		if err := s.GetLog(index, &l); err != nil || l.Index != index || !bytes.Equal(l.Data, longData(index)) {
			t.Fatalf("entry %d has %d bytes and is another one: %v", index, len(l.Data), err)
		}
	}
	return first, last
}

// A log file is compacted at startup only if it is mostly free pages.
func TestLogIsCompactedAtStart(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "raft.db")
	size := func() int64 {
		f, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		return f.Size()
	}
	s := reopen(t, nil, path)
	storeLong(t, s, 1, 1024)
	if err := errors.Join(s.SetUint64([]byte("CurrentTerm"), 7), s.Set([]byte("LastVoteCand"), []byte("north"))); err != nil {
		t.Fatal(err)
	}
	s = reopen(t, s, path)
	long := size()
	if err := s.DeleteRange(1, 300); err != nil {
		t.Fatal(err)
	}
	s = reopen(t, s, path)
	if got := size(); got != long {
		t.Errorf("a log that is mostly in use has changed from %d to %d bytes", long, got)
	}
	if err := s.DeleteRange(301, 924); err != nil {
		t.Fatal(err)
	}
	s = reopen(t, s, path)
	if got := size(); got > long/4 {
		t.Errorf("a log of which a tenth is in use has %d bytes, before %d", got, long)
	}
	if first, last := checkLong(t, s); first != 925 || last != 1024 {
		t.Errorf("it goes from %d to %d", first, last)
	}
	term, err := s.GetUint64([]byte("CurrentTerm"))
	vote, voteErr := s.Get([]byte("LastVoteCand"))
	if err := errors.Join(err, voteErr); err != nil || term != 7 || string(vote) != "north" {
		t.Errorf("term %d, vote for %q, %v", term, vote, err)
	}
	storeLong(t, s, 1025, 1100)
	s = reopen(t, s, path)
	if first, last := checkLong(t, s); first != 925 || last != 1100 {
		t.Errorf("it goes from %d to %d", first, last)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
}

// A log that cannot be compacted, as on a full disk, is opened unchanged.
func TestLogCompactionFails(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	path := filepath.Join(dir, "raft.db")
	s := reopen(t, nil, path)
	storeLong(t, s, 1, 1024)
	if err := errors.Join(s.DeleteRange(1, 900), s.Close()); err != nil {
		t.Fatal(err)
	}
	inTheWay := filepath.Join(dir, "missing", "raft.db.new")
	if err := compactFile(path, inTheWay); err == nil {
		t.Error("it is written to where nothing can be written")
	}
	s = reopen(t, nil, path)
	defer s.Close()
	if first, last := checkLong(t, s); first != 901 || last != 1024 {
		t.Errorf("it goes from %d to %d", first, last)
	}
}

// tidyEnv passes the log's path to the child process of TestKilledWhileCompacting.
const tidyEnv = "FAXMESH_TEST_TIDY"

// TestTidyChild is that child. It repeatedly fills, truncates and reopens a log, and prints
// its durable progress.
func TestTidyChild(t *testing.T) {
	t.Parallel()
	path := os.Getenv(tidyEnv)
	if path == "" {
		return // not running as the child
	}
	for s := reopen(t, nil, path); ; s = reopen(t, s, path) {
		fmt.Println("opened", 0)
		first, last := checkLong(t, s)
		storeLong(t, s, last+1, last+600)
		fmt.Println("stored", last+600)
		if err := s.DeleteRange(max(first, 1), last+550); err != nil {
			t.Fatal(err)
		}
	}
}

// Killing the process at any point of compaction leaves an intact log. It is killed 5
// times, or 15 with FAXMESH_TEST_FULL=1.
func TestKilledWhileCompacting(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	rounds := ground.Size(5, 15)
	path := filepath.Join(t.TempDir(), "raft.db")
	stored, began, interrupted := uint64(0), 0, 0
	for round := range rounds {
		cmd := exec.Command(os.Args[0], "-test.run=^TestTidyChild$")
		cmd.Env = append(os.Environ(), tidyEnv+"="+path)
		out, err := cmd.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		// Kill it shortly after a truncation, around the time it reopens the log.
		doomed := false
		for lines := bufio.NewScanner(out); lines.Scan(); {
			op, number, _ := bytes.Cut(lines.Bytes(), []byte(" "))
			if n, err := strconv.ParseUint(string(number), 10, 64); err == nil && string(op) == "stored" {
				stored = max(stored, n)
				if !doomed {
					doomed = true
					began++
					time.AfterFunc(rand.N(120*time.Millisecond), func() { _ = cmd.Process.Kill() })
				}
			}
		}
		_ = cmd.Wait() // killed
		if _, err := os.Stat(path + ".new"); !errors.Is(err, fs.ErrNotExist) {
			interrupted++
		}
		s := reopen(t, nil, path)
		if _, last := checkLong(t, s); last < stored {
			t.Fatalf("round %d: the log ends at %d, and %d was on disk", round, last, stored)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		if _, err := os.Stat(path + ".new"); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("round %d: what was left is not removed: %v", round, err)
		}
	}
	if began == 0 {
		t.Error("the process has never come to it")
	}
	t.Logf("killed %d times, %d of them in the middle", began, interrupted)
}
