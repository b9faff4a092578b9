package desk

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// newTeamFor is newFilingTeam, except for a story that starts under the rules of release 0.8.
func newTeamFor(t *testing.T, story string) *team {
	if strings.HasPrefix(story, "old-peer") {
		return newFilingTeamAfter(t, "old-peer")
	}
	return newFilingTeam(t)
}

// TestIntentStories has the stories of Ask and Hand over, in the notation of TestTeamStories.
func TestIntentStories(t *testing.T) {
	ground.Long(t)
	const (
		unclaimed = "clerk other"
		doctor    = "doctor (clerk) (other)"
		locum     = "locum (clerk) (other)"
		filed     = "file records, records confirms"
	)
	for _, c := range []struct{ story, want string }{
		// A ward
		{"clerk ask+ doctor, doctor finish !conflict, doctor answer", unclaimed},
		{"clerk ask+ doctor, doctor answer, other " + filed, ""},
		{"clerk hand-over+ other, other enter, other " + filed, ""},
		{"clerk ask+ other, other note+, other " + filed, "clerk (other)"},
		{"clerk ask doctor, doctor hand-over+ other, other finish", ""},
		{"clerk ask doctor, doctor hand-over+ other, other enter, other " + filed, ""},
		{"clerk ask doctor, other ask+ locum from doctor", locum},
		{"clerk ask doctor, other ask+ locum from doctor, locum answer", unclaimed},
		{"clerk ask doctor, other hand-over locum from doctor, locum finish", ""},
		{"clerk ask doctor, doctor hand-over+ locum", locum},
		{"clerk ask doctor, doctor hand-over+ locum, locum finish !conflict, locum enter", unclaimed},
		{"clerk ask doctor, doctor enter, clerk enter", unclaimed},
		{"clerk ask doctor, doctor enter, clerk enter, clerk finish", ""},
		// Enter
		{"clerk ask+ doctor, doctor enter", unclaimed},
		{"clerk ask doctor, doctor answer, clerk finish, doctor enter", unclaimed},
		{"clerk ask doctor, other hand-over locum from doctor, locum finish, doctor enter", unclaimed},
		{"clerk ask doctor, doctor hand-over locum, locum answer, clerk finish, doctor enter", unclaimed},
		{"clerk hand-over doctor, doctor finish, doctor enter", ""},
		{"clerk ask doctor, doctor ask expert, expert enter, doctor enter", unclaimed},
		// A post room
		{"clerk hand-over doctor", doctor},
		{"clerk hand-over+ doctor, doctor enter, doctor finish+", ""},
		{"clerk hand-over doctor, doctor hand-over locum, locum finish+", ""},
		{"clerk hand-over doctor, doctor ask expert, expert enter", doctor},
		{"clerk hand-over doctor, doctor ask expert, expert enter, doctor finish", ""},
		{"clerk hand-over doctor, doctor ask expert, doctor blocked, clerk finish, expert answer", unclaimed},
		{"clerk hand-over doctor, doctor answer+", unclaimed},
		{"clerk hand-over doctor, doctor junk", unclaimed},
		{"clerk hand-over doctor, doctor blocked", unclaimed},
		{"clerk hand-over doctor, doctor finish+, doctor retract", ""},
		{"clerk hand-over doctor, doctor hand-over clerk", unclaimed},
		{"clerk ask doctor, doctor hand-over other, other ask doctor, doctor answer", "other (clerk)"},
		{"open private, clerk hand-over doctor, doctor finish+", ""},
		{"open private, clerk hand-over doctor, doctor blocked", "clerk"},
		{"open private, clerk hand-over doctor, clerk blocked, doctor finish", ""},
		{"open private, clerk hand-over doctor, clerk blocked, doctor finish, clerk unblocked", ""},
		{"open private, clerk hand-over doctor, clerk blocked, doctor finish, doctor undo, doctor release", "reader"},
		{"open private, clerk hand-over doctor, clerk blocked, doctor hand-over locum, locum finish", ""},
		{"open private, clerk hand-over doctor, clerk blocked, doctor junk", "reader"},
		{"open private, clerk hand-over doctor expert, clerk blocked, doctor finish, expert finish", ""},
		{"open private, clerk hand-over doctor expert, clerk blocked, doctor finish, expert blocked", "reader"},
		{"open private, clerk hand-over doctor expert, clerk blocked, doctor answer+, expert finish", "reader"},
		{"open private, clerk ask doctor, clerk blocked, doctor hand-over locum, locum answer", "reader"},
		{"clerk hand-over doctor, clerk leaves, other leaves, doctor finish", ""},
		{"clerk hand-over doctor, clerk leaves, other leaves, doctor hand-over locum, locum finish", ""},
		{"clerk hand-over doctor, clerk leaves, other leaves, doctor hand-over locum, locum release", "reader"},
		{"clerk ask doctor, clerk leaves, other leaves, doctor hand-over locum, other joins", "locum (other)"},
		{"open private, clerk hand-over doctor, clerk succeeded-by tech", "doctor (tech)"},
		{"open private, clerk hand-over doctor, clerk succeeded-by tech, doctor finish", ""},
		{"open private, clerk hand-over doctor, clerk succeeded-by tech, doctor release", "tech"},
		{"open private, clerk hand-over doctor, clerk succeeded-by tech, doctor blocked", "tech"},
		{"open private, clerk hand-over doctor, clerk succeeded-by doctor, doctor finish", ""},
		{"open private, clerk hand-over doctor, doctor blocked, clerk succeeded-by tech", "tech"},
		{"open private, clerk ask doctor, clerk succeeded-by tech", "doctor (tech)"},
		{"open private, clerk ask doctor, clerk succeeded-by tech, doctor answer+", "tech"},
		{"open private, clerk ask doctor, clerk succeeded-by doctor", "doctor"},
		{"open private, clerk ask doctor, doctor answer+, clerk succeeded-by tech", "tech"},
		{"open private, clerk ask doctor expert, doctor answer+, clerk succeeded-by tech", "expert tech (tech)"},
		{"open private, clerk ask doctor expert, clerk succeeded-by doctor", "doctor expert (doctor)"},
		{"open private, clerk ask doctor, doctor ask expert, clerk succeeded-by doctor, expert answer", "doctor"},
		{"open private, clerk ask doctor, doctor ask expert, clerk succeeded-by expert", "expert (doctor)"},
		{"open private, clerk ask doctor, doctor succeeded-by tech", "clerk"},
		{"open private, clerk hand-over doctor, doctor succeeded-by tech, clerk finish", ""},
		{"open private, clerk hand-over doctor, doctor offboarded, clerk finish", ""},
		{"open private, clerk hand-over doctor, clerk blocked, doctor succeeded-by tech", "reader"},
		{"open private, clerk ask doctor, clerk blocked, doctor succeeded-by tech, clerk unblocked", "clerk"},
		{"open private, clerk ask doctor, doctor ask expert, doctor succeeded-by tech, expert answer", "clerk"},
		{"open private, tech away locum, clerk ask doctor, clerk succeeded-by tech, doctor answer", "locum tech"},
		{"open private, clerk ask doctor, doctor hand-over locum, locum answer", "clerk"},
		{"open unsorted, reader hand-over doctor, doctor finish+", ""},
		{"open unsorted, reader ask doctor, doctor answer", "reader"},
		// Two doctors, two departments
		{"clerk ask doctor expert, doctor answer, clerk finish, expert answer", unclaimed},
		{"clerk hand-over doctor expert, doctor finish+", "expert (clerk) (other)"},
		{"clerk ask doctor, clerk ask expert", "doctor expert (clerk) (other)"},
		{"clerk ask doctor expert, other ask locum from doctor", "locum expert (clerk) (other)"},
		{"clerk ask doctor, other ask locum from expert !conflict", doctor},
		{"clerk ask doctor, doctor ask expert, doctor hand-over locum from expert, locum answer", unclaimed},
		{"clerk ask doctor, doctor ask expert, other ask locum from expert, locum answer", unclaimed},
		{"open shared, tech ask doctor, clerk hand-over doctor, doctor finish !conflict, doctor answer", "clerk other tech"},
		{"open shared, clerk take, tech ask clerk, clerk answer", "other tech (clerk)"},
		{"clerk hand-over doctor, other ask+ doctor, doctor enter", unclaimed},
		{"clerk hand-over doctor, other enter", doctor},
		{"open batch, cli other hand reader, cli reader comment, reader hand-over clerk, other put-aside, clerk file records anyway, " +
			"records confirms, cli other hand reader, reader note+, cli reader done", unclaimed},
		{"other put-aside, cli other hand doctor, cli other recall doctor", "(clerk) (other)"},
		{"open shared, tech take, clerk ask doctor from tech !conflict", "clerk other tech"},
		{"open shared, tech ask doctor, clerk ask doctor, other ask locum from doctor", "locum tech (clerk) (other)"},
		{"doctor joins, locum joins, clerk ask doctor, doctor hand-over locum, locum finish !conflict, locum answer", "clerk other doctor (locum)"},
		{"clerk take, other ask doctor from clerk, doctor answer", unclaimed},
		{"clerk ask doctor, admin ask locum from doctor, locum answer", unclaimed},
		{"clerk ask doctor, doctor ask+ clerk", unclaimed},
		{"clerk ask doctor, admin ask locum from doctor, locum ask+ admin, admin answer", locum},
		{"clerk ask doctor, clerk leaves, doctor hand-over+ clerk", "clerk (other)"},
		{"clerk ask doctor, clerk leaves, doctor hand-over+ clerk, clerk finish !conflict, clerk answer", "other"},
		{"open shared, clerk ask tech, tech ask expert, tech ask expert, expert answer+, tech answer, tech finish", unclaimed},
		{"clerk ask other, other ask doctor, other leaves, clerk finish, doctor finish !conflict, doctor answer", "clerk"},
		{"clerk ask doctor, doctor ask expert, doctor trash, expert done", unclaimed},
		{"clerk ask doctor, cli doctor done, clerk ask doctor", doctor},
		{"clerk ask doctor, doctor trash, clerk finish, doctor ask expert, expert answer", doctor},
		// Deputies
		{"clerk ask doctor, doctor away locum, locum finish !conflict, locum answer", unclaimed},
		{"clerk hand-over doctor, doctor away locum, locum finish+", ""},
		{"clerk ask doctor, doctor away locum, locum hand-over expert, doctor back, expert answer", unclaimed},
		{"clerk ask doctor, doctor away locum, other ask expert from doctor", "expert (clerk) (other)"},
		{"clerk ask doctor, doctor away locum, other ask locum from doctor, doctor back", locum},
		{"clerk hand-over doctor, doctor away locum, locum away expert", unclaimed},
		{"open private, clerk ask doctor, clerk away locum, doctor answer", "clerk locum"},
		// Filing
		{"clerk hand-over doctor, doctor file billing !not-found, doctor answer+, clerk file billing, billing confirms", ""},
		{"clerk hand-over doctor, doctor enter, doctor " + filed, ""},
		{"clerk hand-over doctor, doctor file records, records refuses", doctor},
		{"clerk ask doctor, doctor " + filed, unclaimed},
		{"clerk ask doctor, clerk " + filed + ", doctor answer", unclaimed},
		{"clerk ask doctor, doctor split, open part1ofthebatchx, doctor finish !conflict, doctor answer", unclaimed},
		{"clerk hand-over doctor, doctor enter, doctor split, open part1ofthebatchx, doctor finish", ""},
		{"clerk ask-page doctor, open part1ofthebatchx, doctor answer", unclaimed},
		{"clerk hand-over-page doctor, open part1ofthebatchx, doctor finish+", ""},
		// A signed form; sending is followed by done
		{"clerk prepare-ask doctor, doctor fax-reply, doctor done", unclaimed},
		{"clerk prepare-ask doctor, doctor fax-reply, doctor done, doctor stops", doctor},
		{"clerk prepare-hand-over doctor, doctor note+, doctor fax-reply, doctor done", ""},
		{"clerk prepare-hand-over doctor, doctor fax-reply, doctor done, doctor stops", doctor},
		{"clerk prepare-hand-over doctor, doctor fax-reply, doctor done, doctor stops, doctor finish+", ""},
		{"clerk prepare-hand-over doctor, doctor fax-reply, doctor done, doctor fails", unclaimed},
		{"clerk prepare-hand-over doctor, doctor finish !conflict, doctor answer", unclaimed},
		// The wrong button
		{"clerk hand-over doctor, clerk undo, doctor note+ !not-found", unclaimed},
		{"clerk ask doctor, other hand-over locum from doctor, other undo, doctor finish !conflict", doctor},
		{"clerk hand-over doctor, later, clerk ask doctor from doctor, doctor finish !conflict, doctor answer", unclaimed},
		{"clerk ask doctor, later, other hand-over doctor from doctor, doctor finish+", ""},
		{"clerk ask doctor, doctor enter, doctor undo", doctor},
		{"clerk hand-over doctor, doctor finish, clerk undo !conflict, clerk reopen", unclaimed},
		{"clerk ask doctor, doctor enter, clerk hand-over doctor, doctor finish+", ""},
		{"clerk hand-over doctor, doctor answer, clerk ask doctor, doctor finish !conflict", doctor},
		// Released requests on new tasks
		{"clerk ask+ doctor, doctor note+, cli doctor done", unclaimed},
		{"clerk ask doctor, doctor done", unclaimed},
		{"clerk ask doctor, doctor send expert, expert done", doctor},
		{"clerk ask doctor, cli doctor hand expert, cli expert done", doctor},
		{"clerk ask doctor, cli doctor comment, cli doctor done, other finish", ""},
		{"clerk hand-over doctor, cli doctor comment, cli doctor done", ""},
		{"clerk hand-over doctor, cli clerk recall", unclaimed},
		{"clerk hand-over doctor, doctor hand-over locum, cli doctor recall", doctor},
		{"clerk hand-over doctor, doctor hand-over locum, cli doctor recall, doctor finish", ""},
		{"clerk ask doctor, doctor hand-over locum expert, cli doctor recall, doctor answer", unclaimed},
		{"clerk ask doctor, doctor away locum, locum hand-over expert, cli locum recall", "doctor locum (clerk) (other)"},
		{"clerk ask doctor locum, doctor hand-over locum, cli doctor recall", "doctor locum (clerk) (other)"},
		{"clerk hand-over doctor, doctor hand-over locum, cli locum done, cli doctor recall", doctor},
		{"clerk ask other, other answer, other ask doctor, cli other recall, clerk finish", ""},
		{"open private, clerk hand-over doctor, clerk blocked, doctor hand-over locum, cli doctor recall", "doctor"},
		{"clerk finish, clerk hand-over other, cli other release", unclaimed},
		{"cli clerk hand expert, cli expert hand clerk, clerk answer", "other expert (clerk)"},
		{"open private, clerk done, cli clerk hand other, reader take anyway, reader ask clerk, cli reader release, " +
			"clerk away doctor, doctor ask reader, reader answer", "clerk doctor"},
		// The upgrade
		{"old-peer, clerk send doctor, new-peer, doctor finish !conflict, doctor answer", unclaimed},
		{"old-peer, clerk send doctor, new-peer, doctor enter", unclaimed},
		{"clerk send doctor, doctor hand-over locum, locum done", unclaimed},
		{"clerk send doctor, other hand-over doctor from doctor, doctor finish+", ""},
		{"clerk send doctor, doctor " + filed, ""},
	} {
		t.Run(c.story, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newTeamFor(t, c.story)
				w.tell(c.story)
				if got := w.lists(); got != c.want {
					t.Errorf("listed for %q, want %q; the tasks are %+v", got, c.want, w.work("admin").Tasks)
				}
			})
		})
	}
}

// The comment wakes the task that waits for the destination, but that is not what the answer returns.
func TestLateAnswerMovesNoTask(t *testing.T) {
	const story = "new-peer, cli reader hand doctor, tech done, doctor ask tech, tech answer, tech file records anyway, tech answer+"
	steps := strings.Split(story, ", ")
	s := playChecked(t, "shared", func(s *checkedStory) {
		for _, step := range steps {
			s.try(step)
		}
	})
	if s.fault != "" || len(s.steps) != len(steps) {
		t.Errorf("after %q: %s", s.steps, s.fault)
	}
}

func TestForecast(t *testing.T) {
	ward := []string{"@ward"}
	for _, c := range []struct {
		story, sender, receiver string
		holders                 []string
		want                    fax.Forecast
	}{
		{"later", "clerk", "doctor", nil, fax.Forecast{AfterAsk: ward}},
		{"open private", "clerk", "doctor", nil, fax.Forecast{AfterAsk: []string{"Clerk"}}},
		{"clerk ask doctor", "doctor", "locum", nil, fax.Forecast{AfterAsk: []string{"doctor"}, AfterHandOver: ward}},
		{"clerk ask doctor", "doctor", "other", nil, fax.Forecast{AfterAsk: []string{"doctor"}}},
		{"clerk ask doctor", "doctor", "clerk", nil, fax.Forecast{Returns: true, AfterAsk: ward}},
		{"clerk hand-over doctor", "doctor", "locum", nil, fax.Forecast{AfterAsk: []string{"doctor"}}},
		{"clerk ask doctor", "admin", "locum", nil, fax.Forecast{AfterAsk: []string{"admin"}}},
		{"clerk ask doctor", "admin", "locum", []string{"doctor"}, fax.Forecast{AfterAsk: ward}},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newFilingTeam(t)
			w.tell(c.story)
			got, err := w.visits[c.sender].Forecast(t.Context(), fax.TaskRequest{Fax: w.open, Accounts: []string{c.receiver}, Holders: c.holders})
			if err != nil || !reflect.DeepEqual(got, c.want) {
				t.Errorf("%+v: got %+v, %v", c, got, err)
			}
		})
	}
}

func TestTimelineAndHistoryNameTheIntent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFilingTeam(t)
		w.tell("clerk send doctor, other ask locum from doctor, locum answer, clerk hand-over doctor")
		var timeline, history []string
		for _, e := range w.work("clerk").Timeline {
			timeline = append(timeline, fmt.Sprint(e.Action, e.To, e.From))
		}
		if got, want := fmt.Sprint(timeline), "[send[doctor] [] ask[locum] [doctor] answer[@ward] [] hand-over[doctor] []]"; got != want {
			t.Errorf("the timeline is %s, want %s", got, want)
		}
		entries, err := w.visits["clerk"].History(t.Context(), w.open)
		w.succeed(err)
		for _, e := range entries {
			if e.Values != nil && e.Values.Intent != "" {
				history = append(history, e.What+"/"+string(e.Values.Intent))
			}
		}
		if got, want := fmt.Sprint(history), "[assign/hand-over done/answer assign/ask]"; got != want {
			t.Errorf("the history has %s, want %s", got, want)
		}
	})
}

func TestTimelineMarksAStoppedReply(t *testing.T) {
	const sent = "clerk prepare-ask doctor, doctor fax-reply, "
	for story, want := range map[string]string{
		sent + "doctor done":                             "[]",
		sent + "doctor done, doctor fails":               "[]",
		sent + "doctor done, doctor stops":               "[fax-reply answer]",
		sent + "doctor done+, doctor stops":              "[fax-reply]",
		sent + "doctor done, clerk finish, doctor stops": "[fax-reply]",
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newFilingTeam(t)
			w.tell(story)
			var undone []fax.Action
			for _, e := range w.work("clerk").Timeline {
				if e.Undone {
					undone = append(undone, e.Action)
				}
			}
			if got := fmt.Sprint(undone); got != want {
				t.Errorf("after %q, %s are undone, want %s", story, got, want)
			}
		})
	}
}

func TestListNamesTheDeputyWhoHasAnswered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFilingTeam(t)
		w.tell("clerk ask doctor, doctor away locum, locum answer")
		items, err := w.visits["clerk"].SearchFaxes(t.Context(), fax.Query{ToDo: true, Tasks: true, Details: true})
		w.succeed(err)
		i := slices.IndexFunc(items, func(item fax.Item) bool { return item.Place().ID == w.open })
		if i < 0 {
			t.Fatal("the inbox lacks the fax")
		}
		if d := items[i].Details; d.LastMove != (fax.Turn{At: d.Tasks[0].Turn.At, By: "locum"}) {
			t.Errorf("the last move is %+v, want that of locum at the time of %+v", d.LastMove, d.Tasks)
		}
	})
}
