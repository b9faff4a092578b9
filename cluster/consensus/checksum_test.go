package consensus

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/test/ground"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
)

// writtenLog returns a closed log file and its contents as text.
func writtenLog(t *testing.T) (file []byte, content string) {
	t.Helper()
	dir := t.TempDir()
	writeLog(t, dir, 1, 120, 3)
	path := filepath.Join(dir, "raft", "raft.db")
	file, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return file, contentOf(t, path)
}

func contentOf(t *testing.T, path string) string {
	t.Helper()
	file, err := raftboltdb.New(raftboltdb.Options{Path: path, BoltOptions: &bbolt.Options{ReadOnly: true}})
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	s, text := checksumStore{file}, new(strings.Builder)
	for index := range uint64(122) {
		var e raft.Log
		err := s.GetLog(index, &e)
		fmt.Fprintln(text, index, e.Index, e.Term, e.Type, string(e.Data), err)
	}
	for _, key := range []string{"CurrentTerm", "LastVoteTerm", "LastVoteCand"} {
		value, err := s.Get([]byte(key))
		fmt.Fprintf(text, "%s %x %v\n", key, value, err)
	}
	return text.String()
}

// With any byte flipped or any truncation, the log either reads the same or is reported as
// corrupt, and never panics.
func TestEveryByteIsChecked(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	t.Parallel()
	file, content := writtenLog(t)
	dir, found := t.TempDir(), 0
	try := func(op string, bad []byte) {
		path := filepath.Join(dir, op) // a new file each time, since a panic leaves its file open
		defer os.Remove(path)
		if err := os.WriteFile(path, bad, 0o600); err != nil {
			t.Fatal(err)
		}
		switch err := verifyLog(path); {
		case errors.Is(err, durable.ErrDamaged):
			found++
		case err != nil:
			t.Errorf("%s: %v", op, err)
		case contentOf(t, path) != content:
			t.Errorf("%s: another log is taken for right", op)
		}
	}
	for at := 0; at < len(file); at += 311 {
		bad := bytes.Clone(file)
		bad[at] ^= 0x21
		try(fmt.Sprint("byte ", at), bad)
	}
	if found < 20 {
		t.Errorf("damage was found %d times", found)
	}
	before := found
	for _, size := range []int{100, 4096, 9000, len(file) / 3} {
		try(fmt.Sprint("cut at ", size), file[:size])
	}
	if found != before+4 {
		t.Errorf("of 4 files that are cut off %d are damaged", found-before)
	}
}

// An entry corrupted at run time fails the node when it is read, without a panic or a wrong
// command.
func TestDamagedEntryIsNotRead(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "raft.db")
	store, err := openStore(path)
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	right := raft.Log{Index: 7, Term: 2, Data: []byte("a command"), Extensions: []byte("more")}
	if err := store.StoreLog(&right); err != nil {
		t.Fatal(err)
	}
	var got raft.Log
	if err := store.GetLog(7, &got); err != nil || string(got.Data) != "a command" || string(got.Extensions) != "more" {
		t.Fatalf("%+v, %v", got, err)
	}
	file := store.(checksumStore).file
	for name, change := range map[string]func(*raft.Log){
		"data":       func(l *raft.Log) { l.Data = []byte("b command") },
		"term":       func(l *raft.Log) { l.Term++ },
		"type":       func(l *raft.Log) { l.Type = raft.LogNoop },
		"extensions": func(l *raft.Log) { l.Extensions[0]++ },
		"no sum":     func(l *raft.Log) { l.Extensions = nil },
	} {
		var bad raft.Log
		if err := file.GetLog(7, &bad); err != nil {
			t.Fatal(err)
		}
		kept := bad
		kept.Extensions = bytes.Clone(bad.Extensions)
		change(&bad)
		if err := file.StoreLog(&bad); err != nil {
			t.Fatal(err)
		}
		if err := store.GetLog(7, new(raft.Log)); !errors.Is(err, durable.ErrDamaged) {
			t.Errorf("%s: %v", name, err)
		}
		if err := file.StoreLog(&kept); err != nil {
			t.Fatal(err)
		}
	}
	if err := file.SetUint64(keyTerm, 9); err != nil {
		t.Fatal(err)
	}
	if _, err := store.GetUint64(keyTerm); !errors.Is(err, durable.ErrDamaged) {
		t.Errorf("a term without a checksum: %v", err)
	}

	f := newFence()
	log := fencedLog{store, f}
	if err := log.GetLog(8, &got); !errors.Is(err, raft.ErrLogNotFound) {
		t.Errorf("an entry that is not there: %v", err)
	}
	f.fail(durable.ErrDamaged)
	if err := log.GetLog(8, &got); err != nil || got.Type != raft.LogNoop || got.Index != 8 {
		t.Errorf("raft would panic: %v", err)
	}
}

// A voter that lost its log neither votes nor accepts entries until it has been removed and
// re-added.
func TestLostLogDoesNotCount(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		net := newNetwork()
		sites := cluster(t, net, "north", "south", "west")
		leader := leaderOf(t, sites)
		leader.apply(t, "one")
		agree(t, sites, 1)
		var ill *site
		for _, s := range sites {
			if s != leader {
				ill = s
			}
		}
		ill.stop(t)
		delete(sites, ill.name)
		dir := filepath.Join(ill.dir, "raft")
		aside := filepath.Join(t.TempDir(), "aside")
		for range 2 { // idempotent
			if err := SetLogAside(dir, aside); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := os.Stat(filepath.Join(aside, logFile)); err != nil {
			t.Fatal(err)
		}
		again := start(t, net, ill.name, ill.dir)
		if !again.LostLog() {
			t.Fatal("it does not know that it has lost its log")
		}
		leader.apply(t, "two")
		if last, err := again.disk.LastIndex(); err != nil || last != 0 {
			t.Errorf("it takes entries: %d, %v", last, err)
		}
		// Without the third node there is no quorum, because the damaged node cannot vote.
		var third *site
		for _, s := range sites {
			if s != leader {
				third = s
			}
		}
		third.stop(t)
		delete(sites, third.name)
		eventually(t, "the leader is alone", func() bool { return !leader.IsLeader() })
		third = start(t, net, third.name, third.dir)
		sites[third.name] = third
		next := leaderOf(t, sites)
		term, err := next.TakeOut(t.Context(), again.name)
		if err != nil {
			t.Fatal(err)
		}
		again.Rejoin(term)
		if again.LostLog() {
			t.Error("it is lost still")
		}
		if err := next.AddVoter(t.Context(), again.name); err != nil {
			t.Fatal(err)
		}
		sites[again.name] = again
		agree(t, sites, 2)
		stopAll(t, sites)
	})
}
