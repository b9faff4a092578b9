package station

import (
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem/dis"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/modem/t30"
)

// However often calls fail on a lossy path, the only restriction is V.29 9600.
func TestLossIsNotHeldAgainstStation(t *testing.T) {
	now := time.Date(2025, 3, 1, 0, 0, 0, 0, time.UTC)
	for _, session := range []dis.Session{{dis.ECM: 1, dis.JBIG: 1}, {dis.ECM: 1, dis.MMR: 1}, {dis.MR: 1}} {
		for _, end := range []status.Code{status.NoResponse, status.Disconnected, status.LineDropped, status.ECMFailed, status.PageRejected} {
			var k Known
			for try, rate := 1, line.V17x14400; try <= 8; try++ {
				k = k.Learn(end, t30.Seen{Session: session, Began: rate, Trained: rate, Lossy: true}, now)
				advice := k.Advise(now)
				if rate = advice.MaxRate; advice != (Advice{MaxRate: line.V29x9600}) {
					t.Fatalf("%v, %v, try %d: %q", session.Coding(), end, try, advice)
				}
			}
		}
	}
}
