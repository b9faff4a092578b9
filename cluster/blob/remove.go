package blob

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"time"
)

// OnDamage registers fn to be called for each quarantined document. Call it before using
// the store. fn must not block.
func (s *Store) OnDamage(fn func(hash string)) { s.damaged = fn }

// Touch marks a document as in use, which protects it from Remove. Put does this
// automatically.
func (s *Store) Touch(hash string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.touched[hash] = time.Now()
}

// Touched returns the hashes of the documents passed to Put or Touch since its last call.
func (s *Store) Touched() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	hashes := slices.Collect(maps.Keys(s.touched))
	clear(s.touched)
	s.cleared = time.Now()
	return hashes
}

// Remove deletes a document. It keeps the document and returns false if Put or Touch has
// marked it as in use since the last call to Touched.
func (s *Store) Remove(hash string) (bool, error) {
	return s.remove(hash, func() bool { return !s.touched[hash].IsZero() })
}

// RemoveIdle is like Remove, but keeps a document that may have been marked at or after since.
func (s *Store) RemoveIdle(hash string, since time.Time) (bool, error) {
	return s.remove(hash, func() bool { return !s.touched[hash].Before(since) || !s.cleared.Before(since) })
}

// remove calls inUse with s.mu held.
func (s *Store) remove(hash string, inUse func() bool) (bool, error) {
	if err := CheckHash(hash); err != nil {
		return false, err
	}
	if err := s.dropFromJournal(hash); err != nil {
		return false, fmt.Errorf("remove document: %w", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if inUse() {
		return false, nil
	}
	for _, sealed := range s.forms() {
		path := s.path(hash, sealed)
		size := fileSize(path)
		// No sync: it is harmless if the file reappears after a power failure.
		if err := s.cfg.disk.Remove(path); err == nil {
			s.used.Add(-size)
		} else if !errors.Is(err, fs.ErrNotExist) {
			return false, fmt.Errorf("remove document: %w", err)
		}
	}
	return true, nil
}
