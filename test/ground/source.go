package ground

import (
	"io/fs"
	"path/filepath"
	"sync"
	"testing"
)

var sourceRead sync.Once

// DependOnSource makes the cached result of a test depend on the source of the programs. A test
// that compiles them in a subprocess must call it, because the go command tracks only imports and
// the files that the test itself opens. For a directory it records every entry's size and time.
func DependOnSource(t testing.TB) {
	t.Helper()
	sourceRead.Do(func() {
		root := moduleRoot(t)
		for _, dir := range []string{"clientlib", "cluster", "cmd", "docs", "modem", "node", "packaging", "go.mod"} {
			if err := filepath.WalkDir(filepath.Join(root, dir), func(_ string, _ fs.DirEntry, err error) error { return err }); err != nil {
				t.Fatal(err)
			}
		}
	})
}
