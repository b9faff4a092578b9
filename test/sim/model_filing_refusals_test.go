package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// fileAll files a new fax for each patient, each after the outcome of the previous one's first attempt. Otherwise a
// paper could overtake one that waits for its text.
func (c *team) fileAll(side int, patients ...string) (filings []fax.Filing) {
	for _, patient := range patients {
		filing := c.file(side, c.receiveFor(0, "@ward"), patient)
		c.awaitFirstAttempt(filing)
		filings = append(filings, filing)
	}
	return filings
}

// awaitFirstAttempt waits until every running node has the outcome of an attempt to deliver f.
func (c *team) awaitFirstAttempt(f fax.Filing) {
	for _, h := range c.up() {
		c.await("attempt a delivery", 5*time.Minute, func() error {
			found, err := h.node.Cluster().Ledger().FindDeliveries(fax.DeliveryFilter{Kind: fax.KindFiling, Fax: f.Fax}, 1)
			if len(found) == 0 || found[0].Tries == 0 {
				return fmt.Errorf("%s lists %+v (%v)", h.name, found, err)
			}
			return nil
		})
	}
}

// awaitRefusalAlarm waits until the alarm of the destination contains want, or has ended if that is "".
func (c *team) awaitRefusalAlarm(want string) {
	c.await("the alarm says "+want, 15*time.Minute, func() error {
		alarms, err := c.hosts[0].node.Cluster().Ledger().Alarms()
		i := slices.IndexFunc(alarms, func(a fax.Alarm) bool { return a.Active() && a.Subject == "filing records" })
		if err != nil || i < 0 && want != "" || i >= 0 && (want == "" || !strings.Contains(alarms[i].Text, want)) {
			return fmt.Errorf("the alarms are %+v (%v)", alarms, err)
		}
		return nil
	})
}

// The receiver refuses everything for a while. Later it refuses only bad papers.
func TestModelFilingRefusals(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	records := newPaperArchive(t)
	playTeam(t, func(c *team) {
		c.putDestination(fax.KindWebhook, records.url)
		records.set(func() { records.room, records.refusing = 100, true })
		early, held := c.fileAll(0, "1", "2"), slices.Concat(c.fileAll(0, "3", "unknown"), c.fileAll(1, "4", "5", "6"))
		c.awaitRefusalAlarm("Database unavailable for … (422")
		c.awaitListed(0, wardHas, early...)
		c.awaitListed(0, wardWaits, held...)
		records.set(func() { records.refusing = false })
		c.awaitListed(0, wardHas, held[1])
		c.awaitListed(0, "", slices.Delete(held, 1, 2)...)
		for _, f := range early {
			c.must("repeat a returned paper", c.visit(0, admin.name).RepeatDelivery(c.within(), f.ID, fax.Target{}))
		}
		c.awaitListed(0, "", early...)
		c.awaitRefusalAlarm("")

		mixed := c.fileAll(0, "unknown1", "7", "unknown2", "8", "unknown3", "9")
		if listed := c.listed(0); strings.Join(listed[mixed[4].Fax], " ") != wardHas {
			c.fault(filedOnce, "a bad paper among good ones is listed for %v", listed[mixed[4].Fax])
		}
		bad := c.fileAll(0, "unknown4", "unknown5", "unknown6", "unknown7")
		time.Sleep(54 * time.Minute) // awaitListed allows five more
		clear(c.visits[0])
		c.awaitListed(0, wardHas, bad...)
		c.checkCopies(records)
	})
}

// The receiver stores papers, loses their acknowledgements, and refuses the repeats. The clerk then corrects the patients.
func TestModelFilingLostAcknowledgements(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	records := newPaperArchive(t)
	playTeam(t, func(c *team) {
		c.putDestination(fax.KindWebhook, records.url)
		for side := range 2 {
			records.set(func() { records.room, records.lossy = 100, 1 })
			first := c.fileAll(side, fmt.Sprint("wrong", side))[0]
			if side == 1 { // another server gets the refusal
				c.crash(c.hosts[1])
			}
			c.awaitListed(0, wardHas, first)
			c.checkCopies(records)
			if _, err := c.tryFiling(0, first.Fax, "right"); fax.KindOf(err) != fax.Duplicate {
				c.fault(filedOnce, "a correction after a lost acknowledgement returns %v, want a question", err)
			}
			paper := fax.Paper{Destination: "records", Fields: map[string]string{"Patient": fmt.Sprint("right", side)}}
			corrected, err := c.visit(0, "ann").File(c.within(), fax.FilingRequest{Fax: first.Fax, Papers: []fax.Paper{paper}, Confirm: true})
			c.must("correct the patient", err)
			c.await("deliver the correction", 5*time.Minute, func() error {
				if !records.has(corrected[0]) {
					return fmt.Errorf("%v is missing", paper.Fields)
				}
				return nil
			})
			c.awaitListed(0, wardHas, first)
			c.checkCopies(records)
		}
	})
}
