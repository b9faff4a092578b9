package node

import (
	"cmp"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/header"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
	"github.com/faxmesh/faxmesh/node/internal/faxstore"
)

// Header configures the header line of sent pages. Besides the sender's name, the line
// shows the time, the fax numbers and the page count.
type Header struct {
	Name     string // the sender's name
	Language string // two-letter code
	Zone     *time.Location
	Fonts    *lettering.Fonts
}

// addHeader adds the header and the answer code to the pages of a call.
func (p *parts) addHeader(line string, j *fax.Job, at time.Time, pages modem.Pages) modem.Pages {
	h := p.config().Header
	if h == nil && j.AnswerCode == "" {
		return pages
	} else if h == nil {
		return faxstore.WithHeader(pages, nil, header.Line{AnswerCode: j.AnswerCode, CodeOnly: true})
	}
	return faxstore.WithHeader(pages, h.Fonts, header.Line{
		At: at.In(h.Zone), Name: h.Name, Number: cmp.Or(p.callerID(line, j), p.table.Load().numbers[line]), To: j.Number, Language: h.Language, AnswerCode: j.AnswerCode,
	})
}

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
