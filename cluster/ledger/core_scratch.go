package ledger

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/faxmesh/faxmesh/cluster/ledger/internal/storage"
	"github.com/faxmesh/faxmesh/cluster/search"
)

// Scratch is a disposable layer over the committed state, for dry runs. Only its own queries see
// the commands that it executes. It is not safe for concurrent use.
type Scratch struct {
	View  *Ledger // for queries only
	path  string
	index uint64
}

// NewScratch returns an empty layer, which the caller must discard. Its queries fail once l has
// been closed, restored or shrunk.
func (l *Ledger) NewScratch() (*Scratch, error) {
	f, err := os.CreateTemp(filepath.Dir(l.path), "dry-run-*")
	if err != nil {
		return nil, fmt.Errorf("cannot start a dry run: %w", err)
	}
	s := &Scratch{View: &Ledger{path: l.path, log: l.log, db: l.db.Fork()}, path: f.Name()}
	s.View.searchIndex = search.NewIndex(s.View.readSearchEntries)
	s.index, _ = l.Applied()
	if err := errors.Join(f.Close(), s.View.OpenTail(s.path, "", "")); err != nil {
		s.Discard()
		return nil, err
	}
	_ = os.Remove(s.path) // leaves nothing after a crash, where an open file can be removed
	return s, nil
}

// Execute applies c as the next log entry would.
func (s *Scratch) Execute(c Command) (r Result, err error) {
	s.index++
	err = s.View.db.UpdateOverlay(func(tx storage.Tx) error {
		d := newDelta(state{Tx: tx}, s.index)
		if r, err = execute(d, c); err != nil || r.Err != nil {
			return err
		}
		return d.commit()
	})
	s.View.resetChanges()
	return r, err
}

// Discard frees the layer.
func (s *Scratch) Discard() {
	_ = s.View.CloseTail() // the file is usually gone already
	_ = os.Remove(s.path)
}
