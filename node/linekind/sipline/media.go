package sipline

import (
	"cmp"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/sip"
	"github.com/faxmesh/faxmesh/modem/station"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/internal/lessons"
)

const (
	// suspicionMemory is the lifetime of a lesson about a caller, and of one about the site that wrong
	// numbers could explain too. It is longer than a fax machine keeps redialling.
	suspicionMemory = time.Hour
	// mediaMemory is the lifetime of the other lessons about T.38.
	mediaMemory = 24 * time.Hour
	// T.38 counts as blocked once it has failed with blockedNumbers in a row, or with confirmedNumbers
	// if one of them then works in G.711.
	blockedNumbers, confirmedNumbers = 3, 2
	// wholeSite is the subject of the lesson that applies to all numbers without their own.
	wholeSite = ""
)

// mediaChooser chooses between T.38 and G.711 for the calls of a trunk, and learns from their results.
type mediaChooser struct {
	lessons *lessons.Cache
	setting string // the value of T38

	mu     sync.Mutex
	silent map[string]bool // the numbers with which T.38 has failed before the training, since it last worked
}

// mediaChoice is the decision for one call.
type mediaChoice struct {
	number string
	mode   sip.Mode
	retry  bool // a recent call with the number has failed
}

func (m *mediaChooser) choose(number string) mediaChoice {
	c := mediaChoice{number: cmp.Or(number, "anonymous")}
	known := m.lessons.Recall(fax.LessonMedia)
	c.retry = known[c.number] != ""
	if m.setting != automatic {
		delete(known, wholeSite)
	}
	if m.setting != "on" && cmp.Or(known[c.number], known[wholeSite]) == string(station.G711) {
		c.mode = sip.G711
	}
	return c
}

// record learns from an answered call, and reports whether the number's next call uses other media.
// A lesson about the number lasts for lifetime.
func (m *mediaChooser) record(c mediaChoice, call sip.CallInfo, end status.Code, lifetime time.Duration) (switched bool) {
	if m.setting == "on" || m.setting == "off" {
		return false
	}
	_, relevant := station.NextMedia(station.T38, end)
	failed := end != status.OK && (relevant || end.OfLine() == status.LineSuspect || end == status.NoCodec)
	if m.setting == automatic {
		m.recordForSite(c.number, call, failed, end == status.OK)
	}
	switch {
	case call.T38 && failed, call.T38Failed && (failed || end == status.OK):
		m.learn(c.number, station.G711, lifetime)
	case c.mode == sip.G711 && failed:
		m.learn(c.number, station.T38, lifetime)
	default: // a peer that merely declined T.38 is asked again: the next call may take another route
		return false
	}
	return true
}

func (m *mediaChooser) recordForSite(number string, call sip.CallInfo, failed, succeeded bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case call.T38 && call.Trained:
		clear(m.silent)
		m.learn(wholeSite, station.T38, mediaMemory)
	case call.T38 && failed, call.T38Failed && call.Trained:
		if m.silent[number] = true; len(m.silent) >= blockedNumbers {
			m.learn(wholeSite, station.G711, suspicionMemory)
		}
	}
	if succeeded && m.silent[number] && len(m.silent) >= confirmedNumbers {
		clear(m.silent)
		m.learn(wholeSite, station.G711, mediaMemory)
	}
}

func (m *mediaChooser) learn(subject string, media station.Media, lifetime time.Duration) {
	m.lessons.Learn(fax.LessonMedia, subject, string(media), lifetime)
}
