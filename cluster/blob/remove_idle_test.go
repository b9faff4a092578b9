package blob

import (
	"log/slog"
	"testing"
	"time"
)

func TestRemoveIdle(t *testing.T) {
	s, err := Open(Config{Dir: t.TempDir(), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	before := time.Now()
	doc, _, _ := s.PutBytes([]byte("page"))
	for range 2 { // also once the mark has been collected
		if _, err := s.RemoveIdle(doc.Hash, before); err != nil || !s.Has(doc.Hash) {
			t.Fatalf("a document in use was removed: %v", err)
		}
		s.Touched()
	}
	if _, err := s.RemoveIdle(doc.Hash, time.Now().Add(time.Second)); err != nil || s.Has(doc.Hash) {
		t.Errorf("an idle document was kept: %v", err)
	}
}
