package nodesettings

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func TestSharedAreaCode(t *testing.T) {
	const (
		germany = "TELEPHONE.COUNTRY=DE "
		set     = "TELEPHONE.AREA=30 "
		both    = "Berlin=30 Munich=30"
		refused = "TELEPHONE.AREA is 89 at Munich;"
	)
	southFile := func(text string) func(*fixture) {
		return func(f *fixture) { f.machines["south"] = file(text) }
	}
	offline := func(node, site, published string) func(*fixture) {
		return func(f *fixture) {
			f.join(node, site, published)
			delete(f.machines, node)
		}
	}
	for _, c := range []struct {
		name, stored, change string
		prepare              func(*fixture)
		want, refusal        string // the changed values, or a part of the error
	}{
		{name: "no site has one", want: both},
		{name: "a site has the same", stored: germany + "Munich: TELEPHONE.AREA=030", want: "Berlin=30"},
		{name: "a site has another", stored: germany + "Munich: TELEPHONE.AREA=89", refusal: refused},
		{name: "a node has another", stored: germany + "south: TELEPHONE.AREA=89", refusal: refused},
		{name: "a site has an empty one", stored: germany + "Munich: TELEPHONE.AREA=", want: "Berlin=30"},
		{name: "the change names a site too", change: set + "Munich: TELEPHONE.AREA=89", want: "Berlin=30 Munich=89"},
		{name: "the change resets another", stored: germany + "Munich: TELEPHONE.AREA=89", change: set + "Munich: TELEPHONE", want: both},
		{name: "a file has the same", prepare: southFile(set), want: both},
		{name: "a file has another", prepare: southFile("TELEPHONE.AREA=89"), refusal: refused},
		{name: "an offline node has none", prepare: offline("south", "Munich", ""), want: both},
		{name: "an offline node has another", prepare: offline("south", "Munich", "89"), refusal: refused},
		{name: "a node has never started", prepare: offline("west", "", ""), want: both},
		{name: "a node has no site", prepare: func(f *fixture) { f.join("west", "", "") }, want: both + " west=30"},
		{name: "a site is abroad", stored: germany + "Munich: TELEPHONE.COUNTRY=AT", want: "Berlin=30"},
		{
			name:    "a repetition beside a site abroad",
			stored:  germany + "Berlin: " + set + "Munich: TELEPHONE.AREA=89 Vienna: TELEPHONE.COUNTRY=AT",
			prepare: func(f *fixture) { f.join("east", "Vienna", "") },
		},
		{name: "a file is abroad", prepare: southFile("TELEPHONE.COUNTRY=at"), want: "Berlin=30"},
		{name: "no common country", stored: "Berlin: " + germany + "Munich: TELEPHONE.COUNTRY=AT", refusal: "one place"},
		{name: "no country", stored: "HEADER.NAME=a", refusal: "needs a country"},
		{name: "another setting of a site", change: "NETWORK.SITERATELIMIT=600", refusal: "one place"},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := newFixture(t)
			f.must(f.change(cmp.Or(c.stored, germany)))
			if c.prepare != nil {
				c.prepare(f)
			}
			plan := func() (ledger.SettingsRevision, error) {
				return f.Plan(t.Context(), f.cfg.Ledger, edits(cmp.Or(c.change, set)))
			}
			r, err := plan()
			if c.refusal != "" {
				if fax.KindOf(err) != fax.Invalid || fax.FieldOf(err) == "" || !strings.Contains(err.Error(), c.refusal) {
					t.Errorf("got %v, want a refusal with %q", err, c.refusal)
				}
				return
			}
			f.must(f.apply(r, err))
			var changed []string
			for _, v := range r.Change.Values {
				changed = append(changed, fmt.Sprintf("%s%s=%s", v.Site, v.Node, v.Value))
			}
			if got := strings.Join(changed, " "); got != c.want {
				t.Errorf("changed %q, want %q", got, c.want)
			}
			f.areas("north@Berlin=30 later@Bonn=")
			if again, err := plan(); err != nil || len(again.Change.Values) > 0 {
				t.Errorf("a repetition gives %v, %v; want no change", again.Change.Values, err)
			}
		})
	}
}

func TestUndoSharedAreaCode(t *testing.T) {
	f := newFixture(t)
	f.must(f.change("TELEPHONE.AREA=30 TELEPHONE.COUNTRY=DE"))
	f.join("west", "Bonn", "")
	f.confine()
	f.areas("north@Berlin=30 south@Munich=30 west@Bonn=")
	f.must(f.undo(0))
	f.areas("north@Berlin= south@Munich= west@Bonn=")
}
