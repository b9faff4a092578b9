package sim

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

const filedOnEvidence rule = "a page that confirms somebody else is filed only after an override, which is on record once"

// withCaseRegister gives the destination a simulated lookup, in which the number on each page is that of a case
// named "Page".
func (c *team) withCaseRegister(url string) {
	v := c.visit(0, admin.name)
	destinations, err := v.FilingDestinations(c.within())
	c.must("list the destinations", err)
	destinations[0].Fields[0].Pattern = "[0-9]+"
	_, err = v.PutFilingDestination(c.within(), fax.FilingDestinationChange{FilingDestination: destinations[0], Replace: true})
	c.must("give the field a pattern", err)
	l := fax.FilingLookup{Destination: "records", URL: url + "?number={number}", Fill: []string{"Patient=number"}}
	c.must("define the lookup", v.PutFilingLookup(c.within(), fax.FilingLookupChange{FilingLookup: l}))
}

// Both pages of a fax are filed for the case of the first. The server dies, and the request is repeated at the other.
func TestModelFilingOnEvidence(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	records := newPaperArchive(t)
	register := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_ = json.NewEncoder(w).Encode([]fax.FoundPerson{{Number: r.FormValue("number"), Name: "Page"}})
	}))
	t.Cleanup(register.Close)
	playTeam(t, func(c *team) {
		c.putDestination(fax.KindWebhook, records.url)
		c.withCaseRegister(register.URL)
		records.accept(1)
		id := c.receiveFor(0, "@ward")
		c.must("read the existing faxes", c.visit(0, admin.name).ReadExisting(c.within()))
		var found fax.FoundPeople
		c.await("read the fax", 10*time.Minute, func() (err error) {
			found, err = c.visit(1, "ann").Candidates(c.within(), id, "records")
			if !slices.Equal(found.Cuts, []int{2}) || found.Pending {
				return fmt.Errorf("the candidates are %+v (%v)", found, err)
			}
			return nil
		})
		r := fax.FilingRequest{
			Fax:    id,
			Key:    "once",
			Papers: []fax.Paper{{Destination: "records", Fields: map[string]string{"Patient": found.People[0].Number}}},
		}
		for side := range 2 {
			if _, err := c.visit(side, "ann").File(c.within(), r); fax.KindOf(err) != fax.Unconfirmed {
				c.fault(filedOnEvidence, "filing at side %d returns %v", side, err)
			}
		}
		r.AllowUnconfirmed = true
		_, err := c.visit(1, "ann").File(c.within(), r)
		c.must("override the doubt", err)
		c.crash(c.hosts[1])
		filings, err := c.visit(0, "ann").File(c.within(), r)
		c.must("repeat the request", err)
		history, err := c.visit(0, "bea").History(c.within(), id)
		c.must("read the history", err)
		overrides := slices.DeleteFunc(history, func(a fax.Activity) bool { return a.What != string(fax.ActionOverrideDoubt) })
		if len(overrides) != 1 || !strings.EqualFold(overrides[0].Who, "ann") || filings[0].Evidence != fax.EvidenceUnconfirmed {
			c.fault(filedOnEvidence, "the filing %+v has the overrides %+v", filings[0], overrides)
		}
		c.awaitListed(0, "", filings...)
	})
}
