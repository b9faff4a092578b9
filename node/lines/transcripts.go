package lines

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/faxmesh/faxmesh/cluster/durable"
)

// transcripts stores the logs of recent calls as ID.txt. They are only diagnostic, so
// losing one is harmless.
type transcripts struct {
	dir   string
	extra int // logs kept beyond MaxTranscripts

	mu    sync.Mutex
	names []string // files, oldest first
}

func openTranscripts(dir string) (*transcripts, error) {
	if err := durable.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	t := &transcripts{dir: dir}
	ages := make(map[string]int64)
	for _, e := range entries {
		info, err := e.Info()
		if err != nil || !strings.HasSuffix(e.Name(), ".txt") {
			continue
		}
		ages[e.Name()] = info.ModTime().UnixNano()
		t.names = append(t.names, e.Name())
	}
	slices.SortFunc(t.names, func(a, b string) int {
		return cmp.Or(cmp.Compare(ages[a], ages[b]), strings.Compare(a, b))
	})
	return t, nil
}

func (t *transcripts) write(id, text string, log *slog.Logger) {
	name, err := transcriptName(id)
	if text == "" || err != nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(text) > MaxTranscript { // the end shows the result
		text = strings.ToValidUTF8(text[len(text)-MaxTranscript:], "")
	}
	if err := os.WriteFile(filepath.Join(t.dir, name), []byte(text), 0o600); err != nil {
		log.Warn("cannot store the call log", "call", id, "err", err)
		return
	}
	t.names = append(slices.DeleteFunc(t.names, func(n string) bool { return n == name }), name)
	for len(t.names) > MaxTranscripts+t.extra {
		os.Remove(filepath.Join(t.dir, t.names[0])) // best effort
		t.names = t.names[1:]
	}
}

func (t *transcripts) add(id, text string, log *slog.Logger) {
	if before, ok := t.read(id); ok && text != "" {
		text = before + "\n" + text
	}
	t.write(id, text, log)
}

func (t *transcripts) read(id string) (string, bool) {
	name, err := transcriptName(id)
	if err != nil {
		return "", false
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	data, err := os.ReadFile(filepath.Join(t.dir, name))
	return string(data), err == nil
}

// DropTranscripts removes the call logs of the faxes for which deleted returns true.
func (s *Lines) DropTranscripts(deleted func(faxID string) bool) error {
	return s.transcripts.drop(deleted)
}

func (t *transcripts) drop(deleted func(id string) bool) error {
	t.mu.Lock()
	names := slices.Clone(t.names)
	t.mu.Unlock()
	var errs []error
	for _, name := range names {
		if deleted(strings.TrimSuffix(name, ".txt")) {
			errs = append(errs, t.remove(name))
		}
	}
	return errors.Join(errs...)
}

func (t *transcripts) remove(name string) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := os.Remove(filepath.Join(t.dir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	t.names = slices.DeleteFunc(t.names, func(n string) bool { return n == name })
	return nil
}

// transcriptName returns the file name for id. It rejects IDs that could escape the
// directory, because clients choose job IDs.
func transcriptName(id string) (string, error) {
	if id == "" || len(id) > 64 || strings.Trim(id, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_") != "" {
		return "", fmt.Errorf("%q is not a valid job or fax ID", id)
	}
	return id + ".txt", nil
}

// grow raises the number of stored call logs to size.
func (t *transcripts) grow(size int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.extra = max(t.extra, size-MaxTranscripts)
}
