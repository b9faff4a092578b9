package clientconn

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/wire"
)

var callCommands = []entry{
	unary(wire.AskCalls, func(ctx context.Context, v fullVisit, q *wire.FindCalls) (a wire.CallList, err error) {
		a.List, err = v.Calls(ctx, q.Filter)
		return a, err
	}),
	unary(wire.AskProveLine, func(ctx context.Context, v fullVisit, q *wire.ProveLine) (a wire.ByID, err error) {
		a.ID, err = v.ProveLine(ctx, q.Name, q.Outside)
		return a, err
	}),
	unary(wire.AskLineProofs, func(ctx context.Context, v fullVisit, _ *wire.Done) (a wire.LineProofs, err error) {
		a.Proofs, err = v.LineProofs(ctx)
		return a, err
	}),
	unary(wire.AskRecordCalls, func(ctx context.Context, v fullVisit, q *wire.RecordCalls) (a wire.RecordingList, err error) {
		a.List, err = v.RecordCalls(ctx, q.Plan)
		return a, err
	}),
	unary(wire.AskRecordings, func(ctx context.Context, v fullVisit, _ *wire.Done) (a wire.RecordingList, err error) {
		a.List, err = v.Recordings(ctx)
		return a, err
	}),
	{wire.AskRecording.Name, command{run: recording, transfer: true}},
}

func recording(ctx context.Context, c *conn, s *stream, body []byte) error {
	var q wire.ByID
	if err := wire.CheckThenDecode(body, &q); err != nil {
		return err
	}
	doc, file, err := c.visit.Recording(ctx, q.ID)
	return s.document(ctx, doc, file, err)
}
