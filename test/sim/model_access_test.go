package sim

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A grant is a right or an API token, with the last change to it.
type grant struct {
	owner  *person
	secret string // of a token
	given  bool
	change *write
}

// knownAt reports whether the node certainly has the last change to g.
func (g *grant) knownAt(h *host) bool {
	return g.change.sure && !g.change.undone && g.change.shared != 0 && g.change.shared <= h.current
}

// changeRights gives or takes the right to send urgent faxes. Sometimes it also lets the person see
// all faxes for a moment; checkDisclosure reports it if that outlasts the group.
func (w *world) changeRights(s step) {
	u, p := w.office(s), w.employed[pick(accountNames[:2], s.who)]
	if u == nil {
		return
	}
	g, rights := &grant{owner: p, given: s.how%2 == 0}, fax.MaySend|fax.MayAssign
	if g.given {
		rights |= fax.MaySendUrgent
	}
	g.change = u.administer(fmt.Sprintf("give %v the rights %v", p, rights), func(ctx context.Context) error { return u.SetRights(ctx, p.name, rights) })
	if w.urgent[p] = g; s.how%3 != 0 || w.wholeSince.IsZero() {
		return
	}
	u.administer(fmt.Sprintf("let %v audit all faxes for a moment", p), func(ctx context.Context) error {
		return cmp.Or(u.AddGroup(ctx, "auditors", fax.MaySeeAll|fax.MaySeeReceived), u.SetGroups(ctx, p.name, []string{"auditors"}),
			u.SetGroups(ctx, p.name, nil), u.DropGroup(ctx, "auditors"))
	})
	w.heal()
	if auditor, err := w.login(p, pick(w.hosts, s.where+1)); err == nil {
		auditor.list(fax.Query{})
	}
}

// sendUrgently sends a fax that has a deadline and needs a right.
func (w *world) sendUrgently(s step) {
	v, p := w.lookAround(s), w.employed[pick(accountNames[:2], s.who)]
	if v == nil {
		return
	}
	u, g := v.as(p), w.urgent[p]
	if u == nil {
		return
	}
	r := w.newRequest(p, w.newDocument(1), pick([]machine{unreachable, busyOnce, answers}, s.how))
	deadline := time.Now().Add(time.Duration(20+10*s.which) * time.Second)
	o, file := fax.Order{Number: r.number, Effort: &fax.Effort{Before: fax.At(deadline)}}, r.doc.pages.tiff()
	if g != nil && s.how%2 == 0 {
		o.Effort.Priority = fax.Urgent
	}
	w.mu.Lock()
	r.deadline = deadline
	w.mu.Unlock()
	u.submit(r, "sends a fax with a deadline", func(ctx context.Context) error {
		known := o.Effort.Priority == fax.Urgent && g.knownAt(u.host)
		_, err := u.Submit(ctx, o, bytes.NewReader(file), int64(len(file)), nil)
		if known && (g.given && fax.KindOf(err) == fax.NotAllowed || !g.given && err == nil) {
			w.fault(takesEffect, "%v may send urgent faxes: %v, but %s responds with %v", p, g.given, u.host.name, err)
		}
		return err
	})
}

// editToken creates an API token, or revokes a recent one.
func (w *world) editToken(s step) {
	v := w.lookAround(s)
	if v == nil {
		return
	}
	if len(w.tokens) > 0 && s.how%3 == 0 {
		g := recent(w.tokens, s.which)
		name := fmt.Sprint("token-", slices.Index(w.tokens, g))
		if c := v.act("revokes "+name, func(ctx context.Context) error { return v.DropAPIToken(ctx, g.owner.name, name) }); c != nil {
			g.given, g.change = false, c
		}
	} else if u := v.as(recent(v.people, s.who/2)); u != nil {
		g, name := &grant{owner: u.person, given: true}, fmt.Sprint("token-", len(w.tokens))
		if g.change = u.act("creates "+name, func(ctx context.Context) (err error) {
			g.secret, err = u.NewAPIToken(ctx, name, fax.ScopeStatus|fax.ScopeInbox, 0)
			return err
		}); g.change != nil {
			w.tokens = append(w.tokens, g)
		}
	}
}

func (w *world) useToken(s step) {
	if len(w.tokens) > 0 {
		w.checkToken(recent(w.tokens, s.which), pick(w.up(), s.where))
	}
}

// checkToken checks that a token works until it is revoked or its owner leaves, and shows only the
// owner's faxes.
func (w *world) checkToken(g *grant, h *host) {
	current := w.probe(h)
	c, err := w.connect(h)
	if err != nil {
		return
	}
	defer c.Close()
	if _, err = c.LoginByToken(w.within(), g.secret); err == nil {
		(&session{Client: c, w: w, host: h, person: g.owner}).list(fax.Query{})
	}
	valid := g.given && w.works(g.owner)
	if g.knownAt(h) && (current || w.works(g.owner)) && valid != (err == nil) {
		w.fault(takesEffect, "token-%d of %v is valid: %v, but %s responds with %v", slices.Index(w.tokens, g), g.owner, valid, h.name, err)
	}
}
