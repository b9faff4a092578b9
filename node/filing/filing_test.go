package filing

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/ledger/ledgertest"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/numbering"
	"github.com/faxmesh/faxmesh/node/routing"
)

// faxed is a list of received pages.
type faxed []modem.Page

func (p faxed) Len() int                       { return len(p) }
func (p faxed) Page(i int) (modem.Page, error) { return p[i], nil }

// A received fax is stored before it is recorded, is assigned by the current routes, and
// stays unassigned if no route matches.
func TestFile(t *testing.T) {
	l, agree := ledgertest.Open(t)
	for _, c := range []ledger.Command{
		ledger.AddAccount{Account: fax.Account{Name: "anna", Rights: fax.Individual}, Hash: "$argon2id$x"},
		ledger.PutRoute{Route: fax.Route{Number: "555100", Accounts: []string{"anna"}}},
	} {
		if _, err := agree(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	full := errors.New("the disk is full")
	var stored []byte
	files := Config{Numbers: map[string]string{"1": "555100", "2": "555200"}, Scratch: t.TempDir(), Ledger: l, Propose: agree, Logger: slog.New(slog.DiscardHandler),
		Put: func(_ context.Context, content io.Reader) (doc fax.Document, copies int, err error) {
			if stored, err = io.ReadAll(content); err != nil || len(stored) == 0 {
				return doc, 0, errors.Join(full, err)
			}
			sum := sha256.Sum256(stored)
			return fax.Document{Hash: hex.EncodeToString(sum[:]), Size: int64(len(stored))}, 2, nil
		}}
	pages := faxed{{Image: t4.NewBitmap(1728, 100), Resolution: t4.Fine}, {Image: t4.NewBitmap(1728, 0), Resolution: t4.Fine}}
	for id, c := range map[string]struct {
		line string
		want []string
	}{"a": {"1", []string{"anna"}}, "b": {"2", nil}} {
		if err := files.File(t.Context(), fax.ReceivedFax{ID: id, Node: "north", Line: c.line, At: 1}, pages); err != nil {
			t.Fatal(err)
		}
		got, err := l.Received(id)
		if err != nil || !slices.Equal(got.Assigned, c.want) || got.Fax.Pages != 2 {
			t.Errorf("%s is %+v, %v; want it with %v", id, got, err, c.want)
		}
		if file, err := tiff.Open(bytes.NewReader(stored), int64(len(stored))); err != nil || file.Len() != 2 {
			t.Errorf("the document of %s: %v", id, err)
		}
	}
	put := files.Put
	files.Put = func(context.Context, io.Reader) (fax.Document, int, error) { return fax.Document{}, 0, full }
	if err := files.File(t.Context(), fax.ReceivedFax{ID: "c", Node: "north", Line: "1", At: 1}, pages); !errors.Is(err, full) {
		t.Errorf("pages that cannot be stored: %v", err)
	}
	if _, err := l.Received("c"); fax.KindOf(err) != fax.NotFound {
		t.Errorf("a fax without pages is on record: %v", err)
	}
	files.Put = put
	if err := files.File(t.Context(), fax.ReceivedFax{ID: "c", Node: "north", Line: "1", At: 1}, pages); err != nil {
		t.Errorf("the next try: %v", err)
	}
}

// The first fax to an imported number reaches its owner, and confirms that number only.
func TestCallConfirmsNumber(t *testing.T) {
	l, agree := ledgertest.Open(t)
	commit := func(c ledger.Command) {
		t.Helper()
		if r, err := agree(t.Context(), c); err != nil || r.Err != nil {
			t.Fatal(err, r.Err)
		}
	}
	importNumbers := func() {
		for _, number := range []string{"+49305550100", "+49305550101", "+493315550101"} {
			commit(ledger.PutRoute{Route: fax.Route{Number: number, Accounts: []string{"anna"}, Owned: true, Unconfirmed: true}})
		}
	}
	for _, name := range []string{"anna", "desk"} {
		commit(ledger.AddAccount{Account: fax.Account{Name: name, Rights: fax.Individual}, Hash: "$argon2id$x"})
	}
	commit(ledger.PutRoutingRule{Rule: fax.RoutingRule{Name: "block", Called: []string{"+4930555*"}, Accounts: []string{"desk"}}})
	importNumbers()
	files := Config{
		Numbers: map[string]string{"1": "0305550100"},
		Place:   numbering.Place{Country: "DE", Area: "30"},
		Scratch: t.TempDir(),
		Ledger:  l,
		Propose: agree,
		Logger:  slog.New(slog.DiscardHandler),
		Put: func(context.Context, io.Reader) (fax.Document, int, error) {
			return fax.Document{Hash: strings.Repeat("a", 64), Size: 1}, 2, nil
		},
	}
	call := fax.ReceivedFax{ID: "a", Node: "north", Line: "1", Called: "0305550101", Caller: "+493315550101", At: 1}
	if err := files.File(t.Context(), call, faxed{{Image: t4.NewBitmap(1728, 1), Resolution: t4.Fine}}); err != nil {
		t.Fatal(err)
	}
	if got, err := l.Received("a"); err != nil || !slices.Equal(got.Assigned, []string{"anna"}) {
		t.Errorf("the fax is for %v (%v)", got.Assigned, err)
	}
	importNumbers()
	owners, err := l.NumberOwners()
	if err != nil || len(owners) != 3 || owners[0].Confirmed() || !owners[1].Confirmed() ||
		owners[1].FirstCall != 1 || owners[2].Confirmed() {
		t.Errorf("the numbers are %+v (%v)", owners, err)
	}
}

// A rule without an area code must not depend on the site that holds a shared trunk.
func TestSharedTrunkIsReadInItsOwnArea(t *testing.T) {
	l, agree := ledgertest.Open(t)
	commit := func(c ledger.Command) {
		t.Helper()
		if r, err := agree(t.Context(), c); err != nil || r.Err != nil {
			t.Fatal(err, r.Err)
		}
	}
	commit(ledger.PutNode{Node: fax.Node{Name: "north", Fingerprint: strings.Repeat("a", 64), Knows: ledger.Newest}})
	commit(ledger.AddAccount{Account: fax.Account{Name: "anna", Rights: fax.Individual}, Hash: "$argon2id$x"})
	commit(ledger.PutRoutingRule{Rule: fax.RoutingRule{Name: "anna", Called: []string{"4960000"}, Accounts: []string{"anna"}}})
	var cache RuleCache
	expect := func(area, line string, want bool) {
		t.Helper()
		rules, err := cache.Get(l)
		d := rules.Decide(routing.Call{Line: line, Called: line, Site: numbering.Place{Country: "GB", Area: area}})
		if err != nil || slices.Contains(d.Accounts, "anna") != want {
			t.Errorf("a call to %s in area %q goes to %q (%v)", line, area, d.Accounts, err)
		}
	}
	expect("1904", "01134960000", false) // a machine's own line is read at its site
	commit(ledger.ChangeSettings{Values: []ledger.SettingValue{{StoredSetting: fax.StoredSetting{Name: "LINE1.NUMBER", Value: "(0113) 496 0000"}}}})
	for _, area := range []string{"113", "1904", ""} {
		expect(area, "01134960000", true)
		expect(area, "+441134960000", true)
	}
	expect("114", "01144960000", true)
	expect("113", "01144960000", false)
}
