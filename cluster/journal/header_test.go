package journal

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/faxmesh/faxmesh/cluster/durable"
)

func TestLostHeaderIsDamage(t *testing.T) {
	for _, content := range []string{"", header[:3], string(make([]byte, 512)) + "rest"} {
		path := filepath.Join(t.TempDir(), "journal")
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		j, err := Open(path, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		defer j.Close()
		if kept, err := os.ReadFile(path + durable.DamagedSuffix); err != nil || string(kept) != content {
			t.Errorf("the copy of %q is %q: %v", content, kept, err)
		}
		if err := j.Append([]byte("call")); err != nil {
			t.Fatal(err)
		}
		if records, err := j.Records(); err != nil || len(records) != 1 {
			t.Errorf("the records are %q: %v", records, err)
		}
	}
}
