package wire

import (
	"reflect"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Command describes one thing that clients may ask of a node: Q is the request, A the
// answer. It is made by safe, once or list.
type Command[Q, A any] struct {
	About
	// Asked and Answered are the two as messages.
	Asked    func(*Q) Message
	Answered func(*A) Message

	again func(*Q) bool // see but
}

// pointer is a pointer to a message.
type pointer[M any] interface {
	*M
	Message
}

// List is a command that is answered with a list, in as many messages as it needs.
type List[Q, A, T any] struct {
	Command[Q, A]
	Items func(*A) *[]T // of one of the messages
}

// About is what is said of a command beside its types.
type About struct {
	Name    string // at most MaxCommand octets
	Request string // name of the message
	Answer  string // the same, and what docs/protocol.md adds
	Who     Who
	Once    bool // it is not asked again when the answer was lost: it may have been done

	messages [2]reflect.Type // request and answer
}

// Who may ask: accounts with the rights, and scripts of theirs that have one of the
// scopes. What a request is about may need more, or less: the desk knows.
type Who struct {
	Rights fax.Rights
	Scopes fax.Scopes
}

// Who may ask for most commands.
var (
	anybody        = Who{Scopes: fax.KnownScopes}
	bookReaders    = Who{Scopes: fax.ScopeSend | fax.ScopeBooks}
	bookWriters    = Who{Scopes: fax.ScopeBooks}
	people         = Who{} // and no scripts
	senders        = Who{fax.MaySend, fax.ScopeSend}
	administrators = Who{fax.MayAdminister, fax.ScopeAdmin}
)

var commands []About

// Commands are all that there are.
func Commands() []About { return commands }

// safe describes a command that may be repeated: the second time changes nothing.
func safe[Q, A any, PQ pointer[Q], PA pointer[A]](name string, who Who, says ...string) Command[Q, A] {
	return describe[Q, A, PQ, PA](About{Name: name, Who: who}, says)
}

// once describes one that may not.
func once[Q, A any, PQ pointer[Q], PA pointer[A]](name string, who Who, says ...string) Command[Q, A] {
	return describe[Q, A, PQ, PA](About{Name: name, Who: who, Once: true}, says)
}

// list describes one that only reads: items are those of one of the answers.
func list[Q, A, T any, PQ pointer[Q], PA pointer[A]](name string, items func(*A) *[]T, who Who, says ...string) List[Q, A, T] {
	return List[Q, A, T]{describe[Q, A, PQ, PA](About{Name: name, Who: who}, append([]string{"…"}, says...)), items}
}

func describe[Q, A any, PQ pointer[Q], PA pointer[A]](a About, says []string) Command[Q, A] {
	a.messages = [2]reflect.Type{reflect.TypeFor[Q](), reflect.TypeFor[A]()}
	a.Request, a.Answer = a.messages[0].Name(), a.messages[1].Name()
	for _, s := range says {
		a.Answer += s
	}
	commands = append(commands, a)
	return Command[Q, A]{About: a, Asked: func(q *Q) Message { return PQ(q) }, Answered: func(a *A) Message { return PA(a) }}
}

// but says which requests may be repeated all the same.
func (c Command[Q, A]) but(again func(*Q) bool) Command[Q, A] {
	c.again = again
	return c
}

// Again reports whether a request may be repeated when its answer was lost.
func (c Command[Q, A]) Again(q *Q) bool { return !c.Once || c.again != nil && c.again(q) }
