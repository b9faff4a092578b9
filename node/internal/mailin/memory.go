package mailin

import (
	"bytes"
	"io"
	"sync/atomic"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Limits on the mails that the SMTP listener holds in memory. Memory is charged as bytes arrive, so a
// client that pauses holds only what it has sent, and never keeps out a small mail.
const (
	freeBytes  = 1 << 20 // of each mail
	sharedSize = 8       // all mails together may have this many times Gateway.MaxSize beyond freeBytes
)

// largeMail is the size above which the buffers of a mail are freed before it is converted.
const largeMail = 16 << 20

var errNoMemory = fax.Errorf(fax.Busy, "too many large mails are arriving; retry later")

// readMail is like io.ReadAll for a mail of at most limit bytes, but does not hold a large one twice.
func readMail(r io.Reader, limit int64) ([]byte, error) {
	start, err := io.ReadAll(io.LimitReader(r, limit/4))
	if err != nil || int64(len(start)) < limit/4 {
		return start, err
	}
	b := bytes.NewBuffer(append(make([]byte, 0, limit+2*bytes.MinRead), start...))
	_, err = b.ReadFrom(r)
	return b.Bytes(), err
}

// chargedReader charges the bytes of one mail to a shared budget.
type chargedReader struct {
	r         io.Reader
	available *atomic.Int64
	read      int64
}

func (c *chargedReader) charge() int64 { return max(c.read-freeBytes, 0) }

func (c *chargedReader) Read(p []byte) (int, error) {
	n, err := c.r.Read(p)
	before := c.charge()
	c.read += int64(n)
	if more := c.charge() - before; more > 0 && c.available.Add(-more) < 0 {
		return n, errNoMemory
	}
	return n, err
}

// release returns the mail's bytes to the budget.
func (c *chargedReader) release() { c.available.Add(c.charge()) }
