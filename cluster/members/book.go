// Package members tracks the cluster's members, their addresses and the ledger commands
// that their releases support.
package members

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// List is a snapshot of the members and shared keys at a log index, as sent between nodes.
type List struct {
	Index uint64       `json:"index"`
	Nodes []fax.Node   `json:"nodes"`
	Ring  ledger.Ring  `json:"ring"`  // gossip keys
	Trust ledger.Trust `json:"trust"` // key material for the session key and CA
}

// Book is a node's view of the member list. The ledger is authoritative, but on a new or
// long-absent node it does not yet name the peers to catch up from. So Book uses the last
// List received from a peer until the ledger reaches that list's index.
type Book struct {
	own    string // name of this node
	ledger *ledger.Ledger
	path   string
	log    *slog.Logger

	writing   sync.Mutex // serializes file writes, which may be slow
	redirects sync.Map   // of redirect, by member name

	mu       sync.Mutex
	received List
}

// Open returns the member directory of the node named self. path is the file in which the
// latest member list is saved.
func Open(path, self string, l *ledger.Ledger, log *slog.Logger) (*Book, error) {
	b := &Book{own: self, ledger: l, path: path, log: log}
	data, err := os.ReadFile(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return b, nil
	case err != nil:
		return nil, fmt.Errorf("cannot read the list of cluster members: %w", err)
	}
	if err := json.Unmarshal(data, &b.received); err != nil {
		return nil, fmt.Errorf("cannot read the list of cluster members in %s: %w; delete the file, and the node uses the list in its ledger", path, err)
	}
	return b, nil
}

// Write saves the member list at path, for Open to read.
func (r List) Write(path string) error {
	data, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("cannot encode the list of cluster members: %w", err)
	}
	if err := durable.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return durable.WriteFile(path, data, 0o600)
}

// Learn adopts and saves r, a member list from a peer, if r is newer than both the ledger and
// any list received earlier.
func (b *Book) Learn(r List) error {
	index, _ := b.ledger.Applied()
	b.mu.Lock()
	newer := r.Index > index && r.Index > b.received.Index && len(r.Nodes) > 0
	if newer {
		b.received = r
	}
	b.mu.Unlock()
	if !newer {
		return nil
	}
	return b.Keep()
}

// Keep saves the current member list, for the next start and for repairing a damaged ledger.
func (b *Book) Keep() error {
	b.writing.Lock()
	defer b.writing.Unlock()
	r, err := b.Current()
	if err != nil {
		return err
	}
	return r.Write(b.path)
}

// ahead returns the member list received from a peer and whether it is newer than the local
// ledger.
func (b *Book) ahead() (List, bool) {
	index, _ := b.ledger.Applied()
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.received, b.received.Index > index
}

// Nodes lists the members.
func (b *Book) Nodes() ([]fax.Node, error) {
	if r, ahead := b.ahead(); ahead {
		return r.Nodes, nil
	}
	return b.ledger.Nodes()
}

// Ring returns the keys that encrypt gossip.
func (b *Book) Ring() (ledger.Ring, error) {
	if r, ahead := b.ahead(); ahead {
		return r.Ring.Whole(), nil
	}
	return b.ledger.Ring()
}

// Trust returns the salts from which members derive each version of the session key and the CA
// key.
func (b *Book) Trust() (ledger.Trust, error) {
	if r, ahead := b.ahead(); ahead {
		return r.Trust.Whole(), nil
	}
	return b.ledger.Trust()
}

// Current returns the member list to send to peers.
func (b *Book) Current() (List, error) {
	if r, ahead := b.ahead(); ahead {
		r.Ring, r.Trust = r.Ring.Whole(), r.Trust.Whole()
		return r, nil
	}
	index, _ := b.ledger.Applied()
	nodes, err := b.ledger.Nodes()
	ring, ringErr := b.ledger.Ring()
	trust, trustErr := b.ledger.Trust()
	return List{Index: index, Nodes: nodes, Ring: ring, Trust: trust}, errors.Join(err, ringErr, trustErr)
}

// Told returns the last member list received from a peer.
func (b *Book) Told() List {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.received
}

// Others returns the names of all other members, whether or not they are up.
func (b *Book) Others() []string {
	nodes, err := b.Nodes()
	if err != nil {
		b.log.Warn("cannot list cluster members", "err", err)
	}
	names := make([]string, 0, len(nodes))
	for _, n := range nodes {
		if n.Name != b.own {
			names = append(names, n.Name)
		}
	}
	return names
}

// Addresses returns the other members' addresses by name.
func (b *Book) Addresses() map[string]string {
	nodes, err := b.Nodes()
	if err != nil {
		return nil
	}
	all := make(map[string]string, len(nodes))
	for _, n := range nodes {
		if n.Name != b.own {
			all[n.Name] = b.addrOf(n)
		}
	}
	return all
}

// Find returns the named member.
func (b *Book) Find(name string) (fax.Node, bool) {
	if r, ahead := b.ahead(); ahead {
		return r.Find(name)
	}
	n, err := b.ledger.Node(name)
	return n, err == nil
}

// Find returns the named member.
func (r List) Find(name string) (fax.Node, bool) {
	for _, n := range r.Nodes {
		if n.Name == name {
			return n, true
		}
	}
	return fax.Node{}, false
}

// Member reports whether fingerprint identifies the named member's current key or its prepared
// replacement.
func (b *Book) Member(name, fingerprint string) bool {
	n, ok := b.Find(name)
	return ok && fingerprint != "" && (n.Fingerprint == fingerprint || n.Next == fingerprint)
}

// Stays reports whether an established connection may remain open: fingerprint must be that of
// the named member's previous, current or next key.
func (b *Book) Stays(name, fingerprint string) bool {
	n, ok := b.Find(name)
	return ok && fingerprint != "" && (n.Fingerprint == fingerprint || n.Next == fingerprint || n.Was == fingerprint)
}

// Locate returns a member's address and key fingerprint.
func (b *Book) Locate(name string) (addr, fingerprint string, ok bool) {
	n, ok := b.Find(name)
	addr = b.addrOf(n)
	return addr, n.Fingerprint, ok && addr != ""
}
