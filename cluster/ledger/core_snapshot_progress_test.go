package ledger

import (
	"bytes"
	"io"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/cluster/internal/progress"
)

// A slow transfer logs how much of the snapshot has arrived.
func TestRestoreLogsProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		l, err := Open(filepath.Join(t.TempDir(), "ledger.db"), slog.New(slog.NewTextHandler(&log, nil)))
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		s, err := l.Snapshot()
		if err != nil {
			t.Fatal(err)
		}
		defer s.Release()
		var stream bytes.Buffer
		if _, err := s.WriteTo(&stream); err != nil {
			t.Fatal(err)
		}
		if whole, short := SnapshotSize(stream.Bytes()), SnapshotSize(stream.Bytes()[:20]); whole != s.Size() || short != 0 {
			t.Errorf("SnapshotSize is %d, and %d for a short head; want %d and 0", whole, short, s.Size())
		}
		r, w := io.Pipe()
		go func() {
			w.Write(stream.Next(stream.Len() / 2))
			time.Sleep(progress.Interval + time.Second)
			w.Write(stream.Bytes())
		}()
		if err := l.Restore(r); err != nil || !strings.Contains(log.String(), "MiB (50%); 5s elapsed") {
			t.Errorf("Restore returned %v and logged %q", err, log.String())
		}
	})
}
