package desk

import (
	"fmt"
	"runtime"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

func pharmacies(n int) (to []fax.Recipient) {
	for i := range n {
		to = append(to, fax.Recipient{Number: fmt.Sprintf("+494070%05d", i), Name: fmt.Sprint("Pharmacy ", i)})
	}
	return to
}

// The work to accept an order, counted in allocations, grows no faster than its size.
func TestLargeOrderScales(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	work := func(n int) float64 {
		d, _ := setUp(t)
		clerk, to := login(t, d, "clerk"), pharmacies(n)
		order := fax.Order{ID: "news", Upload: upload(t, d, clerk, "PAGE news")}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		o, err := d.VisitOf(clerk).SubmitOrder(t.Context(), order, to, nil)
		runtime.ReadMemStats(&after)
		if err != nil || o.Tally.Waiting != n {
			t.Fatalf("an order of %d is %+v, %v", n, o.Tally, err)
		}
		return float64(after.Mallocs - before.Mallocs)
	}
	n := ground.Size(100, fax.MaxOrder/10)
	small, large := work(n), work(10*n)
	t.Logf("%.0f allocations for %d recipients, %.0f for %d", small, n, large, 10*n)
	if large > 10.5*small { // the margin is for the runtime's own allocations
		t.Errorf("ten times the recipients take %.1f times the work", large/small)
	}
}

func TestUploadedRecipients(t *testing.T) {
	d, _ := setUp(t)
	clerk := login(t, d, "clerk")
	to, err := d.VisitOf(clerk).UploadedRecipients(t.Context(), upload(t, d, clerk, `[{"Number":"0301","Name":"Anna"},{"Number":"0302"}]`))
	if err != nil || len(to) != 2 || to[0] != (fax.Recipient{Number: "0301", Name: "Anna"}) {
		t.Errorf("the list is %+v, %v", to, err)
	}
	for _, list := range []string{`{}`, `[{"Number":"0301"}`, `[1]`} {
		_, err := d.VisitOf(clerk).UploadedRecipients(t.Context(), upload(t, d, clerk, list))
		wantKind(t, list, err, fax.Invalid)
	}
}
