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

// checkLong says where a log of storeLong begins and ends, and that nothing in
// between is missing or damaged.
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

// A log that is mostly free pages becomes short when it is opened; one that is
// not stays as it is.
func TestLogIsTidiedAtStart(t *testing.T) {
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

// A log that cannot be copied, as on a full disk, is opened as it is.
func TestLogThatCannotBeTidied(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	path := filepath.Join(dir, "raft.db")
	s := reopen(t, nil, path)
	storeLong(t, s, 1, 1024)
	if err := errors.Join(s.DeleteRange(1, 900), s.Close()); err != nil {
		t.Fatal(err)
	}
	inTheWay := filepath.Join(dir, "missing", "raft.db.new")
	if err := tidy(path, inTheWay); err == nil {
		t.Error("it is written to where nothing can be written")
	}
	s = reopen(t, nil, path)
	defer s.Close()
	if first, last := checkLong(t, s); first != 901 || last != 1024 {
		t.Errorf("it goes from %d to %d", first, last)
	}
}

// The environment of the process that TestKilledWhileTidying kills.
const tidyEnv = "FAXMESH_TEST_TIDY"

// TestTidyChild is that process: it fills a log, shortens it and opens it again
// for ever, and prints how far it is durably.
func TestTidyChild(t *testing.T) {
	t.Parallel()
	path := os.Getenv(tidyEnv)
	if path == "" {
		return // it is a test of its own only in that process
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

// A process that is killed while it opens a log, at whatever moment, leaves one
// that is whole. It is killed 5 times, or 15 with FAXMESH_TEST_FULL=1.
func TestKilledWhileTidying(t *testing.T) {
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
		// It is killed some time after it has shortened its log, that is while it
		// opens it or just before or after.
		doomed := false
		for lines := bufio.NewScanner(out); lines.Scan(); {
			what, number, _ := bytes.Cut(lines.Bytes(), []byte(" "))
			if n, err := strconv.ParseUint(string(number), 10, 64); err == nil && string(what) == "stored" {
				stored = max(stored, n)
				if !doomed {
					doomed = true
					began++
					time.AfterFunc(rand.N(120*time.Millisecond), func() { _ = cmd.Process.Kill() })
				}
			}
		}
		_ = cmd.Wait() // it was killed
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
