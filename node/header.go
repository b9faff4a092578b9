package node

import (
	"time"

	"github.com/faxmesh/faxmesh/node/header"
	"github.com/faxmesh/faxmesh/node/internal/dialling"
)

// headerWarnings logs and returns a warning if the header cannot show the sender's name.
func (n *Node) headerWarnings(h *Header) []string {
	if h == nil || h.Fonts == nil {
		return nil
	}
	warning := header.Warning(h.Fonts, h.Name)
	if warning == "" {
		return nil
	}
	n.log.Warn(warning)
	return []string{warning}
}

// Header configures the header line of sent pages. [dialling.Header] describes the fields.
type Header dialling.Header

// Receipts configures the receipts that this node issues.
type Receipts struct {
	Language string         // two-letter code; English if empty
	Zone     *time.Location // nil means local time
}
