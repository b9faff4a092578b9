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
	class    Class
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
			l.kbit, l.trip = cmp.Or(l.kbitLater, l.kbit), l.trip+l.foreign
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
				s.answer = now.Add(queue + l.trip + time.Duration(random.Int64N(int64(l.jitter)+1)))
			}
			for !now.Before(s.resume) {
				s.left = cmp.Or(s.left, s.document, 1<<30)
				n, _ := s.take(now, s.class, s.left)
				if n == 0 {
					break
				}
				if enqueue(n); t >= from {
					s.total += n
				}
				if s.left -= n; s.left == 0 {
					s.resume = now.Add(queue + 2*l.trip)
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
		"longer route":      {link{kbit: 8000, trip: 20 * ms, foreign: 100 * ms, settle: time.Minute}, 1, 0},
	} {
		for class, most := range map[Class]time.Duration{Background: 100 * ms, Foreground: 150 * ms} {
			senders := make([]sender, c.senders)
			for i := range senders {
				senders[i] = sender{class: class, start: time.Duration(i) * 1300 * ms, document: c.document}
			}
			delay, shares := c.simulate(senders)
			used := 0.0
			for _, share := range shares {
				used += share
			}
			if delay > most || used < 0.65 {
				t.Errorf("%s, class %d: adds %v and uses %.2f of the link", name, class, delay, used)
			}
		}
	}
}

func TestBackgroundYieldsToAnotherNodesForeground(t *testing.T) {
	_, shares := link{kbit: 2000, trip: 40 * ms}.simulate([]sender{{class: Background}, {class: Foreground, start: 28 * time.Second}})
	if shares[1] < 0.7 || shares[0] == 0 {
		t.Errorf("background and foreground use %.2f of the link", shares)
	}
}

func TestLinkThatOthersHaveJammed(t *testing.T) {
	jammed := link{kbit: 1000, trip: 40 * ms, foreign: 200 * ms}
	if _, shares := jammed.simulate([]sender{{class: Background}}); shares[0] < 0.025 || shares[0] > 0.1 {
		t.Errorf("background uses %.3f of the link, want a trickle", shares[0])
	}
	if _, shares := jammed.simulate([]sender{{class: Foreground}}); shares[0] < 0.4 {
		t.Errorf("foreground uses %.3f of the link", shares[0])
	}
}

func TestBusyProcessorIsNotAFullLink(t *testing.T) {
	_, shares := link{kbit: 100_000, trip: 8 * ms, jitter: 200 * ms}.simulate([]sender{{class: Foreground, controller: controller{lag: 100 * ms}}})
	if shares[0] < 0.2 {
		t.Errorf("foreground uses %.3f of the link", shares[0])
	}
}
