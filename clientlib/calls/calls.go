// Package calls defines the list of recent telephone calls. It includes calls that brought no
// page and are therefore no fax.
package calls

import (
	"context"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Values of Call.Direction.
const (
	In  = "in"
	Out = "out"
)

// IncomingPrefix is the counterpart of fax.OutgoingPrefix for a line whose incoming calls fail.
const IncomingPrefix = "incoming/"

// Limits.
const (
	MaxList  = 200 // calls in one List
	MaxField = 128 // bytes in a number or station ID
)

// Call is a telephone call that has ended.
type Call struct {
	ID        string     `msgpack:"i" json:"id"`                          // IDs sort by start time
	Node      string     `msgpack:"d" json:"node"`                        // the node that handled the call
	Line      string     `msgpack:"l" json:"line"`                        // for a trunk, without the channel
	Direction string     `msgpack:"w" json:"direction"`                   // "in" or "out"
	At        fax.Millis `msgpack:"t" json:"at"`                          // when the call began
	Seconds   int        `msgpack:"s,omitempty" json:"seconds"`           // from answer to hang-up
	Number    string     `msgpack:"n,omitempty" json:"number,omitempty"`  // the caller ID, or the number as dialled
	Called    string     `msgpack:"c,omitempty" json:"called,omitempty"`  // of an incoming call, as announced
	Station   string     `msgpack:"r,omitempty" json:"station,omitempty"` // the remote station ID
	Fax       string     `msgpack:"f,omitempty" json:"fax,omitempty"`     // ID of the fax, unless an incoming call brought no page
	Pages     int        `msgpack:"p,omitempty" json:"pages"`             // pages confirmed
	Status    int        `msgpack:"u,omitempty" json:"status"`            // result code; 0 is success
	Outcome   string     `msgpack:"o" json:"outcome"`                     // name of Status, such as "busy"
	Proof     bool       `msgpack:"x,omitempty" json:"proof,omitempty"`   // the call was for a test page, which is no fax
}

// Filter selects calls. The zero Filter selects the newest MaxList calls.
type Filter struct {
	ID        string `msgpack:"i,omitempty" json:"id,omitempty"`
	Line      string `msgpack:"l,omitempty" json:"line,omitempty"`      // NODE/LINE, or NODE for all its lines
	Direction string `msgpack:"w,omitempty" json:"direction,omitempty"` // "in" or "out"
	Failed    bool   `msgpack:"f,omitempty" json:"failed,omitempty"`
	Before    string `msgpack:"b,omitempty" json:"before,omitempty"` // List.Next of the previous response
	Limit     int    `msgpack:"n,omitempty" json:"limit,omitempty"`  // at most 200, which 0 also means
}

// Check returns an error if f is invalid.
func (f Filter) Check() error {
	switch {
	case f.Direction != "" && f.Direction != In && f.Direction != Out:
		return fax.Errorf(fax.Invalid, "the direction of a call must be in or out, not %.20q", f.Direction)
	case f.Limit < 0 || f.Limit > MaxList || max(len(f.ID), len(f.Line), len(f.Before)) > 2*MaxField:
		return fax.Errorf(fax.Invalid, "the filter for calls exceeds its limits")
	}
	return nil
}

// Size returns the number of calls in a full List for f.
func (f Filter) Size() int {
	if f.Limit <= 0 {
		return MaxList
	}
	return min(f.Limit, MaxList)
}

// Matches reports whether f selects c.
func (f Filter) Matches(c *Call) bool {
	return (f.ID == "" || c.ID == f.ID) && (f.Before == "" || c.ID < f.Before) &&
		(f.Direction == "" || c.Direction == f.Direction) && (!f.Failed || c.Status != 0) &&
		(f.Line == "" || strings.EqualFold(f.Line, c.Node) || strings.EqualFold(f.Line, c.Node+"/"+c.Line))
}

// List is a part of the list of calls.
type List struct {
	Calls []Call `msgpack:"c" json:"calls"`                    // newest first
	Next  string `msgpack:"n,omitempty" json:"next,omitempty"` // set if there are older calls; see Filter.Before
	// Missing names the nodes whose calls are absent, because they did not respond or run an
	// older release.
	Missing []string `msgpack:"m,omitempty" json:"missing_nodes"`
}

// Merge returns the newest size calls of the given lists, each of which is complete or has at
// least size calls.
func Merge(size int, lists ...List) (all List) {
	more := false
	for _, l := range lists {
		all.Calls, all.Missing = append(all.Calls, l.Calls...), append(all.Missing, l.Missing...)
		more = more || l.Next != ""
	}
	slices.Sort(all.Missing)
	slices.SortFunc(all.Calls, func(a, b Call) int { return strings.Compare(b.ID, a.ID) })
	if len(all.Calls) > size || more && len(all.Calls) == size {
		all.Calls, all.Next = all.Calls[:size], all.Calls[size-1].ID
	}
	return all
}

// Lister lists the calls of a cluster.
type Lister interface {
	Calls(ctx context.Context, f Filter) (List, error)
}
