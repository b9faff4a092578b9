package documents

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// checkMounted returns an error if the store's directory looks like a bare mount point: it is empty
// although the ledger references documents. A store that was ever opened has subdirectories. New
// documents would vanish when the disk is mounted over them.
func checkMounted(dir string, l *ledger.Ledger) error {
	if entries, err := os.ReadDir(dir); err != nil || len(entries) > 0 {
		return nil // blob.Open creates a missing directory, and reports other errors
	}
	for _, err := range l.DocumentHashes("") {
		if err != nil {
			return err
		}
		return fmt.Errorf("%s is empty; mount the disk with this node's documents or, if they are lost, "+
			"create the directory %s so that this node fetches them from the other nodes",
			dir, filepath.Join(dir, "tmp"))
	}
	return nil
}
