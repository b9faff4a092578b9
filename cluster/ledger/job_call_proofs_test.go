package ledger

import (
	"bytes"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// proved returns n page proofs, starting at first.
func proved(first, n int) (pages []fax.ProvedPage) {
	for i := range n {
		pages = append(pages, fax.ProvedPage{At: fax.Millis(1000 + first + i), Sum: bytes.Repeat([]byte{byte(first + i)}, 32)})
	}
	return pages
}

func TestProofs(t *testing.T) {
	l := fresh(t)
	must(t, l, account("clerk", fax.Individual))
	must(t, l, job("j", "clerk", 10))
	must(t, l, assign("j", 1))
	part := func(attempt, first, n int, ended fax.Millis) PutProof {
		return PutProof{"j", fax.Proof{Attempt: attempt, Node: "south", Line: "l1", Begun: 5, Ended: ended, First: first, Pages: proved(first, n)}}
	}
	must(t, l, part(1, 0, 3, 0))
	must(t, l, part(1, 3, 2, 0))
	must(t, l, part(1, 3, 3, 0)) // retried after a lost response, with one more page
	must(t, l, part(1, 6, 0, 99))
	calls, err := l.Proofs("j")
	if err != nil || len(calls) != 1 || calls[0].Ended != 99 || calls[0].First != 0 || len(calls[0].Pages) != 6 {
		t.Fatalf("%+v, %v", calls, err)
	}
	for i, p := range calls[0].Pages {
		if p.At != fax.Millis(1000+i) || p.Sum[0] != byte(i) {
			t.Errorf("page %d is %+v", i+1, p)
		}
	}
	refused(t, l, fax.Conflict, part(2, 0, 0, 0))
	refused(t, l, fax.Invalid, part(1, 8, 3, 0))
	bad := part(1, 0, 1, 0)
	bad.Proof.Pages[0].Sum = []byte{1}
	refused(t, l, fax.Invalid, bad)
	must(t, l, PutProof{Job: "nosuch"})
	if calls, err := l.Proofs("nosuch"); len(calls) != 0 || err != nil {
		t.Errorf("%+v, %v", calls, err)
	}

	must(t, l, Direct{Job: "j", State: fax.Cancelled, Node: "north"})
	must(t, l, Finish{Job: "j", Attempt: 1, Node: "south", State: fax.Cancelled})
	must(t, l, DeleteFax{ID: "j", By: "clerk", Node: "north"})
	if calls, err := l.Proofs("j"); len(calls) != 0 || err != nil {
		t.Errorf("after the fax was deleted there are %+v, %v", calls, err)
	}
}

// MaxProved pages fit in one command.
func TestProofFits(t *testing.T) {
	p := fax.Proof{Attempt: 10, Node: "north", Line: "l1", Pages: proved(0, MaxProved), Begun: 1 << 41, Ended: 1 << 41}
	for i := range p.Pages {
		p.Pages[i].At += 1 << 41
	}
	data, err := Encode(PutProof{"j", p})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Decode(data); err != nil {
		t.Error(err)
	}
}

// The pages of a missing part are present but blank.
func TestLostPart(t *testing.T) {
	got := mergeProof(fax.Proof{First: 2, Pages: proved(2, 1)}, fax.Proof{First: 5, Pages: proved(5, 2), Ended: 7})
	again := mergeProof(fax.Proof{Pages: proved(0, 9), Ended: 7}, fax.Proof{First: 3, Pages: proved(3, 2)}) // reported before the node restarted
	if len(again.Pages) != 9 || again.Ended != 7 {
		t.Errorf("%+v", again)
	}
	if len(got.Pages) != 5 || got.First != 2 || got.Ended != 7 || got.Pages[1].At != 0 || got.Pages[3].At != 1005 {
		t.Errorf("%+v", got)
	}
}

// A resend inherits the proofs of confirmed pages, and keeps them when the original is
// deleted.
func TestProofsOfResent(t *testing.T) {
	l := fresh(t)
	must(t, l, account("clerk", fax.Individual))
	order := job("first", "clerk", 5)
	must(t, l, order)
	must(t, l, assign("first", 1))
	must(t, l, PutProof{"first", fax.Proof{Attempt: 1, Node: "south", Ended: 9, Pages: proved(0, 2)}})
	must(t, l, Finish{Job: "first", Attempt: 1, Node: "south", State: fax.Undone, Confirmed: 2})
	next := order.Job
	next.ID = "second"
	must(t, l, Resend{Of: "first", Submit: Submit{Job: next}})
	must(t, l, DeleteFax{ID: "first", By: "clerk", Node: "north"})
	must(t, l, assign("second", 1))
	must(t, l, PutProof{"second", fax.Proof{Attempt: 1, Node: "south", Ended: 19, First: 2, Pages: proved(2, 3)}})
	calls, err := l.Proofs("second")
	if err != nil || len(calls) != 2 || calls[0].Attempt != 0 || len(calls[0].Pages) != 2 || len(calls[1].Pages) != 3 {
		t.Errorf("%+v, %v", calls, err)
	}
}
