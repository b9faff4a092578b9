package sim

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// A shift is a team that works at random, beside the oracle.
type shift struct {
	*team
	random *rand.Rand
	faxes  []*tracked
}

// tracked is a fax with its state in the oracle.
type tracked struct {
	dossier
	id     string
	isPart bool
	story  []string
	broken bool    // a fault has been reported
	side   int     // where people work on it during a partition
	atCut  dossier // what the other side shows meanwhile
}

// TestModelTasks lets clerks, doctors and deputies work on faxes while people come and go and a site is cut
// off. After each step, everybody's Inbox and Waiting must be exactly as the manual says. During a partition
// each fax is worked on at one side; TestModelTaskMerges has the conflicts.
func TestModelTasks(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	t.Logf("FAXMESH_SEED=%d", storySeed())
	playTeam(t, func(c *team) {
		s := &shift{team: c, random: rand.New(rand.NewPCG(storySeed(), 0))}
		for range 3 {
			s.addFailed()
			s.run(200)
			s.runApart(30)
		}
	})
}

func (s *shift) oneOf(list ...string) string { return pick(list, s.random.Int()) }
func (s *shift) oneIn(n int) bool            { return s.random.IntN(n) == 0 }

func (s *shift) run(steps int) {
	for range steps {
		s.replaceFaxes()
		if s.oneIn(12) {
			s.changeStaff()
		} else {
			s.workOn(pick(s.faxes, s.random.Int()), s.random.IntN(2))
		}
		s.check(s.random.IntN(2))
	}
}

func (s *shift) runApart(steps int) {
	for _, f := range s.faxes {
		f.side, f.atCut = min(s.random.IntN(4), 1), f.clone()
		f.story = append(f.story, fmt.Sprint("cut, at side ", f.side))
	}
	s.cutSite(step{where: 1, how: 1})
	for range steps {
		f := pick(s.faxes, s.random.Int())
		s.workOn(f, f.side)
		s.check(f.side)
	}
	s.heal()
	s.note("merge")
	s.check(0)
	s.check(1)
}

func (s *shift) note(event string) {
	for _, f := range s.faxes {
		f.story = append(f.story, event)
	}
}

func (s *shift) track(id, origin string, homes ...string) *tracked {
	f := &tracked{id: id, dossier: dossier{roster: &s.roster, homes: homes, asked: map[string]task{}, intent: map[string]string{}}}
	f.story = []string{fmt.Sprint(origin, " for ", homes)}
	for _, name := range teamStaff {
		if s.blocked[name] {
			f.story = append(f.story, name+" is blocked")
		}
		if s.deputy[name] != "" {
			f.story = append(f.story, name+" is away "+s.deputy[name])
		}
		if s.department[name] != teamMembers[name] {
			f.story = append(f.story, name+" has left")
		}
	}
	for _, home := range homes {
		f.add(f.returned(task{home: home}))
	}
	s.faxes = append(s.faxes, f)
	return f
}

func (s *shift) addFailed() {
	sender := s.oneOf(append(s.members("@ward"), s.members("@lab")...)...)
	s.track(s.failToSend(sender, "").ID, "sent by "+sender, s.department[sender]).sender = sender
}

// replaceFaxes deletes the faxes with long stories, open or not, and receives new ones.
func (s *shift) replaceFaxes() {
	s.faxes = slices.DeleteFunc(s.faxes, func(f *tracked) bool {
		if !f.broken && len(f.story) < 20 && (len(f.tasks) > 0 || !s.oneIn(6)) {
			return false
		}
		_, err := s.visit(0, admin.name).Delete(s.t.Context(), f.id, true)
		s.must("delete a fax", err)
		names := s.listed(0)[f.id]
		if len(names) > 0 {
			s.report(f, "after its deletion it is listed for %v", names)
		}
		return true
	})
	for len(s.faxes) < 4 {
		homes := strings.Fields(s.oneOf("@ward", "@ward", "@lab", "@ward @lab", s.oneOf(s.users()[1:]...)))
		s.track(s.receiveFor(0, homes...), "received", homes...)
	}
}

// changeStaff lets somebody go, or come back. At most three people are gone.
func (s *shift) changeStaff() {
	time.Sleep(5 * time.Millisecond) // orders the steps by their times
	gone := slices.DeleteFunc(slices.Clone(teamStaff), func(n string) bool { return s.present(n) && s.department[n] == teamMembers[n] })
	name, deputy := s.oneOf(teamStaff...), s.oneOf(s.users()[1:]...)
	if len(gone) > s.random.IntN(3) {
		name = s.oneOf(gone...)
	} else if len(gone) > 0 && s.deputy[gone[0]] != "" && s.oneIn(2) {
		name = s.deputy[gone[0]]
	}
	switch {
	case s.blocked[name]:
		s.note(name + " unblocked")
		s.setBlocked(name, false)
	case s.deputy[name] != "":
		s.note(name + " back")
		s.setDeputy(name, fax.Deputy{})
	case s.department[name] != teamMembers[name]:
		s.note(name + " joins")
		s.setMember(name, true)
	case deputy != name && s.oneIn(2):
		s.note(name + " away " + deputy)
		s.setDeputy(name, fax.Deputy{Account: deputy, From: fax.At(time.Now()), Until: fax.At(time.Now().AddDate(0, 0, 7))})
	case teamMembers[name] != "" && s.oneIn(2):
		s.note(name + " leaves")
		s.setMember(name, false)
		for _, f := range s.faxes {
			if slices.Contains(f.homes, teamMembers[name]) && !slices.Contains(f.outsiders, name) {
				f.lose(name)
			}
			f.wakeBeside(name, teamMembers[name])
		}
	default:
		s.note(name + " blocked")
		s.setBlocked(name, true)
		for _, f := range s.faxes {
			f.lose(name)
			f.wakeBeside(name, s.department[name])
		}
	}
}

func (s *shift) setDeputy(name string, d fax.Deputy) {
	s.must("name a deputy", s.visit(0, name).SetDeputy(s.t.Context(), d))
	s.deputy[name] = d.Account
}

// busy reports whether a person holds or waits for a task of f, also as a deputy.
func (f *tracked) busy(who string) bool {
	return slices.ContainsFunc(teamStaff, func(name string) bool {
		return f.worksFor(who, name) && slices.ContainsFunc(f.tasks, func(t task) bool { return t.involves(name) })
	})
}

// moves returns the moves that somebody who is present may try. None gives a person a second task of one
// fax, because the manual does not say how those combine; TestTeamStories in node/desk has such cases.
func (s *shift) moves(f *tracked, who string) (moves []move) {
	offer := func(possible bool, texts ...string) {
		for _, text := range texts {
			if possible {
				moves = append(moves, parseMove(who+" "+text))
			}
		}
	}
	rest := f.clone()
	rest.tasks = rest.combined()
	own, home := rest.removeOwn(who), f.homeOf(who)
	holds := len(own) > 0 && own[0].holder != ""
	asks := func(name string) bool {
		return slices.ContainsFunc(own, func(t task) bool { return slices.Contains(t.askers, name) })
	}
	free := slices.DeleteFunc(s.users()[1:], func(name string) bool { return s.worksFor(who, name) || f.busy(name) || asks(name) })
	if len(free) < 2 || len(own) > 1 || slices.ContainsFunc(f.homes, func(home string) bool { return !s.staffed(home) }) {
		offer(len(own) > 0, "note+")
		offer(len(own) == 1, "done+")
		return moves
	}
	s.random.Shuffle(len(free), func(i, j int) { free[i], free[j] = free[j], free[i] })
	send := s.oneOf("send", "ask", "hand-over") + s.oneOf(" ", "+ ")

	offer(home != "" && !holds && len(f.tasks) > 0 && (home == who || !f.busy(who)), "take")
	if len(own) == 0 {
		_, wasAsked := f.asked[who]
		twoRoles := slices.ContainsFunc(f.wasAsked, func(name string) bool { return s.deputy[name] == who })
		offer(wasAsked && !twoRoles, "reply+")
		bystander := home != "" && !f.busy(who) && !slices.Contains(f.wasAsked, who) && !twoRoles // the others may be replying late
		offer(bystander && f.sender == "" && s.oneIn(2), s.oneOf("done", "note+", send+free[0]))
		held := slices.DeleteFunc(f.combined(), func(t task) bool { return t.home != home })
		if bystander && f.sender == "" && len(held) > 0 && !slices.ContainsFunc(held, func(t task) bool { return !s.isPlainlyHeld(f, t) }) {
			offer(true, s.oneOf("ask ", "hand-over ")+free[0]+" from "+held[0].holder)
		}
		return moves
	}
	t := own[0]
	offer(true, "note+", "done+")
	offer(!f.awaited(t) || f.comesBack(t) || f.answered || !f.mayBeAnswered(), "done") // else a comment may or may not be an answer
	offer(f.awaited(t), "answer", "answer+")
	offer(holds && t.holder != t.home, "release")
	offer(!t.aside, "put-aside")
	offer(t.aside, "resume")
	if f.sender != "" {
		return moves
	}
	if len(t.askers) > 0 {
		asker := s.oneOf(t.askers...)
		offer(true, "trash")
		offer(s.present(asker) && asker != who, send+asker)
		offer(t.from == recent(t.askers, 0) && !t.back, "reply+", "reply+")
	}
	offer(true, send+free[0], send+free[1], send+free[0]+" "+free[1])
	offer(t.back && slices.Contains(free, t.from) && s.covered(t.from), "reply+ "+t.from, "reply+ "+t.from)
	offer(len(s.cut) == 0 && !f.isPart && s.oneIn(4), "split")
	offer(home == "@lab" && len(f.homes) == 1 && s.staffed("@ward"), "pass-on @ward")
	return moves
}

// isPlainlyHeld reports whether a person has t, and no absence has returned it.
func (s *shift) isPlainlyHeld(f *tracked, t task) bool {
	return t.holder != "" && !s.blocked[t.holder] && f.current(t).holder == t.holder
}

// workOn makes a random move. Sometimes a colleague then tries one from an outdated page, or it is undone.
func (s *shift) workOn(f *tracked, side int) {
	var moves []move
	for _, name := range teamStaff {
		if s.present(name) {
			moves = append(moves, s.moves(f, name)...)
		}
	}
	if len(moves) == 0 || f.broken {
		return
	}
	m, late := pick(moves, s.random.Int()), pick(moves, s.random.Int())
	r, outdated := s.request(side, f.id, m), s.request(side, f.id, late)
	before, after := f.clone(), f.clone()
	f.story = append(f.story, m.String())
	allowed, err := after.apply(m), s.visit(side, m.who).Act(s.t.Context(), r)
	if allowed != (err == nil) {
		s.report(f, "the last move returns %v; the manual allows it: %t", err, allowed)
	}
	if !allowed || err != nil {
		f.story = f.story[:len(f.story)-1]
		return
	}
	f.dossier = after
	for _, p := range r.Parts {
		part := &tracked{id: p.ID, isPart: true, dossier: before.part(m.who), story: append(slices.Clone(f.story), "open a part")}
		s.faxes = append(s.faxes, part)
	}
	switch {
	case m.verb == "pass-on" || m.verb == "split":
	case s.oneIn(5) && late.who != m.who && late.verb != "note":
		err := s.visit(side, late.who).Act(s.t.Context(), outdated)
		if kind := fax.KindOf(err); kind != fax.Outdated && kind != fax.NotFound { // the move may have taken the fax away
			s.report(f, "%q from an outdated page returns %v", late, err)
		}
	case s.oneIn(10):
		f.dossier, f.story = before, append(f.story, m.who+" undo")
		err := s.visit(side, m.who).Act(s.t.Context(), s.request(side, f.id, move{who: m.who, verb: "undo"}))
		if err != nil {
			s.report(f, "Undo returns %v", err)
		}
	}
}

func (s *shift) report(f *tracked, format string, args ...any) {
	if !f.broken {
		s.fault(rightInbox, "%s: %s", strings.Join(f.story, ", "), fmt.Sprintf(format, args...))
	}
	f.broken = true
}

// withoutAbsentDeputies removes the deputies who are away themselves. The manual leaves their lists open.
func (s *shift) withoutAbsentDeputies(names []string) []string {
	deputies := slices.Collect(maps.Values(s.deputy))
	return slices.DeleteFunc(names, func(name string) bool {
		name = strings.Trim(name, "()")
		return !s.present(name) && slices.Contains(deputies, name)
	})
}

// check compares everybody's lists with the oracle. Whoever has a fax in the inbox must be able to finish it.
func (s *shift) check(side int) {
	listed := s.listed(side)
	for _, f := range s.faxes {
		p := f.dossier
		if len(s.cut) > 0 && f.side != side {
			p = f.atCut
		}
		var inboxes, waiting []string
		for _, name := range s.users() {
			has, waits := p.lists(name)
			if has {
				inboxes = append(inboxes, name)
			}
			if waits {
				waiting = append(waiting, "("+name+")")
			}
		}
		got, want := s.withoutAbsentDeputies(listed[f.id]), s.withoutAbsentDeputies(slices.Concat(inboxes, waiting))
		if !slices.Equal(got, want) {
			s.report(f, "listed for %v, want %v", got, want)
		}
		if len(inboxes) == 0 && slices.ContainsFunc(p.tasks, func(t task) bool { return !t.aside }) {
			s.report(f, "the manual leaves the tasks %+v in no inbox", p.tasks)
		}
		inboxes = s.withoutAbsentDeputies(inboxes)
		if len(inboxes) > 0 {
			name := s.oneOf(inboxes...)
			work, err := s.visit(side, name).Work(s.t.Context(), fax.ListVisible, f.id, "")
			if !work.Can(fax.ActionDone) {
				s.report(f, "%s cannot finish it: %v, %v", name, work.Actions, err)
			}
		}
	}
}
