package node

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/faxfile"
	"github.com/faxmesh/faxmesh/node/header"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
)

// Header configures the header line of sent pages. Besides the sender's name, the line
// shows the time, the fax numbers and the page count.
type Header struct {
	Name     string // the sender's name
	Language string // two-letter code
	Zone     *time.Location
	Fonts    *lettering.Fonts
}

type pagesWithHeader struct {
	modem.Pages
	printer *header.Printer
}

func (h pagesWithHeader) Page(i int) (modem.Page, error) {
	page, err := h.Pages.Page(i)
	if err != nil {
		return page, err
	}
	page.Image, err = h.printer.Print(page.Image, page.Resolution, i+1, h.Len())
	return page, err
}

// addHeader adds the header and the answer code to the pages of a call.
func (p *parts) addHeader(line string, j *fax.Job, at time.Time, pages modem.Pages) modem.Pages {
	h := p.config().Header
	if h == nil && j.AnswerCode == "" {
		return pages
	} else if h == nil {
		return pagesWithHeader{pages, header.New(nil, header.Line{AnswerCode: j.AnswerCode, CodeOnly: true})}
	}
	return pagesWithHeader{pages, header.New(h.Fonts, header.Line{
		At: at.In(h.Zone), Name: h.Name, Number: cmp.Or(p.callerID(line, j), p.table.Load().numbers[line]), To: j.Number, Language: h.Language, AnswerCode: j.AnswerCode,
	})}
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

// A fax delivered internally, without a call, shares the sender's document. Its page header
// is fixed at delivery and drawn when the fax is viewed or printed.

func (p *parts) withHeader(ctx context.Context, doc fax.Document, h fax.PageHeader) (*faxfile.File, error) {
	plain, err := p.pages(ctx, doc)
	if err != nil {
		return nil, err
	}
	defer plain.Close()
	line := header.Line{At: h.At.Time().In(time.FixedZone(h.Zone, h.Offset)), Name: h.Name, Number: h.Number, To: h.To, Language: h.Language,
		AnswerCode: h.AnswerCode, CodeOnly: h.At == 0 && h.AnswerCode != ""}
	f, err := faxfile.Make(p.scratch, pagesWithHeader{plain, header.New(p.fonts, line)})
	if err != nil {
		return nil, fmt.Errorf("cannot add the page header: %w", err)
	}
	return f, nil
}

// openWithHeader opens doc for download, with the header h on each page.
func (p *parts) openWithHeader(ctx context.Context, doc fax.Document, h fax.PageHeader) (fax.Document, io.ReadCloser, error) {
	d, err := p.withHeader(ctx, doc, h)
	if err != nil {
		return fax.Document{}, nil, err
	}
	sum := sha256.New()
	size, err := io.Copy(sum, d.Reader())
	if err != nil {
		d.Close()
		return fax.Document{}, nil, fmt.Errorf("cannot read the pages after adding the page header: %w", err)
	}
	return fax.Document{Hash: hex.EncodeToString(sum.Sum(nil)), Size: size, Pages: doc.Pages}, tempReader{d.Reader(), d}, nil
}

type tempReader struct {
	io.Reader
	io.Closer
}
