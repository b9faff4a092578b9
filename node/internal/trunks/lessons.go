package trunks

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/modem/sip"
	"github.com/faxmesh/faxmesh/node/internal/dialling"
	"github.com/faxmesh/faxmesh/node/internal/lessons"
	"github.com/faxmesh/faxmesh/node/linekind"
)

// Interval and timeout for storing the lessons of a trunk.
const (
	lessonInterval = time.Second
	lessonTimeout  = 5 * time.Second
)

// Learner is a trunk that learns from its calls and registrations.
type Learner interface {
	linekind.Trunk
	Lessons() *lessons.Cache
}

// LoadLessons passes the ledger's lessons to a trunk, and returns those that only the trunk has.
func (s *Set) LoadLessons(t Learner) []fax.TrunkLesson {
	name := t.Info().Name
	stored, _ := s.Cluster.Ledger().LessonsOf(name) // the supervisor logs that the ledger is unreadable
	return t.Lessons().Sync(name, fax.Fold(s.Dialling.Settings().Site), stored)
}

// InitLessons lets a trunk whose account has just been entered start with that account in From. Any
// other trunk may be in use already, and must keep its caller ID.
func (s *Set) InitLessons(l dialling.Line) error {
	t, ok := l.Trunk.(Learner)
	if !ok || slices.Contains(t.Lessons().Overridden, fax.LessonFrom) {
		return nil
	}
	history, err := s.Cluster.Ledger().SettingsHistory()
	if slices.ContainsFunc(history, func(r ledger.SettingsRevision) bool { return s.addsAccount(r, l.Name) }) {
		s.LoadLessons(t)
		sip.PreferAccountInFrom(t.Lessons())
	}
	return err
}

// addsAccount reports whether r is a recent change that gives a line of this node its first USER.
func (s *Set) addsAccount(r ledger.SettingsRevision, line string) bool {
	const recent = 10 * time.Minute
	if r.Change.Moved || r.Change.Undoes != 0 || time.Since(r.Change.At.Time()) >= recent {
		return false
	}
	within := func(limit, name string) bool { return limit == "" || fax.Fold(limit) == fax.Fold(name) }
	return slices.ContainsFunc(r.Before, func(v ledger.SettingValue) bool {
		here := within(v.Site, s.Dialling.Settings().Site) && within(v.Node, s.Cluster.Name())
		return here && v.Unset && strings.EqualFold(v.Name, line+".USER")
	})
}

// shareLessons keeps the lessons of the open trunks in step with the ledger until ctx ends.
func (s *Set) shareLessons(ctx context.Context) {
	for pause.For(ctx, lessonInterval) == nil {
		for _, l := range s.Dialling.Table().Lines {
			if t, ok := l.Trunk.(Learner); ok {
				s.syncLessons(ctx, t)
			}
		}
	}
}

func (s *Set) syncLessons(ctx context.Context, t Learner) {
	ctx, cancel := context.WithTimeout(ctx, lessonTimeout)
	defer cancel()
	if g, ok := t.(Guarded); ok {
		s.allowDowngrade(t.Info().Name, g) // a node that has just joined had an empty ledger
		noteRefused(g, s.Cluster.Name(), t.Lessons())
	}
	for _, l := range s.LoadLessons(t) {
		// During an election, the lesson applies here and is stored later.
		if r, err := s.Cluster.Propose(ctx, ledger.LearnTrunk{Lesson: l}); err != nil || r.Err != nil {
			return
		}
		t.Lessons().Saved(l)
	}
}
