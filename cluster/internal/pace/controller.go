package pace

import (
	"slices"
	"time"
)

// Parameters of the controller.
const (
	targetDelay = 18 * time.Millisecond // that transfers may add to a link
	maxJitter   = 20 * time.Millisecond // added to it on a path whose delay varies

	// Rates in bytes per second.
	minRate   = 4 << 10  // however long the delay
	firstRate = 12 << 10 // on a new path, whose first round trip may include a handshake
	startRate = 32 << 10 // after a pause

	// Yielding helps no call if another program refills the queue. All senders yield for trialTime at
	// the start of each cycle of the wall clock. If the link stays jammed, they then claim jamWindow.
	cycle     = 30 * time.Second
	trialTime = 10 * time.Second
	jamTrip   = 150 * time.Millisecond
	jamWindow = 10 * packet // TCP's initial window

	// Senders on a loaded link pause for drainTime at the start of each period of the wall clock.
	// Otherwise they would come to mistake each other's queue for the length of the path.
	period    = 5 * time.Second
	drainTime = 150 * time.Millisecond

	loadedRounds = 24 // without a queue, after which the window may grow quickly again

	packet     = 1400 // bytes
	minChunk   = packet / 2
	maxChunk   = 32 << 10
	timerSlack = 5 * time.Millisecond // a sender that wakes late may catch up by this much
)

// controller decides when background bytes may be sent to one peer. It does no I/O and reads no clock.
//
// It works in rounds, each of which begins with a probe and may carry one window of bytes. The probe
// waits in the same queues as a call's packets, behind the bytes of the previous round, so its
// response gives both the delay and the delivery rate. As in LEDBAT (RFC 6817), the window is
// steered towards a small target delay. A late response stops the sender.
type controller struct {
	window          float64 // bytes per round
	current, probed round   // probed is the round before the latest probe
	next            time.Time
	used            time.Time     // the latest call of take
	goal            time.Duration // the round trip to steer towards
	loaded          int           // rounds for which the link still counts as full
	jammed          time.Duration // for how long the link was jammed at minRate in this cycle's trial

	answered time.Time        // the latest response
	trips    [3]time.Duration // the latest round trips, newest first
	jitter   time.Duration    // the mean difference between successive ones
	minima   [8]time.Duration // the shortest one in each of the latest periods with a probe
}

type round struct {
	begun        time.Time
	sent, window float64
}

// take returns how many of n bytes may be sent now. If none, the caller must try again after wait, or
// in the next round if wait is 0.
func (c *controller) take(now time.Time, n int) (granted int, wait time.Duration) {
	if now.Sub(c.used) > period { // the link may have changed
		c.window, c.loaded = startRate*(c.base()+targetDelay).Seconds(), 0
	}
	c.used = now
	switch drain := drainTime - now.Sub(now.Truncate(period)); {
	case c.current.sent >= c.window:
		return 0, 0
	case drain > 0 && c.loaded > 0:
		return 0, drain
	case now.Before(c.next):
		return 0, c.next.Sub(now)
	}
	n = min(n, maxChunk, max(minChunk, packet*int(c.window/4/packet)))
	c.current.sent += float64(n)
	spread := c.trip()
	if c.loaded > 0 { // a moment's gap in the queue must not cause a burst
		spread = max(spread, c.goal*4/5)
	}
	c.next = now.Add(time.Duration(float64(spread)*float64(n)/c.window) - min(now.Sub(c.next), timerSlack))
	return n, 0
}

// begin starts a round. The caller sends a probe, and calls observe when it is answered.
func (c *controller) begin(now time.Time) {
	c.probed, c.current = c.current, round{begun: now}
	c.probed.window = c.window
}

// observe adapts the window to the response to a probe.
func (c *controller) observe(now time.Time) {
	trip := max(now.Sub(c.current.begun), time.Microsecond)
	rate := c.probed.sent / max(now.Sub(c.answered), trip).Seconds()
	if !now.Truncate(cycle).Equal(c.answered.Truncate(cycle)) {
		if c.competes() && c.window <= jamWindow {
			c.window = 0
		}
		c.jammed = 0
	}
	if c.answered.IsZero() { // take chose the window without knowing the path
		c.window = max(c.window, firstRate*trip.Seconds())
	}
	c.record(now, trip)
	empty := c.base()
	c.goal = empty + targetDelay + min(c.jitter, maxJitter)
	if c.loaded = max(c.loaded-1, 0); c.trip() > (empty+c.goal)/2 {
		c.loaded = loadedRounds
	}
	fits := func(d time.Duration) float64 { return max(c.window, min(rate*d.Seconds(), 4*c.probed.sent)) }
	switch {
	case c.trip() > c.goal:
		c.window = min(c.window, c.probed.window*c.goal.Seconds()/c.trip().Seconds())
	case c.loaded > 0 && trip > c.goal+maxJitter/2 && c.probed.sent > c.probed.window/2: // a short transfer ends before trips is renewed
		c.window = min(c.window, c.probed.window*max(0.5, c.goal.Seconds()/trip.Seconds()))
	case trip > c.goal: // jitter, or the first sign of a queue
	case c.loaded == 0: // at least double, or a long path would take minutes to fill
		c.window = fits(max(c.goal, 2*empty))
	case c.loaded < loadedRounds*2/3: // the queue stays short
		c.window = fits(max(c.goal, empty*9/8))
	default: // other senders see the same room, so take only part of it
		c.window += (fits(c.goal) - c.window) / 4
	}
	floor, trial := minRate*c.trip().Seconds(), now.Sub(now.Truncate(cycle)) < trialTime
	switch {
	case trial && c.window < 2*floor && c.trip() > c.goal && c.minima[0] > jamTrip: // even after the drain
		c.jammed += trip
	case !trial && c.competes():
		floor = max(floor, jamWindow)
	}
	c.window = max(c.window, floor)
}

// competes reports whether other traffic keeps the link jammed.
func (c *controller) competes() bool { return c.jammed > trialTime/3 && c.trip() > jamTrip }

func (c *controller) record(now time.Time, trip time.Duration) {
	for range min(now.Truncate(period).Sub(c.answered.Truncate(period)).Abs()/period, 2) {
		push(c.minima[:], trip)
	}
	c.jitter += (min((trip-c.trips[0]).Abs(), 2*maxJitter) - c.jitter) / 8
	push(c.trips[:], trip)
	c.minima[0], c.answered = min(c.minima[0], trip), now
}

// base returns the round trip of the path with empty queues, or 0 before the first response.
func (c *controller) base() time.Duration { return shortest(c.minima[:]) }

// trip returns the current round trip without jitter, or 0 before the first response.
func (c *controller) trip() time.Duration { return shortest(c.trips[:]) }

func push(history []time.Duration, d time.Duration) {
	copy(history[1:], history)
	history[0] = d
}

// shortest returns the minimum of the filled part of history.
func shortest(history []time.Duration) time.Duration {
	if end := slices.Index(history, 0); end > 0 {
		history = history[:end]
	}
	return slices.Min(history)
}
