package send

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// imageAnswers maps the answers to the question of chooseImages to rendering modes.
var imageAnswers = map[string]string{
	"d":       fax.ImageDarker,
	"darker":  fax.ImageDarker,
	"p":       fax.ImagePicture,
	"photo":   fax.ImagePicture,
	"picture": fax.ImagePicture,
	"a":       "auto",
	"auto":    "auto",
}

// chooseImages shows the doubtful page of each undecided document in two modes, and records the user's choices in o.
func (a *app) chooseImages(ctx context.Context, c *clientlib.Client, parts []document, o *fax.Order, to []fax.Recipient, choice *fax.ImageChoice) error {
	following := 0 // pages, from the first of the document to the end of the fax
	for _, doc := range choice.Documents {
		following += doc.Pages
	}
	for i, doc := range choice.Documents {
		fromEnd := following - doc.Halftone
		following -= doc.Pages
		if !doc.Undecided() || i >= len(parts) {
			continue
		}
		var samples []cli.Page
		for _, mode := range []string{fax.ImageDarker, fax.ImagePicture} {
			sample := *o
			sample.Layout, sample.Review = new(o.Layout.Or0().WithImage(i, mode)), false
			if len(to) > 0 {
				sample.Number = to[0].Number
			}
			_, err := fetchPreview(ctx, c, sample, parts, func(p cli.FaxPages) error {
				b, res, err := p.Tiff.Page(max(p.Tiff.Len()-1-fromEnd, 0))
				samples = append(samples, cli.Page{Image: b, Resolution: res})
				return err
			})
			if err != nil {
				return err
			}
		}
		if err := a.ShowSideBySide(samples); err != nil {
			return err
		}
		mode, err := a.askImageMode(parts[i].name)
		if err != nil {
			return err
		}
		o.Layout = new(o.Layout.Or0().WithImage(i, mode))
	}
	return nil
}

// askImageMode repeats its question until the answer is a mode, or empty.
func (a *app) askImageMode(name string) (string, error) {
	for {
		answer, err := a.Line("Is " + terminal.Clean(name) + " a paper or a photograph?\nType darker for a paper (left), or photo (right): ")
		if err != nil || answer == "" {
			return "", cmp.Or(err, errors.New("you chose neither darker nor photo"))
		}
		if mode, ok := imageAnswers[strings.ToLower(answer)]; ok {
			return mode, nil
		}
	}
}
