package rules

import (
	"cmp"
	"context"
	"net/mail"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/filing"
	"github.com/faxmesh/faxmesh/node/internal/match"
	"github.com/faxmesh/faxmesh/node/numbering"
	"github.com/faxmesh/faxmesh/node/routing"
)

// RoutingRules lists the rules for received faxes in evaluation order.
func (r Rules) RoutingRules(_ context.Context) ([]fax.RoutingRule, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil {
		return nil, err
	}
	return r.Ledger.RoutingRules()
}

// PutRoutingRule adds a rule for received faxes, or replaces the rule with the same name.
func (r Rules) PutRoutingRule(ctx context.Context, rule fax.RoutingRule) error {
	check := func(a fax.Account) (err error) {
		rule.Name, rule.ForwardAs = naming.Composed(rule.Name), cmp.Or(rule.ForwardAs, a.Name)
		if err := cmp.Or(rule.Check(), checkExport(a, len(rule.Mail) > 0, len(rule.Forward) > 0)); err != nil {
			return err
		}
		for _, address := range rule.Mail {
			if parsed, err := mail.ParseAddress(address); err != nil || parsed.Address != address {
				return fax.Errorf(fax.Invalid, "invalid mail address %.80q: use the form name@example.org", address)
			}
		}
		if err := r.checkRuleTargets(ctx, rule); err != nil {
			return err
		}
		if rule.Forward, err = r.forwardNumbers(rule.Forward); err != nil {
			return err
		}
		if rule, err = routing.Normalize(rule, r.RuleNumber); err != nil || rule.Place != 0 || !rule.Continue {
			return err
		}
		stored, err := r.Ledger.RoutingRules()
		rule.Place = routing.DefaultPlace(stored, rule)
		return err
	}
	return r.AdministerIf(ctx, check, func(by string, at fax.Millis) ledger.Command {
		return ledger.PutRoutingRule{Rule: rule, By: by, Node: r.Node, At: at}
	})
}

// checkExport returns an error if an API token lacks the scopes to have received faxes mailed
// (view) or forwarded (view and send). Otherwise the token's holder could read faxes by naming
// itself as the recipient.
func checkExport(a fax.Account, mails, forwards bool) error {
	switch {
	case a.Key == "":
	case (mails || forwards) && !a.Scopes.Has(fax.ScopeView):
		return access.ErrScope(a, fax.ScopeView)
	case forwards && !a.Scopes.Has(fax.ScopeSend):
		return access.ErrScope(a, fax.ScopeSend)
	}
	return nil
}

// forwardNumbers validates the numbers to which a routing rule forwards faxes, and returns their
// canonical forms. It rejects numbers that are blocked, have secret digits or can be dialled from
// only one site.
func (r Rules) forwardNumbers(typed []string) (numbers []string, err error) {
	for _, number := range typed {
		to, err := r.Numbers.Read(number)
		switch {
		case err != nil:
			return nil, fax.Errorf(fax.Invalid, "cannot forward to %.80q: %v", phone.Redact(number), err)
		case phone.HasSecret(to):
			return nil, fax.Errorf(fax.Invalid, "cannot forward to %s: a rule cannot hold secret digits, such as a PIN", phone.Mask(to))
		case r.Numbers.SiteOf(to) != "":
			return nil, fax.Errorf(fax.Invalid, "cannot forward to %s, which only one site can dial: write the number with + and the country code", to)
		}
		numbers = append(numbers, to)
	}
	return numbers, nil
}

// MoveRoutingRule moves a rule to a position, counted from 1.
func (r Rules) MoveRoutingRule(ctx context.Context, name string, place int) error {
	return r.Administer(ctx, func(by string, at fax.Millis) ledger.Command {
		return ledger.MoveRoutingRule{Name: naming.Composed(name), Place: place, By: by, Node: r.Node, At: at}
	})
}

// DropRoutingRule removes a rule.
func (r Rules) DropRoutingRule(ctx context.Context, name string) error {
	return r.Administer(ctx, func(by string, at fax.Millis) ledger.Command {
		return ledger.DropRoutingRule{Name: naming.Composed(name), By: by, Node: r.Node, At: at}
	})
}

// TestRouting explains what would happen to a fax from the given call, and changes nothing.
// Without a line, it assumes the line that has the called number, or else this node's first line.
func (r Rules) TestRouting(ctx context.Context, call fax.RoutingCall) (t fax.RoutingTest, err error) {
	if _, err := r.Administrator(ctx); err != nil {
		return t, err
	}
	nodes, err := r.Cluster.Status()
	if err != nil {
		return t, err
	}
	if call.Line == "" {
		call.Line = r.likelyLine(nodes, call.Called)
	}
	c, known := callOn(nodes, call.Line)
	if !known && call.Line != "" {
		return t, fax.Errorf(fax.NotFound, "there is no line %.80q; name it as NODE/LINE, as listed by: faxmesh admin nodes", call.Line)
	}
	call.Called, call.At = cmp.Or(call.Called, c.Line), cmp.Or(call.At, access.Now())
	c.Called, c.Caller, c.Station, c.Subaddress, c.At = call.Called, call.Caller, call.Station, call.Subaddress, call.At.Time()
	c.Reading = routing.ReadingOf(call)
	if call.AnswerFor != "" {
		sender, _, err := r.Ledger.Account(call.AnswerFor)
		if err != nil {
			return t, err
		}
		c.Sender = sender.Name
	}
	rules, err := filing.Rules(r.Ledger)
	if err != nil {
		return t, err
	}
	t = rules.Explain(c)
	t.Call = call
	return t, nil
}

// likelyLine returns, as NODE/LINE, the line that has the called number, or else this node's
// first line, or else any line.
func (r Rules) likelyLine(nodes []fax.NodeStatus, called string) string {
	var own, first string
	for _, n := range nodes {
		for _, l := range n.Lines {
			name := n.Node.Name + "/" + l.Name
			if match.Announced(numbering.Place(n.Node.Location), called).Score(l.Number) >= match.SameNumber {
				return name
			}
			first = cmp.Or(first, name)
			if n.Node.Name == r.Node {
				own = cmp.Or(own, name)
			}
		}
	}
	return cmp.Or(own, first)
}

// callOn returns a simulated incoming call on the line with the given name, written as NODE/LINE.
// known is false if the cluster has no such node, or the node is up and has no such line.
func callOn(nodes []fax.NodeStatus, name string) (c routing.Call, known bool) {
	c.Place = name
	node, line := fax.CutLine(name)
	i := slices.IndexFunc(nodes, func(n fax.NodeStatus) bool { return n.Node.Name == node })
	if i < 0 {
		return c, false
	}
	c.Site = numbering.Place(nodes[i].Node.Location)
	for _, l := range nodes[i].Lines {
		if fax.OnLine(line, l.Name) || fax.OnLine(l.Name, line) {
			c.Line = l.Number
			return c, true
		}
	}
	return c, !nodes[i].Alive
}

// RestoreJunk takes a fax out of the junk list and routes it by the current rules, without the
// junk rules. It needs the assign right.
func (r Rules) RestoreJunk(ctx context.Context, id string) error {
	a, err := r.Who(fax.MayAssign)
	if err != nil {
		return err
	}
	f, err := access.Found(ctx, r.Office, func() (fax.ReceivedFax, error) { return r.Ledger.Received(id) })
	if err != nil {
		return err
	}
	nodes, err := r.Cluster.Status()
	if err != nil {
		return err
	}
	rules, err := filing.Rules(r.Ledger)
	if err != nil {
		return err
	}
	c, _ := callOn(nodes, f.Node+"/"+f.Line) // the line may have been removed since
	c.At, c.NotJunk = f.At.Time(), true
	if f.Reading != nil {
		if c.Reading, err = r.cfg.Reading(ctx, *f.Reading); err != nil {
			return err
		}
	}
	if _, c.Sender, err = r.Ledger.Answered(f.ID); err != nil {
		return err
	}
	rules.Route(&f, c)
	_, err = r.Propose(ctx, ledger.RestoreFax{Fax: f, By: a.By(), Node: r.Node, At: access.Now()})
	return err
}
