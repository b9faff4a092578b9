package recording

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/modem"
)

const (
	segmentSize = 512 << 10 // 23 seconds of G.711
	maxSegments = 128
	maxQueued   = 4 // segments that wait for the disk
	// linger is how long a capture outlasts its call, for the responses to BYE or CANCEL.
	linger = time.Second
)

// capture is the recording of a call in progress. It never makes the call wait for the disk.
type capture struct {
	queue chan []byte // closed when the call has ended

	mu      sync.Mutex
	segment []byte
	queued  int
	index   Index
	ended   bool
}

// Begin starts to record c if the plan selects it, and otherwise returns nil functions. tap takes
// the call's packets. end must be called with the finished call and its faxes.
func (r *Recorder) Begin(c calls.Call) (tap func(modem.Packet), end func(calls.Call, []string)) {
	if !r.claim(c) {
		return nil, nil
	}
	p := &capture{queue: make(chan []byte, maxQueued+1), segment: []byte(fileHeader)}
	// A PIN would be in the SIP messages or the tones, and in any echo of those.
	if c.Direction == calls.Out && strings.Contains(c.Number, phone.Masked) {
		p.index.Problem = calls.RecordingSecret
	}
	r.writing.Go(func() {
		r.savePlan()
		r.store(c.ID, p)
	})
	return p.add, func(c calls.Call, faxes []string) { time.AfterFunc(linger, func() { p.end(c, faxes) }) }
}

func (p *capture) add(packet modem.Packet) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ended || p.index.Problem != "" {
		return
	}
	switch p.segment = appendPacket(p.segment, packet); {
	case len(p.segment) < segmentSize:
	case len(p.queue) == maxQueued || p.queued == maxSegments-1:
		p.index.Problem = calls.RecordingCut
	default:
		p.queue <- p.segment
		p.segment, p.queued = nil, p.queued+1
	}
}

func (p *capture) end(c calls.Call, faxes []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, remote := range []*string{&c.Number, &c.Called, &c.Station} {
		*remote = fmt.Sprintf("%.*s", calls.MaxField/4, *remote) // characters of up to 4 bytes
	}
	p.ended, p.index.Call, p.index.Faxes = true, c, faxes
	p.queue <- p.segment // into the spare place
	p.segment = nil
	close(p.queue)
}

// store writes the segments of p as they fill, and then the index. A segment holds whole packets,
// so those before a failure are a valid file.
func (r *Recorder) store(id string, p *capture) {
	var x Index
	sum := sha256.New()
	for segment := range p.queue {
		if x.Problem != "" || r.warn(r.cfg.Admit(int64(len(segment)))) || r.warn(r.write(segmentFile(id, x.Segments), segment)) {
			x.Problem = calls.RecordingCut
			continue
		}
		sum.Write(segment)
		x.Segments, x.Size = x.Segments+1, x.Size+int64(len(segment))
	}
	x.Call, x.Faxes, x.Problem = p.index.Call, p.index.Faxes, cmp.Or(p.index.Problem, x.Problem)
	x.Hash, x.Expires = hex.EncodeToString(sum.Sum(nil)), fax.At(time.Now().Add(lifetime))
	r.warn(r.writeJSON(filepath.Join(id, indexFile), x)) // without it, the recording lasts until a restart
	r.mu.Lock()
	r.stored = append(r.stored, x)
	r.mu.Unlock()
	r.warn(r.sweep())
}
