package uploads

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// A shared upload (fax.Upload.Shared) can be continued and submitted at any node. A node
// that needs one copies the bytes that it lacks from the node that has the most. When the
// upload ends at one node, that node ends the other copies, too.

// Method is the name of the RPC method that Table.Serve implements.
const Method = "uploads"

const (
	sharedPrefix = "up-"           // starts the ID of a shared upload
	copyChunk    = 512 << 10       // bytes per RPC
	askTimeout   = 3 * time.Second // for a request to all other nodes
)

// Peers gives access to the other nodes of the cluster.
type Peers struct {
	// Names returns the other nodes that are up.
	Names func() []string
	// Call makes an RPC to a node.
	Call func(ctx context.Context, node, method string, body []byte) ([]byte, error)
}

// ShareWith lets the table exchange shared uploads with other nodes. Call it before using the table.
func (u *Table) ShareWith(p Peers) { u.peers = p }

// reference identifies an account's shared upload at any node: by ID or, if the upload is
// resumable, by hash and size.
type reference struct {
	Account, ID, Hash string
	Size              int64 // 0 matches any size
}

// peerRequest is the body of an RPC.
type peerRequest struct {
	reference
	Action string
	Offset int64 // for actionRead
}

// Values of peerRequest.Action.
const (
	actionStat    = "stat"
	actionRead    = "read"
	actionRemove  = "remove"
	actionRelease = "release" // see Table.Release
)

// peerUpload describes an upload at another node.
type peerUpload struct {
	reference
	Written int64
	Sum     string // SHA-256 of a finished upload; otherwise ""
	node    string
}

func (up *transfer) shared() bool { return strings.HasPrefix(up.id, sharedPrefix) }

// reference returns the reference that matches up and all its copies.
func (up *transfer) reference() reference {
	if !up.resumable() && up.copied != nil { // a copy made by Fetch has no hash of its own
		return *up.copied
	}
	return reference{up.holder.Account, up.id, up.want.Hash, up.want.Size}
}

func (r reference) matches(up *transfer) bool {
	own := up.reference()
	return up.shared() && own.Account == r.Account &&
		(own.ID == r.ID || r.Hash != "" && own.Hash == r.Hash && (r.Size == 0 || own.Size == r.Size))
}

// Serve handles another node's RPC about a shared upload.
func (u *Table) Serve(_ context.Context, _ string, body []byte) ([]byte, error) {
	var q peerRequest
	if err := json.Unmarshal(body, &q); err != nil {
		return nil, err
	}
	var found *transfer
	var state peerUpload
	u.mu.Lock()
	if q.Action == actionRemove || q.Action == actionRelease {
		u.applyLocked(q)
	} else {
		for _, up := range u.all {
			if q.matches(up) && up.written > state.Written {
				ref := up.reference()
				found, state, up.copied = up, peerUpload{reference: ref, Written: up.written, Sum: up.hash}, &ref
			}
		}
	}
	u.mu.Unlock()
	if q.Action != actionRead {
		return json.Marshal(state)
	}
	if found == nil || q.Offset < 0 {
		return nil, errTaken
	}
	found.writing.Lock()
	defer found.writing.Unlock()
	content, err := found.store.open()
	if err != nil {
		return nil, err
	}
	defer content.Close()
	return io.ReadAll(io.NewSectionReader(content, q.Offset, copyChunk))
}

// askAll sends a request about an upload to all other nodes, and returns the response of the node
// that has the most bytes of it. Nodes that fail or run an older release are treated as having
// none, so the client sends those bytes again.
func (u *Table) askAll(ctx context.Context, q peerRequest) (best peerUpload) {
	if u.peers.Names == nil {
		return best
	}
	copies, _ := rpc.Method[peerRequest, peerUpload](Method).All(ctx, rpc.Transport(u.peers.Call), u.peers.Names(), q, askTimeout)
	for node, one := range copies {
		one.node = node
		if one.Written > best.Written {
			best = one
		}
	}
	return best
}

// copyFrom fetches the missing bytes of the upload from source, another node's copy. If that copy
// is complete, it commits the upload.
func (h *Upload) copyFrom(ctx context.Context, source peerUpload) error {
	u := h.owner
	u.mu.Lock()
	if h.up.resumable() {
		h.up.copied = &source.reference
	}
	u.mu.Unlock()
	for offset := h.State().Offset; offset < source.Written; offset = h.State().Offset {
		data, err := rpc.Method[peerRequest, []byte](Method).Call(ctx, u.peers.Call, source.node, peerRequest{source.reference, actionRead, offset})
		if err == nil && len(data) == 0 {
			err = io.ErrUnexpectedEOF
		}
		if err != nil {
			return fax.Errorf(fax.Unavailable, "cannot copy the upload from node %s: %v; retry", source.node, err)
		}
		if _, err := h.Write(data); err != nil {
			return err
		}
	}
	if source.Sum == "" {
		return nil
	}
	return h.Commit(ctx, source.Sum)
}

// CatchUp adds to a shared, resumable upload the bytes that were sent to other nodes. It does
// nothing for other uploads.
func (h *Upload) CatchUp(ctx context.Context, owner Holder) error {
	up, state := h.up, h.State()
	if !up.shared() || !up.resumable() || state.Done {
		return nil
	}
	source := h.owner.askAll(ctx, peerRequest{reference: reference{Account: owner.Account, Hash: up.want.Hash, Size: up.want.Size}, Action: actionStat})
	if source.Written == 0 {
		return nil
	}
	return h.copyFrom(ctx, source)
}

// Fetch is like Open, but first copies a finished, shared upload that only another node has.
func (u *Table) Fetch(ctx context.Context, h Holder, id string) (*Document, error) {
	doc, err := u.Open(h, id)
	if fax.KindOf(err) != fax.NotFound || !strings.HasPrefix(id, sharedPrefix) {
		return doc, err
	}
	source := u.askAll(ctx, peerRequest{reference: reference{Account: h.Account, ID: id}, Action: actionStat})
	if source.Sum == "" {
		return nil, err
	}
	if err := u.Room(source.Written); err != nil {
		return nil, err
	}
	// The copy is exempt from the limits on the number of uploads: refusing it would keep a
	// client that has reached them from submitting anything.
	up := &transfer{id: ids.New(time.Now()), holder: Holder{Account: h.Account}, want: fax.Upload{Size: source.Written}, store: &spool{dir: u.dir}, connected: true}
	u.mu.Lock()
	u.all[up.id] = up
	u.mu.Unlock()
	handle := &Upload{owner: u, up: up, begun: time.Now()}
	defer handle.Leave()
	if err := up.prepare(); err != nil {
		return nil, fmt.Errorf("copy upload: %w", err)
	}
	if err := handle.copyFrom(ctx, source); err != nil {
		return nil, err
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.all[id] != nil || u.all[up.id] != up { // a concurrent request was faster, or the table is closed
		u.removeLocked(up)
	} else {
		delete(u.all, up.id)
		up.id, up.copied, u.all[id] = id, &source.reference, up
	}
	return u.openLocked(h, id)
}

// Discard removes one of h's uploads, at all nodes if the upload is shared. A shared, resumable
// upload may also be named by its SHA-256. Discard does nothing if there is no such upload.
func (u *Table) Discard(ctx context.Context, h Holder, id string) {
	if sum, err := hex.DecodeString(id); err != nil || len(sum) != sha256.Size {
		u.endByID(ctx, h, id, actionRemove)
	} else {
		u.applyAll(ctx, peerRequest{reference: reference{Account: h.Account, Hash: strings.ToLower(id)}, Action: actionRemove})
	}
}

// Release ends one of h's uploads after a submission has used it. The upload is removed, unless it
// is shared and resumable: all of an account's clients that upload the same document get that
// upload, so another may still need it. It then stays for UploadLife, or until its space is needed.
func (u *Table) Release(ctx context.Context, h Holder, id string) {
	u.endByID(ctx, h, id, actionRelease)
}

// endByID applies actionRemove or actionRelease to one of h's uploads, whichever node has it.
func (u *Table) endByID(ctx context.Context, h Holder, id, action string) {
	u.mu.Lock()
	up := u.all[id]
	owned := up != nil && h.has(up)
	u.mu.Unlock()
	if owned {
		u.end(ctx, up, action)
	} else if strings.HasPrefix(id, sharedPrefix) {
		// The pieces at other nodes have other IDs, and are found by the upload's hash.
		if found := u.askAll(ctx, peerRequest{reference: reference{Account: h.Account, ID: id}, Action: actionStat}); found.Written > 0 {
			u.applyAll(ctx, peerRequest{reference: found.reference, Action: action})
		}
	}
}

// end applies actionRemove or actionRelease to up and to all its copies.
func (u *Table) end(ctx context.Context, up *transfer, action string) {
	u.mu.Lock()
	q, copied := peerRequest{reference: up.reference(), Action: action}, up.copied != nil
	if !up.shared() {
		u.removeLocked(up)
		u.mu.Unlock()
		return
	}
	u.applyLocked(q)
	u.mu.Unlock()
	if copied {
		u.askAll(ctx, q)
	}
}

// applyAll carries out a request to remove or release an upload, here and at all other nodes.
func (u *Table) applyAll(ctx context.Context, q peerRequest) {
	u.mu.Lock()
	u.applyLocked(q)
	u.mu.Unlock()
	u.askAll(ctx, q)
}

func (u *Table) applyLocked(q peerRequest) {
	for _, up := range u.all {
		switch {
		case !q.matches(up):
		case q.Action == actionRelease && up.resumable():
			up.used, up.seen = true, time.Now()
		default:
			u.removeLocked(up)
		}
	}
}
