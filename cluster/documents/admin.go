package documents

import (
	"context"
	"io"
	"maps"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/control"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/cluster/replica"
)

// State is the condition of a document that an Admin has found to be missing.
type State string

// States of a missing document.
const (
	Lost        State = "lost"        // no member has it
	Unreachable State = "unreachable" // only members that do not respond may have it
	Accepted    State = "accepted"    // its loss has been accepted
	Restored    State = "restored"    // it has been put back
)

// Admin lists, restores and gives up missing documents through a running node.
type Admin struct {
	States   map[string]State // by hash
	Silent   []string         // members that did not respond
	Archived int              // see Scan
	node     *control.Control
}

// FindMissing checks all documents that the ledger references.
func FindMissing(ctx context.Context, node *control.Control) (*Admin, error) {
	a := &Admin{States: map[string]State{}, node: node}
	for cursor, more := "", true; more; more = cursor != "" {
		var s Scan
		if err := a.node.Call(ctx, methodScan, cursor, &s); err != nil {
			return nil, err
		}
		state := Lost
		if len(s.Silent) > 0 {
			state = Unreachable
		}
		a.set(s.Missing, state)
		a.set(s.GivenUp, Accepted)
		a.Silent, a.Archived, cursor = append(a.Silent, s.Silent...), s.Archived, s.Next
	}
	// The audit accepts the loss of spare originals, but may not have reached them yet.
	for part := range slices.Chunk(slices.Sorted(maps.Keys(a.States)), maxUseHashes) {
		var spare []string
		if len(a.Silent) > 0 || a.node.Call(ctx, methodSpare, part, &spare) != nil {
			break // they stay listed as missing
		}
		a.set(spare, Accepted)
	}
	slices.Sort(a.Silent)
	a.Silent = slices.Compact(a.Silent)
	return a, nil
}

func (a *Admin) set(hashes []string, state State) {
	for _, hash := range hashes {
		a.States[hash] = state
	}
}

// Offer puts a document back if it is missing, and otherwise ignores it. It changes no record, so
// a deleted fax stays deleted.
func (a *Admin) Offer(ctx context.Context, doc fax.Document, content io.Reader) error {
	if state, missing := a.States[doc.Hash]; !missing || state == Restored {
		return ctx.Err()
	}
	conn, err := a.node.Dial(ctx, peer.Blob)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	if err := replica.Send(conn, doc, content); err != nil {
		return err
	}
	var referenced bool
	if err := a.node.Call(ctx, methodRestore, doc.Hash, &referenced); err != nil {
		return err
	}
	if a.States[doc.Hash] = Restored; !referenced {
		delete(a.States, doc.Hash)
	}
	return nil
}

// AcceptLoss gives up the documents that are still missing. It fails if a member does not respond.
func (a *Admin) AcceptLoss(ctx context.Context) error {
	for part := range slices.Chunk(slices.Sorted(maps.Keys(a.States)), ledger.MaxGivenUp) {
		var accepted []string
		if err := a.node.Call(ctx, methodAccept, part, &accepted); err != nil {
			return err
		}
		a.set(accepted, Accepted)
	}
	return nil
}

// Uses returns the references to the documents in States.
func (a *Admin) Uses(ctx context.Context) (uses []ledger.DocumentUse, err error) {
	for part := range slices.Chunk(slices.Sorted(maps.Keys(a.States)), maxUseHashes) {
		for q, more := (usesRequest{Hashes: part}), true; more; more = q.Cursor != nil {
			var page usesPage
			if err := a.node.Call(ctx, methodUses, q, &page); err != nil {
				return nil, err
			}
			uses, q.Cursor = append(uses, page.Uses...), page.Next
		}
	}
	return uses, nil
}
