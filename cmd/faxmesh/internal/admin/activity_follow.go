package admin

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

const (
	followBatch    = 1000 // entries
	followInterval = time.Second
	cursorSuffix   = ".cursor"
)

// rewindKinds are the actions that undo the end of the activity record.
var rewindKinds = []string{"restore", "recover"}

func isRewind(e fax.Activity) bool {
	return slices.Contains(rewindKinds, e.What) && e.Object == e.Node // not a fax that was restored from the trash
}

// followCursor identifies the last entry that is safely in the file.
type followCursor struct {
	Seq     uint64   `json:"seq"`
	Chain   string   `json:"chain"`
	Rewinds []string `json:"rewinds,omitempty"` // chain hashes of the restores and recoveries written so far
}

// follower copies the activity record to a file.
type follower struct {
	path   string
	find   func(context.Context, fax.ActivityFilter, func(fax.Activity) error) error
	cursor followCursor
}

func (a *app) followActivity(cmd *cobra.Command, path string) error {
	for _, flag := range []string{"after", "before", "newest", "account", "kind", "fax", "from", "until", "limit", "export"} {
		if cmd.Flags().Changed(flag) {
			return terminal.Usagef("--follow copies every entry, and cannot be combined with --%s", flag)
		}
	}
	if path == "" || path == "-" {
		return terminal.Usagef("--follow needs the name of a file")
	}
	ctx, f := cmd.Context(), follower{path: path}
	if err := f.loadCursor(); err != nil {
		return err
	}
	return a.WithClient(ctx, func(c *clientlib.Client) error {
		f.find = c.FindActivity
		for failing := false; ; {
			err := f.catchUp(ctx)
			switch kind := fax.KindOf(err); {
			case err == nil, ctx.Err() != nil:
			case kind != fax.Unavailable && kind != fax.Busy:
				return err
			case !failing:
				a.Warn(fmt.Errorf("%w; retrying", err))
			}
			failing = err != nil
			select {
			case <-ctx.Done():
				return nil
			case <-time.After(followInterval):
			}
		}
	})
}

func (f *follower) loadCursor() error {
	data, err := os.ReadFile(f.path + cursorSuffix)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err == nil && json.Unmarshal(data, &f.cursor) != nil {
		return fmt.Errorf("%s is damaged; remove it to copy the whole record again", f.path+cursorSuffix)
	}
	return err
}

// catchUp appends all entries after the cursor.
func (f *follower) catchUp(ctx context.Context) error {
	for {
		entries, err := f.read(ctx, fax.ActivityFilter{After: f.cursor.Seq, Chain: f.cursor.Chain, Limit: followBatch})
		if len(entries) == 0 && fax.KindOf(err) == fax.Gone {
			entries, err = f.bridgeGap(ctx)
		}
		if len(entries) == 0 { // otherwise the next request repeats any error
			return err
		}
		if err := f.write(entries); err != nil {
			return err
		}
	}
}

func (f *follower) read(ctx context.Context, filter fax.ActivityFilter) (entries []fax.Activity, err error) {
	err = f.find(ctx, filter, func(e fax.Activity) error {
		entries = append(entries, e)
		return nil
	})
	return entries, err
}

// bridgeGap returns a report that the record lacks the cursor's entry, and the entry with which to continue: the
// earliest rewind that the file lacks, or else the oldest entry that has not expired.
func (f *follower) bridgeGap(ctx context.Context) ([]fax.Activity, error) {
	var next fax.Activity
	for _, kind := range rewindKinds {
		found, err := f.read(ctx, fax.ActivityFilter{What: kind, Before: f.cursor.Seq + 1})
		if err != nil {
			return nil, err
		}
		for _, e := range found {
			if isRewind(e) && !slices.Contains(f.cursor.Rewinds, e.Chain) && (next.Seq == 0 || e.Seq < next.Seq) {
				next = e
			}
		}
	}
	detail := fmt.Sprintf("a restore or recovery has undone entries %d to %d, and any later ones", next.Seq, f.cursor.Seq)
	if next.Seq == 0 {
		oldest, err := f.read(ctx, fax.ActivityFilter{Limit: 1})
		if len(oldest) == 0 {
			return nil, err
		}
		next = oldest[0]
		detail = fmt.Sprintf("the record no longer has entry %d; continuing with its oldest entry, %d", f.cursor.Seq, next.Seq)
	}
	return []fax.Activity{{At: fax.At(time.Now()), What: activity.Gap, Detail: detail}, next}, nil
}

// write appends entries to the file, and then saves the cursor.
func (f *follower) write(entries []fax.Activity) error {
	var lines bytes.Buffer
	for _, e := range entries {
		if err := json.NewEncoder(&lines).Encode(e); err != nil {
			return err
		}
		f.cursor.Seq, f.cursor.Chain = e.Seq, e.Chain
		if isRewind(e) {
			f.cursor.Rewinds = append(f.cursor.Rewinds, e.Chain)
		}
	}
	if err := appendLines(f.path, lines.Bytes()); err != nil {
		return err
	}
	cursor, err := json.Marshal(f.cursor)
	if err != nil {
		return err
	}
	return settings.WriteDurably(f.path+cursorSuffix, cursor, 0o600)
}

// appendLines appends to the file that has the name path now, and syncs it.
func appendLines(path string, lines []byte) error {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_APPEND|os.O_CREATE, 0o640)
	if err != nil {
		return err
	}
	defer file.Close() // Sync reports write errors
	opened, err := file.Stat()
	if err != nil {
		return err
	}
	data, last := lines, make([]byte, 1)
	if _, err := file.ReadAt(last, opened.Size()-1); err == nil && last[0] != '\n' { // a crash has left half a line
		data = append([]byte{'\n'}, lines...)
	}
	if _, err := file.Write(data); err != nil {
		return err
	}
	current, err := os.Stat(path)
	if err != nil || !os.SameFile(opened, current) { // rotated meanwhile: the collector may have left the old file
		return appendLines(path, lines)
	}
	return file.Sync()
}
