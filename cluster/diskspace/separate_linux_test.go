package diskspace

import (
	"path/filepath"
	"testing"
)

func TestSeparate(t *testing.T) {
	dir := t.TempDir()
	for other, want := range map[string]bool{t.TempDir(): false, filepath.Join(dir, "unmounted"): false, "/proc": true} {
		if got := Separate(dir, other); got != want {
			t.Errorf("Separate(%s, %s) = %v", dir, other, got)
		}
	}
}
