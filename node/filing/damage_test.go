package filing

import (
	"context"
	"io"
	"log/slog"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger/ledgertest"
	"github.com/faxmesh/faxmesh/modem/t4"
)

// Both the reason and the structured fields describe the damage.
func TestDamageIsFiled(t *testing.T) {
	l, agree := ledgertest.Open(t)
	files := Config{Scratch: t.TempDir(), Ledger: l, Propose: agree, Logger: slog.New(slog.DiscardHandler),
		Put: func(context.Context, io.Reader) (fax.Document, int, error) {
			return fax.Document{Hash: strings.Repeat("a", 64), Size: 1}, 2, nil
		}}
	pages := faxed{{Image: t4.NewBitmap(1728, 9), Resolution: t4.Fine}, {Image: t4.NewBitmap(1728, 9), Resolution: t4.Fine}}
	f := fax.ReceivedFax{ID: "a", Node: "north", At: 1, Status: 71, Reason: "Not intact.", BadRows: 5,
		Damaged: []fax.Damage{{Page: 1}}, Flaws: []fax.Flaw{{Page: 1, Kind: fax.FlawRejected}}}
	if err := files.File(t.Context(), f, pages); err != nil {
		t.Fatal(err)
	}
	const want = "Not intact. Page 1 arrived damaged and was rejected; page 2 may be a repeat of it. 5 scan lines are damaged, on page 1."
	got, err := l.Received("a")
	if err != nil || got.Status != 71 || got.Reason != want || len(got.Flaws) != 1 || len(got.Damaged) != 1 {
		t.Errorf("filed %+v, %v; want one flaw, one damaged place and the reason %q", got, err, want)
	}
}
