package node

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/dispatch"
	"github.com/faxmesh/faxmesh/node/internal/outgoing"
)

func (n *Node) openDispatch(cfg Config) (err error) {
	n.outgoing = outgoing.New(outgoing.Config{
		Cluster:  n.cluster,
		Dialling: n.dialling,
		Inactive: n.inactiveText(),
		Log:      n.log,
	})
	n.dispatch, err = dispatch.Open(dispatch.Config{
		Node:           n.cluster.Name(),
		Cluster:        n.outgoing,
		Journal:        n.cluster.Journal(),
		Changed:        n.cluster.StateChanged,
		MayDial:        n.mayDial,
		Dial:           n.control.Dial,
		Standing:       n.control.Standing,
		Drained:        n.lines.Drained,
		Alive:          n.outgoing.Alive,
		Slack:          n.cluster.Slack,
		Trunks:         n.trunks.Shared,
		Number:         n.dialling.DialString,
		Head:           n.dialling.AddHeader,
		CallerID:       n.dialling.SignalledID,
		StationID:      n.dialling.StationID,
		Document:       n.openDocument,
		Unheld:         n.cluster.Blobs().Unheld,
		Policy:         cfg.Retry,
		Log:            n.log,
		Redials:        n.outgoing.Redials,
		Again:          n.outgoing.ResendIfUnsure,
		PageSends:      n.outgoing.PageSends,
		Together:       n.outgoing.MayBatch,
		KeepTranscript: n.lines.KeepTranscript,
		Inside:         n.dialling,
		Prove:          n.outgoing.RecordProof,
		Proofs:         n.cluster.Ledger().Proofs,
		Clock:          n.outgoing.Clock,
		Memory:         n.outgoing,
		Stations:       filepath.Join(cfg.Cluster.Dir, "stations.json"),
	})
	if err != nil {
		return fmt.Errorf("start dispatch: %w", err)
	}
	n.stopOnClose(n.dispatch.Close)
	return nil
}

// openDocument implements dispatch.Config.Document.
func (n *Node) openDocument(ctx context.Context, doc fax.Document) (dispatch.Document, error) {
	f, err := n.faxes.Open(ctx, doc)
	if err != nil {
		return nil, err
	}
	return f, nil
}
