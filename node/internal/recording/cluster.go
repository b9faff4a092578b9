package recording

import (
	"context"
	"encoding/json"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// Method is the RPC that Recorder.Serve answers. The response is a segment, or else a state as JSON.
const Method rpc.Method[request, []byte] = "recordings"

const listTimeout = 5 * time.Second

// request asks a node for its state or, with Segment, for the bytes of a segment.
type request struct {
	Plan    *calls.Plan // set first, unless it names no trunk of the node; the zero Plan stops
	ID      string      // a prefix that selects recordings
	Segment *int
}

// state is the response of one node, or of all.
type state struct {
	Accepted bool // the Plan of the request was set
	Active   []calls.ActivePlan
	Stored   []Index
	missing  []string
}

// Serve answers a request of a Cluster.
func (r *Recorder) Serve(_ context.Context, _ string, q request) ([]byte, error) {
	s := state{Stored: slices.DeleteFunc(r.all(), func(x Index) bool { return !strings.HasPrefix(x.Call.ID, q.ID) || r.gone(x) })}
	if q.Segment != nil {
		if len(s.Stored) != 1 {
			return nil, fax.Errorf(fax.NotFound, "the recording has been deleted")
		}
		return r.read(segmentFile(s.Stored[0].Call.ID, *q.Segment))
	}
	if s.Accepted = q.Plan != nil && (q.Plan.Calls == 0 || r.cfg.HasTrunk(q.Plan.Line)); s.Accepted {
		r.setPlan(*q.Plan)
	}
	if p, active := r.activePlan(); active {
		s.Active = append(s.Active, p)
	}
	return json.Marshal(s)
}

// Cluster reaches the Recorders of all nodes. It checks no rights. The zero value has no nodes.
type Cluster struct {
	Nodes func() []string
	Call  rpc.Transport
}

func (c Cluster) askAll(ctx context.Context, q request) (all state) {
	if c.Nodes == nil {
		return all
	}
	states, missing := rpc.Method[request, state](Method).All(ctx, c.Call, c.Nodes(), q, listTimeout)
	for _, node := range slices.Sorted(maps.Keys(states)) {
		s := states[node]
		all = state{Accepted: all.Accepted || s.Accepted, Active: append(all.Active, s.Active...), Stored: append(all.Stored, s.Stored...)}
	}
	all.missing = slices.Sorted(maps.Keys(missing))
	return all
}

func (s state) list() calls.Recordings {
	l := calls.Recordings{Active: append([]calls.ActivePlan{}, s.Active...), Stored: []calls.Recording{}, Missing: append([]string{}, s.missing...)}
	slices.SortFunc(s.Stored, func(a, b Index) int { return strings.Compare(b.Call.ID, a.Call.ID) })
	for _, x := range s.Stored[:min(len(s.Stored), calls.MaxRecordings)] {
		l.Stored = append(l.Stored, x.Recording)
	}
	return l
}

// absent returns notFound, unless a node that did not respond may have what was sought.
func (s state) absent(notFound error) error {
	if len(s.missing) == 0 {
		return notFound
	}
	return fax.Errorf(fax.NotFound, "%v; these nodes did not respond or run an older release: %s", notFound, strings.Join(s.missing, ", "))
}

// List returns the plans and the newest recordings.
func (c Cluster) List(ctx context.Context) calls.Recordings { return c.askAll(ctx, request{}).list() }

// SetPlan gives p to the nodes with a trunk that it selects. The zero Plan stops all recording.
func (c Cluster) SetPlan(ctx context.Context, p calls.Plan) (calls.Recordings, error) {
	s := c.askAll(ctx, request{Plan: &p})
	if !s.Accepted {
		return s.list(), s.absent(fax.Errorf(fax.NotFound, "no such SIP trunk was found, and calls on modems cannot be recorded"))
	}
	return s.list(), nil
}

// Open returns the recording whose ID is or begins with id, and a reader of its pcap file.
func (c Cluster) Open(ctx context.Context, id string) (x Index, file io.Reader, err error) {
	s := c.askAll(ctx, request{ID: id})
	switch {
	case id == "" || len(s.Stored) == 0:
		return x, nil, s.absent(fax.Errorf(fax.NotFound, "there is no recording of the call %.40q", id))
	case len(s.Stored) > 1:
		return x, nil, fax.Errorf(fax.Invalid, "several recorded calls begin with %s; give the whole ID", id)
	case s.Stored[0].Problem == calls.RecordingSecret:
		return x, nil, fax.Errorf(fax.NotFound, "the call was not recorded, because a PIN was dialled")
	case s.Stored[0].Size == 0:
		return x, nil, fax.Errorf(fax.NotFound, "the call was not recorded, because the disk was full or failed")
	}
	return s.Stored[0], &reader{ctx: ctx, cluster: c, index: s.Stored[0]}, nil
}

// reader fetches a recording one segment at a time.
type reader struct {
	ctx     context.Context
	cluster Cluster
	index   Index
	next    int
	unread  []byte
}

func (r *reader) Read(p []byte) (n int, err error) {
	for ; len(r.unread) == 0; r.next++ {
		if r.next == r.index.Segments {
			return 0, io.EOF
		}
		call := r.index.Call
		if r.unread, err = Method.Call(r.ctx, r.cluster.Call, call.Node, request{ID: call.ID, Segment: &r.next}); err != nil {
			return 0, fax.Errorf(fax.Unavailable, "cannot get the recording from node %s: %v", call.Node, err)
		}
	}
	n = copy(p, r.unread)
	r.unread = r.unread[n:]
	return n, nil
}
