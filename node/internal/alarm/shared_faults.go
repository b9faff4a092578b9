package alarm

import (
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// spreadDelay is the time within which all nodes notice that a SIP server or the object store has
// failed or returned.
const spreadDelay = 45 * time.Second

// SharedStorage is the source of the alarm for a fault of the object store that all nodes report.
var SharedStorage = fax.AlarmSource{Kind: fax.AlarmStorage}

// MergeStorage is like MergeTrunk for the object store, which all nodes share. Faults stay separate
// if they differ in more than the details after a colon, such as a connection's port.
func (s *Survey) MergeStorage(nodes []string) {
	var parts []fax.AlarmSource
	causes := map[string]bool{}
	for _, node := range slices.Sorted(slices.Values(nodes)) {
		source := fax.AlarmSource{Kind: fax.AlarmStorage, Node: node}
		parts = append(parts, source)
		cause, _, _ := strings.Cut(s.Faults[source], ": ")
		if cause != "" {
			causes[cause] = true
		}
	}
	switch {
	case len(causes) > 1:
		s.spreading = append(s.spreading, parts...)
	case len(parts) > 1:
		s.merge(parts, SharedStorage, func(text string) string { return text })
	}
}

// merge replaces the faults of parts with one of whole, if every surveyed part has a fault. Otherwise
// it delays their alarms. describe derives the new text from that of the first fault.
func (s *Survey) merge(parts []fax.AlarmSource, whole fax.AlarmSource, describe func(string) string) {
	var down []fax.AlarmSource
	works := false
	for _, source := range parts {
		if s.Faults[source] != "" {
			down = append(down, source)
		} else if s.Covers(source) {
			works = true
		}
	}
	if works || len(down) == 0 {
		s.spreading = append(s.spreading, down...)
		return
	}
	whole, text := ledger.StoredAlarm(whole, describe(s.Faults[down[0]]))
	s.Faults[whole] = text
	for _, source := range down {
		delete(s.Faults, source)
	}
	covers := s.Covers
	s.Covers = func(source fax.AlarmSource) bool { return covers(source) && !slices.Contains(down, source) }
}
