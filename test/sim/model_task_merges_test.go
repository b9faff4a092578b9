package sim

import (
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestModelTaskMerges lets both sides of a partition act on the same faxes of the ward. It follows
// "At a cut-off site" in docs/reference/inbox.md.
func TestModelTaskMerges(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	const (
		ward    = "ann bea cem"
		waiting = " (ann) (bea) (cem)"
		asked   = "ann send+ doctor"
	)
	stories := []struct {
		before, quorum, island string
		want                   string
		conflict               bool // for the first person who acts on the island
	}{
		// An island finishes a fax.
		{"", "", "bea done", "", false},
		{"", asked + ", doctor reply+", "bea done", ward, true},
		{"", asked + ", doctor reply+", "bea done+", ward, true},
		{"ann send doctor expert, expert reply+", "doctor reply+", "bea done", ward, true},
		{"", asked, "bea done", "doctor" + waiting, true},
		{"", "ann note+", "bea done", ward, true},
		{"", "ann note+", "bea junk", ward, true},
		{"", "ann note+", "bea trash", ward, true},
		{"", "ann note+", "bea put-aside", ward, true},
		{"", "ann note+", "bea note+, bea done", ward, true},
		{"", "bea note+", "bea done", ward, true},
		{asked, "ann note+", "doctor done", "doctor" + waiting, true},
		{asked, "doctor note+", "ann undo", "doctor" + waiting, true},

		// Both sides move it.
		{"", asked, "bea send+ expert", "doctor expert" + waiting, false},
		{"", asked, "ann send+ expert", "doctor expert" + waiting, false},
		{"", asked, "bea send+ doctor", "doctor" + waiting, false},
		{"", "ann take", "bea take", "ann bea" + waiting, true},
		{"", "ann take", "bea send doctor", "ann doctor" + waiting, false},
		{"", asked, "bea take", "bea doctor" + waiting, true},
		{"cem take", "ann take", "bea take", "ann bea" + waiting, true},
		{"", "ann done", "bea send+ doctor", "doctor" + waiting, false},
		{"", asked + ", doctor reply+", "bea send expert", ward + " expert" + waiting, false},

		// An answer is never lost.
		{asked, "", "doctor done+", ward, false},
		{asked, "bea take, bea done", "doctor reply+", ward, false},
		{asked, "bea take, bea done", "doctor done+", ward, true},
		{asked, "bea take, bea done", "doctor note+, doctor done", ward, true},
		{asked, "doctor done", "doctor done+", ward, true},
		{asked, "ann note+", "doctor reply+", ward, false},
		{asked, "bea take, bea trash", "doctor reply+", ward, false},
		{asked, "bea pass-on @lab, tom done", "doctor reply+", "tia tom", false},
		{asked + ", doctor reply+", "ann done", "bea reply+", "doctor" + waiting, false},
		{"", "ann done", "bea send doctor, doctor reply+", ward, false},

		// Ask and Hand over
		{"", "", "bea ask doctor, doctor answer", ward, false},
		{"", "", "bea hand-over doctor, doctor done+", "", false},
		{"", "ann hand-over expert", "bea ask doctor", "doctor expert" + waiting, false},
		{"ann ask doctor", "", "bea ask expert from doctor", "expert" + waiting, false},
		{"ann ask doctor", "doctor answer+", "bea hand-over expert from doctor", ward + " expert" + waiting, false},
		{"ann ask doctor", "bea hand-over expert from doctor, expert done", "doctor answer", ward, false},
		{"ann ask doctor", "ann note+", "doctor answer+", ward, false},
		{"ann ask doctor", "bea ask doctor from doctor", "doctor answer+", ward + " doctor" + waiting, false},
		{"ann ask doctor", "doctor answer, ann done", "doctor hand-over expert, expert answer+", ward, false},
		{"ann hand-over doctor", "ann note+", "doctor done+", "doctor" + waiting, true},

		// locum is blocked during the partition.
		{"", "", "bea send+ locum", ward, false},
		{"ann send locum", "bea take, bea done", "locum reply+", ward, false},
	}
	playTeam(t, func(c *team) {
		var ids []string
		comments := map[string][]string{}
		play := func(side int, id, story string) {
			for text := range strings.FieldsFuncSeq(story, func(r rune) bool { return r == ',' }) {
				m := parseMove(text)
				r := c.request(side, id, m)
				c.must("play "+story, c.visit(side, m.who).Act(c.within(), r))
				if m.comments {
					comments[id] = append(comments[id], r.Text)
				}
			}
		}
		for i, s := range stories {
			ids = append(ids, c.receiveFor(0, "@ward"))
			play(0, ids[i], s.before)
		}
		c.cutSite(step{where: 1, how: 1})
		for i, s := range stories {
			play(0, ids[i], s.quorum)
			play(1, ids[i], s.island)
		}
		c.setBlocked("locum", true)
		c.heal()
		conflicts, err := c.office(step{}).Conflicts(c.within())
		c.must("list the conflicts", err)
		for side := range 2 {
			listed := c.listed(side)
			for i, s := range stories {
				got, author := strings.Join(listed[ids[i]], " "), parseMove(s.island).who
				conflict := slices.ContainsFunc(conflicts, func(m fax.MergeConflict) bool { return m.Fax == ids[i] && m.Account == author })
				if got != s.want || conflict != s.conflict {
					c.fault(rightInbox, "%+v: listed for %q; conflict: %t", s, got, conflict)
				}
				kept := c.comments(side, ids[i])
				if !slices.Equal(kept, comments[ids[i]]) {
					c.fault(takesEffect, "%+v: the comments are %q, want %q", s, kept, comments[ids[i]])
				}
			}
		}
	})
}

func (c *team) comments(side int, id string) (texts []string) {
	work, err := c.visit(side, admin.name).Work(c.within(), fax.ListVisible, id, "")
	c.must("read a timeline", err)
	for _, e := range work.Timeline {
		if e.Comment != nil {
			texts = append(texts, e.Comment.Text)
		}
	}
	return texts
}

// The department is removed while a cut-off site asks a colleague and gets an answer.
func TestModelAnswerToARemovedDepartment(t *testing.T) {
	ground.Long(t)
	t.Run("comment", func(t *testing.T) { answerRemovedDepartment(t, "tia send+ doctor", "doctor done+") })
	t.Run("done", func(t *testing.T) { answerRemovedDepartment(t, "tia ask+ doctor", "doctor done") })
}

func answerRemovedDepartment(t *testing.T, question, answer string) {
	playTeam(t, func(c *team) {
		id := c.receiveFor(0, "@lab")
		c.cutSite(step{where: 1, how: 1})
		for _, m := range []move{parseMove(question), parseMove(answer)} {
			c.must("play "+m.String(), c.visit(1, m.who).Act(c.within(), c.request(1, id, m)))
		}
		c.must("remove the department", c.visit(0, admin.name).DropDepartment(c.within(), "lab", ""))
		c.heal()
		conflicts, err := c.office(step{}).Conflicts(c.within())
		c.must("list the conflicts", err)
		told := slices.ContainsFunc(conflicts, func(m fax.MergeConflict) bool { return m.Fax == id && m.Account == "doctor" })
		if got := c.listed(0)[id]; !slices.Equal(got, []string{"doctor"}) || !told {
			c.fault(rightInbox, "the fax is listed for %v and the conflicts are %+v, want both for the doctor", got, conflicts)
		}
	})
}
