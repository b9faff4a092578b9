package send

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/node/header"
	"github.com/faxmesh/faxmesh/node/scratch"
)

// previewAll saves the pages that the node would send, and prints their recipients and warnings. With a
// cover page, each recipient after the first gets a numbered file.
func (a *app) previewAll(ctx context.Context, c *clientlib.Client, o fax.Order, parts []document, targets []target, path string) error {
	report := &app{&cli.App{Terminal: a.Terminal}}
	if path == cli.Stdout {
		report.Out = a.Err
	}
	for _, d := range parts {
		o.Names = append(o.Names, d.title)
	}
	first, err := a.savePreview(ctx, c, targets[0].address(o), parts, path)
	if err != nil {
		return err
	}
	for i, to := range targets {
		if i > 0 && first.Cover {
			if path == cli.Stdout {
				return terminal.Usagef("each recipient gets their own cover page; give --preview a file name to see the others")
			}
			ext := filepath.Ext(path)
			if _, err := a.savePreview(ctx, c, to.address(o), parts, fmt.Sprintf("%s-%d%s", strings.TrimSuffix(path, ext), i+1, ext)); err != nil {
				return err
			}
		}
		report.PrintLine("  to %s", terminal.Clean(strings.TrimSpace(to.name+" "+fax.RedactNumber(to.number))))
	}
	report.printWarnings(first.Notes, first.LongCall)
	return nil
}

// savePreview saves the pages that the node would send to the recipient of o.
func (a *app) savePreview(ctx context.Context, c *clientlib.Client, o fax.Order, parts []document, path string) (p fax.Preview, err error) {
	out, err := cli.OutputFlags{Path: path}.Read("")
	if err != nil {
		return p, err
	}
	return fetchPreview(ctx, c, o, parts, func(pages cli.FaxPages) error { return a.Write(pages, out) })
}

// fetchPreview calls use with the pages that the node would send for o.
func fetchPreview(ctx context.Context, c *clientlib.Client, o fax.Order, parts []document, use func(cli.FaxPages) error) (p fax.Preview, err error) {
	var all []clientlib.Document
	for _, d := range parts {
		r, err := d.open()
		if err != nil {
			return p, err
		}
		defer r.Close()
		all = append(all, clientlib.Document{Content: r, Size: d.size})
	}
	file, err := scratch.Hidden("", "faxmesh-*")
	if err != nil {
		return p, fmt.Errorf("cannot create a temporary file: %w", err)
	}
	defer file.Close()
	if p, err = c.PreviewMarks(ctx, o, all, file); err != nil {
		return p, err
	}
	pages, err := cli.OpenPages("the preview", file, p.Pages.Size)
	if err != nil {
		return p, err
	}
	pages.Info.Notice = header.JobNotice(p.Notes)
	return p, use(pages)
}

// printWarnings prints the notes of a preview, and its warning of a long call if there is one.
func (a *app) printWarnings(notes []string, long *fax.LongCall) {
	for _, note := range notes {
		a.PrintLine("%s", terminal.Clean(note))
	}
	if long == nil {
		return
	}
	a.PrintLine("this call is unusually long: about %s at 14400 bit/s", time.Duration(long.Seconds)*time.Second)
	if s := long.Shorter; s != nil {
		a.PrintLine("--%s %s saves about %s, but %s", terminal.Clean(s.Option), terminal.Clean(s.Value), time.Duration(long.Seconds-s.Seconds)*time.Second, terminal.Clean(s.Cost))
	}
}
