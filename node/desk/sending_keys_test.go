package desk

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
)

// keyed submits a document to one or several numbers under a key.
func keyed(t *testing.T, d *Desk, s fax.Session, key, document string, numbers ...string) (fax.Job, error) {
	t.Helper()
	o := fax.Order{Key: key, Upload: upload(t, d, s, document), Number: numbers[0], Defaults: &fax.Defaults{}}
	if len(numbers) > 1 {
		return d.VisitOf(s).SubmitOrder(t.Context(), o, recipients(numbers...), nil)
	}
	return d.VisitOf(s).Submit(t.Context(), o)
}

func TestKeysAreScoped(t *testing.T) {
	d, _ := setUp(t)
	clerk, other := login(t, d, "clerk"), login(t, d, "other")
	seen := map[string]bool{}
	for _, c := range []struct {
		s       fax.Session
		key, id string // id: empty if the server derives it
	}{
		{clerk, "Case-7b", "case-7b"}, {clerk, "case-7B", ""}, {other, "Case-7b", ""},
		{clerk, "box/9 ünï", ""}, {other, "box/9 ünï", ""}, {clerk, "7", ""}, {clerk, strings.Repeat("é", fax.MaxKey), ""},
	} {
		j, err := keyed(t, d, c.s, c.key, "PAGE", "0301")
		if err != nil || seen[j.ID] || c.id != "" && j.ID != c.id {
			t.Fatalf("%s with key %q: id %q, %v", c.s.Account, c.key, j.ID, err)
		}
		seen[j.ID] = true
		if again, err := keyed(t, d, c.s, c.key, "PAGE", "0301"); err != nil || again.ID != j.ID {
			t.Errorf("retry with key %q: id %q, %v; want %q", c.key, again.ID, err, j.ID)
		}
		if found, err := d.VisitOf(c.s).Job(t.Context(), c.key); err != nil || found.ID != j.ID {
			t.Errorf("lookup by key %q: id %q, %v; want %q", c.key, found.ID, err, j.ID)
		}
	}
	_, err := keyed(t, d, clerk, strings.Repeat("é", fax.MaxKey+1), "PAGE", "0301")
	wantKind(t, "a long key", err, fax.Invalid)
}

// withoutRequests stores faxes without their requests, as releases before 0.3 did.
type withoutRequests struct{ access.Cluster }

func (w withoutRequests) Propose(ctx context.Context, c ledger.Command) (ledger.Result, error) {
	switch s := c.(type) {
	case ledger.Submit:
		s.Request = nil
		c = s
	case ledger.SubmitOrder:
		s.Submit.Request = nil
		c = s
	}
	return w.Cluster.Propose(ctx, c)
}

// A different request is refused whether it comes later or races at another node, and also
// if the first fax was stored without its request.
func TestKeyWithDifferentRequest(t *testing.T) {
	type request struct {
		document string
		to       []string
	}
	one, two := request{"PAGE a", []string{"0301"}}, request{"PAGE a", []string{"0301", "0302"}}
	for name, c := range map[string]struct{ first, second request }{
		"document":         {one, request{"PAGE b", one.to}},
		"number":           {one, request{one.document, []string{"0309"}}},
		"more numbers":     {one, two},
		"fewer numbers":    {two, one},
		"a longer order":   {two, request{two.document, []string{"0301", "0302", "0303"}}},
		"order's document": {two, request{"PAGE b", two.to}},
	} {
		for _, mode := range []string{"later", "racing", "unrecorded"} {
			t.Run(name+"/"+mode, func(t *testing.T) {
				north, w := setUp(t)
				if mode == "unrecorded" {
					north.office.Cluster = withoutRequests{north.office.Cluster}
				}
				south := w.desk("south")
				first := func() {
					if _, err := keyed(t, north, login(t, north, "clerk"), "lab-1", c.first.document, c.first.to...); err != nil {
						t.Error(err)
					}
				}
				s := login(t, south, "clerk")
				if mode == "racing" {
					w.before = func(ledger.Command) { w.before = nil; first() }
				} else {
					first()
				}
				_, err := keyed(t, south, s, "lab-1", c.second.document, c.second.to...)
				wantKind(t, "the second request", err, fax.Conflict)
				if j, err := keyed(t, south, s, "lab-1", c.first.document, c.first.to...); err != nil || j.ID != "lab-1" {
					t.Errorf("retry of the first request: id %q, %v", j.ID, err)
				}
				if jobs, err := south.VisitOf(s).Jobs(t.Context(), fax.JobFilter{}); err != nil || len(jobs) != len(c.first.to) {
					t.Errorf("%d jobs, %v", len(jobs), err)
				}
			})
		}
	}
}

func TestAccountsRaceForAKey(t *testing.T) {
	d, w := setUp(t)
	clerk, other := login(t, d, "clerk"), login(t, d, "other")
	w.before = func(ledger.Command) {
		w.before = nil
		if _, err := keyed(t, d, other, "lab-1", "PAGE theirs", "0302"); err != nil {
			t.Error(err)
		}
	}
	if j, err := keyed(t, d, clerk, "lab-1", "PAGE mine", "0301"); err != nil || j.Number != "0301" || j.ID == "lab-1" {
		t.Errorf("%+v, %v", j, err)
	}
}

func TestRetryWithUsedUploads(t *testing.T) {
	d, _, _ := withBooks(t)
	s := login(t, d, "clerk")
	v := d.VisitOf(s)
	o := fax.Order{Key: "lab-1", Upload: upload(t, d, s, "PAGE"), Number: "0301", Defaults: &fax.Defaults{}}
	for _, resolution := range []string{"standard", "superfine"} { // a changed profile does not change the request
		if err := v.SetProfile(t.Context(), []fax.Setting{{Key: "send.resolution", Value: resolution}}); err != nil {
			t.Fatal(err)
		}
		if j, err := v.Submit(t.Context(), o); err != nil || j.Layout.Or0().Resolution != "standard" {
			t.Fatalf("%+v, %v", j, err)
		}
	}
	unknown, covered := o, o
	unknown.Upload, covered.Cover = "expired", &fax.Cover{Subject: "new"}
	_, err := v.Submit(t.Context(), unknown)
	wantKind(t, "an upload of unknown content", err, fax.NotFound)
	_, err = v.Submit(t.Context(), covered)
	wantKind(t, "other options", err, fax.Conflict)
}

func TestResendWithKey(t *testing.T) {
	d, w := setUp(t)
	s := login(t, d, "clerk")
	for _, id := range []string{"first-1", "second-1"} {
		w.fail(submit(t, d, s, id).ID)
	}
	resend := func(id, number string) (fax.Job, error) {
		return d.VisitOf(s).Resend(t.Context(), id, fax.Order{Key: "again-1", Number: number})
	}
	for range 2 {
		if j, err := resend("first-1", ""); err != nil || j.ID != "again-1" {
			t.Fatalf("%+v, %v", j, err)
		}
	}
	_, err := resend("second-1", "")
	wantKind(t, "another fax", err, fax.Conflict)
	_, err = resend("first-1", "0309")
	wantKind(t, "another number", err, fax.Conflict)
	_, err = keyed(t, d, s, "again-1", "PAGE", "123")
	wantKind(t, "a submission", err, fax.Conflict)
}

func TestTimesOfResendAndChange(t *testing.T) {
	d, w := setUp(t)
	s := login(t, d, "clerk")
	v, ctx := d.VisitOf(s), t.Context()
	in := func(d time.Duration) *fax.Millis { return new(fax.At(time.Now().Add(d))) }
	w.fail(submit(t, d, s, "failed-1").ID)
	_, err := v.Resend(ctx, "failed-1", fax.Order{ID: "again-1", NotBefore: *in(-time.Hour)})
	wantKind(t, "a resend in the past", err, fax.Invalid)
	submit(t, d, s, "waiting-1")
	if _, err := v.ChangeJob(ctx, "waiting-1", fax.JobChange{NotBefore: in(2 * time.Hour), Effort: &fax.Effort{Before: *in(3 * time.Hour)}}); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]fax.JobChange{
		"in the past":               {NotBefore: in(-time.Hour)},
		"in seconds":                {NotBefore: new(*in(time.Hour) / 1000)},
		"after the deadline":        {NotBefore: in(4 * time.Hour)},
		"deadline before the start": {Effort: &fax.Effort{Before: *in(time.Hour)}},
	} {
		_, err := v.ChangeJob(ctx, "waiting-1", c)
		wantKind(t, name, err, fax.Invalid)
	}
	if _, err := v.ChangeJob(ctx, "waiting-1", fax.JobChange{NotBefore: in(4 * time.Hour), Effort: &fax.Effort{}}); err != nil {
		t.Errorf("later, without the deadline: %v", err)
	}
}

// A retry returns the first fax even if a group's members have changed, and does not complete an
// interrupted order with the new members.
func TestRetryAfterGroupChange(t *testing.T) {
	d, w := setUp(t)
	send := func(key string, members ...string) fax.Job {
		t.Helper()
		s := login(t, d, "clerk")
		o := fax.Order{Key: key, Upload: upload(t, d, s, "PAGE"), Defaults: &fax.Defaults{}, Lookup: &fax.Lookup{Names: []string{"Labs"}}}
		j, err := d.VisitOf(s).SubmitOrder(t.Context(), o, recipients(members...), nil)
		if err != nil || j.ID != key {
			t.Fatalf("to %q: id %q, %v", members, j.ID, err)
		}
		return j
	}
	var order ledger.SubmitOrder
	w.before = func(c ledger.Command) {
		if c, ok := c.(ledger.SubmitOrder); ok {
			order = c
		}
	}
	send("lab-1", "0301", "0302")
	if j := send("lab-1", "0301", "0302", "0303"); j.Order.Of != 2 {
		t.Errorf("after the group has grown: %+v", j.Order)
	}

	first, err := order.Alone(0)
	if err != nil {
		t.Fatal(err)
	}
	// An island was interrupted after the first job of the same request under another key.
	first.Job.ID, first.Job.Order.Order, first.Request.Key = fax.JobID("lab-2", 0), "lab-2", "lab-2"
	w.must(first)
	if j := send("lab-2", "0302", "0301"); !strings.Contains(strings.Join(j.Notes, "\n"), "only 1 of the 2") {
		t.Errorf("notes of the interrupted order: %q", j.Notes)
	}
}
