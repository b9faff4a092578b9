// Package callhistory stores the recent calls of one node with their logs, and detects a series
// of failed calls on a line.
//
// The history is only diagnostic. It is neither replicated nor synced to disk, and a call whose
// file cannot be written is still listed until the node restarts.
package callhistory

import (
	"cmp"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/calls"
)

// Limits for the log of one call, in bytes.
const (
	maxLog         = 256 << 10
	maxPagelessLog = 32 << 10
)

// History is the call history of a node. It is safe for concurrent use.
type History struct {
	// Anybody can cause incoming calls without a page. They are stored apart, so that they
	// displace only each other.
	faxes, pageless *ring

	mu     sync.Mutex // never held during I/O
	series map[route]*series
}

// route is one direction of a line.
type route struct{ line, direction string }

// Open loads the history in dir. It keeps size incoming calls without a page, and size others.
func Open(dir string, size int) (*History, error) {
	faxes, err1 := openRing(filepath.Join(dir, "faxes"), size, maxLog)
	pageless, err2 := openRing(filepath.Join(dir, "pageless"), size, maxPagelessLog)
	if err := errors.Join(err1, err2); err != nil {
		return nil, err
	}
	h := &History{faxes: faxes, pageless: pageless, series: make(map[route]*series)}
	// Earlier failures may have been followed by a good call that is no longer stored.
	since := max(faxes.completeSince(), pageless.completeSince())
	all := slices.Concat(faxes.calls, pageless.calls)
	slices.SortFunc(all, byID)
	for _, c := range all {
		if c.ID >= since {
			h.seriesOf(c.Line, c.Direction).add(c)
		}
	}
	return h, nil
}

// Grow raises the size that was passed to Open.
func (h *History) Grow(size int) {
	for _, r := range []*ring{h.faxes, h.pageless} {
		r.mu.Lock()
		r.size = max(r.size, size)
		r.mu.Unlock()
	}
}

// Add records a call that has ended. c.ID must be usable as a file name.
func (h *History) Add(c calls.Call, log string) error {
	for _, text := range []*string{&c.Number, &c.Called, &c.Station} {
		*text = strings.ToValidUTF8((*text)[:min(len(*text), calls.MaxField)], "")
	}
	h.mu.Lock()
	h.seriesOf(c.Line, c.Direction).add(c)
	h.mu.Unlock()
	if c.Fax == "" {
		return h.pageless.add(c, log)
	}
	return h.faxes.add(c, log)
}

// Drop removes the numbers, the station ID and the log of each call for whose fax deleted returns
// true. The time and the outcome stay, as evidence about the line.
func (h *History) Drop(deleted func(faxID string) bool) error { return h.faxes.blank(deleted) }

// List returns the calls that f selects.
func (h *History) List(f calls.Filter) calls.List {
	return calls.Merge(f.Size(), h.faxes.list(f), h.pageless.list(f))
}

// Log returns the log of the call with the given ID, or "" if it is not stored.
func (h *History) Log(id string) string { return cmp.Or(h.faxes.log(id), h.pageless.log(id)) }

// SetRefusal records the response with which the network refuses all outgoing calls of a line, or
// "" if it does not. Only the line's driver can tell that from a barred number or a full trunk.
func (h *History) SetRefusal(line, response string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.seriesOf(line, calls.Out).refusal = response
}

// Failure returns the evidence that a line's calls in one direction keep failing, if there is any.
func (h *History) Failure(line, direction string) (Failure, bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.seriesOf(line, direction).failure()
}

func (h *History) seriesOf(line, direction string) *series {
	r := route{line, direction}
	if h.series[r] == nil {
		h.series[r] = new(series)
	}
	return h.series[r]
}
