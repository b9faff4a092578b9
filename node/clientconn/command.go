package clientconn

import (
	"context"
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// command is the handler of a protocol command.
type command struct {
	run      func(ctx context.Context, c *conn, s *stream, body []byte) error
	transfer bool // transfers a document
	slow     bool // may take as long as a transfer
	list     bool // is a read-only list
}

func (c *conn) command(name string) (command, error) {
	if c.state != loggedIn {
		return command{}, fax.Errorf(fax.BadLogin, "log in before sending the command %q", name)
	}
	if do, ok := commands[name]; ok {
		return do, c.server.refuse(name)
	}
	if name == wire.AskLogin.Name || name == wire.AskDeviceSignOn.Name {
		return command{}, fax.Errorf(fax.Conflict, "this connection is already logged in as %s: log out first", c.visit.Session().Account)
	}
	return command{}, fax.Errorf(fax.Unsupported, "unknown command %q: this node may be older than the client", name)
}

type entry struct {
	name string
	command
}

// commands holds all commands available after login. The file for each area declares its
// part of Visit and a table of its commands.
var commands = table(
	sessionCommands,
	answerCommands,
	coverCommands,
	faxCommands,
	drawerCommands,
	accountCommands,
	tokenCommands,
	ruleCommands,
	routingCommands,
	readingCommands,
	configurationCommands,
	retentionCommands,
	importCommands,
	destinationCommands,
	deliveryCommands,
	alarmCommands,
	callCommands,
	conflictCommands,
	mailCommands,
	triageCommands,
	pageCommands,
	filingCommands,
	drainCommands,
	bookCommands,
)

func table(areas ...[]entry) map[string]command {
	byName := map[string]command{}
	for _, e := range slices.Concat(areas...) {
		byName[e.name] = e.command
	}
	return byName
}

// The constructors below are compiled once for each command. Inlining would multiply that work.

// unary builds a command that responds with a single message.
//
//go:noinline
func unary[Q, A any](cmd wire.Command[Q, A], handle func(ctx context.Context, v fullVisit, q *Q) (A, error)) entry {
	return entry{cmd.Name, command{run: func(ctx context.Context, c *conn, s *stream, body []byte) error {
		q := new(Q)
		if err := wire.CheckThenDecode(body, cmd.Asked(q)); err != nil {
			return err
		}
		a, err := handle(ctx, c.visit, q)
		if err != nil {
			return err
		}
		return s.respond(ctx, 0, cmd.Answered(&a))
	}}}
}

// action builds a command whose response only confirms success.
//
//go:noinline
func action[Q any](cmd wire.Command[Q, wire.Done], handle func(ctx context.Context, v fullVisit, q *Q) error) entry {
	return unary(cmd, func(ctx context.Context, v fullVisit, q *Q) (wire.Done, error) { return wire.Done{}, handle(ctx, v, q) })
}

// maxLists limits concurrent list responses on one connection. Further requests wait, so
// that a client that requests many lists without reading them cannot fill the node's
// memory.
const maxLists = 4

//go:noinline
func listAll[A, T any](cmd wire.List[wire.Done, A, T], handle func(fullVisit, context.Context) ([]T, error)) entry {
	return list(cmd, func(ctx context.Context, v fullVisit, _ *wire.Done) ([]T, error) { return handle(v, ctx) })
}

// list builds a command that responds with a list, split over as many messages as needed.
//
//go:noinline
func list[Q, A, T any](cmd wire.List[Q, A, T], handle func(ctx context.Context, v fullVisit, q *Q) ([]T, error)) entry {
	return paged(cmd, func(ctx context.Context, v fullVisit, q *Q) ([]T, func(*A), error) {
		items, err := handle(ctx, v, q)
		return items, nil, err
	})
}

// paged builds a command that responds with one page of a list. handle may return a function,
// mark, that flags each response message to say that more pages exist.
//
//go:noinline
func paged[Q, A, T any](cmd wire.List[Q, A, T], handle func(ctx context.Context, v fullVisit, q *Q) (part []T, mark func(*A), err error)) entry {
	return entry{cmd.Name, command{list: true, run: func(ctx context.Context, c *conn, s *stream, body []byte) error {
		q := new(Q)
		if err := wire.CheckThenDecode(body, cmd.Asked(q)); err != nil {
			return err
		}
		select { // the largest lists hold about 10 MiB until the client has read them
		case c.lists <- struct{}{}:
			defer func() { <-c.lists }()
		case <-ctx.Done():
			return ctx.Err()
		}
		items, mark, err := handle(ctx, c.visit, q)
		if err != nil {
			return err
		}
		if len(items) > wire.MaxList {
			return fax.Errorf(fax.TooLarge, "the list has %d entries but this client can receive only %d: upgrade the client to see them all", len(items), wire.MaxList)
		}
		pages, err := wire.Split(items, func(items []T) wire.Message {
			a := new(A)
			if *cmd.Items(a) = items; mark != nil {
				mark(a)
			}
			return cmd.Answered(a)
		})
		if err != nil {
			return fmt.Errorf("encode response: %v", err) // %v: an internal error, not the client's
		}
		return s.respondList(ctx, pages)
	}}}
}
