package demo

import (
	"errors"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

// startShift acts for the two clerks as the first papers arrive: each takes one, and the referral is marked as urgent.
func (s *env) startShift() {
	take := func(c *clientlib.Client, id string) error {
		_, err := c.Triage(s.ctx, fax.ActionTake, []string{id}) // refused if the visitor was faster
		return err
	}
	markUrgent := func(c *clientlib.Client, id string) error { return c.SetLabels(s.ctx, id, []string{fax.UrgentLabel}) }
	err := errors.Join(s.onPaper(insurer, "records", take), s.onPaper(court, "evening", take), s.onPaper(surgery, "records", markUrgent))
	if err != nil && s.ctx.Err() == nil {
		s.opt.Log.Warn("the demo's clerks could not sort their papers", "err", err)
	}
}

// onPaper waits for an office's paper at the branch, which receives it, and calls act as the account.
func (s *env) onPaper(from office, account string, act func(c *clientlib.Client, id string) error) error {
	c, err := logIn(s.ctx, s, account, passwordOf(account), s.sites[2].name)
	if err != nil {
		return err
	}
	defer c.close()
	for pause.For(s.ctx, auditInterval) == nil {
		inbox, err := c.client.InboxOf(s.ctx, department, 0)
		if err != nil {
			return err
		}
		for _, f := range inbox {
			if f.Remote == from.name {
				return errors.Join(act(c.client, f.ID), c.client.Logout(s.ctx))
			}
		}
	}
	return s.ctx.Err()
}
