package send

import (
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/clienttest"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// All invalid numbers are reported together.
func TestInvalidNumbersReportedTogether(t *testing.T) {
	given := []string{"030 5550102", "030 5550102 / 5550103", "0301", "030 555 $"}
	_, err := new(app).recipients(t.Context(), nil, given, "", false)
	if err == nil || !strings.Contains(err.Error(), given[1]) || !strings.Contains(err.Error(), given[3]) || strings.Contains(err.Error(), "0301") {
		t.Errorf("of %q: %v", given, err)
	}
}

func TestGroupWithOutdatedNumber(t *testing.T) {
	cluster, ctx, name := clienttest.Start(t, "north"), t.Context(), "Labs"
	cluster.Desk.AddPerson("reception", "correct horse", fax.Individual)
	c, err := clientlib.Dial(ctx, cluster.Addrs(), clientlib.Options{Fingerprint: cluster.Authority.Fingerprint()})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	entry := func(number string) *fax.Entry {
		return &fax.Entry{ID: "e1", Name: "Lab", Numbers: []fax.Reachable{{Number: number, Kind: fax.FaxNumber}}}
	}
	_, err = c.Login(ctx, "reception", "correct horse")
	_, editErr := c.EditBook(ctx, "", fax.EntryChange{Now: entry("0301")})
	if err := errors.Join(err, editErr,
		c.EditBookGroup(ctx, "", fax.BookGroupChange{ID: "g1", Name: &name, Add: []fax.Member{{Entry: "e1", Number: "0301"}}})); err != nil {
		t.Fatal(err)
	}
	a := quietApp()
	group := fax.Found{Group: &fax.BookGroup{ID: "g1"}}
	if to, err := a.expandRecipient(ctx, c, group); err != nil || len(to) != 1 {
		t.Fatalf("expandRecipient = %v, %v; want one recipient", to, err)
	}
	if _, err := c.EditBook(ctx, "", fax.EntryChange{Was: entry("0301"), Now: entry("0302")}); err != nil {
		t.Fatal(err)
	}
	if to, err := a.expandRecipient(ctx, c, group); err == nil || !strings.Contains(err.Error(), "no longer has") {
		t.Errorf("after the correction, expandRecipient = %v, %v", to, err)
	}
}

func quietApp() *app {
	return &app{&cli.App{Terminal: terminal.Terminal{In: strings.NewReader(""), Out: io.Discard, Err: io.Discard}}}
}
