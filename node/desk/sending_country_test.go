package desk

import (
	"context"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/pages"
)

// A document is converted for the country of its sender's node, also after a failover, and the
// result is not reused for another country.
func TestConversionUsesCountryOfSender(t *testing.T) {
	d, w := setUp(t)
	for i, n := range [][2]string{{"north", "DE"}, {"south", "GB"}} {
		w.must(ledger.PutNode{Node: fax.Node{Name: n[0], Fingerprint: strings.Repeat("ab"[i:i+1], 64), Knows: ledger.Newest, Location: fax.Location{Country: n[1]}}})
	}
	var countries []string
	d.pages.Drawer.(*fakeRenderer).draw = func(ctx context.Context, all []pages.Original, l fax.Layout, out io.Writer, progress func(done, of int)) (pages.Drawn, error) {
		countries = append(countries, all[0].Country)
		return convert(ctx, all, l, out, progress)
	}
	for _, origin := range []string{"north", "south"} {
		s, err := d.login(t.Context(), fax.Login{Account: "clerk", Password: password, Remote: from, Client: "test", Origin: origin})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := d.VisitOf(s).Submit(t.Context(), fax.Order{ID: origin, Number: "123", Upload: upload(t, d, s, "PAGE the same")}); err != nil {
			t.Fatal(err)
		}
	}
	if want := []string{"DE", "GB"}; !slices.Equal(countries, want) {
		t.Errorf("converted for %q, want %q", countries, want)
	}
}
