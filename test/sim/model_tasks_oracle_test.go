package sim

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// This file is the oracle of who must have each fax. It follows docs/reference/inbox.md.

// A roster has the state of the staff. The name of a department starts with @.
type roster struct {
	department map[string]string // by member
	deputy     map[string]string // by absent person
	blocked    map[string]bool
}

func isDepartment(name string) bool { return strings.HasPrefix(name, "@") }

func (r *roster) present(name string) bool { return !r.blocked[name] && r.deputy[name] == "" }

// covered reports whether a person or their deputy can act.
func (r *roster) covered(name string) bool {
	return r.present(name) || !r.blocked[name] && r.present(r.deputy[name])
}

func (r *roster) worksFor(who, name string) bool { return who == name || r.deputy[name] == who }

func (r *roster) members(home string) []string {
	return slices.DeleteFunc(slices.Clone(teamStaff), func(name string) bool { return r.department[name] != home || r.blocked[name] })
}

// A task is open work. The recipient of a personal fax is its home, and its first holder.
type task struct {
	home, holder string
	askers       []string
	from         string
	back         bool // it has returned from somebody who was asked
	answer       bool // it has returned with an answer of from
	replaced     bool // its home has had another unclaimed task since it was taken
	aside        bool
}

// A dossier is a received fax, or a failed one.
type dossier struct {
	*roster
	homes     []string
	tasks     []task
	sender    string            // of a failed fax
	asked     map[string]task   // the last question to each person, for a late reply
	intent    map[string]string // "ask", "hand-over" or "", with which each person last got a task
	wasAsked  []string
	outsiders []string // who got the fax while they were in none of its departments, and keep it if they leave one
	authors   []string // of the comments, and those whose deputies they were
	answered  bool     // somebody has commented while being asked
}

func (p dossier) clone() dossier {
	p.homes, p.tasks, p.asked = slices.Clone(p.homes), slices.Clone(p.tasks), maps.Clone(p.asked)
	p.wasAsked, p.authors, p.intent = slices.Clone(p.wasAsked), slices.Clone(p.authors), maps.Clone(p.intent)
	return p
}

// returned returns t as the last asker who can act gets it, or else its home.
func (p *dossier) returned(t task) task {
	back := task{home: t.home, from: t.holder, back: len(t.askers) > 0}
	for i, asker := range slices.Backward(t.askers) {
		if i > 0 && !p.blocked[asker] {
			back.holder, back.askers = asker, t.askers[:i]
			return back
		}
	}
	if !isDepartment(t.home) {
		back.holder = t.home
	}
	return back
}

// current returns t as it is during the present absences.
func (p *dossier) current(t task) task {
	if p.sender != "" && (!p.present(t.holder) || p.homeOf(t.holder) == "") {
		t.holder = ""
	}
	for t.holder != "" && t.holder != t.home && !p.blocked[t.holder] && !p.covered(t.holder) {
		back := p.returned(t)
		if !p.staffed(cmp.Or(back.holder, back.home)) {
			break
		}
		t = back
	}
	return t
}

// combined returns the tasks, except those that an absence has returned to a place that has one already.
func (p *dossier) combined() []task {
	return slices.DeleteFunc(slices.Clone(p.tasks), func(t task) bool {
		now := p.current(t).holder
		return now != t.holder && slices.ContainsFunc(p.tasks, func(o task) bool { return o.home == t.home && o.holder == now })
	})
}

func (p *dossier) holds(who string, t task) bool {
	return p.worksFor(who, p.current(t).holder) && !p.blocked[p.current(t).holder]
}

func (p *dossier) hasUnclaimed(home string) bool {
	return slices.ContainsFunc(p.tasks, func(t task) bool { return t.home == home && t.holder == "" })
}

func (p *dossier) unclaimedFor(who string, t task) bool {
	return p.current(t).holder == "" && p.homeOf(who) == t.home
}

// offered reports whether a member can act on an unclaimed task without taking it.
func (p *dossier) offered(who string, t task) bool {
	colleague := func(name string) bool { return name != who && p.present(name) }
	author := t.from
	if p.department[p.deputy[author]] == t.home {
		author = p.deputy[author]
	}
	return p.unclaimedFor(who, t) && !(t.answer && author == who && slices.ContainsFunc(p.members(t.home), colleague))
}

// staffed reports whether anybody works in a home.
func (r *roster) staffed(home string) bool {
	return len(r.members(home)) > 0 || !isDepartment(home) && !r.blocked[home]
}

// waiters returns the askers who would get t back in person.
func (t task) waiters() []string {
	if isDepartment(t.home) && len(t.askers) > 0 {
		return t.askers[1:]
	}
	return t.askers
}

func (t task) involves(name string) bool {
	return t.holder == name || slices.Contains(t.waiters(), name)
}

// lists reports whether somebody must have the fax in the inbox, and under Waiting.
func (p *dossier) lists(who string) (inbox, waiting bool) {
	unassigned := len(p.tasks) > 0
	for _, t := range p.combined() {
		t = p.current(t)
		if !p.staffed(cmp.Or(t.holder, t.home)) && (p.sender == "" || p.blocked[p.sender]) { // a sender keeps a failed fax
			continue
		}
		unassigned = false
		own := p.holds(who, t) || p.offered(who, t) || who == admin.name && p.blocked[p.sender] && t.holder == ""
		asks := slices.ContainsFunc(t.waiters(), func(asker string) bool { return p.worksFor(who, asker) && !p.blocked[asker] })
		watches := (asks && !own || p.department[who] == t.home) && t.holder != who && !p.offered(who, t)
		inbox, waiting = inbox || own && !t.aside, waiting || own && t.aside || watches
	}
	return inbox || unassigned && who == admin.name, waiting
}

// remove removes the matching tasks, and returns them.
func (p *dossier) remove(who string, matches func(string, task) bool) (removed []task) {
	p.tasks = slices.DeleteFunc(p.tasks, func(t task) bool {
		if matches(who, t) {
			removed = append(removed, p.current(t))
		}
		return matches(who, t)
	})
	return removed
}

// removeOwn removes the tasks to which an action applies, and returns them.
func (p *dossier) removeOwn(who string) []task {
	held := p.remove(who, p.holds)
	if len(held) > 0 {
		return held
	}
	return p.remove(who, p.offered)
}

// add adds a task. A home's unclaimed tasks combine.
func (p *dossier) add(t task) {
	p.tasks = slices.DeleteFunc(p.tasks, func(o task) bool {
		return o.home == t.home && o.holder == t.holder && slices.Equal(o.askers, t.askers)
	})
	for i, o := range p.tasks {
		p.tasks[i].replaced = o.replaced || o.home == t.home && t.holder == ""
	}
	t.replaced = t.replaced && t.holder != ""
	p.tasks = append(p.tasks, t)
}

// giveBack returns a task. A deputy does so in the name of its holder.
func (p *dossier) giveBack(t task, answer bool) {
	back := p.current(p.returned(t))
	back.from, back.answer = t.holder, answer
	p.add(back)
	for _, back.home = range p.homes {
		if back.holder == "" && !p.staffed(t.home) && p.staffed(back.home) {
			p.add(back)
		}
	}
}

// forget ends the late replies by and to a person.
func (p *dossier) forget(name string) {
	maps.DeleteFunc(p.asked, func(_ string, t task) bool { return t.involves(name) })
}

// mayBeAnswered reports whether somebody who was asked, or a deputy, has commented in any role.
func (p *dossier) mayBeAnswered() bool {
	return slices.ContainsFunc(p.wasAsked, func(name string) bool {
		return slices.ContainsFunc(p.authors, func(author string) bool { return p.worksFor(author, name) })
	})
}

// awaited reports whether somebody waits for an answer from the holder of t.
func (p *dossier) awaited(t task) bool { return len(t.askers) > 0 && p.intent[t.holder] != "hand-over" }

// comesBack reports whether t was sent by Ask at any step.
func (p *dossier) comesBack(t task) bool {
	byAsk := func(name string) bool { return p.intent[name] == "ask" }
	return len(t.askers) > 0 && (byAsk(t.holder) || slices.ContainsFunc(t.askers[1:], byAsk))
}

// forward sends a task to a colleague, or returns it to an asker.
func (p *dossier) forward(who string, t task, to, intent string, comments bool) {
	i := slices.Index(t.askers, to)
	if i >= 0 && t.from == to && p.worksFor(to, recent(t.askers, 0)) { // an earlier asker has asked again, as a deputy
		i = len(t.askers) - 1
	}
	outsider := i == 0 && intent != "" && isDepartment(t.home) && p.department[to] != t.home // cannot stand for the home
	if i >= 0 && !outsider {
		t.askers = t.askers[:i+1]
		p.giveBack(t, comments || intent != "")
		return
	}
	asker := who
	if len(t.askers) > 0 || !isDepartment(t.home) {
		asker = cmp.Or(t.holder, who) // also if the deputy asks
	}
	question := task{home: t.home, holder: to, askers: append(slices.Clone(t.askers), asker), from: who}
	if intent == "hand-over" && len(t.askers) > 0 {
		question.askers, intent = t.askers, cmp.Or(p.intent[t.holder], "ask")
		if len(t.askers) == 1 && p.department[to] == t.home && p.department[t.holder] != t.home { // the question has arrived
			question.askers, intent = []string{who}, "hand-over"
		}
	}
	p.intent[to] = intent
	p.add(question)
	p.forget(to)
	if p.homeOf(to) == "" {
		p.outsiders = append(slices.Clone(p.outsiders), to)
	}
	p.asked[to], p.wasAsked = question, append(p.wasAsked, to)
}

// A move is an action of a person, as in the web client.
type move struct {
	who, verb string
	to, from  []string
	comments  bool
}

// apply makes a move, and reports whether the manual allows it. If not, p is undefined.
func (p *dossier) apply(m move) bool {
	who := m.who
	if m.comments {
		for _, name := range teamStaff {
			if p.worksFor(who, name) {
				p.authors = append(p.authors, name)
			}
		}
		p.answered = p.answered || slices.ContainsFunc(p.tasks, func(t task) bool { return p.holds(who, t) && len(p.current(t).askers) > 0 })
		for i := range p.tasks {
			p.tasks[i].aside = false
		}
	}
	if m.verb == "note" {
		return true
	}
	p.tasks = p.combined()
	for _, t := range p.remove(who, func(_ string, t task) bool { return t.holder != p.current(t).holder || p.blocked[t.holder] }) {
		if !p.blocked[t.holder] || t.holder == t.home { // a return for the time of an absence becomes final
			p.add(t)
		}
	}
	for name, blocked := range p.blocked {
		if blocked {
			p.bypass(name)
		}
	}
	switch m.verb {
	case "take":
		return p.take(who)
	case "pass-on":
		p.passOn(p.department[who], m.to[0])
		return true
	}
	for _, holder := range m.from {
		p.remove(holder, func(_ string, t task) bool { return t.holder == holder && t.home == p.homeOf(who) })
	}
	own, intent := p.removeOwn(who), ""
	if m.verb == "ask" || m.verb == "hand-over" {
		m.verb, intent = "send", m.verb
	}
	switch {
	case len(own) > 0:
	case m.verb == "reply":
		own = []task{p.asked[who]}
	case m.verb == "send":
		own = []task{{home: p.homeOf(who)}}
	}
	for _, t := range own {
		wasAsked := len(t.askers) > 0
		switch m.verb {
		case "send", "reply":
			if len(m.to) == 0 { // an answer
				p.giveBack(t, true)
			}
			for _, to := range m.to {
				p.forward(who, t, to, intent, m.comments)
			}
		case "done":
			if p.awaited(t) && (p.answered || p.comesBack(t)) {
				p.giveBack(t, true)
			}
		case "answer":
			p.giveBack(t, true)
		case "release":
			if wasAsked {
				p.giveBack(t, false)
			} else if !p.hasUnclaimed(t.home) {
				t.holder, t.aside = "", false
				p.add(t)
				p.endRepliesTo(who)
			}
		case "trash":
			p.giveBack(t, false)
			if t.holder == who || !slices.ContainsFunc(p.tasks, func(o task) bool { return o.involves(who) }) { // a deputy's own work stays
				p.bypass(who)
			}
		case "put-aside", "resume":
			t.aside = m.verb == "put-aside"
			p.add(t)
		}
	}
	return len(own) > 0
}

// homeOf returns the home of the fax to which a person belongs, or "".
func (p *dossier) homeOf(who string) string {
	for _, home := range p.homes {
		if home == who || home == p.department[who] || who == p.sender {
			return home
		}
	}
	return ""
}

func (p *dossier) take(who string) bool {
	taken, home := p.remove(who, p.unclaimedFor), p.homeOf(who)
	p.forget(who)
	if len(taken) > 0 {
		t := taken[0]
		t.holder, t.aside = who, false
		p.add(t)
		return true
	}
	taken = p.remove(who, func(_ string, t task) bool { return t.home == home })
	t := task{home: home, holder: who}
	if len(taken) == 1 { // it is still the same person's answer
		t.from, t.answer, t.replaced = taken[0].from, taken[0].answer, taken[0].replaced
	}
	p.add(t)
	return len(taken) > 0
}

// passOn moves the fax to another department, with the questions to people outside the first one.
func (p *dossier) passOn(from, to string) {
	p.homes = []string{to}
	for _, name := range p.members(from) {
		p.remove(name, func(_ string, t task) bool { return t.holder == name })
		p.bypass(name)
		p.endRepliesTo(name)
	}
	for i := range p.tasks {
		p.tasks[i].home = to
	}
	p.add(task{home: to})
	for _, name := range p.outsiders {
		if p.homeOf(name) == "" && !slices.ContainsFunc(p.tasks, func(t task) bool { return t.involves(name) }) {
			p.endRepliesTo(name)
		}
	}
	clear(p.asked)
}

// lose returns the tasks that a leaver holds or waits for. Only a personal fax stays with a blocked person.
func (p *dossier) lose(name string) {
	if p.sender != "" || p.homes[0] == name {
		return
	}
	for _, t := range slices.Clone(p.tasks) {
		if !t.involves(name) || len(t.askers) == 0 && p.hasUnclaimed(t.home) {
			continue
		}
		if t.holder != name {
			t.holder, t.askers = name, t.askers[:len(t.askers)-len(t.waiters())+slices.Index(t.waiters(), name)]
		}
		back := p.returned(t)
		back.answer = len(t.askers) == 0 && t.answer && t.from == name && !t.replaced // a member has taken their own answer
		p.add(back)
	}
	if isDepartment(p.homes[0]) {
		p.remove(name, func(_ string, t task) bool { return t.holder == name })
		p.bypass(name)
	}
	p.endRepliesTo(name)
	p.forget(name)
}

// wakeBeside resumes all tasks if one is due in the home of a leaver, where nobody works any longer.
func (p *dossier) wakeBeside(leaver, department string) {
	due := func(t task) bool {
		unclaimed, returned := t.home == department && t.holder == "", t.home == leaver && t.holder == leaver
		return (unclaimed || returned) && !t.aside && !p.staffed(t.home)
	}
	if slices.ContainsFunc(p.tasks, due) {
		for i := range p.tasks {
			p.tasks[i].aside = false
		}
	}
}

// endRepliesTo notes that a person no longer has the fax, and so cannot get a reply to a returned task.
func (p *dossier) endRepliesTo(name string) {
	for i, t := range p.tasks {
		p.tasks[i].back = t.back && t.from != name
	}
}

// bypass takes a person out of the askers.
func (p *dossier) bypass(name string) {
	for i, t := range p.tasks {
		if k := slices.Index(t.waiters(), name); k >= 0 && p.intent[name] == "ask" {
			next := append(slices.Clone(t.waiters()), t.holder)[k+1]
			p.intent[next] = cmp.Or(p.intent[next], "ask")
		}
		if len(t.askers) > 0 {
			later := slices.DeleteFunc(slices.Clone(t.askers[1:]), func(asker string) bool { return asker == name })
			p.tasks[i].askers = slices.Concat(t.askers[:1], later)
		}
	}
	p.forget(name)
}

// part returns the state of a part that somebody splits off.
func (p dossier) part(who string) dossier {
	p = p.clone()
	part := dossier{roster: p.roster, asked: map[string]task{}, homes: p.homes, outsiders: p.outsiders, answered: p.answered}
	part.intent = p.intent
	if p.mayBeAnswered() {
		part.wasAsked, part.authors = p.wasAsked, slices.Clone(p.wasAsked)
	}
	for _, t := range p.removeOwn(who) {
		t.back = t.back && p.homeOf(t.from) != "" // an outsider may not have the part
		part.add(t)
		if len(t.askers) > 0 {
			part.asked[t.holder], part.wasAsked = t, slices.Concat(part.wasAsked, t.askers[1:], []string{t.holder})
		}
	}
	return part
}
