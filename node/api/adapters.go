package api

import (
	"encoding/json"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// The adapters below turn a call to the desk into the handler of an operation. Inlining them would
// compile their closures again for each operation.

// jsonResult returns a handler that calls fn and responds with fn's result as JSON.
//
//go:noinline
func jsonResult[A any](fn func(*call) (A, error)) func(*call) error {
	return func(c *call) error {
		a, err := fn(c)
		if err != nil {
			return err
		}
		return c.respond(a)
	}
}

// fullList returns a handler that responds with a whole list, without pagination.
//
//go:noinline
func fullList[T any](fetch func(*call) ([]T, error)) func(*call) error {
	return jsonResult(func(c *call) (Page[T], error) {
		list, err := fetch(c)
		return Page[T]{Items: append([]T{}, list...)}, err
	})
}

// pagedList returns a handler that responds with one page of fetch's results, sorted by name.
// The last name is the next page's cursor.
//
//go:noinline
func pagedList[T any](fetch func(c *call, after string, limit int) ([]T, error), name func(*T) string) func(*call) error {
	return jsonResult(func(c *call) (Page[T], error) {
		limit, err := c.limit()
		if err != nil {
			return Page[T]{}, err
		}
		list, err := fetch(c, c.URL.Query().Get("after"), limit)
		p := Page[T]{Items: append([]T{}, list...)}
		if len(list) == limit {
			p.Next = name(&list[limit-1])
		}
		return p, err
	})
}

//go:noinline
func noContent(fn func(*call) error) func(*call) error {
	return func(c *call) error {
		if err := fn(c); err != nil {
			return err
		}
		c.w.WriteHeader(http.StatusNoContent)
		return nil
	}
}

// withBody returns a handler that passes the decoded JSON body to fn and responds without
// content. A missing body is an error; treated as empty, it would clear an account's rights or
// a department's members.
//
//go:noinline
func withBody[Q any](fn func(*call, Q) error) func(*call) error {
	return noContent(func(c *call) error {
		var body json.RawMessage
		var q *Q
		if err := c.read(&body); err != nil {
			return err
		}
		if err := decode(body, &q); err != nil {
			return err
		}
		if q == nil {
			return fax.Errorf(fax.Invalid, "missing JSON request body; see %s/openapi.json", Base)
		}
		if err := checkPresent(body, requiredFields[reflect.TypeFor[Q]()]); err != nil {
			return err
		}
		return fn(c, *q)
	})
}

// requiredFields lists the requests with a single field whose zero value erases something. An
// empty body is more likely a mistake than a wish to erase.
var requiredFields = map[reflect.Type][]string{
	reflect.TypeFor[Given]():      {"rights"},
	reflect.TypeFor[fax.Deputy](): {"account"},
	reflect.TypeFor[HookHeader](): {"header"},
	reflect.TypeFor[Membership](): {"groups"},
	reflect.TypeFor[PersonName](): {"full_name"},
	reflect.TypeFor[Value]():      {"value"},
}

// checkPresent returns an error if the JSON object body lacks one of the fields. Case is ignored,
// as it is by encoding/json.
func checkPresent(body []byte, fields []string) error {
	var given map[string]json.RawMessage
	_ = json.Unmarshal(body, &given) // the caller has decoded it into a struct
	keys := slices.Collect(maps.Keys(given))
	for _, field := range fields {
		if !slices.ContainsFunc(keys, func(key string) bool { return strings.EqualFold(key, field) }) {
			return fax.Errorf(fax.Invalid, "the field %q is required, because the request replaces its value; see %s/openapi.json", field, Base)
		}
	}
	return nil
}

// flushed returns err, the result of a change to an address book or profile. After a success it
// first waits for the other nodes to store the change: the client's next request may go to any of them.
func (c *call) flushed(err error) error {
	if err == nil {
		c.visit.FlushRoaming(c.Context())
	}
	return err
}

// limit returns the requested page size.
func (c *call) limit() (int, error) {
	n, err := c.number("limit", defaultLimit)
	if err == nil && (n < 1 || n > maxLimit) {
		err = fax.Errorf(fax.Invalid, "limit=%d is out of range; use 1 to %d", n, maxLimit)
	}
	return int(n), err
}

func (c *call) query(name string) string { return c.URL.Query().Get(name) }

// seqCursor formats a sequence number as a cursor. Zero, the end of the list, yields "".
func seqCursor(n uint64) string {
	if n == 0 {
		return ""
	}
	return strconv.FormatUint(n, 10)
}
