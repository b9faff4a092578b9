package dialling

import (
	"cmp"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/header"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
	"github.com/faxmesh/faxmesh/node/internal/faxstore"
	"github.com/faxmesh/faxmesh/node/internal/match"
)

// Header configures the header line of sent pages. It converts from node.Header, which describes the fields.
type Header struct {
	Name     string
	Language string
	Zone     *time.Location
	Fonts    *lettering.Fonts
}

// AddHeader adds the header and the answer code to the pages of a call.
func (s *Service) AddHeader(line string, j *fax.Job, at time.Time, pages modem.Pages) modem.Pages {
	h := s.Settings().Header
	if h == nil && j.AnswerCode == "" {
		return pages
	} else if h == nil {
		return faxstore.WithHeader(pages, nil, header.Line{AnswerCode: j.AnswerCode, CodeOnly: true})
	}
	return faxstore.WithHeader(pages, h.Fonts, header.Line{
		At:         at.In(h.Zone),
		Name:       h.Name,
		Number:     cmp.Or(s.CallerID(line, j), s.Table().Numbers[line]),
		To:         j.Number,
		Language:   h.Language,
		AnswerCode: j.AnswerCode,
	})
}

// Sender returns the sender shown in the page header for a line, or "" if headers are off.
func (s *Service) Sender(line string) string {
	header, number := s.Settings().Header, s.Table().Numbers[line]
	switch {
	case header == nil:
		return ""
	case header.Name == "" || number == "":
		return header.Name + number
	}
	return header.Name + ", " + number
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
