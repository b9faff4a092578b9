package access

import (
	"context"
	"errors"
	"io/fs"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// failingCluster fails every proposal with err.
type failingCluster struct {
	Cluster
	err error
}

func (c failingCluster) Propose(context.Context, ledger.Command) (ledger.Result, error) {
	return ledger.Result{}, c.err
}

func TestOnlyTheClusterReportsALostQuorum(t *testing.T) {
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	for _, c := range []struct {
		name  string
		ctx   context.Context
		alone bool
		cause error
		kind  fax.Kind
		text  string
	}{
		{"lost quorum", t.Context(), true, fax.Errorf(fax.Unavailable, "no quorum"), fax.Unavailable, "no quorum"},
		{"too large", t.Context(), false, fax.Errorf(fax.TooLarge, "too large"), fax.TooLarge, "too large"},
		{"too large on an island", t.Context(), true, fax.Errorf(fax.TooLarge, "too large"), fax.TooLarge, "too large"},
		{"bug", t.Context(), false, errors.New("invalid command"), fax.Internal, "invalid command"},
		{"disk of an island", t.Context(), true, fs.ErrPermission, fax.Unavailable, "use another node"},
		{"unknown outcome", canceled, false, context.Canceled, fax.Unavailable, "check whether the change was made"},
	} {
		o := Office{Node: "north", Cluster: failingCluster{err: c.cause}, Alone: func() bool { return c.alone }}
		_, err := o.Propose(c.ctx, ledger.Note{})
		if !errors.Is(err, c.cause) || fax.KindOf(err) != c.kind || !strings.Contains(err.Error(), c.text) {
			t.Fatalf("%s: got %v: %v; want %v: %s", c.name, fax.KindOf(err), err, c.kind, c.text)
		}
		if strings.Contains(err.Error(), "quorum") != (c.name == "lost quorum") {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}
