package queue

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/dialplan"
)

// Line states, as reported by package lines.
const (
	free    = "free" // ready to dial
	sending = "sending"
	down    = "down" // out of order

	answerOnly = "answer-only" // not allowed to dial now
)

// View is a snapshot of the lines, used to explain why jobs are waiting. It assigns no
// lines.
type View struct {
	plan  *Plan
	rules *dialplan.Plan
	lines []fax.LineState
	none  string // the reason that no line at all can dial
}

// NewView returns a view of the lines and dial rules at the given time. Lines that are down
// are treated as having failed just now.
func NewView(now fax.Millis, rules *dialplan.Plan, lines []fax.LineState) *View {
	return newView(now, rules, lines, 0)
}

// newView returns a view of the lines and dial rules that treats failed lines as having been
// down for the duration downFor.
func newView(now fax.Millis, rules *dialplan.Plan, lines []fax.LineState, downFor time.Duration) *View {
	absent := Absent{}
	absent.See(0, 0, rules, lines) // the time of failure is unknown here
	v := &View{plan: NewPlan(now, nil, FreeLines(lines)).Without(absent, downFor).Avoiding(lines, Trials{}).To(OwnLines(lines)).In(SitesOf(lines)), rules: rules, lines: lines}
	v.none = whyNone(lines, "No line of the cluster works at the moment.")
	return v
}

// Alone restricts v to the lines and jobs of node, which has no quorum.
func (v *View) Alone(node string) {
	v.plan.Alone(node)
	own := slices.DeleteFunc(slices.Clone(v.lines), func(l fax.LineState) bool { return l.Node != node })
	v.none = whyNone(own, fmt.Sprintf("Server %s is cut off from the other servers and has no working line. The fax waits until a line or the connection is back.", node))
}

// whyNone returns the reason that none of lines can dial, or "". allDown is the text for lines that
// do not work.
func whyNone(lines []fax.LineState, allDown string) string {
	why := allDown
	for _, l := range lines {
		switch {
		case l.State == down, l.Fault == fax.FaultStandby:
		case l.State == answerOnly:
			why = "No line makes calls now: see the USE and SENDHOURS settings of the lines."
		default:
			return ""
		}
	}
	return why
}

// FreeLines returns the lines that are ready to dial.
func FreeLines(lines []fax.LineState) (idle []Line) {
	for _, l := range lines {
		if l.State == free {
			idle = append(idle, Line{l.Node, l.Name})
		}
	}
	return idle
}

// Waits explains why a queued job is waiting. It returns "" if the job is about to be dialled,
// or only waits for its time.
func (v *View) Waits(j *fax.Job) string {
	switch {
	case j.State == fax.Queued && len(j.Asked) > 0:
		return heldReason(j.Asked)
	case AwaitsPages(j):
		return "The fax waits until a server that stores its pages is back."
	case j.State == fax.Queued && j.NotBefore > v.plan.now && j.Last != nil && slices.Contains(v.plan.suspect, Line{j.Last.Node, j.Last.Line}):
		return "Other calls on the same line have failed too, so the line may be at fault."
	case j.State != fax.Queued || j.NotBefore > v.plan.now || j.Alone != v.plan.alone || j.To == fax.ToAccount:
		return ""
	case v.none != "":
		return v.none
	}
	waited := waitedFor(v.plan.now, j)
	path := v.rules.Path(called(j), j.Site)
	c := v.plan.choose(&path, j.Home, waited)
	return c.waits(waited, v.plan.sites, v.rules.Sites())
}

// waits explains to users why no line was chosen. It returns "" if a line was chosen.
func (c *choice) waits(waited time.Duration, sites Sites, names fax.Sites) string {
	switch {
	case c.line != (Line{}):
		return ""
	case c.engaged:
		return "The number belongs to one of this cluster's own lines, and that line is busy."
	case c.answers:
		return "The number belongs to this cluster's only free line; the fax waits for a second line to call it."
	}
	last := c.skipped[len(c.skipped)-1]
	if last.Rule == nil {
		if last.Site != "" && !sites.contains(last.Site) {
			return fmt.Sprintf("The site %s has no line, or its servers are down. To send from another site, use the full number with its area code.", names.Name(last.Site))
		}
		if last.Site != "" {
			return fmt.Sprintf("Only lines at the site %s can call this number, and none is free there.", names.Name(last.Site))
		}
		return "No line is free to call this number."
	}
	after := last.After(last.trouble)
	if last.trouble != dialplan.Busy {
		waited = 0 // the delay counts from the lines' failure
	}
	text := fmt.Sprintf("%s routes calls to this number through %s, where %s", capitalize(last.Called()), last.Places, troubles[last.trouble])
	if after == fax.Stay {
		return text + "."
	}
	return fmt.Sprintf("%s; other lines may call in %d seconds.", text, max(1, after-int(waited.Seconds())))
}

// contains reports whether a node at site has a line.
func (s Sites) contains(site string) bool {
	for _, other := range s {
		if other == site {
			return true
		}
	}
	return false
}

func capitalize(text string) string {
	first, size := utf8.DecodeRuneInString(text)
	return string(unicode.ToUpper(first)) + text[size:]
}

func heldReason(nodes []string) string {
	who, they := "Node "+nodes[0], "it"
	if len(nodes) > 1 {
		who, they = "Nodes "+strings.Join(nodes, ", "), "they"
	}
	text := fmt.Sprintf("%s accepted this fax while cut off from the cluster and may be sending it. "+
		"It is held until %s can be reached or removed. To send it now, possibly twice: faxmesh resume --anyway",
		who, they)
	if len(text) > fax.MaxReason {
		text = fmt.Sprintf("The fax is held because %d servers that were cut off may be sending it. To send it now, possibly twice: faxmesh resume --anyway", len(nodes))
	}
	return text
}
