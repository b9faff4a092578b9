package fax

import "strings"

// OwnNumber is a number of a line, department, route or routing rule.
type OwnNumber struct {
	Number string `msgpack:"n" json:"number"` // in canonical form
	// LastCall is when the newest fax arrived by telephone, or 0. Only recent stored faxes and Route.FirstCall count.
	LastCall Millis `msgpack:"l,omitempty" json:"last_call"`
	// Inside names the recipients of the cluster's own faxes to the number. It is "" if those are dialled.
	Inside string `msgpack:"i,omitempty" json:"inside,omitempty"`
	// Owner names the accounts and @departments that have the number.
	Owner string `msgpack:"o,omitempty" json:"owner,omitempty"`
	// Unconfirmed is set if the only owner has the number by a plain or unconfirmed route, or from before release 0.6.
	Unconfirmed bool `msgpack:"u,omitempty" json:"unconfirmed,omitempty"`
	// Rules names the routing rules that apply to a fax to the number from an unknown sender.
	Rules string `msgpack:"r,omitempty" json:"rules,omitempty"`
}

// Unproven reports whether faxes to n are delivered internally, although its calls may still go
// to another fax server.
func (n OwnNumber) Unproven() bool { return n.LastCall == 0 && n.Inside != "" }

// UnprovenNumbers lists the first ten unproven numbers for a warning. It returns "" if there are none.
func UnprovenNumbers(numbers []OwnNumber) string {
	var list []string
	for _, n := range numbers {
		if n.Unproven() {
			list = append(list, n.Number)
		}
	}
	if len(list) > 10 {
		list = append(list[:10], "…")
	}
	return strings.Join(list, ", ")
}
