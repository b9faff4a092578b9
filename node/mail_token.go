package node

import (
	"log/slog"
	"os"
	"strings"

	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/node/lines"
)

// renewedToken stores, in an encrypted file of this node, the OAuth2 refresh token with which the
// provider has replaced the one in the settings. Entering another token makes the file obsolete.
type renewedToken struct {
	configured string
	path       string
	seal       lines.Sealer
	log        *slog.Logger
}

func (r renewedToken) Load() string {
	data, err := os.ReadFile(r.path)
	if err == nil {
		data, err = r.seal.Opened(data)
	}
	if token, ok := strings.CutPrefix(string(data), r.configured+"\n"); ok && err == nil {
		return token
	}
	return ""
}

func (r renewedToken) Save(token string) {
	data, err := r.seal.Sealed([]byte(r.configured + "\n" + token))
	if err == nil {
		err = durable.WriteFile(r.path, data, 0o600)
	}
	if err != nil {
		r.log.Warn("cannot save the new OAuth2 refresh token; mail may fail after a restart", "err", err)
	}
}
