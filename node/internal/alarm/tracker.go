package alarm

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const (
	// repeatHold is how long a fault that has returned must be gone before its alarm ends. A
	// fault that comes and goes thus causes three notifications, and a fourth once it stays away.
	repeatHold = 10 * time.Minute
	// starvedDelay replaces a shorter delay while the observing node lacks processor time. Such a
	// node sees timeouts everywhere, but a real fault must still be reported eventually.
	starvedDelay = 5 * time.Minute
	// textDelay limits how often a changing text, such as a clock offset, is written to the ledger.
	textDelay = 5 * time.Minute
	// causeDelay replaces textDelay if the words have changed, and not only the numbers.
	causeDelay = 30 * time.Second
)

var (
	faultGone = fax.DeclareMessage("fault-gone", "this fault is gone, and its alarm ends unless it returns within ten minutes")
	// gonePrefix starts the text of an alarm during repeatHold.
	gonePrefix = faultGone.With().String() + ": "
)

// Survey is the result of one check for faults.
type Survey struct {
	At     time.Time
	Faults map[fax.AlarmSource]string // the text of each fault found
	// Covers reports whether the survey checked a source. The alarm of an unchecked source, such
	// as a line of a node that does not respond, stays as it is.
	Covers func(fax.AlarmSource) bool
	// Starved is set if the observing node recently lacked processor time.
	Starved bool

	spreading []fax.AlarmSource // faults whose alarms wait spreadDelay longer; see merge
	replaced  []fax.AlarmSource // see replaceWarnings
}

// Change starts an alarm or replaces its text. If Text is "", it ends the alarm.
type Change struct {
	Source fax.AlarmSource
	Text   string
}

// Tracker decides when alarms start and end, from a series of surveys. The zero value is ready
// to use.
type Tracker struct {
	pending map[pendingChange]time.Time // when each change was first called for
	starved time.Time                   // time of the last starved survey
}

type pendingChange struct {
	source fax.AlarmSource
	action action
}

type action int

const (
	start action = iota
	end
	reword
)

// Changes compares the faults in survey s with the active alarms, and returns the alarms to start,
// end or reword, ordered by source. To avoid flapping, a difference must persist for at least
// delay. Each call then returns the change until active reflects it.
func (t *Tracker) Changes(s Survey, active []fax.Alarm, delay time.Duration) (changes []Change) {
	if s.Starved {
		t.starved = s.At
	}
	pending := make(map[pendingChange]time.Time)
	// lasted notes that the survey calls for a change and returns for how long it has.
	lasted := func(source fax.AlarmSource, a action) time.Duration {
		key := pendingChange{source, a}
		pending[key] = cmp.Or(t.pending[key], s.At)
		return s.At.Sub(pending[key])
	}
	unreported := maps.Clone(s.Faults)
	for _, a := range active {
		text, exists := s.Faults[a.AlarmSource]
		delete(unreported, a.AlarmSource)
		hold := delay
		if a.Count > 1 {
			hold = max(delay, repeatHold)
		}
		fault, markedGone := strings.CutPrefix(a.Text, gonePrefix)
		if markedGone && isConnecting(text) {
			// A line that takes over a shared trunk is down until it has registered. That is no
			// return of the fault, unless it lasts long enough to start an alarm.
			exists = lasted(a.AlarmSource, start) >= delay
		}
		switch {
		case exists:
			if markedGone || text != a.Text && lasted(a.AlarmSource, reword) >= rewordDelay(a, text) {
				changes = append(changes, Change{a.AlarmSource, text})
			}
		case slices.Contains(s.replaced, a.AlarmSource):
			changes = append(changes, Change{a.AlarmSource, "another alarm replaces this warning: " + fault}, Change{a.AlarmSource, ""})
		case !s.Covers(a.AlarmSource):
		case lasted(a.AlarmSource, end) >= hold:
			if markedGone { // the ended alarm and its event describe only the fault
				changes = append(changes, Change{a.AlarmSource, fault})
			}
			changes = append(changes, Change{a.AlarmSource, ""})
		case !markedGone && lasted(a.AlarmSource, end) >= delay:
			changes = append(changes, Change{a.AlarmSource, gonePrefix + fault})
		}
	}
	for source, text := range unreported {
		d := lasted(source, start)
		if slices.Contains(s.spreading, source) {
			d -= spreadDelay
		}
		if d >= delay && (s.At.Sub(t.starved) >= delay || d >= starvedDelay) {
			changes = append(changes, Change{source, text})
		}
	}
	t.pending = pending
	slices.SortStableFunc(changes, func(a, b Change) int {
		return cmp.Or(cmp.Compare(a.Source.Name(), b.Source.Name()), cmp.Compare(a.Source.Kind, b.Source.Kind))
	})
	return changes
}

func rewordDelay(old fax.Alarm, text string) time.Duration {
	noLetter := func(r rune) bool { return !unicode.IsLetter(r) }
	switch {
	case old.Kind == fax.AlarmCertificate: // its numbers are dates
		return 0
	case slices.Equal(strings.FieldsFunc(old.Text, noLetter), strings.FieldsFunc(text, noLetter)):
		return textDelay
	case Cause(old.AlarmSource, text) != "": // it changes only with an attempt
		return 0
	}
	return causeDelay
}

// IndexActive returns the index of the active alarm with the given source, or -1.
func IndexActive(alarms []fax.Alarm, source fax.AlarmSource) int {
	return slices.IndexFunc(alarms, func(a fax.Alarm) bool { return a.Active() && a.AlarmSource == source })
}
