package desk

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

var randomStories = flag.Int("stories", 0, "number of stories that TestNoMoveLosesATask plays")

// The verbs of random stories. Repeating one makes it more likely.
var (
	taskVerbs = strings.Fields(`send send+ ask ask+ ask hand-over hand-over+ hand-over answer answer+ reply+ note+ note+ note+
		take take release done done+ finish finish+ retract undo reopen trash put-aside resume file`)
	commandVerbs = strings.Fields("hand hand hand comment take take done done done release release recall reopen junk trash restore")
	staffVerbs   = strings.Fields("away back back blocked unblocked unblocked leaves joins")

	// upgradeVerbs are drawn while the rules of release 0.8 apply. Those can lose a task by commands,
	// absences and Give back, and an answer ends a task that was taken.
	upgradeVerbs = slices.DeleteFunc(slices.Clone(taskVerbs), func(verb string) bool { return verb == "take" || verb == "release" })

	// endingVerbs are meant to end work, or to take back the action that began it.
	endingVerbs = strings.Fields("done done+ finish finish+ junk trash undo recall confirms")
)

// Whatever task actions and released commands do, also across an upgrade, and whoever is away, blocked or leaves:
//
//   - a fax leaves the last inbox only by an action that is meant to end work or to postpone it;
//   - the comment of somebody who was asked reaches another inbox before the fax is done, unless the asker has
//     both discarded and recalled the fax;
//   - everybody who has the fax in the inbox can act on it;
//   - the buttons keep their word: Return goes where it says, Done returns nothing, and Ask gives nobody a Done.
func TestNoMoveLosesATask(t *testing.T) {
	first, _ := strconv.ParseUint(os.Getenv("FAXMESH_SEED"), 10, 31) // 0 if it is not set
	count := *randomStories
	if count == 0 {
		count = ground.Size(1, 16)
	}
	for n := range uint64(count) {
		t.Run(fmt.Sprint("seed ", first+n), func(t *testing.T) {
			random := rand.New(rand.NewPCG(first+n, 8))
			open := pick(random, "batch", "batch", "shared", "private")
			s := playChecked(t, open, func(s *checkedStory) {
				for range 8 * ((first + n) % 2) {
					s.try(s.drawFrom(random, upgradeVerbs))
				}
				s.try("new-peer")
				for range 120 {
					s.try(s.draw(random))
				}
			})
			if s.fault != "" {
				s = shorten(t, s)
				t.Errorf("after \"open %s, %s\", %s", open, strings.Join(s.steps, ", "), s.fault)
			}
		})
	}
}

func pick(random *rand.Rand, from ...string) string { return from[random.IntN(len(from))] }

// checkedStory is a team whose steps on one fax are checked, up to the first fault.
type checkedStory struct {
	*team
	steps    []string // those that were not refused
	listed   string   // the result of lists after the last of them
	answerer string   // the author of an answer that has reached no other inbox
	fault    string
}

func playChecked(t *testing.T, open string, play func(*checkedStory)) *checkedStory {
	s := new(checkedStory)
	synctest.Test(t, func(t *testing.T) {
		s.team = newFilingTeamAfter(t, "old-peer")
		s.open = open
		s.listed = s.lists()
		play(s)
	})
	return s
}

// shorten removes from a faulty story each step without which it still has a fault.
func shorten(t *testing.T, s *checkedStory) *checkedStory {
	for i := len(s.steps) - 2; i >= 0 && *recordFile == ""; i-- {
		if s.steps[i] == "new-peer" {
			continue
		}
		shorter := playChecked(t, s.open, func(again *checkedStory) {
			for _, step := range slices.Concat(s.steps[:i], s.steps[i+1:]) {
				again.try(step)
			}
		})
		if shorter.fault != "" {
			s, i = shorter, min(i, len(shorter.steps)-1)
		}
	}
	return s
}

// draw returns a random step. The reader is never absent, so that an unassigned fax is always in an inbox.
func (s *checkedStory) draw(random *rand.Rand) string {
	switch n := random.IntN(20); {
	case n < 5:
		return "cli " + s.drawFrom(random, commandVerbs)
	case n < 8:
		return s.complete(random, pick(random, teamStaff[:6]...), pick(random, staffVerbs...))
	case n == 8 && random.IntN(8) == 0:
		return pick(random, teamStaff[:6]...) + " succeeded-by " + pick(random, teamStaff...)
	case n == 8:
		return pick(random, "records confirms", "records refuses", "later")
	}
	return s.drawFrom(random, taskVerbs)
}

// drawFrom returns a step with one of the verbs. Whoever has the fax acts most often.
func (s *checkedStory) drawFrom(random *rand.Rand, verbs []string) string {
	who, holders := pick(random, teamStaff...), inboxesOf(s.listed)
	if len(holders) > 0 && random.IntN(2) == 0 {
		who = pick(random, holders...)
	}
	return s.complete(random, who, pick(random, verbs...))
}

// complete returns the step with its objects.
func (s *checkedStory) complete(random *rand.Rand, who, verb string) string {
	object := pick(random, teamStaff...)
	switch verb {
	case "ask", "ask+", "hand-over", "hand-over+":
		if holders := s.work(who).TakesFrom; len(holders) > 0 && random.IntN(4) > 0 {
			object += " from " + pick(random, holders...)
		}
		return who + " " + verb + " " + object
	case "send", "send+", "hand", "away":
		return who + " " + verb + " " + object
	case "take":
		return who + " take anyway"
	case "file":
		return who + " file records anyway"
	}
	return who + " " + verb
}

// inboxesOf returns the accounts that have the fax in their inbox, according to team.lists.
func inboxesOf(lists string) []string {
	inboxes, _, _ := strings.Cut(lists, "(")
	return strings.Fields(inboxes)
}

// isAsked reports whether an account holds a task that it got from somebody else who can get an answer.
func (s *checkedStory) isAsked(account string) bool {
	f, err := s.ledger.Received(s.open)
	s.succeed(err)
	canGet := func(asker string) bool {
		has := func(h fax.Holder) bool { return h.Name == asker && !h.Absent }
		return fax.Fold(asker) != account && (strings.Contains(s.listed, fax.Fold(asker)) || slices.ContainsFunc(f.AllHolders(), has))
	}
	return slices.ContainsFunc(s.work(account).Tasks, func(t fax.Task) bool { return t.Mine && slices.ContainsFunc(t.Askers, canGet) })
}

// hasDiscarded reports whether an account has the fax in its own junk or trash.
func (s *checkedStory) hasDiscarded(account string) bool {
	f, err := s.ledger.Received(s.open)
	s.succeed(err)
	discarded := func(h fax.Holder) bool {
		return fax.Fold(h.Name) == account && (h.Tray == fax.TrayJunk || h.Tray == fax.TrayTrash)
	}
	return slices.ContainsFunc(f.AllHolders(), discarded)
}

// hasClosed reports whether an account with a deputy has finished or discarded the fax in its own list.
func (s *checkedStory) hasClosed(account string) bool {
	f, err := s.ledger.Received(s.open)
	s.succeed(err)
	deputy, err := s.ledger.Deputy(account)
	s.succeed(err)
	closed := func(h fax.Holder) bool { return fax.Fold(h.Name) == account && h.Tray != fax.TrayOpen }
	return deputy.Account != "" && slices.ContainsFunc(f.AllHolders(), closed)
}

// brokenPromise describes how the last action differs from what its button said on the page shown, or returns "".
func (s *checkedStory) brokenPromise(who, verb string, shown fax.Work) string {
	all := s.work("admin")
	if len(all.Timeline) == 0 {
		return ""
	}
	last := all.Timeline[len(all.Timeline)-1]
	switch {
	case verb == "answer" && shown.Asked && !slices.Equal(slices.Sorted(slices.Values(last.To)), shown.ReturnsTo):
		return fmt.Sprintf("Return to %v went to %v", shown.ReturnsTo, last.To)
	case verb == "finish" && len(last.To) > 0 && !shown.Can(fax.ActionCancelFiling): // a comment wakes a question that is being filed
		return fmt.Sprintf("Done went to %v", last.To)
	case verb == "ask" && last.Action == fax.ActionAsk:
		for _, t := range all.Tasks {
			asked := fax.Names(last.To, t.Holder) && t.Turn.Reason == fax.TurnHanded && !fax.Names(t.Askers, t.Holder) && t.Deputy == ""
			if asked && fax.Fold(t.Holder) != who && !s.work(fax.Fold(t.Holder)).Asked {
				return fmt.Sprintf("%s was asked, and has Done", t.Holder)
			}
		}
	}
	return ""
}

// try plays a step and checks the result, unless the step is refused, as many are.
func (s *checkedStory) try(step string) {
	who, rest, _ := strings.Cut(strings.TrimPrefix(step, "cli "), " ")
	verb, _, _ := strings.Cut(rest, " ")
	answers := (strings.HasSuffix(verb, "+") || verb == "comment") && s.isAsked(who)
	// A released command leaves the copy of its author's deputy open, until the deputy loses the fax.
	ends := slices.Contains(endingVerbs, verb) || slices.Contains(staffVerbs, verb) && s.hasClosed(who)
	var shown fax.Work
	if s.visits[who] != nil {
		shown = s.work(who)
	}
	if s.fault != "" || who == "records" && len(s.filings) == 0 || s.step(step) != nil {
		return
	}
	s.fault = s.brokenPromise(who, strings.TrimSuffix(verb, "+"), shown)
	before := s.listed
	s.steps, s.listed = append(s.steps, step), s.lists()
	inboxes := inboxesOf(s.listed)
	if answers {
		s.answerer = who
	}
	withdrawn := who == s.answerer && (verb == "retract" || verb == "undo")
	declined := verb == "recall" && s.listed == "" && s.hasDiscarded(who)
	if withdrawn || declined || slices.ContainsFunc(inboxes, func(account string) bool { return account != s.answerer }) {
		s.answerer = ""
	}

	postponed := func(t fax.Task) bool { return t.Until != 0 || t.Destination != "" }
	cannotFinish := func(account string) bool { return !s.work(account).Can(fax.ActionDone) }
	switch {
	case s.listed == "" && before != "" && !ends:
		s.fault = fmt.Sprintf("the fax has left the lists of %q, and is in none", before)
	case s.listed == "" && s.answerer != "":
		s.fault = fmt.Sprintf("the fax is done, and the answer of %s has reached nobody", s.answerer)
	case s.listed != "" && len(inboxes) == 0 && !slices.ContainsFunc(s.work("admin").Tasks, postponed):
		s.fault = fmt.Sprintf("the fax is listed for %q, want an inbox", s.listed)
	case slices.ContainsFunc(inboxes, cannotFinish):
		s.fault = fmt.Sprintf("not all of %v can finish the fax; its tasks are %+v", inboxes, s.work("admin").Tasks)
	}
}
