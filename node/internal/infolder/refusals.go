package infolder

import (
	"context"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/node/ids"
)

const (
	refusedOutcome = "refused"
	maxNotices     = 10                 // per hour, so that a faulty program cannot flood the account
	refusalLife    = 7 * 24 * time.Hour // for which Refused reports a document
	surveyInterval = 30 * time.Second   // between readings of the failed directory
	maxResult      = 16 << 10           // bytes
)

// Notice describes a refused or changed document to the folder's account.
type Notice struct {
	ID      string // ID and At stay the same if a notice is repeated after a crash or by another node
	At      time.Time
	Text    string
	Changed bool // the document was faxed, but changed after it was taken
}

// refusals is the state of a Folder's reports about refused documents.
type refusals struct {
	notified []time.Time       // the notices of the last hour
	reasons  map[string]string // by recent directory in failed; "" if its document was not refused
	surveyed time.Time
}

// bornAt returns when the directory with the given name was made, unless it is not that of a fax.
func bornAt(entry string) (id string, at time.Time, ok bool) {
	id, _, _ = strings.Cut(entry, "_")
	at, ok = ids.Born(id)
	return id, at, ok
}

// notify reports the outcome of the document name, whose directory will be failed/entry.
func (p poll) notify(ctx context.Context, entry, name string, outcome *result) error {
	r := &p.refusals
	r.surveyed = time.Time{}
	r.notified = slices.DeleteFunc(r.notified, func(t time.Time) bool { return p.now.Sub(t) >= time.Hour })
	if p.Notify == nil || len(r.notified) >= maxNotices {
		return nil
	}
	text := fmt.Sprintf("The file %.100q was refused: %.600s\n\nIt is in %s. Correct it and put it into the folder again.", name, outcome.Reason, filepath.Join(p.Dir, failedDir))
	if outcome.Outcome == changedOutcome {
		text = fmt.Sprintf("The file %.100q changed after it was taken, so fax %s may lack pages.\n\n"+
			"It is in %s. Check it and put it into the folder again.",
			name, outcome.Fax, filepath.Join(p.Dir, failedDir))
	}
	if len(r.notified) == maxNotices-1 {
		text += " Many files are being refused; further ones within this hour are not mailed."
	}
	id, at, _ := bornAt(entry)
	if err := p.Notify(ctx, Notice{id, at, text, outcome.Outcome == changedOutcome}); err != nil {
		return err
	}
	r.notified = append(r.notified, p.now)
	return nil
}

// survey finds the recently refused documents in the failed directory, unless it has just done so.
func (p poll) survey() error {
	r := &p.refusals
	if p.now.Sub(r.surveyed) < surveyInterval {
		return nil
	}
	entries, err := fs.ReadDir(p.root.FS(), failedDir)
	if err != nil {
		return err
	}
	reasons := map[string]string{}
	for _, e := range entries {
		if _, at, ok := bornAt(e.Name()); !ok || p.now.Sub(at) >= refusalLife {
			continue
		}
		dir := path.Join(failedDir, e.Name())
		reason, known := r.reasons[e.Name()]
		if !known {
			if outcome := p.readResult(dir); outcome.needsNotice() {
				reason = outcome.Reason
			}
		}
		if reason != "" {
			if files, _ := fs.ReadDir(p.root.FS(), dir); len(files) < 2 { // only the result is left
				reason = ""
			}
		}
		reasons[e.Name()] = reason
	}
	r.reasons, r.surveyed, p.stray = reasons, p.now, p.findStray()
	return nil
}

// Refused returns the text of one alarm about all documents that were refused or changed in the last week and
// still lie in the failed directory, or "" if the last Poll found none.
func (f *Folder) Refused() string {
	count, latest := 0, ""
	for entry, reason := range f.refusals.reasons {
		if reason != "" {
			count, latest = count+1, max(latest, entry) // IDs sort by time
		}
	}
	if count == 0 {
		return ""
	}
	return fmt.Sprintf("refused documents in %s: %d; correct or delete them; the latest is %.80q: %.200s", filepath.Join(f.Dir, failedDir), count, latest, f.refusals.reasons[latest])
}
