package pace

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

const ms = time.Millisecond

// A sender transfers documents over a simulated link, with a controller of its own.
type sender struct {
	start    time.Duration
	document int // bytes between pauses of two round trips; 0 for an endless transfer

	controller
	answer, resume time.Time
	left, total    int
}

// link is a bottleneck with one queue.
type link struct {
	kbit, kbitLater int // the rate changes before the measurement
	trip, jitter    time.Duration
	foreign         time.Duration // delay that is added from shortly before the measurement on
	swing           time.Duration // further foreign delay, which builds up and collapses every seven seconds, as TCP's does
	until           time.Duration // from the start of the foreign delay to its end; 0 for never
	settle          time.Duration // from these changes to the measurement
}

// simulate returns the 95th percentile of the queue, and each sender's share of the link.
func (l link) simulate(senders []sender) (delay time.Duration, shares []float64) {
	const change, length = 20 * time.Second, 20 * time.Second
	from := change + cmp.Or(l.settle, 10*time.Second)
	random, begun := rand.New(rand.NewPCG(1, 2)), time.Unix(1e9+1, 0)
	var queue time.Duration
	var queues []time.Duration
	enqueue := func(n int) { queue += time.Duration(n) * 8 * ms / time.Duration(l.kbit) }
	for t := time.Duration(0); t < from+length; t += ms {
		if t == change {
			l.kbit = cmp.Or(l.kbitLater, l.kbit)
		}
		trip := l.trip
		if t >= change && (l.until == 0 || t < change+l.until) {
			trip += l.foreign + l.swing*(t/ms%7000)/7000
		}
		now := begun.Add(t)
		for i := range senders {
			s := &senders[i]
			if t < s.start || now.Before(s.answer) && now.Before(s.next) {
				continue
			}
			if !s.answer.IsZero() && !now.Before(s.answer) {
				s.observe(now)
				s.answer = time.Time{}
			}
			if s.answer.IsZero() && (s.current.sent >= s.window || now.Sub(s.current.begun) >= roundTime) {
				s.begin(now)
				enqueue(100)
				s.answer = now.Add(queue + trip + time.Duration(random.Int64N(int64(l.jitter)+1)))
			}
			for !now.Before(s.resume) {
				s.left = cmp.Or(s.left, s.document, 1<<30)
				n, _ := s.take(now, s.left)
				if n == 0 {
					break
				}
				if enqueue(n); t >= from {
					s.total += n
				}
				if s.left -= n; s.left == 0 {
					s.resume = now.Add(queue + 2*trip)
				}
			}
		}
		if queue = max(0, queue-ms); t >= from {
			queues = append(queues, queue)
		}
	}
	for _, s := range senders {
		shares = append(shares, float64(s.total)/(float64(l.kbit)*125*length.Seconds()))
	}
	slices.Sort(queues)
	return queues[len(queues)*95/100], shares
}

func TestFillsALinkWithoutJammingIt(t *testing.T) {
	branch := link{kbit: 1000, trip: 40 * ms}
	for name, c := range map[string]struct {
		link
		senders, document int
	}{
		"branch":            {branch, 1, 0},
		"pages":             {branch, 1, 35_000},
		"pages, far peers":  {link{kbit: 1000, trip: 90 * ms}, 3, 35_000},
		"three peers":       {branch, 3, 0},
		"pages, many peers": {branch, 6, 35_000},
		"downlink":          {link{kbit: 8000, trip: 40 * ms}, 11, 0},
		"pages, downlink":   {link{kbit: 8000, trip: 40 * ms}, 8, 150_000},
		"for minutes":       {link{kbit: 8000, trip: 40 * ms, settle: 2 * time.Minute}, 5, 0},
		"very thin":         {link{kbit: 384, trip: 60 * ms}, 1, 0},
		"fast":              {link{kbit: 1_000_000, trip: 4 * ms}, 1, 0},
		"overseas":          {link{kbit: 100_000, trip: 200 * ms}, 1, 0},
		"satellite":         {link{kbit: 5000, trip: 600 * ms}, 1, 0},
		"mobile":            {link{kbit: 5000, trip: 50 * ms, jitter: 60 * ms}, 1, 0},
		"slows down":        {link{kbit: 20_000, kbitLater: 1000, trip: 40 * ms}, 1, 0},
		"speeds up":         {link{kbit: 1000, kbitLater: 100_000, trip: 40 * ms}, 1, 0},
		"after an upload":   {link{kbit: 1000, trip: 40 * ms, foreign: 200 * ms, until: 50 * time.Second, settle: 70 * time.Second}, 3, 0},
		"longer route":      {link{kbit: 8000, trip: 20 * ms, foreign: 100 * ms, settle: time.Minute}, 1, 0},
	} {
		senders := make([]sender, c.senders)
		for i := range senders {
			senders[i] = sender{start: time.Duration(i) * 1300 * ms, document: c.document}
		}
		delay, shares := c.simulate(senders)
		used := 0.0
		for _, share := range shares {
			used += share
		}
		if delay > 100*ms || used < 0.65 {
			t.Errorf("%s: adds %v and uses %.2f of the link", name, delay, used)
		}
	}
}

func TestYieldsWhileThatHelpsCalls(t *testing.T) {
	_, shares := link{kbit: 1000, trip: 40 * ms, foreign: 100 * ms}.simulate([]sender{{}})
	if shares[0] < 0.025 || shares[0] > 0.1 {
		t.Errorf("background uses %.3f of the link, want a trickle", shares[0])
	}
}

func TestProgressBesideAnUpload(t *testing.T) {
	for _, swing := range []time.Duration{75 * ms, 150 * ms} {
		for _, settle := range []time.Duration{30 * time.Second, 100 * time.Second, 200 * time.Second} {
			_, shares := link{kbit: 10_000, trip: 20 * ms, foreign: 300*ms - swing, swing: swing, settle: settle}.simulate([]sender{{}})
			kB := shares[0] * 1250
			t.Logf("swing %v, after %v: %.0f kB/s", swing, settle, kB)
			if kB < 20 || kB > 125 {
				t.Error("want at least 20 kB/s, and at most a tenth of the link")
			}
		}
	}
}
