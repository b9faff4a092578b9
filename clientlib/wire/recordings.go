package wire

import (
	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

var recorders = Who{fax.MayAdminister | fax.MaySeeAll, fax.ScopeAdmin}

// The commands that record calls.
var (
	AskRecordCalls = once[RecordCalls, RecordingList]("record-calls", recorders, "starts or stops recording")
	AskRecordings  = safe[Done, RecordingList]("recordings", recorders)
	AskRecording   = safe[ByID, Document]("recording", Who{recorders.Rights, fax.ScopeView}, " (More) · DATA…")
)

// RecordCalls starts or stops the recording of calls.
type RecordCalls struct {
	Plan *calls.Plan `msgpack:"p,omitempty"` // nil stops it
}

// Check implements Message.
func (q *RecordCalls) Check() error {
	if q.Plan == nil {
		return nil
	}
	return q.Plan.Check()
}

// RecordingList is the state of call recording.
type RecordingList struct {
	List calls.Recordings `msgpack:"l"`
}

// Check implements Message.
func (a *RecordingList) Check() error {
	var f validator
	f.count("the plans", len(a.List.Active), MaxList)
	f.count("the recordings", len(a.List.Stored), calls.MaxRecordings)
	f.texts("the missing nodes", a.List.Missing, MaxList, fax.MaxName)
	for _, p := range a.List.Active {
		f.texts("a field of the plan", []string{p.Node, p.Plan.Line, p.Plan.Number}, MaxList, calls.MaxField)
	}
	for _, r := range a.List.Stored {
		f.call(r.Call)
		f.text("the problem", r.Problem, calls.MaxField)
	}
	return f.err
}
