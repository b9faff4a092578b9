package ledger

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// The sender of a task says whether it comes back, and each link stores that intent. A question, which has
// fax.ActionAsk, returns whatever its holder does. After fax.ActionHandOver the holder's Done ends the task. The
// commands of Revision8 store no intent; such a task returns if somebody who was asked has commented.

func (l taskLink) asks() bool      { return l.intent == fax.ActionAsk }
func (l taskLink) handsOver() bool { return l.intent == fax.ActionHandOver }

// awaited drops the links of tasks that were handed over, unless a prepared reply is unsent.
func (g *taskGraph) awaited(links []taskLink) []taskLink {
	return filter(links, func(l taskLink) bool { return !l.handsOver() || len(g.d.unsentReplies(g.f.ID)) > 0 })
}

// givers returns the cabinets that have handed their task over along links, and have got no other since.
func (g *taskGraph) givers(links []taskLink) (cabinets []owner) {
	for _, l := range links {
		if l.handsOver() && g.handedOver(g.f, l.from) {
			cabinets = append(cabinets, l.from)
		}
	}
	return cabinets
}

// recallHandedOn moves a task back from colleagues to the giver, if the giver had got it from somebody else and has
// handed it on. The colleagues' links then name that first asker. It stores the graph if it has moved a task.
func (g *taskGraph) recallHandedOn(giver owner, colleagues []owner, at fax.Millis) {
	inherited := func(l taskLink) bool { return l.intent != "" && !l.asker.is(giver) }
	holders := filter(colleagues, func(o owner) bool {
		return g.f.markOf(o).Turn.By == giver.Name && slices.ContainsFunc(g.linksTo(o), inherited)
	})
	former := filter(g.f.recipients(), func(o owner) bool {
		return g.f.actsFor(giver, o) && g.keeps(o) && !g.isOpen(o) && len(g.questionsTo(o)) > 0
	})
	if len(holders) == 0 || len(former) == 0 {
		return
	}
	for _, l := range g.linksTo(holders...) {
		if inherited(l) && l.before.Done { // the colleague had no task before
			g.release(l.to)
		}
	}
	g.give(turnMark{Owner: former[0], Turn: fax.Turn{At: at, Reason: fax.TurnHanded, By: g.questionsTo(former[0])[0].asker.Name}})
	g.store()
}

// joinIntents returns the intent of a link that replaces two, because the person between them has lost the fax.
func joinIntents(upper, lower fax.Action) fax.Action {
	if upper == fax.ActionAsk {
		return cmp.Or(lower, upper)
	}
	return lower
}

// withIntent notes in a that it is a part of the action intent, which may be "".
func withIntent(a fax.Activity, intent fax.Action) fax.Activity {
	if intent != "" {
		a.Values = &fax.ActivityValues{Intent: intent}
	}
	return a
}

// isAnswer reports whether a Done is meant for those who have asked the worker.
func (x *taskAction) isAnswer() bool { return x.Text != "" || x.Intent == fax.ActionAnswer }

// takeableFrom returns those of the named holders from whom the worker can take the fax.
func (v taskView) takeableFrom(names []string) []owner {
	_, tasks := v.takeable()
	return filter(cabinetsOf(tasks), func(o owner) bool { return o.isPerson() && fax.Names(names, o.Name) })
}

// losers returns the Holders, except at a merge those whose task has ended or is new.
func (x receivedAction) losers() ([]owner, error) {
	holders := filter(x.v.takeableFrom(x.Holders), x.sawTask)
	for _, name := range x.Holders {
		if !fax.Names(namesOf(holders), name) && !x.d.merging() {
			return nil, fax.Errorf(fax.Conflict, "you cannot take this fax from %.80q, so nothing was changed", name)
		}
	}
	return holders, nil
}

// originsAfter is origins for a send that takes the fax from losers: the worker's cabinets that wait for them.
func (v taskView) originsAfter(losers []owner) []owner {
	homes, _ := v.takeable()
	waiting := filter(homes, func(o owner) bool {
		return slices.ContainsFunc(v.tasksBelow(o), func(t turnMark) bool { return containsOwner(losers, t.Owner) })
	})
	switch people := filter(waiting, owner.isPerson); {
	case len(people) > 0: // an asker takes the question back
		return people[:1]
	case len(waiting) > 0:
		return waiting
	}
	return v.origins()
}

// linksFor returns the links with which a colleague gets the tasks of the cabinets. After a hand-over, the colleague
// takes the place of their holder. A question that an outsider hands to a member has reached its department.
func (v taskView) linksFor(from []owner, to owner, intent fax.Action) (links []taskLink) {
	for _, o := range from {
		above := v.questionsTo(o)
		if intent != fax.ActionHandOver || len(above) == 0 {
			links = append(links, taskLink{from: o, asker: v.self, intent: intent})
			continue
		}
		for _, l := range above {
			l.intent = cmp.Or(l.intent, fax.ActionAsk)
			if containsOwner(v.teamsOf(to), l.from) && !containsOwner(v.teamsOf(o), l.from) {
				l.asker, l.intent = v.self, fax.ActionHandOver
			}
			links = append(links, l)
		}
	}
	return links
}

var sentElsewhere = fax.DeclareMessage("fax-sent-elsewhere", "I have taken one of your faxes, and sent it to a colleague (%s).")

// moveTo gives each colleague a task that comes from the cabinets, and ends those of the losers.
func (x receivedAction) moveTo(colleagues, from, losers []owner) {
	if len(colleagues) == 0 {
		return
	}
	v, links := x.v, make([][]taskLink, len(colleagues))
	for i, to := range colleagues { // first, because a move may drop earlier links
		if x.Intent != "" { // a former asker who gets a task has given up the fax, and with it the question
			above := v.linksAbove(from...)
			v.links = filter(v.links, func(l taskLink) bool { return !l.from.is(to) || !slices.Contains(above, l) })
		}
		links[i] = v.linksFor(from, to, x.Intent)
	}
	if x.Intent == fax.ActionAsk && containsOwner(from, v.self) && v.has(v.self) && !v.keeps(v.self) { // the answer would skip the trash
		before := v.f.location()
		x.d.setTray(v.f, v.self, trayState{})
		x.d.storeMoved(v.f, before)
	}
	v.release(losers...)
	for i, to := range colleagues {
		v.move(links[i], turnMark{Owner: to, Turn: fax.Turn{At: x.At, Reason: fax.TurnHanded, By: v.self.Name}})
	}
	losers = filter(losers, func(o owner) bool { return !containsOwner(colleagues, o) })
	if len(losers) > 0 {
		x.entry.From = namesOf(losers)
		x.notifyFormer(losers, sentElsewhere.With(sender(v.f.ReceivedFax)).String())
		x.d.record(x.stamp().entry(string(fax.ActionTake), x.Fax, list(x.entry.From)), losers...)
	}
}

// returnLabels returns the accounts and @departments that get a task when work goes back along links, sorted.
func (g *taskGraph) returnLabels(links []taskLink) []string {
	return slices.Compact(slices.Sorted(slices.Values(labelsOf(cabinetsOf(g.returnsOf(links))))))
}

// Forecast returns what the worker's ask or hand-over of a received fax to colleagues would do.
func (l *Ledger) Forecast(id string, w Worker, colleagues, holders []string) (fax.Forecast, error) {
	return query(l.view, func(d *delta) fax.Forecast {
		f := load[receivedRecord](d, inReceived, id)
		if f == nil {
			return fax.Forecast{}
		}
		v := d.viewOf(f, w)
		sending := receivedAction{&taskAction{ActOnTask: ActOnTask{Action: fax.ActionSend, Intent: fax.ActionAsk}, d: d}, v}
		from := v.originsAfter(v.takeableFrom(holders))
		var back, asked, handed []taskLink
		for _, name := range colleagues {
			if links := sending.linksBack(name); len(v.returnsOf(links)) > 0 {
				back = append(back, links...)
				continue
			}
			asked = append(asked, v.linksFor(from, d.owner(name), fax.ActionAsk)...)
			handed = append(handed, filter(v.linksFor(from, d.owner(name), fax.ActionHandOver), taskLink.asks)...)
		}
		if len(asked) == 0 {
			return fax.Forecast{Returns: true, AfterAsk: v.returnLabels(back)}
		}
		return fax.Forecast{AfterAsk: v.returnLabels(asked), AfterHandOver: v.returnLabels(handed)}
	})
}
