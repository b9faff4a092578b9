package ledger

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// maxTrunkLessons limits the lessons of one trunk, whose record must stay within maxItems. The oldest
// about single numbers are dropped first.
const maxTrunkLessons = 200

// LearnTrunk stores a lesson about a SIP trunk, unless a later version of it is stored, and deletes the
// trunk's expired lessons.
type LearnTrunk struct {
	Lesson fax.TrunkLesson `msgpack:"l"`
}

func (c LearnTrunk) apply(d *delta) (*fax.Job, error) {
	if c.Lesson.Trunk == "" || len(c.Lesson.Trunk) > MaxTrunkName { // SetTrunkLines has refused the trunk
		return nil, nil
	}
	stored := slices.DeleteFunc(d.lessonsOf(c.Lesson.Trunk), func(l fax.TrunkLesson) bool { return l.Until <= c.Lesson.At })
	d.store(inTrunkLessons, c.Lesson.Trunk, mergeNewest(stored, []fax.TrunkLesson{c.Lesson}, maxTrunkLessons, compareLessonIDs, compareLessonRanks))
	return nil, nil
}

func compareLessonIDs(a, b fax.TrunkLesson) int {
	return cmp.Or(cmp.Compare(a.Site, b.Site), cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Subject, b.Subject))
}

func compareLessonRanks(a, b fax.TrunkLesson) int {
	rank := func(l fax.TrunkLesson) int {
		if l.Subject == "" || l.Topic == fax.LessonContact && l.Value != "" {
			return 1
		}
		return 0
	}
	if id := compareLessonIDs(a, b); id != 0 {
		return cmp.Or(rank(a)-rank(b), cmp.Compare(a.At, b.At), id)
	}
	return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Value, b.Value), cmp.Compare(a.Until, b.Until))
}

func (d *delta) lessonsOf(trunk string) []fax.TrunkLesson {
	if found := load[[]fax.TrunkLesson](d, inTrunkLessons, trunk); found != nil {
		return *found
	}
	return nil
}

// LessonsOf returns the lessons of one trunk, including revoked and expired ones.
func (l *Ledger) LessonsOf(trunk string) (lessons []fax.TrunkLesson, err error) {
	err = inspect(l.view, func(d *delta) { lessons = d.lessonsOf(trunk) })
	return lessons, err
}

// TrunkLessons is like LessonsOf for all trunks.
func (l *Ledger) TrunkLessons() ([]fax.TrunkLesson, error) {
	byTrunk, err := readAll[[]fax.TrunkLesson](l, inTrunkLessons)
	return slices.Concat(byTrunk...), err
}
