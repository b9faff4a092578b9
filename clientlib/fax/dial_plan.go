package fax

import (
	"cmp"
	"strings"
)

// PlanRule is a rule of the dial plan. It selects the lines that dial matching numbers, and
// sets when to try the next rule. A rule with a Rewrite but no lines passes the rewritten
// number on to the following rules. A rule with no Rewrite and no lines allows every line
// and ends the search.
type PlanRule struct {
	Name  string `msgpack:"n" json:"name"`  // unique in the plan
	Place int    `msgpack:"p" json:"place"` // 1-based position in the plan
	// Numbers is the pattern to match, in canonical form: a complete number, or a prefix
	// followed by *. A ? matches any digit.
	Numbers string `msgpack:"m" json:"numbers"`
	// Inside is the site whose PBX has these numbers as extensions, or "" for other
	// numbers.
	Inside string `msgpack:"i,omitempty" json:"inside,omitempty"`
	// Rewrite is the number to dial instead, or "" for no change. A * in it expands to the
	// matched digits, starting at the first ? or * in Numbers.
	Rewrite string `msgpack:"r,omitempty" json:"rewrite,omitempty"`

	Site  string   `msgpack:"s,omitempty" json:"site,omitempty"`  // use the lines of this site
	Node  string   `msgpack:"d,omitempty" json:"node,omitempty"`  // use the lines of this node
	Lines []string `msgpack:"l,omitempty" json:"lines,omitempty"` // use these lines, each as NODE/LINE

	Down   int `msgpack:"do" json:"down"`   // seconds before falling through when all lines are down; -1 means never
	Closed int `msgpack:"cl" json:"closed"` // like Down, when the lines work but do not dial at this time
	Busy   int `msgpack:"bu" json:"busy"`   // like Down, when all lines are busy; counted from the fax's due time

	Older bool `msgpack:"o,omitempty" json:"dial_rule,omitempty"` // derived from a DialRule, which applies after the plan; not stored
	Gone  bool `msgpack:"g,omitempty" json:"gone,omitempty"`      // no remaining node can provide the rule's lines; not stored
}

// Stay, as a PlanRule delay, makes a fax wait indefinitely for the rule's lines.
const Stay = -1

// Limits on the dial plan.
const (
	MaxPlanRules = 1000
	MaxPlanLines = 100
	MaxPlanWait  = 24 * 60 * 60 // seconds
)

// NamesLines reports whether the rule specifies which site, node or telephone lines send the
// fax.
func (r *PlanRule) NamesLines() bool { return r.Site != "" || r.Node != "" || len(r.Lines) > 0 }

// CutLine splits a name of the form NODE/LINE.
func CutLine(fullName string) (node, line string) {
	node, line, _ = strings.Cut(fullName, "/")
	return node, line
}

// String describes the rule's action, without its pattern.
func (r *PlanRule) String() string {
	text := ""
	if r.Rewrite != "" {
		text = "dial " + r.Rewrite + " "
	}
	switch {
	case r.Site != "":
		text += "at site " + r.Site
	case r.Node != "":
		text += "at node " + r.Node
	case len(r.Lines) > 0:
		text += "on " + strings.Join(r.Lines, ", ")
	case r.Rewrite != "":
		text += "and go on"
	default:
		text = "on any line"
	}
	return text
}

// Check validates the rule as far as possible without access to cluster state.
func (r *PlanRule) Check() error {
	if err := CheckName("rule", r.Name); err != nil {
		return err
	}
	if wild := strings.Trim(strings.TrimSuffix(strings.TrimPrefix(r.Numbers, "+"), "*"), "0123456789*#?"); r.Numbers == "" || wild != "" || len(r.Numbers) > MaxNumber {
		return Errorf(Invalid, "invalid number pattern %.80q: use digits, ? for any digit, and a trailing * for a prefix", r.Numbers)
	}
	if wild := strings.Trim(strings.TrimPrefix(r.Rewrite, "+"), "0123456789*#"); wild != "" || len(r.Rewrite) > MaxNumber {
		return Errorf(Invalid, "invalid replacement number %.80q: use digits, and * for the digits after the prefix", r.Rewrite)
	}
	kinds := 0
	for _, has := range []bool{r.Site != "", r.Node != "", len(r.Lines) > 0} {
		if has {
			kinds++
		}
	}
	switch {
	case kinds > 1:
		return Errorf(Invalid, "a rule can name only one of a site, a node or a list of lines")
	case len(r.Lines) > MaxPlanLines:
		return Errorf(TooLarge, "a rule names %d lines; at most %d are allowed", len(r.Lines), MaxPlanLines)
	case r.Place < 0 || r.Place > MaxPlanRules:
		return Errorf(Invalid, "a rule's position must be 1 to %d, not %d", MaxPlanRules, r.Place)
	}
	for _, wait := range []int{r.Down, r.Busy, r.Closed} {
		if wait < Stay || wait > MaxPlanWait {
			return Errorf(Invalid, "a rule's delay must be 0 to %d seconds, not %d", MaxPlanWait, wait)
		}
	}
	for _, named := range []struct{ what, name string }{{"site", r.Inside}, {"site", r.Site}, {"node", r.Node}} {
		if named.name != "" {
			if err := CheckName(named.what, named.name); err != nil {
				return err
			}
		}
	}
	for _, l := range r.Lines {
		node, line := CutLine(l)
		if line == "" {
			return Errorf(Invalid, "invalid line %.80q: use the form NODE/LINE", l)
		}
		if err := cmp.Or(CheckName("node", node), CheckName("line", line)); err != nil {
			return err
		}
	}
	return nil
}

// NumberTest is the result of a dry run: how a fax to a number would be routed now.
type NumberTest struct {
	Typed  string `msgpack:"t" json:"typed"`                      // the number as given in the request
	Number string `msgpack:"n,omitempty" json:"number,omitempty"` // in canonical form
	Site   string `msgpack:"s,omitempty" json:"site,omitempty"`   // the site whose PBX has the number as an extension

	// Inside names the recipients if the number belongs to the cluster, so that no call is
	// needed.
	Inside  string     `msgpack:"i,omitempty" json:"inside,omitempty"`
	Refused string     `msgpack:"r,omitempty" json:"refused,omitempty"` // why the number would not be dialled
	Rules   []RuleTest `msgpack:"u,omitempty" json:"rules,omitempty"`   // in evaluation order
	Now     CallTest   `msgpack:"c" json:"now"`                         // the call that would be made at present
	Else    *CallTest  `msgpack:"e,omitempty" json:"if_down,omitempty"` // the fallback if the selected lines were down
}

// RuleTest is the result of evaluating one dial plan rule for a number.
type RuleTest struct {
	Rule    PlanRule `msgpack:"r" json:"rule"`    // the rule that was evaluated
	Matches bool     `msgpack:"m" json:"matches"` // the rule's pattern covers the number
	Says    string   `msgpack:"s" json:"says"`    // human-readable explanation
}

// CallTest names the line that would dial, or explains why none would.
type CallTest struct {
	Node  string `msgpack:"d,omitempty" json:"node,omitempty"`  // the node that would dial; "" if none would
	Line  string `msgpack:"l,omitempty" json:"line,omitempty"`  // name of the line at Node
	Dials string `msgpack:"n,omitempty" json:"dials,omitempty"` // the digits sent to the telephone network
	Ahead int    `msgpack:"a,omitempty" json:"ahead,omitempty"` // faxes queued for the same lines, if none is free
	Note  string `msgpack:"o,omitempty" json:"note,omitempty"`  // why the lines of the first rule are not used
	Waits string `msgpack:"w,omitempty" json:"waits,omitempty"` // why no line would dial

	Refused string `msgpack:"r,omitempty" json:"refused,omitempty"` // why the line's node refuses the number
}

// DialRule routes numbers that start with Prefix to a node. The longest prefix wins; the
// empty prefix matches every number.
type DialRule struct {
	Prefix string `msgpack:"p" json:"prefix"`
	Node   string `msgpack:"d" json:"node"`
}

// Route assigns the faxes received on a called number to accounts. A route with an empty
// Number is the default route.
type Route struct {
	Number   string   `msgpack:"n" json:"number"`                     // the called number; "" for the default route
	Caller   string   `msgpack:"c,omitempty" json:"caller,omitempty"` // caller ID as the line reports it; "" matches any caller
	Accounts []string `msgpack:"a" json:"accounts"`                   // the accounts to which the faxes are assigned
	// Owned makes the number the fax number of the only account: it is also the account's caller ID,
	// is reached without a call, and is exempt from a rule that assigns its block.
	Owned bool `msgpack:"o,omitempty" json:"owned,omitempty" needs:"owned numbers"`
	// Unconfirmed marks an owned number that may belong to an outside machine, such as an imported one. It is
	// dialled and is no caller ID, until a fax arrives for it by telephone or the route is stored without this mark.
	Unconfirmed bool `msgpack:"u,omitempty" json:"unconfirmed,omitempty" needs:"unconfirmed numbers"`
	// FirstCall is the time of the call that has confirmed the number, or 0. It is ignored in a request.
	FirstCall Millis `msgpack:"f,omitempty" json:"first_call,omitempty"`
}
