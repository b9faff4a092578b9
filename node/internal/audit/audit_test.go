package audit

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/cluster/documents"
	"github.com/faxmesh/faxmesh/cluster/replica"
)

const batch, batches = 500, 6

// world is a store of numbered documents with its auditor.
type world struct {
	Auditor
	t             *testing.T
	now           time.Time
	hashes        []string
	lost          map[string]bool
	spare         []string
	online, quiet []string
}

func newWorld(t *testing.T) *world {
	w := &world{t: t, now: time.Unix(1e9, 0), lost: map[string]bool{}}
	for i := range batch * batches {
		w.hashes = append(w.hashes, fmt.Sprintf("%04d", i))
	}
	return w
}

func (w *world) Scan(ctx context.Context, cursor string) (documents.Scan, error) {
	rest := w.hashes[slices.Index(w.hashes, cursor)+1:]
	s, err := w.Check(ctx, rest[:batch])
	if len(rest) > batch {
		s.Next = rest[batch-1]
	}
	return s, err
}

func (w *world) Check(_ context.Context, hashes []string) (s documents.Scan, err error) {
	for _, hash := range hashes {
		if w.lost[hash] {
			s.Missing, s.Silent = append(s.Missing, hash), w.quiet
		}
	}
	return s, nil
}

func (w *world) Excuse(_ context.Context, missing []string, _ bool) ([]string, error) {
	return slices.DeleteFunc(missing, func(hash string) bool { return slices.Contains(w.spare, hash) }), nil
}

// after runs some steps. want is then "(unknown)", "(intact)" or a part of the fault's text.
func (w *world) after(steps int, want string, suspects ...string) {
	w.t.Helper()
	for range steps {
		w.now = w.now.Add(Interval)
		if _, err := w.Step(w.t.Context(), w, w.now, w.online, suspects); err != nil {
			w.t.Fatal(err)
		}
	}
	r, got := w.Result(w.now), "(unknown)"
	if len(r.Faults) > 0 {
		got = r.Faults[0].Text
	} else if r.Conclusive {
		got = "(intact)"
	}
	if !strings.Contains(got, want) {
		w.t.Fatalf("the result is %q, want %q", got, want)
	}
}

func TestPasses(t *testing.T) {
	w := newWorld(t)
	w.after(batches-1, "(unknown)")
	w.after(1, "(intact)")
	w.lost["2998"], w.lost["2999"] = true, true
	w.after(batches, "(intact)") // resting
	w.after(1, "copy of 1 or more", "2999", "0001")
	w.after(batches, "copy of 2 of")
	w.lost["2997"], w.online = true, []string{"south"}
	w.after(batches, "copy of 3 of")
	clear(w.lost)
	w.after(1, "(intact)")
	w.lost["0000"] = true
	w.after(restFactor*batches, "copy of 1 of")
}

func TestMoreLossesThanTracked(t *testing.T) {
	w := newWorld(t)
	for _, hash := range w.hashes {
		w.lost[hash] = true
	}
	w.after(batches, fmt.Sprint(MaxTracked, " or more"))
	w.lost = map[string]bool{"2999": true}
	w.after(1, "(unknown)")
	w.after(batches, "copy of 1 of")
}

func TestSilentNodeMayHaveTheDocument(t *testing.T) {
	w := newWorld(t)
	w.lost["0000"], w.quiet = true, []string{"south"}
	w.after(batches, "(unknown)")
	w.after(int(replica.AwayTime/Interval), "may have them: south")
	w.quiet = nil
	w.after(1, "are lost")
}

func TestSpareOriginalIsNoLoss(t *testing.T) {
	w := newWorld(t)
	w.lost["0000"], w.lost["0001"], w.spare = true, true, []string{"0000"}
	w.after(batches, "copy of 1 of")
	w.spare = append(w.spare, "0001") // its draft was discarded
	w.after(restFactor*batches, "(intact)")
	w.quiet = []string{"south"}
	w.after(2*int(replica.AwayTime/Interval), "(intact)")
}
