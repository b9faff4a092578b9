package pdf

import (
	"encoding/binary"
	"fmt"
	"io"
	"math"
)

// MaxFrame is the maximum payload in bytes of a frame between a node and its worker.
const MaxFrame = 1 << 20

// MaxPassword is the maximum length of a document password in bytes.
const MaxPassword = 1024

// frameHeader is the size of a frame's type byte and big-endian 32-bit length.
const frameHeader = 5

// Type is a letter that identifies a message between the node and a PDF worker. Except for
// Need, the node sends upper-case letters and the worker lower-case ones.
type Type byte

// Frame types, with their sender and payload. Field sizes in bytes are in parentheses.
// Numbers are big-endian.
const (
	Hello Type = 'h' // worker: ready

	Open   Type = 'O' // node: document size (8), password
	Opened Type = 'o' // worker: page count (4), the document's items (inventory.Encode)

	Measure  Type = 'M' // node: page (4)
	Measured Type = 'm' // worker: width and height in points as two float64; for each image its box and pixel count (4 each)

	Draw  Type = 'D' // node: page, width, height (4 each)
	Band  Type = 'b' // worker: first row (4), complete rows; rows between bands are white
	Drawn Type = 'd' // worker: page complete; the five fields of Lost (4 each), the page's items

	List   Type = 'L' // node: page (4)
	Listed Type = 'l' // worker: a line for each word: its inventory.Ink, box and text, with spaces between

	Need Type = 'N' // worker, during any request: offset (8), length (4)
	Data Type = 'T' // node: the requested bytes of the document; empty on failure

	Close  Type = 'C' // node: close the document
	Closed Type = 'c' // worker: done

	Failed Type = 'e' // worker, instead of a response: a Reason
)

// Reason is the error code in a PDF worker's Failed message.
type Reason byte

// Reasons why a document cannot be read.
const (
	Damaged  Reason = 1
	Locked   Reason = 2 // the password is missing or wrong
	Security Reason = 3 // unsupported encryption
	Memory   Reason = 4 // memory limit exceeded

	Form      Reason = 5 // an XFA form, which needs another viewer
	Portfolio Reason = 6 // a container of attached files
)

// WriteFrame writes one message (frame) of the PDF worker protocol. Its payload is the
// concatenation of parts.
func WriteFrame(w io.Writer, t Type, parts ...[]byte) error {
	size := 0
	for _, p := range parts {
		size += len(p)
	}
	if size > MaxFrame {
		return fmt.Errorf("pdf: cannot send a message of %d bytes between node and PDF worker: the limit is 1 MiB", size)
	}
	head := [frameHeader]byte{byte(t)}
	binary.BigEndian.PutUint32(head[1:], uint32(size))
	if _, err := w.Write(head[:]); err != nil {
		return err
	}
	for _, p := range parts {
		if _, err := w.Write(p); err != nil {
			return err
		}
	}
	return nil
}

// ReadFrame reads one message (frame) of the PDF worker protocol, reusing buf if it is
// large enough.
func ReadFrame(r io.Reader, buf []byte) (Type, []byte, error) {
	var head [frameHeader]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return 0, nil, err
	}
	size := binary.BigEndian.Uint32(head[1:])
	if size > MaxFrame {
		return 0, nil, fmt.Errorf("pdf: received a message of %d bytes between node and PDF worker: the limit is 1 MiB", size)
	}
	if int(size) > cap(buf) {
		buf = make([]byte, size)
	}
	buf = buf[:size]
	if _, err := io.ReadFull(r, buf); err != nil {
		return 0, nil, fmt.Errorf("pdf: cannot read a message between node and PDF worker: %w", err)
	}
	return Type(head[0]), buf, nil
}

// Numbers encodes v as big-endian 32-bit integers.
func Numbers(v ...int) []byte {
	var b []byte
	for _, n := range v {
		b = binary.BigEndian.AppendUint32(b, uint32(n))
	}
	return b
}

// ParseNumbers decodes b, the output of Numbers. It returns false if b does not hold
// exactly len(dst) values or a value exceeds math.MaxInt32.
func ParseNumbers(b []byte, dst ...*int) bool {
	if len(b) != 4*len(dst) {
		return false
	}
	for _, v := range dst {
		n := binary.BigEndian.Uint32(b)
		if n > math.MaxInt32 {
			return false
		}
		*v, b = int(n), b[4:]
	}
	return true
}
