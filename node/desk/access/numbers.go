package access

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/node/internal/match"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// Numbers interprets telephone numbers for this node's location.
type Numbers interface {
	// Read returns the cluster-wide canonical form of a number. The error is NotAllowed for
	// a blocked number.
	Read(typed string) (canonical string, err error)
	// SiteOf returns the only site whose lines may call a canonical number, or "" if all
	// may.
	SiteOf(canonical string) string
	// Blocked returns the form that a number, or a prefix followed by *, has on the block
	// list.
	Blocked(typed string) (string, error)
	// Home returns the canonical prefixes that local users omit, such as +49 and +4930.
	Home() []string
}

// asTyped implements Numbers for a node that has no configured location.
type asTyped struct{}

func (asTyped) Read(typed string) (string, error) {
	n, err := phone.Read(typed)
	return n.String(), err
}

func (asTyped) SiteOf(string) string { return "" }

func (t asTyped) Blocked(typed string) (string, error) { return t.Read(typed) }

func (asTyped) Home() []string { return nil }

// Number stores a fax number in j: as typed in j.Number, and in canonical form in j.To.
// Braces in j.To mark secret digits, such as a PIN; the ledger masks them.
func (o *Office) Number(j *fax.Job, typed string) error {
	to, err := o.Numbers.Read(typed)
	if err != nil {
		return err
	}
	n, err := phone.Read(typed)
	if err != nil {
		return err
	}
	j.Number = typed
	if fax.CheckNumber(typed) != nil {
		j.Number = n.Digits
	}
	j.To, j.Site = to, o.Numbers.SiteOf(to)
	return nil
}

// RuleNumber validates a number used to route incoming faxes and returns the digits to store.
// A trailing * makes the number a prefix. A number that no call could match is refused.
func (o *Office) RuleNumber(typed string) (string, error) {
	if typed == "" {
		return "", nil
	}
	prefix, wildcard := strings.CutSuffix(strings.TrimSpace(typed), "*")
	if strings.ContainsAny(prefix, "*#?") || strings.Contains(prefix, match.RangeMark) || prefix == "" {
		return "", fax.Errorf(fax.Invalid, "no call can match %.80q: write a complete telephone number, or a prefix followed by one *", typed)
	}
	n, err := phone.Read(prefix)
	if err != nil {
		return "", fax.Errorf(fax.Invalid, "%v", err)
	}
	if n.After != "" {
		return "", fax.Errorf(fax.Invalid, "no call can match %.80q: the number of an incoming call never has digits after a pause", phone.Redact(typed))
	}
	if !wildcard {
		if canonical, err := o.Numbers.Blocked(prefix); err == nil && n.International() && !numbering.Possible(canonical) {
			return "", fax.Errorf(fax.Invalid, "no call can match %s: it has too few or too many digits; for all numbers that start with it, write %[1]s*", n.Digits)
		}
		return n.Digits, nil
	}
	return n.Digits + "*", nil
}

// SameRuleNumber reports whether two routing numbers match the same calls at every site.
// With several sites, a national and an international form never count as the same.
func (o *Office) SameRuleNumber(a, b string) bool {
	a, b = fax.Digits(a), fax.Digits(b)
	if a == b || a == "" || b == "" || !strings.HasSuffix(a, b[max(0, len(b)-2):]) {
		return a == b
	}
	nodes, err := o.Ledger.Nodes()
	if err != nil || slices.ContainsFunc(nodes, func(n fax.Node) bool { return n.Site != nodes[0].Site }) {
		return phone.Plus(a) == phone.Plus(b)
	}
	one, err := o.Numbers.Blocked(a)
	if err != nil {
		return false
	}
	other, err := o.Numbers.Blocked(b)
	return err == nil && one == other
}

// Collide reports whether two stored numbers match the same calls at any site.
func (o *Office) Collide(a, b string) bool {
	if a == b || !strings.HasSuffix(a, b[max(0, len(b)-3):]) { // all spellings end alike, and parsing is slow
		return a == b
	}
	nodes, _ := o.Ledger.Nodes() // the caller's change fails anyway if the ledger is unreadable
	return o.SameRuleNumber(a, b) || slices.ContainsFunc(nodes, func(n fax.Node) bool { return match.Same(numbering.Place(n.Location), a, b) })
}

// OwnersOf returns the entries of the list of numbers for any of the given ones, in any spelling.
func (o *Office) OwnersOf(numbers ...string) ([]fax.NumberOwner, error) {
	owners, err := o.Ledger.NumberOwners()
	return slices.DeleteFunc(owners, func(e fax.NumberOwner) bool {
		return !slices.ContainsFunc(numbers, func(number string) bool { return o.Collide(e.Number, number) })
	}), err
}

// StoresOwners reports whether all nodes support fax.Route.Owned.
//
// Deprecated: it always returns true.
func (o *Office) StoresOwners() bool { return true }
