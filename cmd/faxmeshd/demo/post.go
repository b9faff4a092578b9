package demo

import (
	"context"
	"time"
)

// The faxes that come after the story.
const (
	postEvery = 30 * time.Second
	postFaxes = 120 // a demo that is forgotten does not fill the disk
)

// keepSending has a clerk send the letter again and again, so that a browser has
// something to show.
func (s *stage) keepSending(ctx context.Context, c *clerk) {
	tick := time.NewTicker(postEvery)
	defer tick.Stop()
	for range postFaxes {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		if _, err := s.submit(ctx, c); err != nil && ctx.Err() == nil { // whoever tries the demo may have changed the account
			s.opt.Log.Warn("the demo could not send its next fax", "err", err)
		}
	}
}
