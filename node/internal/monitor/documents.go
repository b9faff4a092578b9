package monitor

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/replica"
	"github.com/faxmesh/faxmesh/node/internal/audit"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// methodMisses is the RPC that sends the leader the hashes, separated by spaces, of documents that
// a node could not find. The leader checks them ahead of their turn.
const methodMisses rpc.Method[[]byte, rpc.None] = "document-misses"

// documentAudit runs the audit of documents while this node leads.
type documentAudit struct {
	cluster  *cluster.Cluster
	reported chan string // the misses of other nodes
	auditor  audit.Auditor
	result   atomic.Pointer[audit.Result]
}

func newDocumentAudit(c *cluster.Cluster) *documentAudit {
	a := &documentAudit{cluster: c, reported: make(chan string, audit.MaxTracked)}
	a.result.Store(&audit.Result{})
	c.Blobs().HandleAdmin(c.HandleOwn, c.Fresh)
	methodMisses.Handle(c, func(_ context.Context, _ string, body []byte) (rpc.None, error) {
		for hash := range strings.FieldsSeq(string(body)) {
			select {
			case a.reported <- hash:
			default: // the next pass finds it
			}
		}
		return rpc.None{}, nil
	})
	return a
}

func (a *documentAudit) step(ctx context.Context) error {
	c := a.cluster
	misses := append(takeBuffered(c.Blobs().Misses()), takeBuffered(a.reported)...)
	if !c.IsLeader() {
		a.auditor = audit.Auditor{}
		a.result.Store(&audit.Result{})
		if leader := c.Leader(); leader != "" && len(misses) > 0 {
			ctx, cancel := context.WithTimeout(ctx, rpc.SurveyTimeout)
			defer cancel()
			_, _ = methodMisses.Call(ctx, c.Call, leader, []byte(strings.Join(misses, " "))) // or else the next pass finds them
		}
		return nil
	}
	peers := slices.Sorted(slices.Values(c.Presence().Alive()))
	regained, err := a.auditor.Step(replica.InBackground(ctx), c.Blobs(), time.Now(), peers, misses)
	a.result.Store(new(a.auditor.Result(time.Now())))
	for part := range slices.Chunk(regained, ledger.MaxGivenUp) {
		if err == nil {
			_, err = c.Propose(ctx, ledger.RegainDocuments{Documents: part})
		}
	}
	return err
}

// takeBuffered receives the values in the buffer of c, which must have no other receiver.
func takeBuffered(c <-chan string) (values []string) {
	for range len(c) {
		values = append(values, <-c)
	}
	return values
}
