package backup

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/cluster/durable"
)

// incompleteness returns the warning about a scheduled backup, or "" if it is complete.
func incompleteness(r Result, wantArchived bool, files []File) string {
	switch {
	case r.Alone:
		return "the newest backup was made without quorum and may be out of date, so older backups are kept; once this node has a quorum, choose Test and save under Backup"
	case wantArchived && !r.ArchivedIncluded:
		return fmt.Sprintf("the newest backup lacks %d documents of the object store that do not fit on its disk, "+
			"so older backups are kept; choose a larger disk with faxmeshd backup-folder, or set [BACKUP] NOARCHIVED",
			r.Archived)
	case r.Lost > 0:
		return fmt.Sprintf("the newest backup lacks %d documents that no reachable node has, so older backups are kept; faxmeshd missing lists the faxes", r.Lost)
	}
	for _, f := range files {
		if f.Err != nil {
			return fmt.Sprintf("the newest backup lacks a file: %v; older backups are kept until it can be read", f.Err)
		}
	}
	return ""
}

// Warning returns the warning stored with the backup of the given time, or "" if it has none.
func (x *Series) Warning(at time.Time) (string, error) {
	text, err := os.ReadFile(x.stem(at) + suffixWarning)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return strings.TrimSpace(string(text)), err
}

// SetWarning replaces the warning stored with the backup of the given time.
func (x *Series) SetWarning(at time.Time, text string) error { return writeWarning(x.stem(at), text) }

// stem returns the path of the backup of the given time, without a suffix.
func (x *Series) stem(at time.Time) string { return filepath.Join(x.dir, at.UTC().Format(timeLayout)) }

func writeWarning(stem, text string) error {
	if text != "" {
		return durable.WriteFile(stem+suffixWarning, []byte(text+"\n"), 0o600)
	}
	if err := os.Remove(stem + suffixWarning); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
