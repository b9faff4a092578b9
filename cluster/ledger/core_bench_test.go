package ledger

import (
	"fmt"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// filled returns a ledger with numbered jobs of one account.
func filled(b *testing.B, jobs int) *Ledger {
	b.Helper()
	l := fresh(b)
	must(b, l, account("ann", 0))
	for first := 0; first < jobs; first += 500 {
		submitBatch(b, l, first, 500)
	}
	return l
}

func submitBatch(b testing.TB, l *Ledger, first, n int) {
	b.Helper()
	index, _ := l.Applied()
	entries := make([]Entry, n)
	for i := range entries {
		data, err := Encode(job(fmt.Sprint(first+i), "ann", 1))
		if err != nil {
			b.Fatal(err)
		}
		entries[i] = Entry{index + 1 + uint64(i), data}
	}
	if _, err := l.ApplyBatch(entries); err != nil {
		b.Fatal(err)
	}
}

// BenchmarkApply submits 64 jobs in a transaction.
func BenchmarkApply(b *testing.B) {
	l := filled(b, 10_000)
	next := 10_000
	for b.Loop() {
		submitBatch(b, l, next, 64)
		next += 64
	}
}

// BenchmarkRead reads one job by its id.
func BenchmarkRead(b *testing.B) {
	l := filled(b, 10_000)
	i := 0
	for b.Loop() {
		if _, err := l.Job(fmt.Sprint(i % 10_000)); err != nil {
			b.Fatal(err)
		}
		i++
	}
}

// BenchmarkList reads an account's hundred newest jobs.
func BenchmarkList(b *testing.B) {
	l := filled(b, 10_000)
	for b.Loop() {
		if jobs, err := l.Jobs(JobFilter{Owner: "ann", Limit: 100}); err != nil || len(jobs) != 100 {
			b.Fatal(len(jobs), err)
		}
	}
}

// BenchmarkInbox counts an inbox of 10,000 among 50,000 faxes, and lists its first page.
func BenchmarkInbox(b *testing.B) {
	l := fresh(b)
	must(b, l, account("ann", 0))
	must(b, l, account("bert", 0))
	for first := 0; first < 50_000; first += 500 {
		index, _ := l.Applied()
		entries := make([]Entry, 500)
		for i := range entries {
			f := fax.ReceivedFax{ID: fmt.Sprint(first + i), Node: "north", At: fax.Millis(first + i), Assigned: []string{"bert"}}
			if i%5 == 0 {
				f.Assigned = []string{"ann"}
			}
			data, err := Encode(Receive{Fax: f})
			if err != nil {
				b.Fatal(err)
			}
			entries[i] = Entry{index + 1 + uint64(i), data}
		}
		if _, err := l.ApplyBatch(entries); err != nil {
			b.Fatal(err)
		}
	}
	in := Inbox{Account: "ann", Received: []Cabinet{{}, {All: true}}}
	for name, change := range map[string]func(){
		"uncached":   l.inboxes.changes.reset,
		"one change": func() { l.inboxes.changes.note([]string{refReceived + "500"}) },
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				change()
				n, countErr := l.CountInbox(b.Context(), in)
				page, err := l.ListInbox(b.Context(), in, fax.Query{Limit: 50})
				if n.Total != 10_000 || len(page) != 50 {
					b.Fatal(n, len(page), countErr, err)
				}
			}
		})
	}
}
