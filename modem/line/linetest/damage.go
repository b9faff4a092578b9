package linetest

import (
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/modem/line"
)

// Match selects transmissions.
type Match func(*Transmission) bool

// Command returns a Match for the V.21 signals of sender that end in a frame of type f. The
// type's direction (X) bit is ignored.
//
//go:noinline
func Command(sender Side, f byte) Match {
	return func(t *Transmission) bool {
		return t.From == sender && t.Signal.Kind == line.Frames && fcf(t.Signal)|1 == f|1
	}
}

// Kind matches signals of kind k from sender.
func Kind(sender Side, k line.SignalKind) Match {
	return func(t *Transmission) bool { return t.From == sender && t.Signal.Kind == k }
}

// Nth returns a Match that accepts only the given occurrences of m's matches, counting from 1.
//
//go:noinline
func Nth(m Match, occurrences ...int) Match {
	n := 0
	return func(t *Transmission) bool {
		if !m(t) {
			return false
		}
		n++
		return slices.Contains(occurrences, n)
	}
}

// Each returns a Damage that applies all of ds in turn.
//
//go:noinline
func Each(ds ...Damage) Damage {
	return func(t *Transmission) {
		for _, d := range ds {
			d(t)
		}
	}
}

// When applies d to the transmissions that m matches.
//
//go:noinline
func When(m Match, d Damage) Damage {
	return func(t *Transmission) {
		if m(t) {
			d(t)
		}
	}
}

// Lose drops the signal.
func Lose(t *Transmission) { t.Lost = true }

// Garble makes an image signal detectable but unreceivable.
func Garble(t *Transmission) { t.Garbled = true }

// Untrain makes the receiver miss the training sequence of an image signal. The receiver then
// notices only that the line is not silent.
func Untrain(t *Transmission) { t.Untrained = true }

// Break cuts off an image signal: its carrier drops once it has lasted for the given
// duration.
func Break(after time.Duration) Damage {
	return func(t *Transmission) { t.Broken = after }
}

// HangUp releases the call before the signal.
func HangUp(t *Transmission) { t.HangUp = true }

// BadFrames corrupts the checksum of the frames at the given indexes, or of all frames if none
// are given.
func BadFrames(indexes ...int) Damage {
	return func(t *Transmission) {
		for i := range t.Signal.Frames {
			if len(indexes) == 0 || slices.Contains(indexes, i) {
				t.Bad[i] = true
			}
		}
	}
}

// BadTraining makes training checks fail at rates above maxRate.
func BadTraining(maxRate line.Rate) Damage {
	return func(t *Transmission) {
		if t.Signal.Kind == line.Training && t.Signal.Rate > maxRate {
			t.Signal.Data = slices.Repeat([]byte{0x55, 0}, t.Signal.Rate.BitsPerSecond()*3/32)
		}
	}
}

// Replace substitutes frame for the last frame of a signal.
func Replace(frame []byte) Damage {
	return func(t *Transmission) {
		if n := len(t.Signal.Frames); n > 0 {
			t.Signal.Frames[n-1] = slices.Clone(frame)
		}
	}
}
