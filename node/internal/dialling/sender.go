package dialling

import (
	"cmp"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/header"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
	"github.com/faxmesh/faxmesh/node/internal/faxstore"
	"github.com/faxmesh/faxmesh/node/internal/forwarded"
	"github.com/faxmesh/faxmesh/node/internal/match"
)

// Header configures the header line of sent pages. It converts from node.Header, which describes the fields.
type Header struct {
	Name     string
	Language string
	Zone     *time.Location
	Fonts    *lettering.Fonts
}

// AddHeader adds the header, the answer code and the warning of a forwarded fax to the pages of a call.
func (s *Service) AddHeader(line string, j *fax.Job, at time.Time, pages modem.Pages) modem.Pages {
	if notice := forwarded.Notice(j.Notes); notice != "" {
		pages = faxstore.WithNotice(pages, notice, header.NoticeAbove)
	}
	h := s.Settings().Header
	if h == nil && j.AnswerCode == "" {
		return pages
	} else if h == nil {
		return faxstore.WithHeader(pages, nil, header.Line{AnswerCode: j.AnswerCode, CodeOnly: true})
	}
	from := s.senderOf(line, j)
	return faxstore.WithHeader(pages, h.Fonts, header.Line{
		At:         at.In(h.Zone),
		Name:       from.name,
		Number:     from.number,
		To:         j.Number,
		Language:   h.Language,
		AnswerCode: j.AnswerCode,
	})
}

// Sender returns the sender that the page header shows for j on a line, or "" if headers are off.
func (s *Service) Sender(line string, j *fax.Job) string {
	from := s.senderOf(line, j)
	switch {
	case s.Settings().Header == nil:
		return ""
	case from.name == "" || from.number == "":
		return from.name + from.number
	}
	return from.name + ", " + from.number
}

// StationID returns the station ID that a line transmits for j, or "" for the line's own.
func (s *Service) StationID(line string, j *fax.Job) string {
	return cmp.Or(j.SenderID, s.senderOf(line, j).station)
}

// sender is how a fax appears to its receiver, who may reply to it.
type sender struct{ name, number, station string }

// senderOf returns the site that accepted j, whichever site dials, with the number of j's department or
// owner if there is one. Only a site without lines borrows the number of the dialling line.
func (s *Service) senderOf(line string, j *fax.Job) sender {
	from := sender{number: s.Table().Numbers[line]}
	if h := s.Settings().Header; h != nil {
		from.name = h.Name
	}
	d, err := s.directory()
	if err != nil { // an unreadable ledger stops the node
		return from
	}
	if home := s.Cluster.Ledger().Origin(j.Home); home.Name != "" && fax.Fold(home.Site) != fax.Fold(s.Cluster.Site()) {
		name, first := d.SiteSender(home, j.Called())
		from = sender{cmp.Or(s.headerName(home.Site, name), from.name), cmp.Or(first.Number, from.number), first.ID}
	}
	public := func(number string) bool { return strings.HasPrefix(number, "+") }
	from.number = cmp.Or(s.CallerID(line, j), d.CallerID(j, public), from.number)
	return from
}

// headerName returns the sender's name of another site. published is that of one of its servers, which
// may have been down since the site was renamed, or "".
func (s *Service) headerName(siteID, published string) string {
	sites, _ := s.Cluster.Ledger().Sites() // as in senderOf
	site, _ := sites.Find(siteID)
	if published != "" && !site.HasName(published) {
		return published
	}
	stored := ""
	values, _, _ := s.Cluster.Ledger().NodeSettings()
	for _, v := range values { // the cluster's value precedes the site's
		if v.Name == "HEADER.NAME" && v.Node == "" && (v.Site == "" || site.HasName(v.Site)) {
			stored = v.Value
		}
	}
	return cmp.Or(stored, site.Name)
}

// CallerID returns the number that a call for j shows on a channel, or "" for the line's own.
// Carriers refuse foreign numbers, so a trunk shows only an owner's number from its own block.
func (s *Service) CallerID(channel string, j *fax.Job) string {
	name, _ := fax.SplitChannel(channel)
	l, _ := s.Table().Line(name)
	if j.CallerID != "" || l.Trunk == nil || l.Trunk.Info().FixedCallerID {
		return j.CallerID
	}
	d, _ := s.directory() // after an error, the line's number will do
	if d == nil {
		return ""
	}
	line := match.Announced(s.Settings().Place, l.Number)
	return line.Spell(d.CallerID(j, func(number string) bool { return match.Blocks(l.Trunk.Info().Blocks).Covers(number, line) }))
}

// SignalledID is like CallerID, but follows the dial format of a trunk that has no fixed caller ID.
func (s *Service) SignalledID(channel string, j *fax.Job) string {
	return s.signalledID(s.telephone(), channel, j)
}

func (s *Service) signalledID(t *telephone, channel string, j *fax.Job) string {
	id := s.CallerID(channel, j)
	name, _ := fax.SplitChannel(channel)
	l, _ := s.Table().Line(name)
	if l.Trunk == nil || l.Trunk.Info().FixedCallerID {
		return id
	}
	return cmp.Or(t.signalled(channel, cmp.Or(id, l.Number)), id)
}
