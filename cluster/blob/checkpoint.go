package blob

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// manyDocuments is the number of documents from which a checkpoint syncs the whole file system.
// That also waits for the writes of other programs, so it does not pay for a few.
const manyDocuments = 64

// Close syncs all documents and empties the journal. Later documents are synced one by one. A
// store without Config.Journal need not be closed.
func (s *Store) Close() {
	s.journal.mu.Lock()
	s.journal.closed = true
	s.retireLocked(s.journal.active)
	s.scheduleLocked(0) // stops the timer
	s.journal.mu.Unlock()
	s.checkpointOrWarn() // after a failure, the next Open replays the journal
}

// replayJournal restores the documents of the journal files that a crash has left. If the disk
// is full or failing, the store opens all the same, and retries.
func (s *Store) replayJournal() error {
	entries, err := os.ReadDir(s.subdir(journalDir))
	for _, e := range entries {
		s.journal.retired = append(s.journal.retired, &journalFile{path: filepath.Join(s.subdir(journalDir), e.Name())})
	}
	s.checkpointOrWarn()
	return err
}

func (s *Store) checkpointOrWarn() {
	if err := s.checkpoint(); err != nil {
		s.cfg.Logger.Warn("cannot sync new documents; the journal keeps them meanwhile", "dir", s.cfg.Dir, "err", err)
	}
}

// checkpoint makes the documents of the retired journal files durable under their own names, and
// deletes those files.
func (s *Store) checkpoint() (err error) {
	j := &s.journal
	j.checkpointing.Lock()
	defer j.checkpointing.Unlock()
	j.mu.Lock()
	files := slices.Clone(j.retired)
	j.mu.Unlock()
	for _, f := range files {
		failure := s.checkpointFile(f)
		j.mu.Lock()
		if failure == nil {
			j.retired = slices.DeleteFunc(j.retired, func(other *journalFile) bool { return other == f })
		} else if err = failure; s.failed() == nil {
			s.scheduleLocked(journalAge)
		}
		j.mu.Unlock()
	}
	return err
}

func (s *Store) checkpointFile(f *journalFile) error {
	f.puts.Wait()
	err := s.failed()
	if err == nil && f.file == nil {
		err = s.rewrite(f)
	}
	if err == nil {
		err = s.syncDocuments(f)
	}
	// After a failed sync the kernel may have dropped the data, so a retry writes it again.
	if f.file != nil {
		f.file.Close() // all acknowledged records are synced
		f.file = nil
	}
	if err != nil {
		return err
	}
	if err := s.cfg.disk.Remove(f.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	// If the file came back after a power failure, so would documents that were deleted since.
	if err := s.cfg.disk.SyncDir(s.subdir(journalDir)); err != nil {
		return s.fail(err)
	}
	return nil
}

// rewrite writes the documents of f again, without syncing them.
func (s *Store) rewrite(f *journalFile) error {
	data, err := os.ReadFile(f.path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // deleted by a checkpoint that failed afterwards
	}
	if err != nil {
		return err
	}
	records := parseRecords(data)
	if slices.ContainsFunc(records, func(r record) bool { return r[recordSealed] > 1 }) {
		return fmt.Errorf("%s was written by a newer release", f.path)
	}
	s.journal.mu.Lock()
	f.hashes = nil
	for _, r := range records {
		f.hashes = append(f.hashes, r.hash())
	}
	s.journal.mu.Unlock()
	// The last records may not be durable, and no document may get its name before its record is.
	if f.file, err = s.cfg.disk.Open(f.path); err != nil {
		return err
	}
	if err := f.file.Sync(); err != nil {
		return err
	}
	for _, r := range records {
		temp, err := s.writeUnsynced(r)
		if err != nil {
			return err
		}
		if err := s.cfg.disk.Rename(temp, s.path(r.hash(), r.sealed())); err != nil {
			s.cfg.disk.Remove(temp)
			return err
		}
	}
	return nil
}

// syncDocuments makes the content and the names of the documents of f durable.
func (s *Store) syncDocuments(f *journalFile) error {
	if len(f.hashes) >= manyDocuments {
		// After a failure, syncing each file could succeed although the kernel has dropped its data.
		if err := s.cfg.disk.SyncFileSystem(f.file); !errors.Is(err, errors.ErrUnsupported) {
			return err
		}
	}
	for _, hash := range f.hashes {
		for _, sealed := range s.forms() {
			if err := s.syncDocument(hash, sealed); err != nil {
				return fmt.Errorf("sync document: %w", err)
			}
		}
	}
	return nil
}

func (s *Store) syncDocument(hash string, sealed bool) error {
	file, err := s.cfg.disk.Open(s.path(hash, sealed))
	if errors.Is(err, fs.ErrNotExist) {
		return nil // in the other form, quarantined, or never acknowledged
	}
	if err != nil {
		return err
	}
	if err := errors.Join(file.Sync(), file.Close()); err != nil {
		return err
	}
	dir, err := s.makeDir(hash)
	if err != nil {
		return s.fail(err)
	}
	return s.syncDir(dir, hash, 0)
}
