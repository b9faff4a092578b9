package blob

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fault"
	"github.com/faxmesh/faxmesh/test/ground"
)

func always() bool { return true }

func openJournaled(t *testing.T, dir string, seal bool, d disk) *Store {
	t.Helper()
	s, err := Open(Config{Dir: dir, Key: testKey, Seal: seal, Journal: always, Logger: quiet, disk: d})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	return s
}

func mustPut(t *testing.T, s *Store, content string) string {
	t.Helper()
	doc, err := s.Put(strings.NewReader(content))
	if err != nil {
		t.Error(err)
	}
	return doc.Hash
}

// filesWith returns the files below dir that contain text.
func filesWith(t *testing.T, dir, text string) (paths []string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if data, _ := os.ReadFile(path); err == nil && !d.IsDir() && bytes.Contains(data, []byte(text)) {
			paths = append(paths, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return paths
}

// life stores documents, lets a checkpoint pass, stores more and removes one, ignoring failures.
// It returns the documents that must exist afterwards, and the content of a removed one.
func life(s *Store) (acknowledged map[string]string, removed string) {
	acknowledged = map[string]string{}
	put := func(content string) string {
		doc, err := s.Put(strings.NewReader(content))
		if err == nil {
			acknowledged[doc.Hash] = content
		}
		synctest.Wait() // for a checkpoint that a failure has started
		return doc.Hash
	}
	put("first")
	put(string(pattern(segmentSize + 5)))
	time.Sleep(2*journalAge + time.Second) // a checkpoint, and its retry
	put("first")
	doomed := put("to be removed")
	put("third")
	delete(acknowledged, doomed)
	s.Touched()
	if done, _ := s.Remove(doomed); done {
		removed = "to be removed"
	}
	synctest.Wait()
	put("last")
	return acknowledged, removed
}

// Every step of the journal may fail, once or (as in a crash) for good, and so may every step of
// the replay. After a power failure each acknowledged document is intact, no other is torn, and a
// removed one has not come back.
func TestJournalSurvivesEveryStep(t *testing.T) {
	ground.Long(t)
	for _, way := range []struct {
		how         error
		crash, seal bool
	}{{io.ErrShortWrite, true, false}, {syscall.EIO, false, true}, {fault.ErrDiskFull, false, false}} {
		for at, more := 1, true; more; at++ {
			synctest.Test(t, func(t *testing.T) {
				d := newFaulty(uint64(at))
				cfg := Config{Dir: t.TempDir(), Key: testKey, Seal: way.seal, Journal: always, Logger: quiet, disk: d}
				s, err := Open(cfg)
				if err != nil {
					t.Fatal(err)
				}
				d.at, d.how, d.short, d.forGood = d.steps+at, way.how, true, way.crash
				acknowledged, removed := life(s)
				if more = d.steps >= d.at; !more && removed == "" {
					t.Error("without a failure, nothing was removed")
				}
				what := fmt.Sprintf("%v, step %d (%s)", way.how, at, d.last)
				if (!more || fault.DiskFull(way.how)) && len(acknowledged) != 4 {
					t.Errorf("%s: %d of 4 documents were stored", what, len(acknowledged))
				}
				d.crash(s)
				if at%2 == 0 { // otherwise only the process has died so far
					d.cut()
				}
				d.at = d.steps + 1 + d.random.IntN(30)
				if s, err = Open(cfg); err == nil {
					d.crash(s)
				}
				d.cut()
				checkSurvivors(t, what, open(t, cfg.Dir, way.seal), acknowledged)
				if removed != "" && len(filesWith(t, cfg.Dir, removed)) > 0 {
					t.Errorf("%s: a removed document is back", what)
				}
			})
		}
	}
}

// crash ends s without another write.
func (d *faulty) crash(s *Store) {
	d.at, d.forGood = d.steps+1, true
	s.Close()
}

func checkSurvivors(t *testing.T, what string, s *Store, acknowledged map[string]string) {
	t.Helper()
	for hash, content := range acknowledged {
		if got, err := read(s, hash); err != nil || got != content {
			t.Errorf("%s: an acknowledged document: %d bytes, %v", what, len(got), err)
		}
	}
	for doc, err := range s.List() {
		if err == nil {
			_, err = read(s, doc.Hash)
		}
		if err != nil {
			t.Errorf("%s: %v", what, err)
		}
	}
	if left := filesWith(t, s.subdir(journalDir), ""); len(left) > 0 {
		t.Errorf("%s: the replay has left %v", what, left)
	}
}

// gatedDisk counts the syncs of files, each of which waits until gate is closed.
type gatedDisk struct {
	noSyncDisk
	gate         chan struct{}
	files, whole atomic.Int32
}

type gatedFile struct {
	tempFile
	disk *gatedDisk
}

func (f gatedFile) Sync() error {
	f.disk.files.Add(1)
	<-f.disk.gate
	return nil
}

func (d *gatedDisk) Create(dir string) (tempFile, error) {
	f, err := d.noSyncDisk.Create(dir)
	return gatedFile{f, d}, err
}

func (d *gatedDisk) SyncFileSystem(tempFile) error {
	d.whole.Add(1)
	return nil
}

func TestDocumentsShareASync(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := &gatedDisk{gate: make(chan struct{})}
		s := openJournaled(t, t.TempDir(), true, d)
		var puts sync.WaitGroup
		for i := range manyDocuments {
			puts.Go(func() { mustPut(t, s, fmt.Sprint("diagnosis ", i)) })
		}
		synctest.Wait()
		for doc := range s.List() {
			t.Errorf("%s has its name before a sync", doc.Hash)
		}
		close(d.gate)
		puts.Wait()
		if n := d.files.Load(); n > 2 {
			t.Errorf("%d syncs, want at most 2", n)
		}
		if found := filesWith(t, s.cfg.Dir, "diagnosis"); len(found) > 0 {
			t.Errorf("not encrypted: %v", found)
		}
		time.Sleep(journalAge + time.Second)
		if left := filesWith(t, s.subdir(journalDir), ""); len(left) > 0 || d.whole.Load() != 1 {
			t.Errorf("after %d syncs of the file system the journal has %v", d.whole.Load(), left)
		}
	})
}

// syncfsDisk lets a test replace the sync of the whole file system.
type syncfsDisk struct {
	noSyncDisk
	syncfs func() error
}

func (d syncfsDisk) SyncFileSystem(tempFile) error { return d.syncfs() }

func TestFailedSyncOfTheFileSystemRewritesTheDocuments(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s *Store
		var failed atomic.Bool
		s = openJournaled(t, t.TempDir(), false, syncfsDisk{syncfs: func() error {
			if failed.Swap(true) {
				return nil
			}
			// The kernel drops the data of a failed write, and reports that only once.
			if err := os.Truncate(s.path(describe([]byte("letter 0")).Hash, false), 0); err != nil {
				t.Error(err)
			}
			return syscall.EIO
		}})
		acknowledged := map[string]string{}
		for i := range manyDocuments {
			content := fmt.Sprint("letter ", i)
			acknowledged[mustPut(t, s, content)] = content
		}
		time.Sleep(2*journalAge + time.Second) // a checkpoint, and its retry
		if !failed.Load() {
			t.Error("the file system was not synced")
		}
		checkSurvivors(t, "after the retry", s, acknowledged)
	})
}

func TestRemoveAndCloseEmptyTheJournal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openJournaled(t, t.TempDir(), false, noSyncDisk{})
		hash := mustPut(t, s, "secret")
		if found := filesWith(t, s.cfg.Dir, "secret"); len(found) != 2 {
			t.Fatalf("want a document and a journal file, got %v", found)
		}
		s.Touched()
		if done, err := s.Remove(hash); !done || len(filesWith(t, s.cfg.Dir, "secret")) > 0 {
			t.Errorf("Remove: %v, %v; still in %v", done, err, filesWith(t, s.cfg.Dir, "secret"))
		}
		mustPut(t, s, "kept before")
		s.Close()
		mustPut(t, s, "kept after")
		if found := filesWith(t, s.cfg.Dir, "kept"); len(found) != 2 {
			t.Errorf("want two documents and no journal file, got %v", found)
		}
	})
}

func TestParseRecordsStopsAtDamage(t *testing.T) {
	s := open(t, t.TempDir(), true)
	r, err := s.newRecord(nil, helloHash, []byte("hello"))
	if err != nil {
		t.Fatal(err)
	}
	for i := range r {
		data := bytes.Repeat(r, 2)
		if got := parseRecords(data[:len(r)+i]); len(got) != 1 || got[0].hash() != helloHash || !got[0].sealed() {
			t.Errorf("cut after byte %d of the second: %d records", i, len(got))
		}
		data[len(r)+i] ^= 0x80
		if got := parseRecords(data); len(got) != 1 {
			t.Errorf("byte %d of the second is damaged: %d records", i, len(got))
		}
	}
	if got := parseRecords(make([]byte, 4096)); len(got) > 0 {
		t.Errorf("%d records in an unwritten block", len(got))
	}
}
