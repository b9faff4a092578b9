package rules

import (
	"cmp"
	"context"
	"fmt"

	export "github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
)

// Activity searches the activity record; see segments.Reader.Find. It removes the fax comments
// that old entries quote, because only users who see the fax may read those.
func (r Rules) Activity(ctx context.Context, f fax.ActivityFilter) (entries []fax.Activity, nextCursor uint64, err error) {
	caller, err := r.Auditor()
	if err != nil {
		return nil, 0, err
	}
	if err := r.checkActivityCursor(ctx, f); err != nil {
		return nil, 0, err
	}
	if entries, nextCursor, err = r.findActivity(ctx, caller.By(), f); err != nil {
		return nil, 0, err
	}
	for i, a := range entries {
		entries[i].Former = !f.Vouched && r.Ledger.ByFormer(a)
		if !export.Withheld(a) {
			continue
		}
		entries[i].Detail = ""
		if !f.Vouched {
			continue
		}
		before, err := r.Record.ChainAt(ctx, a.Seq-1)
		if err != nil {
			return nil, 0, err
		}
		if entries[i], err = export.Withhold(r.ClusterID, before, a, r.Certificate()); err != nil {
			return nil, 0, err
		}
	}
	return entries, nextCursor, nil
}

// checkActivityCursor returns a Gone error if f continues after an entry that a restore has undone.
func (r Rules) checkActivityCursor(ctx context.Context, f fax.ActivityFilter) error {
	if parts, err := r.Ledger.ActivityParts(); err != nil || f.Chain == "" && f.After <= parts.Archived {
		return err // the entry has existed, and its segment need not be read
	}
	chain, err := r.Record.ChainAt(ctx, f.After)
	if fax.KindOf(err) == fax.NotFound { // the cursor may come from a node that is ahead of this one
		ctx, cancel := context.WithTimeout(ctx, access.Staleness)
		defer cancel()
		if r.Cluster.Fresh(ctx) != nil {
			return nil // without a quorum the end of the record is unknown
		}
		chain, err = r.Record.ChainAt(ctx, f.After)
	}
	if fax.KindOf(err) == fax.NotFound || err == nil && f.Chain != "" && f.Chain != chain {
		return fax.Errorf(fax.Gone, "the activity record does not have your entry %d, perhaps because a backup was restored; continue at its last entry of the kind restore or recover", f.After)
	}
	return err
}

// findActivity is segments.Reader.Find, but refuses a cursor that may be from before a restore or
// recovery: one without a chain hash, from a reader that has not read up to that event since.
func (r Rules) findActivity(ctx context.Context, reader string, f fax.ActivityFilter) ([]fax.Activity, uint64, error) {
	if f.Newest || f.Before != 0 { // not a collector's request
		return r.Record.Find(ctx, f)
	}
	rewind, err := r.Ledger.NextRewind(reader)
	if err != nil {
		return nil, 0, err
	}
	if rewind != 0 && f.After >= rewind && f.Chain == "" {
		return nil, 0, fax.Errorf(fax.Gone, "a restore or recovery has reused the numbers of the activity record from %d on; continue after entry %d", rewind, rewind-1)
	}
	end, _, err := r.Ledger.ActivityEnd()
	if err != nil {
		return nil, 0, err
	}
	entries, next, err := r.Record.Find(ctx, f)
	if read := cmp.Or(next, end); err == nil && rewind != 0 && read >= rewind {
		if _, err := r.Propose(ctx, ledger.PassRewind(reader, read, r.Node, access.Now())); err != nil {
			r.Log.Warn("cannot record that a reader of the activity record has passed a restore; its next cursor may be refused", "account", reader, "err", err)
		}
	}
	return entries, next, err
}

// ActivityHead returns the signed header for an export of the activity entries numbered above
// afterSeq, or for 0 of all that have not expired. The export itself is recorded in a later entry.
func (r Rules) ActivityHead(ctx context.Context, afterSeq uint64) (fax.ActivityHead, error) {
	return r.ActivityHeadBetween(ctx, afterSeq, 0)
}

// ActivityHeadBetween is like ActivityHead, but the export ends before the entry beforeSeq unless
// that is 0.
func (r Rules) ActivityHeadBetween(ctx context.Context, afterSeq, beforeSeq uint64) (fax.ActivityHead, error) {
	a, err := r.Auditor()
	if err != nil {
		return fax.ActivityHead{}, err
	}
	last, end, err := r.Ledger.ActivityEnd()
	if err != nil {
		return fax.ActivityHead{}, err
	}
	parts, err := r.Ledger.ActivityParts()
	if err != nil {
		return fax.ActivityHead{}, err
	}
	if afterSeq = cmp.Or(afterSeq, parts.Checkpoint.Last); afterSeq >= last {
		return fax.ActivityHead{}, fax.Errorf(fax.NotFound, "the activity record ends with entry %d; there is nothing after entry %d to export", last, afterSeq)
	}
	if beforeSeq != 0 && beforeSeq <= last {
		if last = beforeSeq - 1; last <= afterSeq {
			return fax.ActivityHead{}, fax.Errorf(fax.Invalid, "there are no entries to export after entry %d and before entry %d", afterSeq, beforeSeq)
		}
		if end, err = r.Record.ChainAt(ctx, last); err != nil {
			return fax.ActivityHead{}, err
		}
	}
	before, err := r.Record.ChainAt(ctx, afterSeq)
	if err != nil {
		return fax.ActivityHead{}, err
	}
	head, err := export.Sign(fax.ActivityHead{Cluster: r.ClusterID, Node: r.Node, Made: access.Now(),
		First: afterSeq + 1, Last: last, Before: before, End: end}, r.Certificate())
	if err != nil {
		return fax.ActivityHead{}, err
	}
	r.Note(fax.Activity{At: head.Made, Who: a.By(), Node: r.Node, What: "export-activity", Detail: fmt.Sprintf("entries %d to %d", head.First, head.Last)})
	return head, nil
}
