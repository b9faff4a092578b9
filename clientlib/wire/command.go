package wire

import (
	"reflect"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Command describes a client command with request type Q and response type A. The functions
// safe, once and list define commands.
type Command[Q, A any] struct {
	About
	// Asked and Answered convert the request and the response to a Message.
	Asked    func(*Q) Message
	Answered func(*A) Message

	retryable func(*Q) bool // set by retryIf
}

// messagePointer constrains a type to be a *M that implements Message.
type messagePointer[M any] interface {
	*M
	Message
}

// List is a command whose response is a list of T, split over as many messages as needed.
type List[Q, A, T any] struct {
	Command[Q, A]
	Items func(*A) *[]T // returns the items of one response message
}

// About holds the properties of a command that do not depend on its type parameters.
type About struct {
	Name    string // at most MaxCommand bytes
	Request string // name of the request type
	Answer  string // name of the response type, plus a remark for docs/develop/protocol.md
	Who     Who
	Once    bool // not idempotent: must not be retried after a lost response

	messages [2]reflect.Type // request and response types
}

// Who states the permissions for a command: the account needs Rights, and an API token also
// needs one of Scopes. Package node/desk makes the final decision, which can depend on the
// fax or account concerned.
type Who struct {
	Rights fax.Rights
	Scopes fax.Scopes
}

// Common permissions.
var (
	anybody        = Who{Scopes: fax.KnownScopes}
	bookReaders    = Who{Scopes: fax.ScopeSend | fax.ScopeBooks}
	bookWriters    = Who{Scopes: fax.ScopeBooks}
	usersOnly      = Who{} // API tokens are not accepted
	senders        = Who{fax.MaySend, fax.ScopeSend}
	administrators = Who{fax.MayAdminister, fax.ScopeAdmin}
)

var commands []About

// Commands returns all defined commands.
func Commands() []About { return commands }

// The constructors below are compiled once for each command. Inlining would multiply that work.

// safe defines an idempotent command, which clients may retry.
//
//go:noinline
func safe[Q, A any, PQ messagePointer[Q], PA messagePointer[A]](name string, who Who, remarks ...string) Command[Q, A] {
	return define[Q, A, PQ, PA](About{Name: name, Who: who}, remarks)
}

// once defines a command that is not idempotent.
//
//go:noinline
func once[Q, A any, PQ messagePointer[Q], PA messagePointer[A]](name string, who Who, remarks ...string) Command[Q, A] {
	return define[Q, A, PQ, PA](About{Name: name, Who: who, Once: true}, remarks)
}

// list defines a read-only command that returns a list. The items function selects the list
// in a response message.
//
//go:noinline
func list[Q, A, T any, PQ messagePointer[Q], PA messagePointer[A]](name string, items func(*A) *[]T, who Who, remarks ...string) List[Q, A, T] {
	return List[Q, A, T]{define[Q, A, PQ, PA](About{Name: name, Who: who}, append([]string{"…"}, remarks...)), items}
}

//go:noinline
func define[Q, A any, PQ messagePointer[Q], PA messagePointer[A]](a About, remarks []string) Command[Q, A] {
	return Command[Q, A]{
		About:    register(a, PQ(nil), PA(nil), remarks),
		Asked:    func(q *Q) Message { return PQ(q) },
		Answered: func(a *A) Message { return PA(a) },
	}
}

// register completes a with its message types and remarks, and adds it to Commands.
func register(a About, request, response Message, remarks []string) About {
	a.messages = [2]reflect.Type{reflect.TypeOf(request).Elem(), reflect.TypeOf(response).Elem()}
	a.Request, a.Answer = a.messages[0].Name(), a.messages[1].Name()
	for _, s := range remarks {
		if s != "" && 'a' <= s[0] && s[0] <= 'z' { // a description, not message notation
			a.Answer += ": "
		}
		a.Answer += s
	}
	commands = append(commands, a)
	return a
}

// retryIf returns a copy of c whose requests may be retried whenever retryable returns true.
func retryIf[Q, A any](c Command[Q, A], retryable func(*Q) bool) Command[Q, A] {
	c.retryable = retryable
	return c
}

// Again reports whether request q may be retried after a lost response.
func (c Command[Q, A]) Again(q *Q) bool { return !c.Once || c.retryable != nil && c.retryable(q) }
