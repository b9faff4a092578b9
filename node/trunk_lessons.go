package node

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

// learner is a trunk that learns from its calls and registrations.
type learner interface {
	linekind.Trunk
	Lessons() *lessons.Cache
}

// loadLessons passes the ledger's lessons to a trunk, and returns those that only the trunk has.
func (n *Node) loadLessons(t learner) []fax.TrunkLesson {
	name := t.Info().Name
	stored, _ := n.cluster.Ledger().LessonsOf(name) // the supervisor logs that the ledger is unreadable
	return t.Lessons().Sync(name, fax.Fold(n.config().Cluster.Site), stored)
}

// initLessons lets a trunk whose account has just been entered start with that account in From. Any
// other trunk may be in use already, and must keep its caller ID.
func (n *Node) initLessons(l dialling.Line) error {
	t, ok := l.Trunk.(learner)
	if !ok || slices.Contains(t.Lessons().Overridden, fax.LessonFrom) {
		return nil
	}
	history, err := n.cluster.Ledger().SettingsHistory()
	if slices.ContainsFunc(history, func(r ledger.SettingsRevision) bool { return n.addsAccount(r, l.Name) }) {
		n.loadLessons(t)
		sip.PreferAccountInFrom(t.Lessons())
	}
	return err
}

// addsAccount reports whether r is a recent change that gives a line of this node its first USER.
func (n *Node) addsAccount(r ledger.SettingsRevision, line string) bool {
	const recent = 10 * time.Minute
	if r.Change.Moved || r.Change.Undoes != 0 || time.Since(r.Change.At.Time()) >= recent {
		return false
	}
	within := func(limit, name string) bool { return limit == "" || fax.Fold(limit) == fax.Fold(name) }
	return slices.ContainsFunc(r.Before, func(v ledger.SettingValue) bool {
		return v.Unset && strings.EqualFold(v.Name, line+".USER") && within(v.Site, n.config().Cluster.Site) && within(v.Node, n.Name())
	})
}

// shareLessons keeps the lessons of the open trunks in step with the ledger until ctx ends.
func (s *trunkSet) shareLessons(ctx context.Context) {
	for pause.For(ctx, lessonInterval) == nil {
		for _, l := range s.parts.dialling.Table().Lines {
			if t, ok := l.Trunk.(learner); ok {
				s.node.syncLessons(ctx, t)
			}
		}
	}
}

func (n *Node) syncLessons(ctx context.Context, t learner) {
	ctx, cancel := context.WithTimeout(ctx, lessonTimeout)
	defer cancel()
	for _, l := range n.loadLessons(t) {
		// During an election, the lesson applies here and is stored later.
		if r, err := n.cluster.Propose(ctx, ledger.LearnTrunk{Lesson: l}); err != nil || r.Err != nil {
			return
		}
		t.Lessons().Saved(l)
	}
}
