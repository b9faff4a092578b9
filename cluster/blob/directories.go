package blob

import (
	"encoding/hex"
	"os"
	"path/filepath"
)

// leafDir records how much of a directory aa/bb this process has made durable.
type leafDir struct {
	linked   bool  // the directory's own entry has been synced
	synced   bool  // its entries have been synced at least once
	unsynced int32 // renames into it that no successful sync has followed yet
}

// makeDir durably creates the directory that stores the document with the given hash. Access to the
// result's fields requires s.mu.
func (s *Store) makeDir(hash string) (*leafDir, error) {
	var place [2]byte
	if _, err := hex.Decode(place[:], []byte(hash[:4])); err != nil {
		return nil, ErrBadHash
	}
	dir := &s.leaves[int(place[0])<<8|int(place[1])]
	s.mu.Lock()
	linked, upperLinked := dir.linked, s.uppers[place[0]]
	s.mu.Unlock()
	upper := filepath.Join(s.cfg.Dir, hash[:2])
	if linked {
		if _, err := os.Stat(filepath.Join(upper, hash[2:4])); err == nil {
			return dir, nil
		}
		upperLinked = false // a clean-up job has removed the directory, and perhaps its parent
	}
	if err := s.cfg.disk.MkdirAll(filepath.Join(upper, hash[2:4])); err != nil {
		return nil, err
	}
	if !upperLinked {
		if err := s.cfg.disk.SyncDir(s.cfg.Dir); err != nil {
			return nil, err
		}
	}
	if err := s.cfg.disk.SyncDir(upper); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	dir.linked, s.uppers[place[0]] = true, true
	return dir, nil
}

// syncDir flushes dir, the directory that stores the given hash, to disk. It then subtracts the
// caller's own renames from the counter dir.unsynced.
func (s *Store) syncDir(dir *leafDir, hash string, renames int32) error {
	if err := s.cfg.disk.SyncDir(filepath.Dir(s.path(hash, false))); err != nil {
		return s.fail(err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	dir.synced = true
	dir.unsynced -= renames
	return nil
}
