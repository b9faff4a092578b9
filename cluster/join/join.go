// Package join implements both sides of the protocol that adds a node to a cluster.
package join

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/disk"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/path"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/keys"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/link"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// Limits. Requests come from unauthenticated peers.
const (
	joinTimeout = 20 * time.Second // for the whole exchange
	maxRequest  = 8 << 10          // bytes
	maxResponse = 1 << 20          // bytes
)

// joinRequest is the only message that a joining node sends.
type joinRequest struct {
	Secret  []byte   `json:"secret"`
	Request []byte   `json:"request"`         // PKCS #10, DER
	Node    fax.Node `json:"node"`            // name, site and addresses
	Probe   []byte   `json:"probe,omitempty"` // served at the advertised address; empty skips the test

	TokenID string `json:"token_id,omitempty"` // asks only for this token's hash and the sites; see Secret.Token and Sites

	Successor *Successor `json:"successor,omitempty"` // replaces the request
}

// joinResponse holds either an error or the new member's credentials and the member list.
type joinResponse struct {
	Error *fax.Error      `json:"error,omitempty"`
	As    peer.Membership `json:"as"`
	Roll  members.List    `json:"roll"`
	Rules json.RawMessage `json:"rules,omitempty"` // from Server.FileRules; earlier releases send none

	TokenHash string    `json:"token_hash,omitempty"`
	Sites     fax.Sites `json:"sites,omitempty"`
}

// Join adds node to a cluster through the member at addr, using a join token. The private key
// is generated locally and never leaves the machine. An interrupted Join can be retried with
// the same name and token. Join does not start the node.
func Join(ctx context.Context, node datadir.Node, tokenText, addr string) error {
	if err := datadir.CheckEmpty(node.Dir); err != nil {
		return err
	}
	if err := fax.CheckName("node", node.Name); err != nil {
		return err
	}
	t, err := parseToken(tokenText)
	if err != nil {
		return err
	}
	staging := filepath.Join(node.Dir, datadir.New)
	identity := filepath.Join(staging, datadir.Identity)
	if err := errors.Join(durable.MkdirAll(identity, 0o700), cleanStaging(staging)); err != nil {
		return err
	}
	applicant, err := peer.Apply(identity, node.Name)
	if err != nil {
		return err
	}
	resp, err := sendRequest(ctx, addr, t, applicant, node)
	if err != nil {
		return err
	}
	id, err := applicant.Accept(resp.As)
	if err != nil {
		return fmt.Errorf("cannot join via the node at %s: %w", addr, err)
	}
	if err := keys.Install(id, resp.Roll.Trust.Whole()); err != nil {
		return fmt.Errorf("cannot join via the node at %s: %w", addr, err)
	}
	if !id.HasAuthority(t.authority) {
		return fax.Errorf(fax.Invalid, "the node at %s sent the keys of a different cluster", addr)
	}
	if err := id.Save(identity); err != nil {
		return err
	}
	if err := resp.Roll.Write(filepath.Join(staging, datadir.Members)); err != nil {
		return err
	}
	if node.FileRules != nil {
		if _, err := node.FileRules.Write(resp.Rules); err != nil {
			return err
		}
	}
	return durable.Rename(staging, node.Own())
}

// cleanStaging empties Join's temporary directory, except for the node's key. A ledger and log
// left there by an interrupted init or restore would make this node the leader of its own
// cluster.
func cleanStaging(staging string) error {
	entries, err := os.ReadDir(staging)
	for _, e := range entries {
		if e.Name() != datadir.Identity {
			err = errors.Join(err, disk.RemoveAll(filepath.Join(staging, e.Name())))
		}
	}
	return err
}

func sendRequest(ctx context.Context, addr string, t token, a *peer.Applicant, node datadir.Node) (resp joinResponse, err error) {
	request, err := a.Request()
	if err != nil {
		return resp, err
	}
	var probe []byte
	if node.ProbeListen != "" {
		var stop func()
		if probe, stop, err = answerProbes(node.Network, node.ProbeListen); err != nil {
			return resp, err
		}
		defer stop()
	}
	return exchange(ctx, node.Network, addr, t.authority, joinRequest{Secret: t.secret[:], Request: request, Probe: probe,
		Node: fax.Node{Name: node.Name, Site: node.Site, PeerAddr: node.PeerAddr, ClientAddr: node.ClientAddr, Knows: ledger.Newest}})
}

// exchange sends q to the member at addr, whose CA must have the hash authority.
func exchange(ctx context.Context, network peer.Network, addr string, authority [sha256.Size]byte, q joinRequest) (resp joinResponse, err error) {
	body, err := json.Marshal(q)
	if err != nil {
		return resp, err
	}
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	conn, err := peer.DialJoin(ctx, network, addr, authority)
	if path.Swallowed(err) { // retry with small segments; the running node reports the MTU problem
		if segment := path.Widest(ctx, func(ctx context.Context, segment int) bool {
			try, err := peer.DialJoin(ctx, link.Small(segment), addr, authority)
			if err == nil {
				try.Close()
			}
			return err == nil
		}); segment > 0 {
			conn, err = peer.DialJoin(ctx, link.Small(segment), addr, authority)
		}
	}
	if err != nil {
		return resp, fax.Errorf(fax.Unavailable, "cannot join via the node at %s: %v", addr, err)
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	err = peer.WriteFrame(conn, body)
	var frame []byte
	if err == nil {
		frame, err = peer.ReadFrame(conn, maxResponse)
	}
	if err != nil {
		return resp, fax.Errorf(fax.Unavailable, "the node at %s did not respond to the join request; is that its cluster port? %v", addr, err)
	}
	if err := json.Unmarshal(frame, &resp); err != nil {
		return resp, fmt.Errorf("cannot decode the response from %s: %w", addr, err)
	}
	if resp.Error != nil {
		return resp, resp.Error
	}
	return resp, nil
}

// Server admits nodes that present a valid join token.
type Server struct {
	ID      *peer.Identity
	Ledger  *ledger.Ledger
	Network peer.Network // for connecting back to a joining node
	Propose func(ctx context.Context, c ledger.Command) (ledger.Result, error)
	List    func() (members.List, error)   // member list for the new node
	Refused func(what string, args ...any) // rate-limited logger for rejections
	Logger  *slog.Logger

	// Replaced, if set, is called for an authentic Successor.
	Replaced func(since fax.Millis) error
	// FileRules, if set, returns JSON to pass on to each admitted node.
	FileRules func(ctx context.Context) []byte
}

// NewToken creates a token with which up to maxUses nodes can join within ttl. The caller must
// have checked that account may create one.
func (s *Server) NewToken(ctx context.Context, account string, maxUses int, ttl time.Duration) (string, error) {
	t := newToken(s.ID.Authority())
	if err := s.putToken(ctx, t, account, maxUses, ttl); err != nil {
		return "", err
	}
	return t.String(), nil
}

func (s *Server) putToken(ctx context.Context, t token, account string, maxUses int, ttl time.Duration) error {
	now := time.Now()
	_, err := s.Propose(ctx, ledger.PutToken{
		Hash: t.hash(), Expires: fax.At(now.Add(ttl)), Uses: maxUses, By: account, Node: s.ID.Name, At: fax.At(now),
	})
	return err
}

// Serve handles join requests until ctx is done.
func (s *Server) Serve(ctx context.Context, l net.Listener) {
	defer context.AfterFunc(ctx, func() { l.Close() })()
	limiter := newFailureLimiter()
	var work sync.WaitGroup
	defer work.Wait()
	for {
		conn, err := l.Accept()
		if err != nil {
			return
		}
		work.Go(func() {
			defer conn.Close()
			ctx, cancel := context.WithTimeout(ctx, joinTimeout)
			defer cancel()
			defer context.AfterFunc(ctx, func() { conn.Close() })()
			if err := s.serve(ctx, conn, limiter); err != nil {
				s.Refused("join request failed", "from", conn.RemoteAddr(), "err", err)
			}
		})
	}
}

// serve handles one join request. The error is only for logging.
func (s *Server) serve(ctx context.Context, conn net.Conn, limiter *failureLimiter) error {
	frame, err := peer.ReadFrame(conn, maxRequest)
	if errors.Is(err, io.EOF) { // see Find
		return nil
	}
	if err != nil {
		return err
	}
	var q joinRequest
	if err := json.Unmarshal(frame, &q); err != nil {
		return errors.New("malformed join request")
	}
	var resp joinResponse
	if q.Successor != nil {
		err = s.hearSuccessor(*q.Successor)
	} else if q.TokenID != "" {
		resp, err = s.describe(q)
	} else if from := origin(conn.RemoteAddr()); limiter.allow(from) {
		resp, err = s.admit(ctx, q, conn.RemoteAddr().String())
		if kind := fax.KindOf(err); err != nil && kind != fax.Unavailable && limiter.recordFailure(from) {
			s.recordRejection(ctx, q.Node.Name, conn.RemoteAddr(), err)
		}
	} else {
		err = fax.Errorf(fax.Busy, "too many failed join attempts; retry in a minute")
	}
	if err != nil {
		var reason *fax.Error
		if !errors.As(err, &reason) {
			reason = &fax.Error{Kind: fax.Internal, Text: "the node could not process the join request; see its log for the cause"}
		}
		resp = joinResponse{Error: reason}
	}
	frame, encodeErr := json.Marshal(resp)
	if encodeErr != nil {
		return encodeErr
	}
	return errors.Join(err, peer.WriteFrame(conn, frame))
}

func (s *Server) recordRejection(ctx context.Context, name string, from net.Addr, why error) {
	if fax.CheckName("node", name) != nil {
		name = ""
	}
	_, err := s.Propose(ctx, ledger.Note{Activity: fax.Activity{At: fax.At(time.Now()), Who: name, Node: s.ID.Name, What: "refuse-join", Object: name,
		Detail: fmt.Sprintf("from %s: %v", from, why)}})
	if err != nil {
		s.Logger.Warn("cannot add a rejected join attempt to the activity record", "from", from, "err", err)
	}
}

// admit makes the requesting node a member. It checks the join token first, so that a peer
// without a token cannot learn which names are taken.
func (s *Server) admit(ctx context.Context, q joinRequest, addr string) (resp joinResponse, err error) {
	if err := fax.CheckName("node", q.Node.Name); err != nil {
		return resp, err
	}
	cert, err := s.ID.Admit(q.Request, q.Node.Name)
	if err != nil {
		return resp, fax.Errorf(fax.Invalid, "invalid certificate request: %v", err)
	}
	now := fax.At(time.Now())
	if _, err := s.Propose(ctx, ledger.SpendToken{Hash: secretHash(q.Secret), Node: q.Node.Name, Fingerprint: peer.Fingerprint(cert), From: addr, At: now}); err != nil {
		return resp, err
	}
	if err := members.RecentEnough(s.Ledger, q.Node); err != nil {
		return resp, err
	}
	if len(q.Probe) > 0 {
		if err := s.probe(ctx, q, addr); err != nil {
			return resp, err
		}
	}
	sites, err := s.Ledger.Sites()
	if err != nil {
		return resp, err
	}
	node := fax.Node{Name: q.Node.Name, Site: sites.ID(q.Node.Site), PeerAddr: q.Node.PeerAddr, ClientAddr: q.Node.ClientAddr, Fingerprint: peer.Fingerprint(cert), Joined: now, Knows: q.Node.Knows}
	if _, err := s.Propose(ctx, ledger.PutNode{Node: node}); err != nil {
		return resp, err
	}
	if resp.As, err = s.ID.Membership(cert); err != nil {
		return resp, err
	}
	if s.FileRules != nil {
		resp.Rules = s.FileRules(ctx)
	}
	resp.Roll, err = s.List()
	s.Logger.Info("node joined", "peer", node.Name, "addr", node.PeerAddr)
	return resp, err
}
