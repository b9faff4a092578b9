package wire

import "github.com/faxmesh/faxmesh/clientlib/fax"

// AskMoveTask asks colleagues about a received fax, hands it over to them, or returns it.
var AskMoveTask = safe[MoveTask, TaskHolders]("move-task", Who{Scopes: fax.ScopeAssign})

// MoveTask is a fax.TaskRequest with fax.ActionAsk, fax.ActionHandOver or fax.ActionAnswer.
type MoveTask struct {
	ID       string     `msgpack:"i"` // makes a retry harmless
	Fax      string     `msgpack:"f"`
	Action   fax.Action `msgpack:"x"`
	Accounts []string   `msgpack:"a,omitempty"`
	Holders  []string   `msgpack:"h,omitempty"`
	Text     string     `msgpack:"t,omitempty"`
}

// Check implements Message.
func (q *MoveTask) Check() error {
	var f validator
	f.id("the request's id", q.ID)
	f.id("the fax's id", q.Fax)
	return f.err
}

// TaskHolders lists the accounts and @departments that have a task of a fax. It is empty if the caller may not view the fax.
type TaskHolders struct {
	Holders []string `msgpack:"h,omitempty"`
}

// Check implements Message.
func (*TaskHolders) Check() error { return nil }
