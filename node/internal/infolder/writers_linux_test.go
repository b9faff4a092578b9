package infolder

import (
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

// A node cannot take a lease on the files of other users, and relies on these events.
func TestWritesAreTracked(t *testing.T) {
	ground.Peer(t)
	f := newFixture(t)
	var w writers
	if w.update(f.folder.Dir); w.events == nil {
		t.Fatal("needs a free inotify instance; raise fs.inotify.max_user_instances")
	}
	file := f.openForWriting("open", "A")
	f.write("closed", "B")
	if w.update(f.folder.Dir); !w.written["open"] || w.written["closed"] {
		t.Errorf("written: %v", w.written)
	}
	file.Close()
	if w.update(f.folder.Dir); len(w.written) > 0 {
		t.Errorf("written after closing: %v", w.written)
	}
}
