// Package linekind defines the driver interface for telephone lines. A Kind is one value of
// TYPE in [LINEn]: it declares its settings, opens its lines and probes for them. No other
// code depends on a line's technology.
package linekind

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/modem"
)

// Kind is the driver for one type of line.
type Kind struct {
	settings.LineKind
	// Judge validates settings that are well formed but may be meaningless to the driver.
	// May be nil.
	Judge func(l settings.Line) error
	// Channels returns the number of simultaneous calls that a line carries. Nil means one.
	Channels func(l settings.Line) int
	// Open opens one channel, numbered from 0.
	Open func(ctx context.Context, l settings.Line, o Opening) (Channel, error)
	// OpenTrunk replaces Channels and Open for a line whose channels share one connection.
	OpenTrunk func(l settings.Line, o TrunkOpening) (Trunk, error)
	// CheckFiles reads the files that a trunk's settings name, as OpenTrunk does. May be nil.
	CheckFiles func(l settings.Line, o TrunkOpening) error
	// Diagnose checks a trunk against its server, without placing a call. May be nil.
	Diagnose func(ctx context.Context, l settings.Line, o TrunkOpening) []Check
	// Probe is like Diagnose, but does not disturb an open trunk with the same account or port. May be nil.
	Probe func(ctx context.Context, l settings.Line, o TrunkOpening) []Check
	// Trouble explains a fault to the line's operator. fault is nil for a line that opens
	// but fails on every use. May be nil.
	Trouble func(fault error) string

	// Devices lists the local devices that could have a line. May be nil.
	Devices func() ([]string, error)
	// Same reports whether two names refer to one device. Required if Devices is set.
	Same func(a, b string) bool
	// Bare returns default settings for a line on device. If it is nil, lines must be
	// configured before use.
	Bare func(device string) settings.Line
	// Examine probes a line; bare is true if the line is not configured. It returns only
	// errors of ctx: a missing device is a Finding. May be nil.
	Examine func(ctx context.Context, l settings.Line, bare bool) (Finding, error)
}

// Opening holds the options for opening a channel.
type Opening struct {
	Channel int
	Heard   func() // called whenever the device sends data
	Log     *slog.Logger
}

// Channel is an open line. It carries one call at a time.
type Channel struct {
	modem.Modem
	Speed float64 // line seconds per wall-clock second; above 1 for fast simulated lines
}

// Finding is the result of probing a line.
type Finding struct {
	State    string // such as StateModem
	Says     string // a description of the device, or the problem and its remedy
	Driven   string // the modem profile in use, and why
	Identity string // the device's own identification
	Classes  []string
	Speed    int // of the port, bit/s
	Sends    int // maximum sending rate, bit/s
	Receives int // maximum receiving rate, bit/s
	// Settings is a suggested settings section, without its header, for a usable line that
	// is not configured yet.
	Settings string
}

// Values of Finding.State.
const (
	StateModem  = "modem"     // a modem responds, usable or not
	StateSilent = "silent"    // no response
	StateBusy   = "busy"      // locked by another process
	StateDenied = "forbidden" // permission denied
	StateAbsent = "absent"    // no such device
	StateGone   = "gone"      // the device disappeared during the probe
	StateHangs  = "hangs"     // opening the device hangs
	StateFault  = "fault"     // invalid response
	StateTrunk  = "trunk"     // not a device; see Kind.Diagnose
)

// Table lists the available line drivers. The first is the default for a line without TYPE.
type Table []Kind

// Schema returns the settings schema for lines of these kinds.
func (t Table) Schema() *settings.Schema {
	kinds := make([]settings.LineKind, len(t))
	for i, k := range t {
		kinds[i] = k.LineKind
	}
	return settings.ForLines(kinds...)
}

// Of returns the driver for a line. The line's settings must have been validated with Schema.
func (t Table) Of(l settings.Line) Kind {
	return t[slices.IndexFunc(t, func(k Kind) bool { return k.Type == l.Type })]
}

// ByPrefix returns the line TYPE setting implied by a device name's prefix, or "".
func (t Table) ByPrefix(device string) string {
	for _, k := range t {
		if k.Prefix != "" && strings.HasPrefix(device, k.Prefix) {
			return k.Type
		}
	}
	return ""
}

// Judge asks each driver to validate the settings of its lines.
func (t Table) Judge(lines []settings.Line) error {
	for _, l := range lines {
		if judge := t.Of(l).Judge; judge != nil {
			if err := judge(l); err != nil {
				return err
			}
		}
	}
	return nil
}

// Bare returns default settings for a line on device.
func (t Table) Bare(device string) settings.Line {
	i := slices.IndexFunc(t, func(k Kind) bool { return k.Bare != nil })
	return t[i].Bare(device)
}

// OutsideLine returns the digits that get an outside line: the DIALPREFIX setting without its
// leading T (tone) or P (pulse).
func OutsideLine(prefix string) string {
	return strings.TrimLeft(strings.ToUpper(prefix), "TP")
}

// ErrHangs means that opening a device did not return.
var ErrHangs = errors.New("the serial port hangs; unplug and reconnect its adapter, and check whether another program is using the port")

// OrHang calls open, and returns ErrHangs if ctx is done first. If open succeeds later, its
// result is closed.
func OrHang[T io.Closer](ctx context.Context, open func() (T, error)) (T, error) {
	type result struct {
		opened T
		err    error
	}
	done := make(chan result, 1)
	go func() {
		r := result{}
		r.opened, r.err = open()
		done <- r
	}()
	select {
	case r := <-done:
		return r.opened, r.err
	case <-ctx.Done():
		go func() {
			if r := <-done; r.err == nil {
				r.opened.Close()
			}
		}()
		var none T
		return none, errors.Join(ErrHangs, ctx.Err())
	}
}
