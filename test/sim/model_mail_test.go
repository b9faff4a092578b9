package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

// mailedTo returns the mails that an address has got once the queues have had time to drain.
func (c *team) mailedTo(address string) []string {
	time.Sleep(10 * time.Minute)
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.mails[address])
}

// An administrator gets no pages of other people's faxes, and one link to an unassigned fax, also from a cut-off site.
func TestModelMailToAdministrator(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	playTeam(t, func(c *team) {
		m := fax.MailAccount{Account: admin.name, Address: "it@example.org", Notify: []string{fax.MailReceived}}
		c.must("set the address", c.visit(0, admin.name).PutMailAccount(c.within(), m))
		c.heal()
		c.cutSite(step{where: 1, how: 1})
		var unassigned []string
		for side := range 2 {
			c.receiveFor(side, "@ward")
			unassigned = append(unassigned, c.receiveFor(side))
		}
		c.heal()
		mails := c.mailedTo(m.Address)
		all := strings.Join(mails, "\n")
		if len(mails) != 2 || strings.Contains(all, "application/pdf") || !strings.Contains(all, unassigned[0]) || !strings.Contains(all, unassigned[1]) {
			c.fault(notDisclosed, "the administrator got these mails, want a notice of each of %v:\n%s", unassigned, all)
		}
	})
}

// A fax that was routed by the former rule, as during the removal, is not mailed to a removed account.
func TestModelMailToRemovedAccount(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	playTeam(t, func(c *team) {
		const address = "expert@example.org"
		office := c.visit(0, admin.name)
		c.must("set the address", office.PutMailAccount(c.within(), fax.MailAccount{Account: "expert", Address: address}))
		route := func() {
			f := fax.ReceivedFax{ID: clientlib.NewID(), Node: c.hosts[1].name, At: fax.At(time.Now()), Fax: c.pages}
			f.Targets = []fax.Target{{Kind: fax.KindMail, Address: address}}
			c.must("receive a fax", c.hosts[1].node.Cluster().Commit(c.within(), ledger.Receive{Fax: f}))
		}
		route()
		before := len(c.mailedTo(address))
		c.cutSite(step{where: 1, how: 1})
		c.must("remove the account", office.DropAccount(c.within(), "expert"))
		c.heal()
		route()
		if after := len(c.mailedTo(address)); before != 1 || after != 1 {
			c.fault(notDisclosed, "the address had %d mails before the removal and %d after it, want 1", before, after)
		}
	})
}
