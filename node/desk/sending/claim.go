package sending

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/ids"
)

// ClaimReply gives the caller, who must have the task of a received fax, the reply that a colleague has
// prepared for it, without any signature; see fax.Reply.Claimable. It needs a quorum. A retry is harmless.
func (s Sending) ClaimReply(ctx context.Context, faxID string) (draftID string, err error) {
	a, err := access.WithScopes(s.Person, fax.ScopeSend|fax.ScopeView|fax.ScopeAssign, fax.MaySend)
	if err != nil {
		return "", err
	}
	v := sight.Of(s.Office, a)
	f, err := access.Found(ctx, s.Office, func() (fax.ReceivedFax, error) { return v.Received(faxID) })
	if err != nil {
		return "", err
	}
	d, err := s.Ledger.ClaimableReply(f.ID, sight.WorkerOf(a, ""))
	if err != nil {
		return "", err
	}
	if d == nil {
		return s.handedReply(ctx, f.ID)
	}
	marks := draftMarks(*d)
	for i, m := range marks {
		if m.Kind == fax.MarkSignature {
			marks[i].Kind, marks[i].By = fax.MarkSignHere, ""
		}
	}
	d.Signature = ""
	now := access.Now()
	_, err = s.Propose(ctx, ledger.ClaimReply{
		ID:     ids.New(now.Time()),
		Worker: sight.WorkerOf(a, ""),
		Draft:  withMarks(*d, marks),
		By:     a.By(),
		Node:   s.Node,
		At:     now,
	})
	return d.ID, err
}

// handedReply returns the ID of the prepared reply to a fax that the caller has already.
func (s Sending) handedReply(ctx context.Context, faxID string) (string, error) {
	drafts, err := s.Drafts(ctx)
	if err != nil {
		return "", err
	}
	for _, d := range drafts {
		if d.Original == faxID && d.Handover != nil {
			return d.ID, nil
		}
	}
	return "", fax.Errorf(fax.Conflict, "this fax has no prepared reply that you can take over")
}
