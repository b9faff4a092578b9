package segments_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/ledger/ledgertest"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
	"github.com/faxmesh/faxmesh/node/internal/segments"
	"github.com/faxmesh/faxmesh/node/internal/segments/segmentstest"
)

func report(t testing.TB, r *segments.Reader, faxes ...string) []disclosure.Row {
	t.Helper()
	trace := disclosure.NewTrace(disclosure.Query{Faxes: faxes}, "")
	if err := r.Scan(t.Context(), trace); err != nil {
		t.Fatal(err)
	}
	report, err := trace.Report()
	if err != nil {
		t.Fatal(err)
	}
	return report.Rows
}

func TestScanReadsOnlyTheSegmentsOfAFax(t *testing.T) {
	r := newRecord(t)
	forward := activity.ForwardID("f", "0302")
	r.do(ledger.Receive{Fax: fax.ReceivedFax{ID: "f", Node: "north", At: r.start}})
	for d, a := range []fax.Activity{ // a segment each
		{Who: "north", What: "submit", Object: forward, Detail: "to 0302, 1 pages"},
		{Who: "ann", What: "view", Object: "unrelated"},
		{Who: `DOMAIN\bob`, What: activity.Search, Detail: "g f"},
		{Who: "cy", What: "view", Object: forward},
		{Who: "di", What: "view", Object: "f"},
	} {
		a.Node, a.At = "north", r.start+fax.Millis(d+1)*day
		r.do(ledger.Note{Activity: a})
		r.archive(d + 2)
	}
	unrelated, err := r.ledger.SegmentAt(3)
	if err != nil || len(r.store.Documents) != 5 {
		t.Fatalf("%d segments: %v", len(r.store.Documents), err)
	}
	delete(r.store.Documents, unrelated.Document.Hash)
	if got, err := r.history(); got != "view search receive" || err != nil {
		t.Errorf("the history is %q, %v", got, err)
	}
	r.do(ledger.DeleteFax{ID: "f", Received: true, Node: "north"})
	var got []string
	for _, row := range report(t, r.reader(), "f") {
		got = append(got, row.Who)
	}
	if want := []string{"north", `DOMAIN\bob`, "cy", "di"}; !slices.Equal(got, want) {
		t.Errorf("the deleted fax was disclosed to %q, want %q", got, want)
	}
	if r.expire(4); len(report(t, r.reader(), "f")) != 1 {
		t.Error("after an expiry, the report does not have just the last view")
	}
}

func TestSegmentKeepsValues(t *testing.T) {
	r := newRecord(t)
	actor := fax.Participant{Account: "ann", ID: 7, FullName: "Ward\tClerk"}
	for _, values := range []*fax.ActivityValues{nil, {Actor: actor}, nil} { // the first as from release 0.6
		r.do(ledger.Note{Activity: fax.Activity{At: r.start, Who: "ann", Node: "north", What: "view", Object: "f", Values: values}})
	}
	r.archive(9)
	found, _, err := r.reader().Find(t.Context(), fax.ActivityFilter{})
	if err != nil || len(r.store.Documents) != 1 || found[0].Values != nil || found[1].Actor() != actor {
		t.Fatalf("found %+v in %d segments, %v", found, len(r.store.Documents), err)
	}
	if rows := report(t, r.reader(), "f"); len(rows) != 3 || rows[1].Actor() != actor {
		t.Errorf("the report has %+v", rows)
	}
}

// BenchmarkDisclosureReport reports on 20 faxes that are spread over 1,000,000 entries. The target is 2 s.
func BenchmarkDisclosureReport(b *testing.B) {
	const faxes, perFax = 100_000, 10
	l, _ := ledgertest.Open(b)
	index, random, now := uint64(0), rand.New(rand.NewPCG(1, 2)), fax.At(time.Now())
	apply := func(commands ...ledger.Command) {
		var batch []ledger.Entry
		for _, c := range commands {
			data, err := ledger.Encode(c)
			if index++; err != nil {
				b.Fatal(err)
			}
			batch = append(batch, ledger.Entry{Index: index, Data: data})
		}
		if results, err := l.ApplyBatch(batch); err != nil || results[0].Err != nil {
			b.Fatal(results, err)
		}
	}
	var all, chosen []string
	var notes []ledger.Command
	disclosures := map[string]int{}
	recent := func() string { // one of the last two days, at 500 faxes a day
		id := all[max(0, len(all)-1-random.IntN(1000))]
		disclosures[id]++
		return id
	}
	for i := range faxes {
		if all = append(all, fmt.Sprintf("%016x", random.Uint64())); i%(faxes/20) == 1234 {
			chosen = append(chosen, all[i])
		}
		entries := []fax.Activity{{What: "receive", Object: all[i], Detail: "from +49305550100 on line line1 for nobody; department ward"},
			{What: "login", Detail: `from 192.0.2.1 with "web" by password`}, {What: activity.List}}
		for range 10 {
			entries[2].Detail = strings.TrimSpace(entries[2].Detail + " " + recent())
		}
		for len(entries) < perFax {
			entries = append(entries, fax.Activity{What: "view", Object: recent()})
		}
		for _, a := range entries {
			a.At, a.Who, a.Node = now-400*day+fax.Millis(i)*day/500, fmt.Sprint("clerk", random.IntN(500)), "north"
			notes = append(notes, ledger.Note{Activity: a})
		}
		if len(notes) == ledger.MaxSegment {
			apply(notes...)
			notes = nil
		}
	}
	var store segmentstest.Store
	measure := func(b *testing.B) {
		want := 0
		for _, id := range chosen {
			want += disclosures[id]
		}
		for b.Loop() {
			if got := len(report(b, &segments.Reader{Ledger: l, Documents: &store}, chosen...)); got != want {
				b.Fatalf("%d rows, want %d", got, want)
			}
		}
		if each := b.Elapsed() / time.Duration(b.N); each > 2*time.Second {
			b.Errorf("a report takes %v", each)
		}
	}
	b.Run("ledger", measure)
	for archiver := store.Archiver(b, l); ; {
		c, err := archiver.Next(b.Context(), fax.At(time.Now()), time.Hour)
		if err != nil {
			b.Fatal(err)
		} else if c == nil {
			break
		}
		apply(c)
	}
	b.Run("archived", measure)
}
