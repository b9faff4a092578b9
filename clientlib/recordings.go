package clientlib

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// RecordCalls starts recording the calls that p selects, or stops recording if p is nil.
func (c *Client) RecordCalls(ctx context.Context, p *calls.Plan) (calls.Recordings, error) {
	answer, err := ask(ctx, c, wire.AskRecordCalls, &wire.RecordCalls{Plan: p})
	return answer.List, err
}

// Recordings lists the recorded calls, and the nodes that are recording.
func (c *Client) Recordings(ctx context.Context) (calls.Recordings, error) {
	answer, err := ask(ctx, c, wire.AskRecordings, &wire.Done{})
	return answer.List, err
}

// Recording returns the pcap file of a recorded call.
func (c *Client) Recording(ctx context.Context, callID string) ([]byte, error) {
	return c.downloadWhole(ctx, wire.AskRecording.Name, &wire.ByID{ID: callID})
}
