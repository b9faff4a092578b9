package join

import (
	"context"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// Sites returns the sites of the cluster of the member at addr, without using up the join token.
// It returns none if the token is invalid, or the member runs release 0.5.
func Sites(ctx context.Context, network peer.Network, tokenText, addr string) (fax.Sites, error) {
	t, err := parseToken(tokenText)
	if err != nil {
		return nil, err
	}
	resp, err := exchange(ctx, network, addr, t.authority, joinRequest{TokenID: ledger.TokenID(t.hash()), Secret: t.secret[:]})
	return resp.Sites, err
}

// describe responds to a request with a TokenID. Only the holder of a valid token gets the sites.
func (s *Server) describe(q joinRequest) (resp joinResponse, err error) {
	if resp.TokenHash, err = s.Ledger.TokenHash(q.TokenID); err != nil || resp.TokenHash != secretHash(q.Secret) {
		return resp, err
	}
	tokens, err := s.Ledger.JoinTokens()
	if slices.ContainsFunc(tokens, func(t fax.JoinToken) bool { return t.ID == q.TokenID && t.Void(fax.At(time.Now())) == "" }) {
		resp.Sites, err = s.Ledger.Sites()
	}
	return resp, err
}
