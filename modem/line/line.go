// Package line defines the interface between the T.30 fax protocol and its transports: a
// half-duplex call that transmits or receives one signal at a time.
//
// It isolates the T.30 engine from Class 1 modems, T.38 and test lines. All bytes are in
// DTE order: the least significant bit is transmitted first (T.31 clause 8, UART order).
// Frames run from the address byte to the last FIF byte, without FCS.
package line

import (
	"context"
	"errors"
	"time"
)

// Limits on the size of one signal.
const (
	MaxFrame     = 300      // bytes in an HDLC frame without FCS; ECM frames have 260
	MaxFrames    = 8        // frames of one V.21 command or response
	MaxBlock     = 256      // ECM frames of a partial page (T.30 Annex A)
	MaxPage      = 16 << 20 // bytes in a page without ECM
	MaxTrainings = 64 << 10 // bytes retained of a training check
)

// Errors returned by a Line. Other errors wrap the driver's error.
var (
	// ErrHungUp means that the remote station or the exchange has released the call.
	ErrHungUp = errors.New("line: call released by the other side")
	// ErrModem means that the modem sent no response or an invalid one and needs a reset.
	ErrModem = errors.New("line: modem does not respond")
)

// Line is one call, from off hook to on hook. It is used by one goroutine.
type Line interface {
	// Say transmits s after the 75 ms of silence that T.30 requires. It returns when the
	// last bit has been sent, which is when T.30's response timer T4 starts.
	Say(ctx context.Context, s Signal) error

	// Hear receives one complete signal as specified by l. If no signal starts within
	// l.Timeout, it returns kind Nothing and no error, or kind Noise if l.Carrier is set
	// and an unreceivable image carrier is present.
	Hear(ctx context.Context, l Listen) (Heard, error)

	// Now returns the line time since the call was connected. On a simulated line it may
	// run faster than the wall clock.
	Now() time.Duration
}

// SignalKind is the type of a Signal.
type SignalKind uint8

const (
	// Frames is a V.21 command or response: preamble, Signal.Frames, end of carrier.
	Frames SignalKind = iota
	// Training is the training check (TCF): 1.5 s of zeros at Rate (T.30 5.3.6.1.3).
	Training
	// Page is T.4 encoded Data sent at Rate.
	Page
	// Block is an ECM partial page: Signal.Frames sent at Rate. The caller must include the
	// three RCP frames.
	Block
)

// Signal is one transmission, from carrier on to carrier off.
type Signal struct {
	Kind   SignalKind
	Rate   Rate // V21 for Frames
	Short  bool // V.17: resynchronise with short training
	Frames [][]byte
	Data   []byte
}

// Listen specifies which signals to receive. V.21 frames are always accepted. An image
// signal of kind Want is accepted if Rate is not V21.
type Listen struct {
	Rate    Rate
	Short   bool
	Want    SignalKind // Training, Page or Block; ignored at V21
	Timeout time.Duration
	Carrier bool // on timeout, report whether the line is silent
}

// HeardKind is the type of a received signal.
type HeardKind uint8

const (
	// Nothing means that no signal started before the timeout.
	Nothing HeardKind = iota
	// Frame is one V.21 frame. Unless it is final, another one follows.
	Frame
	// Image is the requested Training, Page or Block, up to the end of carrier.
	Image
	// Noise is a signal that could not be received: the carrier was wrong or lost
	// immediately.
	Noise
)

// Heard is a received signal.
type Heard struct {
	Kind HeardKind
	// Good reports whether a Frame had a valid FCS.
	Good bool
	// Data holds the bytes of a Frame (address to FIF), Page or Training, or the raw data
	// of a Block that had no valid frame. After Noise or an error, Data and Frames hold any
	// partial Page or Block.
	Data []byte
	// Frames holds the frames of a Block that had a valid FCS, in the order received.
	Frames [][]byte
	// Lost lists, in ascending order, the parts of an image's Data that the transport did
	// not receive.
	Lost []Loss
	// Missed reports that, before this Frame and since the last Say, the transport lost so
	// much that an image may have passed unnoticed.
	Missed bool
	// Lossy reports that the transport is known to have lost packets of this call.
	Lossy bool
	// MaxBitRate, if not 0, is the highest rate that the transport of this Frame carries.
	MaxBitRate int
	// Restarted is the line time at which the call last gave up one transport for another, as
	// from T.38 to audio, or first carried a fax signal, or 0. The stations may not have reached
	// each other before.
	Restarted time.Duration
}

// Loss is a part of an image that the transport did not receive. Filler stands in for its Size
// bytes, from Offset on. A Loss that ended the image may lie beyond the end of the data.
type Loss struct{ Offset, Size int }

// Remark is a call log entry about a driver's commands to its modem.
type Remark struct {
	At   time.Duration // line time; see Line.Now
	Text string
}

// Remarked is implemented by Lines that record Remarks.
type Remarked interface{ Remarks() []Remark }

// LogsRelease marks Lines whose Remarks include the release of the call, and should therefore be
// read after hanging up. Their line time stops with the release.
type LogsRelease interface {
	Remarked
	LogsRelease()
}
