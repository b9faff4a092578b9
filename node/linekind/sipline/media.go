package sipline

import (
	"cmp"
	"maps"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/sip"
	"github.com/faxmesh/faxmesh/modem/station"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/internal/lessons"
)

const (
	// callerMemory is the lifetime of a lesson about a caller. It is longer than a fax machine keeps redialling.
	callerMemory = time.Hour
	// mediaMemory is the lifetime of the other lessons about T.38.
	mediaMemory = 24 * time.Hour
	// T.38 counts as blocked once blockedNumbers in a row have succeeded in G.711 after it had not even trained.
	blockedNumbers = 2
	// wholeSite is the subject of the lesson that applies to all numbers without their own.
	wholeSite = ""
	// anonymous stands for all callers without a number.
	anonymous = "anonymous"
)

// mediaChooser chooses between T.38 and G.711 for the calls of a trunk. After a failure, the number's
// next call tries the other one. Only a success becomes a lesson.
type mediaChooser struct {
	lessons *lessons.Cache
	setting string // the value of T38

	mu      sync.Mutex
	trials  map[string]mediaTrial // by number
	rescued map[string]bool       // the numbers that count towards blockedNumbers
}

// mediaTrial is the plan for a number's next call.
type mediaTrial struct {
	media     station.Media
	untrained bool // T.38 has failed before the training
	until     time.Time
}

// mediaChoice is the decision for one call.
type mediaChoice struct {
	number string
	mode   sip.Mode
	trial  mediaTrial // zero unless the number's last call has failed
	retry  bool       // a recent call with the number has failed
}

func newMediaChooser(cache *lessons.Cache, setting string) mediaChooser {
	return mediaChooser{lessons: cache, setting: setting, trials: map[string]mediaTrial{}, rescued: map[string]bool{}}
}

func (m *mediaChooser) choose(number string) mediaChoice {
	c := mediaChoice{number: cmp.Or(number, anonymous)}
	m.mu.Lock()
	defer m.mu.Unlock()
	now := time.Now()
	maps.DeleteFunc(m.trials, func(_ string, t mediaTrial) bool { return !now.Before(t.until) })
	c.trial = m.trials[c.number]
	known := m.lessons.Recall(fax.LessonMedia)
	if m.setting != automatic {
		delete(known, wholeSite)
	}
	own := cmp.Or(string(c.trial.media), known[c.number])
	c.retry = own != ""
	if m.setting != "on" && cmp.Or(own, known[wholeSite]) == string(station.G711) {
		c.mode = sip.G711
	}
	return c
}

// record takes the result of an answered call, and reports whether the number's next call uses other
// media. A trial or lesson for the number lasts for lifetime.
func (m *mediaChooser) record(c mediaChoice, call sip.CallInfo, end status.Code, lifetime time.Duration) (switched bool) {
	if m.setting == "on" || m.setting == "off" {
		return false
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if call.T38 && call.Trained {
		clear(m.rescued)
	}
	_, relevant := station.NextMedia(station.T38, end)
	switch until := time.Now().Add(lifetime); {
	case end == status.OK:
		m.recordSuccess(c, call, lifetime)
		return call.T38Failed
	case !relevant && end.OfLine() != status.LineSuspect && end != status.NoCodec:
		return false
	case call.T38 || call.T38Failed:
		m.trials[c.number] = mediaTrial{media: station.G711, untrained: call.T38 && !call.Trained, until: until}
	case c.mode == sip.G711:
		m.trials[c.number] = mediaTrial{media: station.T38, until: until}
	default: // a peer that merely declined T.38 is asked again: the next call may take another route
		return false
	}
	return true
}

// recordSuccess stores the media that has worked where the other had failed. m.mu must be held.
func (m *mediaChooser) recordSuccess(c mediaChoice, call sip.CallInfo, lifetime time.Duration) {
	used := station.G711
	if call.T38 {
		used = station.T38
	}
	// Two anonymous calls need not come from one machine, so their trial lasts and teaches nothing.
	if c.number != anonymous {
		delete(m.trials, c.number)
	}
	if c.number != anonymous && (used == c.trial.media || call.T38Failed) {
		m.learn(c.number, used, lifetime)
		if c.trial.untrained || call.T38Failed {
			m.rescued[c.number] = true
		}
	}
	if call.T38 || len(m.rescued) >= blockedNumbers {
		clear(m.rescued)
		if m.setting == automatic {
			m.learn(wholeSite, used, mediaMemory)
		}
	}
}

func (m *mediaChooser) learn(subject string, media station.Media, lifetime time.Duration) {
	m.lessons.Learn(fax.LessonMedia, subject, string(media), lifetime)
}
