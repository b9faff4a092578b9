package handover

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/former"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/roaming"
)

type handover struct {
	*Machine
	f        *formerNode
	sum      Handed
	diverged bool            // see datadir.Stopped.Unsound
	reported bool            // the summary has been recorded and sent
	lost     []fax.Activity  // see readLostEntries
	uploaded map[string]bool // documents already uploaded, at most maxCachedHashes
}

func (h *handover) importRoaming(context.Context) (err error) {
	path := filepath.Join(h.f.dir, datadir.Own, datadir.Roaming)
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	from, err := roaming.Open(path, h.f.id.Name)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, from.Close()) }()
	to := backup.Pages{Store: h.cfg.Roaming}
	for after := ""; ; {
		p, err := from.Copy(time.Now(), roaming.Want{After: after})
		if err == nil {
			err = to.Take(p.Encode())
		}
		if err != nil || !p.More {
			return err
		}
		after = p.Last
	}
}

type pendingJob struct {
	former.Job
	imports int // imports so far
}

// lostWith returns the other nodes that were removed by the same cluster recovery or
// restore as the retired node.
func (h *handover) lostWith() (names []string, err error) {
	removed, err := h.cfg.Ledger.Removed()
	if err != nil {
		return nil, err
	}
	recovery := uint64(0)
	for _, r := range removed {
		if h.f.id.Holds(r.Fingerprint) {
			recovery = r.Era
		}
	}
	for _, r := range removed {
		if recovery != 0 && r.Era == recovery && r.Name != h.f.id.Name {
			names = append(names, r.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// importJobs imports the retired node's jobs, postponing those that another node is dialling.
func (h *handover) importJobs(ctx context.Context) error {
	var chunk, calling []pendingJob
	flush := func() error {
		for len(chunk) > 0 {
			recheck, wait, err := h.reconcile(ctx, chunk)
			if err != nil {
				return err
			}
			chunk, calling = recheck, append(calling, wait...)
		}
		return nil
	}
	lost, err := h.lostWith()
	if err != nil {
		return err
	}
	for j, err := range h.f.ledger.WholeJobs() {
		if err != nil {
			return err
		}
		namesake, err := h.job(j.ID)
		if err != nil {
			return err
		}
		job := former.Job{Node: h.f.id.Name, Job: j, Told: h.f.jobs[j.ID], Lost: lost, Now: fax.At(time.Now()), OwnerLeft: h.ownerLeft(j),
			Diverged: h.diverged}
		chunk = append(chunk, pendingJob{Job: job.Beside(namesake)})
		if len(chunk) == chunkSize {
			if err := flush(); err != nil {
				return err
			}
		}
	}
	for {
		if err := flush(); err != nil || len(calling) == 0 {
			return err
		}
		if err := pause.For(ctx, callPollInterval); err != nil {
			return err
		}
		chunk, calling = calling, nil
	}
}

// reconcile compares jobs with the ledger and imports the differences. It returns the jobs
// to check again immediately, and those to check after another node's call ends.
func (h *handover) reconcile(ctx context.Context, jobs []pendingJob) (recheck, calling []pendingJob, err error) {
	var groups [][]ledger.Command
	first := 0
	for _, j := range jobs {
		have, err := h.job(j.Job.Job.ID)
		if err != nil {
			return nil, nil, err
		}
		if have == nil {
			deleted, err := h.deleted(j.Job.Job.ID, false, j.Job.Job.Submitted, j.Job.Job.Imported)
			if err != nil {
				return nil, nil, err
			}
			if deleted || j.imports > 0 {
				if !deleted {
					h.sum.Refused = append(h.sum.Refused, j.Job.Job.ID)
				}
				continue
			}
		}
		if have != nil && !have.State.Ended() {
			j.InDoubtThere, _ = h.f.ledger.InDoubt(have.ID) // it lacks a renamed job
			if j.InDoubtHere, err = h.cfg.Ledger.InDoubt(have.ID); err != nil {
				return nil, nil, err
			}
		}
		step := j.Next(have, j.imports > 0)
		switch {
		case step.Wait:
			calling = append(calling, j)
		case step.Lost, len(step.Commands) > 0 && j.imports == maxImports:
			h.sum.Refused = append(h.sum.Refused, j.Job.Job.ID)
		case len(step.Commands) > 0:
			if have == nil {
				if err := h.upload(ctx, j.Job.Job.ID, append(j.Job.Job.Sources(), j.Job.Job.Fax)); err != nil {
					return nil, nil, err
				}
				h.checkOwner(j.Job.Job.Owner, j.Job.Job.Born)
			}
			if j.imports == 0 {
				first++
			}
			groups = append(groups, step.Commands)
			recheck = append(recheck, pendingJob{j.Job, j.imports + 1})
		}
	}
	if err := h.importAll(ctx, "jobs", groups); err != nil {
		return nil, nil, err
	}
	h.sum.Jobs += first
	return recheck, calling, nil
}

// deleted reports whether a fax that the cluster lacks must not be imported. A fax so old that its
// tombstone may have expired is left to the administrators. The tombstone of a fax with an origin in
// another fax server never expires.
func (h *handover) deleted(id string, isReceived bool, created fax.Millis, origin string) (bool, error) {
	if deleted, err := h.cfg.Ledger.Deleted(id, isReceived); err != nil || deleted || origin != "" {
		return deleted, err
	}
	horizon, err := h.cfg.Ledger.TombstoneHorizon()
	if err != nil || horizon == 0 || created > horizon {
		return false, err
	}
	h.sum.TooOld = append(h.sum.TooOld, id)
	return true, nil
}

func (h *handover) job(id string) (*fax.Job, error) {
	j, err := h.cfg.Ledger.Job(id)
	switch {
	case err == nil:
		return &j, nil
	case fax.KindOf(err) == fax.NotFound:
		return nil, nil
	}
	return nil, err
}

// checkOwner adds a fax's owner to the import summary if the account has been deleted or
// recreated.
func (h *handover) checkOwner(account string, born uint64) {
	if !h.sameAccount(account, born) && !slices.Contains(h.sum.Gone, account) {
		h.sum.Gone = append(h.sum.Gone, account)
	}
}

// ownerLeft reports whether the cluster has removed or blocked the account that submitted j. A
// visitor's faxes outlast the visit.
func (h *handover) ownerLeft(j ledger.OwnedJob) bool {
	if was, _, err := h.f.ledger.Account(j.Owner); err != nil || was.Born != j.Born || was.Visitor {
		return false // the retired node has already applied a removal to its jobs
	}
	a, _, err := h.cfg.Ledger.Account(j.Owner)
	return err != nil || a.Born != j.Born || a.Blocked
}

// sameAccount reports whether an account still exists and has not been recreated under the
// same name.
func (h *handover) sameAccount(account string, born uint64) bool {
	a, _, err := h.cfg.Ledger.Account(account)
	return err == nil && a.Born == born
}

// upload copies a fax's documents to the cluster, including any that were missing on an
// earlier try.
func (h *handover) upload(ctx context.Context, id string, documents []fax.Document) error {
	h.sum.Missing = slices.DeleteFunc(h.sum.Missing, func(missing string) bool { return missing == id })
	for _, doc := range documents {
		if doc.Hash == "" || h.uploaded[doc.Hash] {
			continue
		}
		switch err := h.uploadOne(ctx, doc.Hash); {
		case errors.Is(err, blob.ErrNotFound), errors.Is(err, blob.ErrDamaged):
			r, err := h.cfg.Documents.Open(ctx, doc.Hash) // another node may have it
			if err != nil {
				if !slices.Contains(h.sum.Missing, id) {
					h.sum.Missing = append(h.sum.Missing, id)
				}
				continue
			}
			r.Close()
		case err != nil:
			return err
		}
		if len(h.uploaded) == maxCachedHashes {
			clear(h.uploaded) // uploading again costs time but no space
		}
		h.uploaded[doc.Hash] = true
	}
	return nil
}

func (h *handover) uploadOne(ctx context.Context, hash string) error {
	r, err := h.f.store.Open(hash)
	if err != nil {
		return err
	}
	defer r.Close()
	_, _, err = h.cfg.Documents.Put(ctx, r)
	return err
}

func (h *handover) importReceived(ctx context.Context) error {
	lost, err := h.lostWith()
	if err != nil {
		return err
	}
	var groups [][]ledger.Command
	flush := func() error {
		err := h.importAll(ctx, "jobs", groups)
		if err == nil {
			h.sum.Received += len(groups)
			groups = nil
		}
		return err
	}
	for f, err := range h.f.ledger.WholeReceived() {
		if err != nil {
			return err
		}
		if _, err := h.cfg.Ledger.Received(f.ID); err == nil || fax.KindOf(err) != fax.NotFound {
			if err != nil {
				return err
			}
			continue
		}
		if deleted, err := h.deleted(f.ID, true, f.At, f.Imported); err != nil || deleted {
			if err != nil {
				return err
			}
			continue
		}
		if err := h.upload(ctx, f.ID, []fax.Document{f.Fax}); err != nil {
			return err
		}
		for i, account := range f.Assigned {
			h.checkOwner(account, f.Born[i])
		}
		unfinished, err := h.f.ledger.UnfinishedDeliveries(f.ID)
		if err != nil {
			return err
		}
		received := former.Received(f, h.sameAccount)
		group := append([]ledger.Command{received}, former.Deliveries(unfinished, h.f.id.Name, fax.At(time.Now()))...)
		if f.Imported != "" {
			group[0] = ledger.ImportFax{Received: &received.Fax, Node: h.f.id.Name, At: fax.At(time.Now())}
		}
		// Filings are not imported, and the nodes that were lost with this one may have made further ones.
		mark := ledger.MarkMayBeFiled{Faxes: []string{f.ID}}
		if (f.Filed || h.diverged || len(lost) > 0) && h.cfg.Ledger.SupportsCommand(mark) {
			group = append(group, mark)
		}
		if groups = append(groups, group); len(groups) == chunkSize {
			if err := flush(); err != nil {
				return err
			}
		}
	}
	return flush()
}

// importOthers imports the retired node's commands other than jobs and received faxes, such
// as comments. Each is imported only once.
func (h *handover) importOthers(ctx context.Context) error {
	next, err := h.cfg.Ledger.Imported(h.f.id.Name, h.era("others"))
	if err != nil {
		return err
	}
	commands := h.f.others[min(uint64(len(h.f.others)), next-1):]
	groups := make([][]ledger.Command, len(commands))
	for i, cmd := range commands {
		if a, ok := cmd.(ledger.AssignFax); ok {
			a.Accounts = slices.DeleteFunc(slices.Clone(a.Accounts), func(name string) bool {
				was, _, err := h.f.ledger.Account(name)
				return err != nil || !h.sameAccount(name, was.Born)
			})
			cmd = a // with no accounts it is a no-op, but keeps its number
		}
		groups[i] = []ledger.Command{cmd}
	}
	if err := h.importAll(ctx, "others", groups); err != nil {
		return err
	}
	h.sum.Others += len(commands)
	return nil
}

// uploadMissing uploads the retired node's documents that the cluster needs but lacks, as
// after faxmeshd leave --force.
func (h *handover) uploadMissing(ctx context.Context) error {
	lost, err := h.cfg.Documents.Missing(ctx, h.f.store.Has)
	if err != nil {
		return err
	}
	for _, hash := range lost {
		switch err := h.uploadOne(ctx, hash); {
		case err == nil:
			h.sum.Documents++
		case !errors.Is(err, blob.ErrNotFound) && !errors.Is(err, blob.ErrDamaged):
			return err
		}
	}
	return nil
}

// era returns the import series ID (ledger.Import.Era) for the retired node's commands of the
// given kind.
func (h *handover) era(kind string) string {
	return kind + "-" + h.f.id.Fingerprint()[:32]
}

// importAll imports groups of commands of the given kind, each group atomically.
func (h *handover) importAll(ctx context.Context, kind string, groups [][]ledger.Command) error {
	next, err := h.cfg.Ledger.Imported(h.f.id.Name, h.era(kind))
	if err != nil {
		return err
	}
	return h.importSeries(ctx, h.f.id.Name, h.era(kind), next, groups)
}

// importSeries imports groups of commands, which it numbers from next on in the given series.
func (h *handover) importSeries(ctx context.Context, node, era string, next uint64, groups [][]ledger.Command) error {
	batches, tooLarge, err := former.Batches(groups)
	if err != nil {
		return err
	}
	if len(tooLarge) > 0 {
		h.cfg.Logger.Error("skipped records that are too large to import into the cluster; they come from a node that formerly ran on this machine", "groups", len(tooLarge))
	}
	for _, commands := range batches {
		if _, err := h.cfg.Agree(ctx, ledger.Import{Node: node, Era: era, First: next, Commands: commands, At: fax.At(time.Now())}); err != nil {
			return err
		}
		next += uint64(len(commands))
	}
	return nil
}
