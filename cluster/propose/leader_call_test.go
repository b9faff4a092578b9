package propose

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

// A request to a silent leader continues during the election, and ends when there is a successor.
func TestCallEndsWithLeadership(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begun := time.Now()
		leaders := []string{"north", "", "south", "south"} // for one second each
		p := &Proposer{cfg: Config{
			Leader: func() string { return leaders[time.Since(begun)/time.Second] },
			Call: func(ctx context.Context, _, _ string, _ []byte) ([]byte, error) {
				<-ctx.Done()
				return nil, ctx.Err()
			},
		}}
		ctx, cancel := context.WithTimeout(t.Context(), attemptTimeout)
		defer cancel()
		_, err := p.callLeader(ctx, "north", Method, nil)
		if took := time.Since(begun); err == nil || took < 2*time.Second || took > 2*time.Second+maxBackoff {
			t.Errorf("the request ended after %v with %v, want an error after 2s", took, err)
		}
	})
}
