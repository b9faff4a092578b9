package infolder

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/ids"
)

// resultFile is the name of the result in the directory of a fax.
const resultFile = "faxmesh-result.json"

// result is the content of a result file.
type result struct {
	Outcome string `json:"outcome"` // sent, failed, cancelled, refused, changed or unknown
	Reason  string `json:"reason,omitempty"`
	Fax     string `json:"fax,omitempty"` // ID
	Pages   int    `json:"pages,omitempty"`
	Size    int64  `json:"size,omitempty"` // of the document that was faxed, in bytes

	Notes []string `json:"notes,omitempty"` // see fax.Job
}

// needsNotice reports whether the outcome is one that no event of a fax reports.
func (r result) needsNotice() bool { return r.Outcome == refusedOutcome || r.Outcome == changedOutcome }

// isRefusal reports whether err means that the document or its sending options were rejected, so
// that a retry would fail too.
func isRefusal(err error) bool {
	return fax.NeedsConsent(err) || err != nil && slices.Contains([]fax.Kind{fax.Invalid, fax.Unsupported, fax.Locked, fax.TooLarge, fax.NotAllowed}, fax.KindOf(err))
}

// outcome returns the result of faxing the document pending/entry/name, or nil while the fax is in
// progress. It first submits the document, unless that was done before.
func (p poll) outcome(ctx context.Context, entry, name string) (*result, error) {
	plain, claimed := p.unclaimed(entry)
	id, _, _ := strings.Cut(plain, "_")
	taken, ours := ids.Born(id)
	if !ours { // a user's directory, or one that another node has claimed
		return nil, nil
	}
	key := "folder:" + id
	j, err := p.account.JobByKey(ctx, key)
	if fax.KindOf(err) == fax.NotFound && taken.Before(p.AccountCreated) { // idempotency keys belong to one account
		return &result{Outcome: refusedOutcome, Reason: "the folder's account was replaced after the file was taken, and the former one may have sent it; ask the recipient"}, nil
	} else if fax.KindOf(err) == fax.NotFound {
		if r := p.readResult(path.Join(pendingDir, entry)); r.Reason == tableOrIndexReason {
			return &r, nil
		}
		j, err = p.submit(ctx, key, path.Join(pendingDir, entry, name), claimed)
		if fax.NeedsConsent(err) {
			fields := strings.Join(fax.MissingConsents(err, "allow_"), `": true, "`)
			err = fmt.Errorf(`%.300w; to send it anyway, add "%s": true to the sidecar %s`, err, fields, name+sidecarSuffix)
		}
		if isRefusal(err) || errors.Is(err, fs.ErrPermission) {
			return &result{Outcome: refusedOutcome, Reason: err.Error()}, nil
		}
	} else if err == nil && j.Tally != nil && j.Tally.Deleted > 0 {
		// An island submits to the recipients one by one, and may have been interrupted.
		if whole, err := p.submit(ctx, key, path.Join(pendingDir, entry, name), claimed); err == nil {
			j = whole
		}
	}
	switch {
	case fax.KindOf(err) == fax.Conflict:
		return &result{Outcome: "unknown", Reason: err.Error()}, nil
	case fax.KindOf(err) == fax.Apart:
		return nil, fax.Errorf(fax.Apart, "node %s has no quorum, and another node may have sent %.100q; it waits until the node reconnects", p.Node, name)
	case err != nil || !j.State.Ended():
		return nil, err
	}
	outcomes := map[fax.State]string{fax.Done: "sent", fax.Cancelled: "cancelled"}
	r := &result{Outcome: cmp.Or(outcomes[j.State], "failed"), Reason: j.Reason, Fax: j.ID, Pages: j.Fax.Pages, Size: j.Source.Size, Notes: j.Notes}
	if j.State != fax.Done {
		return r, nil
	}
	changed, err := p.differs(path.Join(pendingDir, entry, name), j.Source)
	if changed {
		r.Outcome, r.Reason = changedOutcome, changedReason
	}
	return r, err
}

func (p poll) submit(ctx context.Context, key, file string, claimed bool) (fax.Job, error) {
	o, to, err := readRequest(p.root, p.account.Complete, file, file+sidecarSuffix)
	if err != nil {
		return fax.Job{}, err
	}
	f, err := openFile(p.root, file)
	if err != nil {
		return fax.Job{}, err
	}
	defer f.Close()
	if o.Upload, _, err = p.account.StoreFrom(ctx, f); err != nil {
		return fax.Job{}, err
	}
	defer p.account.Discard(o.Upload)
	if o.Key = key; claimed {
		return p.account.SubmitExclusive(ctx, o, to)
	}
	return p.account.SubmitTo(ctx, o, to)
}

// finish writes r to the result file in dir, the directory of the document name, and then moves dir
// into the sent or failed directory.
func (p poll) finish(ctx context.Context, dir, name string, r *result) error {
	entry, _ := p.unclaimed(path.Base(dir))
	if r.needsNotice() { // before the move, so that a crash cannot lose the notice
		if err := p.notify(ctx, entry, name, r); err != nil {
			return err
		}
	}
	if err := p.writeResult(dir, r); err != nil {
		return err
	}
	if r.Outcome != "sent" {
		return p.rename(dir, path.Join(failedDir, entry))
	}
	p.sent[entry] = sentFile{name, *r}
	return p.rename(dir, path.Join(sentDir, entry))
}

func (p poll) writeResult(dir string, r *result) error {
	data, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	// No O_TRUNC: a second node writes the same bytes, and must not empty a file that is being read.
	f, err := p.root.OpenFile(path.Join(dir, resultFile), os.O_WRONLY|os.O_CREATE, 0o666)
	if err != nil {
		return err
	}
	n, err := f.Write(append(data, '\n'))
	return cmp.Or(err, f.Truncate(int64(n)), f.Sync(), f.Close())
}
