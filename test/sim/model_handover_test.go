package sim

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestModelHandover hands drafts to colleagues who leave or are cut off, and deletes the fax of which
// one is a copy. Once the cluster is whole, every node must name the same holder, and only one.
func TestModelHandover(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	var story []step
	for _, do := range []func(*world, step){(*world).recallHanded, (*world).handToLeaver, (*world).receive, (*world).deleteHanded, (*world).handOnIsland} {
		story = append(story, step{action: &action{do: do}, pause: 30 * time.Second})
	}
	r := play(t, layouts[0], story)
	if len(r.faults) > 0 || !r.commands["HandDraft"] || !r.commands["RecallDraft"] {
		t.Errorf("faults: %v; commands: %v\n%s", r.faults, r.commands, r)
	}
}

// A handed is a draft with one page that passes between people.
type handed struct {
	w   *world
	id  string
	doc *document
}

// sessionOf returns the session of an employee at a node.
func (w *world) sessionOf(name string, h *host) *session {
	u, err := w.login(w.employed[name], h)
	w.must("log in", err)
	return u
}

// prepare saves a new draft. original may be "".
func (s *session) prepare(original string) handed {
	d := handed{s.w, clientlib.NewID(), s.w.newDocument(1)}
	d.post(s, "/draft", url.Values{"original": {original}, "file": {string(d.doc.pages.tiff())}})
	return d
}

// post makes a request about the draft that must succeed.
func (d handed) post(u *session, path string, form url.Values) {
	form.Set("draft", d.id)
	_, err := u.web(path, form)
	d.w.must(fmt.Sprint("post to ", path, " as ", u.person), err)
	d.w.tell("%v at %s posts draft %s to %s", u.person, u.host.name, d.id, path)
}

func (d handed) hand(u *session, to string) { d.post(u, "/drafts/hand", url.Values{"colleague": {to}}) }

// expect checks at every node that only holder, who may be nil, can open the draft, and that the others
// do not list it.
func (d handed) expect(holder *person, others ...*person) {
	d.w.settle()
	for _, h := range d.w.hosts {
		for _, p := range slices.DeleteFunc(append(others, holder), func(p *person) bool { return p == nil }) {
			u, err := d.w.login(p, h)
			d.w.must("log in", err)
			list, err := u.web("/drafts", nil)
			d.w.must("list the drafts", err)
			if opens, listed := u.openDraft(d.id) != nil, strings.Contains(list, d.id); opens != (p == holder) || listed != opens {
				d.w.fault(takesEffect, "draft %s belongs to %v; %v at %s opens it: %t, lists it: %t", d.id, holder, p, h.name, opens, listed)
			}
		}
	}
}

// recallHanded takes a draft back while the colleague has it open.
func (w *world) recallHanded(step) {
	clerk, doctor := w.sessionOf("ada", w.hosts[0]), w.sessionOf("ben", w.hosts[1])
	d := clerk.prepare("")
	d.hand(clerk, "ben")
	w.settle()
	open := doctor.openDraft(d.id)
	d.post(clerk, "/drafts/recall", url.Values{})
	w.settle()
	open.Set("handed", "1")
	open.Set("to", "0405559999")
	for _, path := range []string{"/draft", "/new"} {
		if _, err := doctor.web(path, open); err == nil {
			w.fault(takesEffect, "a draft that was taken back can still be posted to %s", path)
		}
	}
	d.expect(clerk.person, doctor.person)
}

// handToLeaver replaces the colleague's account by one of the same name.
func (w *world) handToLeaver(step) {
	clerk, name := w.sessionOf("ada", w.hosts[0]), accountNames[6]
	d := clerk.prepare("")
	d.hand(clerk, name)
	w.replaceAccount(step{how: 1})
	d.expect(clerk.person, w.employed[name])
}

// deleteHanded deletes a fax whose marked copy is with a colleague.
func (w *world) deleteHanded(s step) {
	h := w.findFax(s)
	d := h.user.prepare(h.fax.ID)
	d.hand(h.user, admin.name)
	w.deleteReceived(s)
	d.expect(nil, h.user.person, admin)
}

// handOnIsland lets a cut-off site send one handed draft, edit one that is taken back elsewhere, and hand
// one to a colleague who is removed elsewhere.
func (w *world) handOnIsland(step) {
	island, leaver := w.hosts[1], accountNames[6]
	clerk, doctor := w.sessionOf("ada", island), w.sessionOf("ben", island)
	sent, edited, orphan := clerk.prepare(""), clerk.prepare(""), clerk.prepare("")
	edited.hand(clerk, "ben")
	w.settle()
	w.cutSite(step{where: 1, how: 1})

	sent.hand(clerk, "ben")
	form, r := doctor.openDraft(sent.id), w.newRequest(doctor.person, sent.doc, answers)
	form.Set("to", r.number)
	doctor.submit(r, "sends a handed draft", func(context.Context) error {
		sent.post(doctor, "/new", form)
		return nil
	})
	form = doctor.openDraft(edited.id)
	form.Set("subject", "Edited on the island")
	edited.post(doctor, "/draft", form)
	orphan.hand(clerk, leaver)

	edited.post(w.sessionOf("ada", w.hosts[0]), "/drafts/recall", url.Values{})
	w.replaceAccount(step{how: 1})
	sent.expect(nil, clerk.person, doctor.person)
	edited.expect(clerk.person, doctor.person)
	orphan.expect(clerk.person, w.employed[leaver])
	if list, _ := doctor.web("/drafts", nil); !strings.Contains(list, "Edited on the island") {
		w.fault(takesEffect, "the island's version of a draft that was taken back is lost")
	}
	for _, u := range []*session{clerk, doctor} {
		if conflicts, err := u.Conflicts(w.within()); err != nil || len(conflicts) != 1 {
			w.fault(takesEffect, "%v has the conflicts %+v, %v; want one", u.person, conflicts, err)
		}
	}
}
