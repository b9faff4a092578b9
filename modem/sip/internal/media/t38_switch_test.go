package media

import (
	"testing"
	"time"
)

func TestYieldedSwitch(t *testing.T) {
	simulate(t, func(c call) {
		c.caller.YieldSwitch()
		moment, _ := c.caller.PlanSwitch()
		c.agree(g711To)
		c.fax(func() {
			if <-moment; c.caller.Now() < 3*time.Second || c.caller.Status().Committed() {
				c.t.Errorf("the moment came at %v, not between DIS and DCS", c.caller.Now())
			}
			c.agree(t38To)
		})
	})
}
