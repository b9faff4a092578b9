// Package decode reconstructs fax calls from a packet capture or an audio recording.
//
// It only listens. Each direction of a call is a stream with its own receivers; a call merges
// their signals, drops echoes and follows T.30 far enough to demodulate and assemble the pages.
// Memory does not grow with the length of the file.
package decode

import (
	"bytes"
	"errors"
	"io"

	"github.com/faxmesh/faxmesh/modem/document"
)

// Call is the result for one call.
type Call struct {
	Number     int      `json:"call"` // from 1
	Title      string   `json:"title"`
	Transcript []string `json:"transcript"`
	Pages      int      `json:"pages"`     // decoded, including damaged and repeated ones
	Confirmed  int      `json:"confirmed"` // by the receiver
	Outcome    string   `json:"outcome"`   // the name of a status.Code
	Diagnosis  []string `json:"diagnosis"`
}

// Output receives results as they are found. An error ends the decoding.
type Output struct {
	Call func(Call) error
	Page func(call int, p document.Received) error

	calls int
	err   error
}

var (
	// ErrTruncated means that only the first part of the file could be read. Its results were output.
	ErrTruncated = errors.New("the file is truncated or damaged")
	errFormat    = errors.New("not a pcap, pcapng or WAV file")
	errNoCall    = errors.New("no fax call was found: the file has no unencrypted SIP call, and no fax signal in audio (G.711) or T.38")
)

// File decodes the calls in a pcap, pcapng or WAV file.
func File(f io.ReadSeeker, out Output) error {
	head, err := io.ReadAll(io.LimitReader(f, 12))
	if err != nil {
		return err
	}
	if len(head) == 12 && string(head[:4]) == "RIFF" && string(head[8:]) == "WAVE" {
		err = decodeWAV(f, &out)
	} else {
		n := newNetwork(&out)
		err = readCapture(io.MultiReader(bytes.NewReader(head), f), n.add)
		n.end()
	}
	switch {
	case out.err != nil:
		return out.err
	case out.calls == 0 && err == nil:
		return errNoCall
	}
	return err
}
