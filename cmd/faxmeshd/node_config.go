package main

import (
	"fmt"
	"time"
	_ "time/tzdata" // machines without the database of time zones

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/node/cover"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/imaging/source"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// defaultStationID derives a T.30 station ID (at most 20 ASCII characters) from the node's
// name, for lines that have none configured.
func defaultStationID(name string) string {
	var id []byte
	for _, r := range name {
		if r >= ' ' && r <= '~' && len(id) < fax.StationLen {
			id = append(id, byte(r))
		}
	}
	return string(id)
}

// place returns the country code, area code and dialling prefixes from the [TELEPHONE]
// settings.
func place(t settings.Telephone) numbering.Place {
	return numbering.Place{Country: t.Country, Area: t.Area, International: t.International, Trunk: t.Trunk, Extensions: t.Extensions}
}

// headerConfig returns the configuration of the header line on sent pages, or nil if it is
// turned off.
func headerConfig(h settings.Header, covers *cover.Press) (*node.Header, error) {
	if !h.On {
		return nil, nil
	}
	zone, err := siteZone(h)
	if err != nil {
		return nil, err
	}
	return &node.Header{Name: h.Name, Language: h.Language, Zone: zone, Fonts: covers.Fonts()}, nil
}

func siteZone(h settings.Header) (*time.Location, error) {
	if h.TimeZone == "" {
		return time.Local, nil
	}
	zone, err := time.LoadLocation(h.TimeZone)
	if err != nil {
		return nil, fmt.Errorf("invalid setting [HEADER] TIMEZONE: %w; use a name such as Europe/Berlin", err)
	}
	return zone, nil
}

// receiptConfig returns the language and time zone of receipts, taken from the page header
// settings even if headers are off.
func receiptConfig(h settings.Header) node.Receipts {
	zone, err := siteZone(h)
	if err != nil { // only with the header line off; headerConfig fails otherwise
		zone = time.Local
	}
	return node.Receipts{Language: h.Language, Zone: zone}
}

func documentConfig(d settings.Documents) node.Documents {
	return node.Documents{
		Programs: source.Programs{Ghostscript: d.Ghostscript, LibreOffice: d.LibreOffice, Chromium: d.Chromium, RSVGConvert: d.RSVGConvert, HEIFConvert: d.HEIFConvert},
		Workers:  d.Workers,
	}
}

func readingConfig(r settings.Reading) node.Reading {
	if r.ByCountry {
		r.Languages = nil // the node chooses
	}
	return node.Reading{On: r.On, Tesseract: r.Tesseract, Languages: r.Languages, FolderWait: r.FolderWait, MailWait: r.MailWait}
}

// openCovers loads the cover page template and fonts of the node in dir.
func openCovers(dir string, c settings.Cover) (*cover.Press, error) {
	fonts := make([]string, len(c.Fonts))
	for i, name := range c.Fonts {
		fonts[i] = settingsRelative(dir, name)
	}
	return cover.Open(settingsRelative(dir, c.Template), fonts)
}

func sessionPolicy(s settings.Sessions) desk.Seating {
	seats := desk.Seating{Idle: s.Idle, Life: s.Life}
	switch s.InUse {
	case settings.InUseRefuse:
		seats.InUse = ledger.InUseRefuse
	case settings.InUseTakeOver:
		seats.InUse = ledger.InUseTakeOver
	}
	limits := desk.Visitors{Most: s.Most, MostNear: s.MostNear, PerMinute: s.PerMinute, Grace: s.Grace}
	if s.Visitors {
		seats.Visitors = &limits
	} else {
		seats.VisitorLimits = limits
	}
	return seats
}

// webConfig returns the web server configuration, or nil if the web server is off.
func webConfig(dir string, values *settings.Values) *node.Web {
	w := values.Server().Web
	if w.Listen == "" {
		return nil
	}
	web := &node.Web{Listen: w.Listen, Advertise: w.Advertise, URL: w.URL, ACME: w.ACME, Authority: w.Authority, Proxies: values.TrustedProxies()}
	web.SendDelay = time.Duration(values.Int("WEB", "SENDDELAY")) * time.Second
	web.CertificateFile, web.KeyFile = settingsRelative(dir, w.Certificate), settingsRelative(dir, w.Key)
	return web
}

// settingsRelative returns the path of a file that the settings of the node in dir name.
func settingsRelative(dir, name string) string {
	return settings.Locate(settingsFolder(dir), name)
}
