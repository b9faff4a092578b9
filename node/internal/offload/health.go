package offload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/internal/objectstore"
)

const probeEvery = 30 * time.Second // while the store works; also the timeout

var errNoStore = errors.New("this node uses no object store")

// health is the result of a probe.
type health struct {
	ledger.ObjectStore
	err      error // why the folder cannot be read
	hazard   error // why the bucket must not hold the only copy of a document
	warnings []string
	fenced   bool // see Service.fenced
}

// writable reports whether objects may be written and deleted.
func (h *health) writable() bool {
	return h.err == nil && !h.Inherited && !h.fenced && !errors.Is(h.hazard, objectstore.ErrVersioned)
}

// safe reports whether documents may leave the nodes.
func (h *health) safe() bool { return h.writable() && h.hazard == nil }

// problem returns the text of an alarm, or "".
func (h *health) problem() string {
	switch {
	case errors.Is(h.err, errNoStore):
		if n := h.Archived() + h.Undeleted(); n > 0 {
			return fmt.Sprintf("%d documents are in an object store that is no longer set up; enter its settings again", n)
		}
	case errors.Is(h.err, objectstore.ErrNoFolder) && !h.Empty():
		return fmt.Sprintf("the bucket lacks the folder %s; correct the settings or copy the folder there, or run faxmeshd activate if it is lost", h.Folder)
	case h.err != nil && !errors.Is(h.err, objectstore.ErrNoFolder):
		return fmt.Sprintf("the object store is not available: %v", h.err)
	case h.Inherited:
		return "the object store is read-only after a restore or recovery; if the original cluster no longer runs, run faxmeshd activate"
	case h.hazard != nil:
		return fmt.Sprintf("the nodes keep their copies: %v", h.hazard)
	}
	return ""
}

// Problem returns the text of this node's alarm, or "". It does not block.
func (s *Service) Problem() string {
	return cmp.Or(s.health.Load().problem(), s.compared.Load().Problem())
}

// watch probes the store, and on the leader claims a folder in a new one.
func (s *Service) watch(ctx context.Context) {
	var probed time.Time
	fresh := objectstore.NewFolder(s.extended, s.cluster.Keys().SettingsKey()) // so that refused claims leave only one marker
	for rest := time.Duration(0); pause.For(ctx, rest) == nil; {
		if rest = tick; s.Bucket == nil {
			rest = probeEvery
		}
		h := s.health.Load()
		now, _ := s.ledger.ObjectStore() // probe reports the error
		if h.err == nil && (!h.fenced || s.fenced(ctx, h.Folder)) && now.Folder == h.Folder && now.Inherited == h.Inherited && time.Since(probed) < probeEvery {
			continue
		}
		h, probed = s.probe(ctx), time.Now()
		if errors.Is(h.err, objectstore.ErrNoFolder) && h.Empty() && h.problem() == "" && s.cluster.IsLeader() {
			h.err = cmp.Or(s.claim(ctx, fresh), h.err)
		}
		s.health.Store(h)
	}
}

func (s *Service) probe(ctx context.Context) *health {
	ctx, cancel := context.WithTimeout(ctx, probeEvery)
	defer cancel()
	h := &health{}
	if h.ObjectStore, h.err = s.ledger.ObjectStore(); s.Bucket == nil {
		h.err = errNoStore
	} else if h.err == nil {
		h.err = s.folder(h.Folder).Check(ctx)
		h.fenced = h.err == nil && !h.Inherited && s.fenced(ctx, h.Folder)
		if h.err == nil || errors.Is(h.err, objectstore.ErrNoFolder) {
			h.warnings, h.hazard = s.folder(h.Folder).Inspect(ctx, s.some(ledger.ObjectLost, 2)...)
		}
	}
	return h
}

// some returns the hashes of up to n objects in a state.
func (s *Service) some(state ledger.ObjectState, n int) []string {
	b, _ := s.ledger.ObjectsIn(state, "") // probe reports an unreadable ledger
	return batch(b[:min(n, len(b))]).hashes()
}

func (s *Service) claim(ctx context.Context, f objectstore.Folder) error {
	if err := f.Mark(ctx); err != nil {
		return err
	}
	_, err := s.cluster.Propose(ctx, ledger.ClaimObjects{Folder: f.Name, By: s.cluster.Name(), At: fax.At(time.Now())})
	return err
}

// Adopt makes the cluster the owner of its folder in the bucket, and creates the folder if it is lost.
func (s *Service) Adopt(ctx context.Context) error {
	f, err := s.readable()
	if f.Bucket == nil || f.Name == "" {
		return err
	}
	if status, _ := s.ledger.ObjectStore(); status.Inherited || s.fenced(ctx, f.Name) { // the counter may belong to another history
		if err := f.SetCounter(ctx, s.following(objectstore.Counter{}, 0)); err != nil {
			return err
		}
	}
	return s.claim(ctx, f)
}

// Test tries the bucket, which must be set, and passes each step of a fax.SettingsTest to report.
func (s *Service) Test(ctx context.Context, report func(result, text string, keys ...string)) {
	if err := objectstore.Try(ctx, s.extended); objectstore.Unsafe(err) {
		report(fax.StepFailed, err.Error(), "BUCKET")
		return
	} else if err != nil {
		report(fax.StepFailed, (&health{err: err}).problem(), objectstore.SettingsAtFault(err)...)
		return
	}
	report(fax.StepOK, "wrote, read and deleted a test object")
	h := s.probe(ctx)
	if h.err == nil && h.hazard == nil {
		_, h.hazard = s.folder(h.Folder).Inspect(ctx, s.some(ledger.ObjectStored, transfers)...)
	}
	for _, warning := range h.warnings {
		report(fax.StepWarning, warning)
	}
	if problem := h.problem(); problem != "" {
		report(fax.StepFailed, problem)
	}
	report(fax.StepOK, fmt.Sprintf("documents in the store: %d, awaiting deletion: %d, lost: %d", h.Archived(), h.Undeleted(), h.Counts[ledger.ObjectLost]))
}
