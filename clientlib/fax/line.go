package fax

import (
	"cmp"
	"strings"
	"time"
)

// LineState is the current state of a telephone line, as published by its node.
type LineState struct {
	Node   string `msgpack:"d" json:"node"`                    // the node that drives the line
	Name   string `msgpack:"n" json:"name"`                    // unique at its node, such as "line1"
	Number string `msgpack:"nr" json:"number"`                 // the line's own telephone number
	State  string `msgpack:"s" json:"state"`                   // "free", "answer-only", "ringing", "receiving", "sending" or "down"
	Job    string `msgpack:"j,omitempty" json:"job,omitempty"` // ID of the job being sent, if any
	Kind   string `msgpack:"k" json:"kind"`                    // line type, such as "class1" or "simulated"
	Since  Millis `msgpack:"t" json:"since"`                   // when the line entered State
	Site   string `msgpack:"-" json:"-"`                       // site of the node, for the dispatcher

	Fault   string `msgpack:"f,omitempty" json:"fault,omitempty"`    // if down: the modem's fault and the remedy
	Heard   Millis `msgpack:"h,omitempty" json:"heard,omitempty"`    // if down: when the modem last responded
	Reached int    `msgpack:"re,omitempty" json:"reached,omitempty"` // calls in the last 7 days that reached a fax machine or count as Failed
	Failed  int    `msgpack:"fa,omitempty" json:"failed,omitempty"`  // calls in the last 7 days whose failure the line or modem may have caused

	// Channels is set for a line that carries several calls at once; see MergeChannels.
	Channels *ChannelCounts `msgpack:"ch,omitempty" json:"channels,omitempty"`
}

// InCall reports whether a call is in progress on the line. The state "answer-only" counts
// as idle.
func (l *LineState) InCall() bool {
	switch l.State {
	case "free", "answer-only", "down":
		return false
	}
	return true
}

// The values of LineState.Fault for a line that is down on purpose.
const (
	FaultDrained  = "drained by an administrator; return it to service with faxmeshd resume"
	FaultStopping = "drained because its node is stopping"
	FaultRetired  = "drained until its calls have ended, because its settings have changed"
)

// Drained reports whether the line is down on purpose rather than because of a fault.
func (l *LineState) Drained() bool {
	return l.State == "down" && (l.Fault == FaultDrained || l.Fault == FaultStopping || l.Fault == FaultRetired)
}

// LineCondition is the health of a line and its modem.
type LineCondition struct {
	// Fault describes the modem's fault and the remedy while the line is down.
	Fault string
	// Heard is when the modem last responded before the fault.
	Heard Millis
	// Failed counts the calls in the last LineDays days whose failure the line or modem may
	// have caused. Reached counts those plus the calls that reached a fax machine.
	Reached, Failed int
}

// LineDays is the number of days that a line's call counts cover.
const LineDays = 7

// Condition returns the line's health fields.
func (l *LineState) Condition() LineCondition {
	return LineCondition{Fault: l.Fault, Heard: l.Heard, Reached: l.Reached, Failed: l.Failed}
}

// SetCondition sets the line's health fields.
func (l *LineState) SetCondition(c LineCondition) {
	l.Fault, l.Heard, l.Reached, l.Failed = c.Fault, c.Heard, c.Reached, c.Failed
}

// Advice returns the fault and remedy for a line that is down, or "" for a working line.
func (l *LineState) Advice(formatTime func(Millis) string) string {
	if l.State != "down" {
		return ""
	}
	text := cmp.Or(l.Fault, "the modem does not work")
	if l.Heard != 0 {
		text += "; it last responded at " + formatTime(l.Heard)
	}
	return text
}

// WallClock returns a function that formats times in now.Location(), omitting the date for
// times on the same day as now.
func WallClock(now time.Time) func(Millis) string {
	return func(m Millis) string {
		t := m.Time().In(now.Location())
		if t.Format(time.DateOnly) == now.Format(time.DateOnly) {
			return t.Format("15:04")
		}
		return t.Format("2006-01-02 15:04")
	}
}

// OnLine reports whether channel equals line or names one of that telephone line's channels,
// such as line2.1 for line2. A line has one channel per simultaneous call. Both arguments have
// the form NODE/LINE.
func OnLine(line, channel string) bool {
	return channel == line || strings.HasPrefix(channel, line+".")
}
