package outgoing

import (
	"reflect"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/queue"
)

// Unset values equal the queue's defaults, and a setting affects only its own outcome.
func TestRedials(t *testing.T) {
	if got := redialsIn(nil); !reflect.DeepEqual(got, queue.Standard()) {
		t.Errorf("by default %+v, want %+v", got, queue.Standard())
	}
	if agreed.LongestRedial != queue.LongestWait {
		t.Error("a wait can be set that the queue takes for a wrong clock")
	}
	want := queue.Standard()
	want[queue.Busy] = queue.Redial{Waits: []time.Duration{2 * time.Minute, time.Hour}, Most: 3}
	if got := redialsIn(agreed.Stored{{Name: "redial-busy", Value: "2m 1h"}, {Name: "redial-busy-most", Value: "3"}}); !reflect.DeepEqual(got, want) {
		t.Errorf("as set %+v, want %+v", got, want)
	}
}
