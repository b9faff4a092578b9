package wire

import (
	"context"
	"errors"
	"unicode/utf8"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Request is the payload of REQ: a command name and that command's request message.
type Request struct {
	Command string             `msgpack:"c"`
	Left    uint32             `msgpack:"t,omitempty"` // timeout in ms; 0 means none
	Seen    uint64             `msgpack:"s,omitempty"` // newest event that the client has received; the response must be at least as recent
	Body    msgpack.RawMessage `msgpack:"b"`
}

// Check implements Message.
func (r *Request) Check() error {
	var f validator
	f.text("the command", r.Command, MaxCommand)
	if r.Command == "" {
		f.fail("the request has no command")
	}
	return f.err
}

// Failure is the payload of ERR and GOAWAY.
type Failure struct {
	fax.Error `msgpack:",inline"`
}

// Check implements Message.
func (e *Failure) Check() error {
	var f validator
	f.text("the error's text", e.Text, MaxText)
	return f.err
}

// Fail encodes err as the payload of ERR or GOAWAY. Unexpected errors are sent as
// fax.Internal, without details.
func Fail(err error) []byte {
	payload, encodeErr := Encode(&Failure{Error: publicError(err)})
	if encodeErr != nil {
		return []byte{0x80} // an empty map decodes as Internal with no text
	}
	return payload
}

// Done is the empty message, used for requests and responses without fields.
type Done struct{}

// Check implements Message.
func (*Done) Check() error { return nil }

// publicError converts err to an error that is safe to send to a client.
func publicError(err error) fax.Error {
	var e *fax.Error
	switch {
	case errors.As(err, &e):
		return fax.Error{Kind: e.Kind, Text: truncate(e.Text), Also: e.Also, Sheets: e.Sheets, Images: e.Images}
	case errors.Is(err, context.DeadlineExceeded):
		return fax.Error{Kind: fax.Busy, Text: "the request timed out on the node: try again"}
	case errors.Is(err, context.Canceled):
		return fax.Error{Kind: fax.Unavailable, Text: "the request was cancelled"}
	}
	return fax.Error{Kind: fax.Internal, Text: "internal error on the node: see its log for details"}
}

func truncate(s string) string {
	if len(s) <= MaxText && utf8.ValidString(s) {
		return s
	}
	out := make([]rune, 0, MaxText/4)
	n := 0
	for _, r := range s { // an invalid byte becomes U+FFFD
		if n += utf8.RuneLen(r); n > MaxText {
			break
		}
		out = append(out, r)
	}
	return string(out)
}

// Part requests a list that may be too long for one response. If Parts is set, the client
// fetches it with several requests. Otherwise, and on older nodes, the response is the
// whole list or a TooLarge error.
type Part struct {
	Parts bool       `msgpack:"pt,omitempty"` // accept a partial list, whose More field is set if it continues
	After *fax.Place `msgpack:"af,omitempty"` // last item of the previous part; for accounts, ID is the name
}

// Check implements Message.
func (p *Part) Check() error {
	var f validator
	f.cursor(p.After)
	return f.err
}
