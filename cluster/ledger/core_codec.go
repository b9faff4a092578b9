package ledger

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// MaxCommand is the maximum length of an encoded command in bytes, which keeps Raft entries
// small. The command table allows a few commands more.
const MaxCommand = 32 << 10

// ErrUnknownCommand is returned for an unknown command number, which means that a newer
// release wrote the log.
var ErrUnknownCommand = errors.New("the log holds a command that this program does not know; upgrade it")

// Encode encodes a command as its number (two bytes, big-endian) followed by its fields as
// a msgpack map. It returns a fax.TooLarge error if Decode would refuse the command's length
// or its number of values.
func Encode(c Command) ([]byte, error) {
	n := commandNumber(c)
	if n == 0 {
		return nil, fmt.Errorf("%T has no row in the table of ledger commands", c)
	}
	body, err := marshal(c)
	if err != nil {
		return nil, fmt.Errorf("cannot encode ledger command %d: %w", n, err)
	}
	if limit := sizeLimit(n); 2+len(body) > limit {
		return nil, fax.Errorf(fax.TooLarge, "the request is too large: %d bytes, limit %d; use fewer or shorter values, or make several requests", 2+len(body), limit)
	}
	if checkShape(body) != nil {
		return nil, fax.Errorf(fax.TooLarge, "the request has too many values; use fewer, or make several requests")
	}
	return append(binary.BigEndian.AppendUint16(nil, n), body...), nil
}

// Decode is the inverse of Encode. It returns ErrUnknownCommand for an unknown number and
// ignores unknown fields. Its error texts must never change, because Import stores them.
func Decode(data []byte) (Command, error) {
	n, ok := numberOf(data)
	if limit := sizeLimit(n); !ok || len(data) > limit {
		return nil, fmt.Errorf("a command of %d bytes; 2 to %d are allowed", len(data), limit)
	}
	if !known(n) {
		return nil, fmt.Errorf("number %d: %w", n, ErrUnknownCommand)
	}
	c, err := commandTable[n].decode(data[2:])
	if err != nil {
		return nil, fmt.Errorf("decode command %d: %w", n, err)
	}
	switch c := c.(type) {
	case Import:
		return c, c.checkKnown()
	case Once:
		return c.decodeInner()
	case Offline:
		return c.decodeInner()
	}
	return c, nil
}

func numberOf(data []byte) (n uint16, ok bool) {
	if len(data) < 2 {
		return 0, false
	}
	return binary.BigEndian.Uint16(data), true
}

func sizeLimit(number uint16) int {
	if known(number) {
		return commandTable[number].maxSize
	}
	return MaxCommand
}

// EncodeResult encodes r for the node that proposed the command.
func EncodeResult(r Result) ([]byte, error) { return marshal(r) }

// DecodeResult is the inverse of EncodeResult.
func DecodeResult(data []byte) (Result, error) {
	var r Result
	if err := unmarshal(data, &r); err != nil {
		return Result{}, fmt.Errorf("decode result: %w", err)
	}
	return r, nil
}

// marshal encodes v as msgpack with compact integers. v must not contain maps, so that
// equal values encode to equal bytes on every node.
func marshal(v any) ([]byte, error) {
	buf, enc := encodeBuffers.Get().(*bytes.Buffer), msgpack.GetEncoder()
	defer encodeBuffers.Put(buf)
	defer msgpack.PutEncoder(enc)
	buf.Reset()
	enc.Reset(buf)
	enc.UseCompactInts(true)
	if err := enc.Encode(v); err != nil {
		return nil, err
	}
	return bytes.Clone(buf.Bytes()), nil
}

var encodeBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// unmarshal decodes msgpack and must be used throughout this package. It validates the
// structure first, because the decoder trusts the lengths it reads.
func unmarshal(data []byte, v any) error {
	if err := checkShape(data); err != nil {
		return err
	}
	return msgpack.Unmarshal(data, v)
}

// Limits on one msgpack value.
const (
	maxDepth = 8    // nesting depth
	maxItems = 4096 // total values
)

var errShape = errors.New("not one complete msgpack value within the limits")

// checkShape validates one msgpack value without allocating. It rejects lengths that exceed
// the remaining input, extension types and trailing bytes.
func checkShape(data []byte) error {
	var left [maxDepth + 1]int // values remaining at each depth
	depth, items := 0, 0
	left[0] = 1
	for {
		for left[depth] == 0 {
			if depth == 0 {
				if len(data) != 0 {
					return errShape
				}
				return nil
			}
			depth--
		}
		left[depth]--
		if items++; items > maxItems {
			return errShape
		}
		skip, children, ok := header(data)
		if !ok || skip > len(data) || children > len(data)-skip {
			return errShape
		}
		data = data[skip:]
		if children > 0 {
			if depth++; depth > maxDepth {
				return errShape
			}
			left[depth] = children
		}
	}
}

// header parses the start of a msgpack value. It returns the value's length in bytes,
// excluding nested values, and the number of nested values.
func header(data []byte) (skip, children int, ok bool) {
	if len(data) == 0 {
		return 0, 0, false
	}
	switch c := data[0]; {
	case c <= 0x7f, c >= 0xe0: // fixint
		return 1, 0, true
	case c <= 0x8f: // fixmap
		return 1, 2 * int(c&0x0f), true
	case c <= 0x9f: // fixarray
		return 1, int(c & 0x0f), true
	case c <= 0xbf: // fixstr
		return 1 + int(c&0x1f), 0, true
	case c == 0xc0, c == 0xc2, c == 0xc3: // nil, false, true
		return 1, 0, true
	case c >= 0xc4 && c <= 0xc6: // bin 8, 16, 32
		return sized(data, 1<<(c-0xc4), 1, 0)
	case c == 0xca, c == 0xcb: // float 32, 64
		return 1 + 4<<(c-0xca), 0, true
	case c >= 0xcc && c <= 0xcf: // uint 8…64
		return 1 + 1<<(c-0xcc), 0, true
	case c >= 0xd0 && c <= 0xd3: // int 8…64
		return 1 + 1<<(c-0xd0), 0, true
	case c >= 0xd9 && c <= 0xdb: // str 8, 16, 32
		return sized(data, 1<<(c-0xd9), 1, 0)
	case c == 0xdc, c == 0xdd: // array 16, 32
		return sized(data, 2<<(c-0xdc), 0, 1)
	case c == 0xde, c == 0xdf: // map 16, 32
		return sized(data, 2<<(c-0xde), 0, 2)
	}
	return 0, 0, false // 0xc1, extensions
}

// sized parses the start of a msgpack string, array or map whose length field has width bytes.
// Each element adds elemBytes bytes and elemValues nested values. It returns the size in
// bytes, the number of nested values, and whether the length is valid.
func sized(data []byte, width, elemBytes, elemValues int) (int, int, bool) {
	if len(data) < 1+width {
		return 0, 0, false
	}
	var word [8]byte
	copy(word[8-width:], data[1:1+width])
	n := binary.BigEndian.Uint64(word[:])
	if n > uint64(len(data)) {
		return 0, 0, false
	}
	return 1 + width + int(n)*elemBytes, int(n) * elemValues, true
}
