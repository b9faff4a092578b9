package join

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// Successor is the notice of a restored cluster to its former machines. They share no member with
// it, so the notice arrives like a request to join.
type Successor struct {
	Proof []byte     `json:"proof"` // see SuccessorProof
	Since fax.Millis `json:"since"` // when the restored cluster became active
}

// SuccessorProof returns a value that only a holder of the CA's key can compute. It admits no node.
func SuccessorProof(root peer.Root) []byte {
	mac := hmac.New(sha256.New, root.Key)
	mac.Write([]byte("faxmesh-successor"))
	return mac.Sum(nil)
}

// Send delivers the notice to the node at addr, if that has the CA with the given hash.
func (s Successor) Send(ctx context.Context, network peer.Network, addr string, authority [sha256.Size]byte) error {
	// Without a token ID, release 0.5 would record a failed attempt to join.
	_, err := exchange(ctx, network, addr, authority, joinRequest{Successor: &s, TokenID: "none"})
	return err
}

func (s *Server) hearSuccessor(notice Successor) error {
	root, err := s.ID.Root()
	if err != nil || s.Replaced == nil || !hmac.Equal(notice.Proof, SuccessorProof(root)) {
		return err
	}
	return s.Replaced(notice.Since)
}
