package inbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/cmd/terminal/picture"
	"github.com/faxmesh/faxmesh/modem/pdf"
	"github.com/faxmesh/faxmesh/node/header"
	"github.com/faxmesh/faxmesh/node/scratch"
)

func (a *app) viewCommand() *cobra.Command {
	var flags cli.OutputFlags
	var turned bool
	cmd := &cobra.Command{
		Use:   "view FAX",
		Short: "Display a fax, or save it to a file",
		Long: `Display a sent or received fax, or save it to a file, and mark it as read. FAX is an
ID, a unique ID prefix, or "latest" for the newest received fax.

Without -o, pages are drawn in the terminal, as images if it supports them and
otherwise with block characters. To choose, set ` + picture.Variable + ` to kitty, iterm2,
sixel or blocks. Press space for more, n or p for the next or previous page, and q
to quit. If output is not a terminal, the fax is saved as FAX.tif.

With -o, the extension selects the format: .tif is the fax as stored, or in the
--coding given; .pdf has the same pixels, for printing and forwarding; .png is one
page, with %d in the name replaced by the page number. "-" is standard output, in
TIFF or the --format given. PDF and the terminal show a saved rotation. TIFF and PNG
files have the pages as received, unless you add --turned; do so to measure the
positions for "faxmesh send --mark".

An incomplete or damaged fax gets a warning, which is also printed on every page.`,
		Example: `  faxmesh view 01hq2v
  faxmesh view 01hq2v -o referral.pdf
  faxmesh view 01hq2v -o - --format pdf | lp -o fit-to-page
  faxmesh view 01hq2v -o page-%d.png
  faxmesh view 01hq2v --page 2 -o second.png
  faxmesh view 01hq2v --page 1 --thumbnail -o small.png`,
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: a.CompleteFaxes,
		RunE: func(cmd *cobra.Command, args []string) error {
			v := viewOptions{fax: args[0], turned: turned}
			var err error
			if v.out, err = flags.Read(filepath.Base(v.fax)); err != nil {
				return err
			}
			if v.out.Coding != "" && v.out.Format != cli.AsTIFF {
				return terminal.Usagef("--coding applies only to .tif output")
			}
			v.unnamed = flags.Path == ""
			v.drawn = v.unnamed && flags.Format == "" && flags.Coding == "" && !flags.Thumbnail && a.Lively()
			return a.view(cmd.Context(), v)
		},
	}
	flags.Add(cmd, "output file: NAME.tif, NAME.pdf, NAME-%d.png (one file per page) or -")
	cmd.Flags().BoolVar(&turned, "turned", false, "apply the saved rotation to TIFF and PNG files too")
	return cmd
}

type viewOptions struct {
	fax     string
	out     cli.Output
	unnamed bool // the file is named after the fax
	drawn   bool // draw in the terminal
	turned  bool // rotate the pages of an image file
}

func (a *app) view(ctx context.Context, v viewOptions) error {
	return a.WithClient(ctx, func(c *clientlib.Client) error {
		if err := v.resolve(ctx, c); err != nil {
			return err
		}
		// A fax may not fit in memory. The scratch file leaves nothing readable behind,
		// however the process exits.
		file, err := scratch.Hidden("", "faxmesh-*")
		if err != nil {
			return fmt.Errorf("cannot create a temporary file: %w", err)
		}
		defer file.Close()
		document, err := c.Fetch(ctx, v.fax, file)
		if err != nil {
			return err
		}
		p, err := cli.OpenPages("fax "+v.fax, file, document.Size)
		if err != nil {
			return err
		}
		if p.Info, p.Rotation, err = pdfInfo(ctx, c, v.fax, p.Info); err != nil {
			fmt.Fprintf(a.Err, "Warning: cannot check whether the fax is complete: %s\n", terminal.Clean(err.Error()))
		}
		if p.Info.Notice != "" { // last, so that the pages do not scroll it away
			defer fmt.Fprintln(a.Err, "Warning:", terminal.Clean(p.Info.Notice))
		}
		if v.drawn {
			return a.Show(ctx, p, v.out.Page)
		}
		if v.out.Format == cli.AsPDF {
			if p.Reading, err = c.Reading(ctx, v.fax); err != nil && fax.KindOf(err) != fax.Unsupported {
				fmt.Fprintf(a.Err, "Warning: the PDF is not searchable: %s\n", terminal.Clean(err.Error()))
			}
		} else if !v.turned {
			if slices.ContainsFunc(p.Rotation, func(degrees int) bool { return degrees != 0 }) {
				fmt.Fprintln(a.Err, "Warning: this fax has turned pages, which are saved as received; add --turned to save them as they are shown and marked")
			}
			p.Rotation = nil
		}
		return a.Write(p, v.out)
	})
}

// resolve replaces the argument "latest" with the newest received fax's ID, and updates the
// default output file name.
func (v *viewOptions) resolve(ctx context.Context, c *clientlib.Client) error {
	if v.fax != cli.Latest {
		return nil
	}
	if err := resolveLatest(ctx, c, &v.fax); err != nil {
		return err
	}
	if v.unnamed {
		v.out.Path = v.out.DefaultPath(v.fax)
	}
	return nil
}

func resolveLatest(ctx context.Context, c *clientlib.Client, fax *string) error {
	if *fax != cli.Latest {
		return nil
	}
	list, err := c.Inbox(ctx, 1)
	if err != nil {
		return err
	}
	if len(list) == 0 {
		return errors.New("there are no received faxes yet")
	}
	*fax = list[0].ID
	return nil
}

// pdfInfo returns the PDF metadata and page rotation of a fax. The metadata includes a warning
// if the fax is incomplete or damaged, and is fallback if the fax is not found.
func pdfInfo(ctx context.Context, c *clientlib.Client, id string, fallback pdf.Info) (pdf.Info, fax.Rotation, error) {
	if j, err := c.Job(ctx, id); err == nil {
		info := pdf.Info{Title: j.Title, Author: j.Owner, Subject: "Fax " + j.ID + " to " + j.Number, Created: j.Submitted.Time().Local()}
		info.Notice = header.JobNotice(j.Notes)
		return info, nil, nil
	}
	found, err := receivedByPrefix(ctx, c, fax.InboxFilter{}, id)
	if err != nil || len(found) != 1 {
		return fallback, nil, err
	}
	f := found[0]
	from := cmp.Or(cli.InternalSender(f), f.Remote, f.Caller, f.Name, "unknown")
	return pdf.Info{Title: "Fax from " + from, Author: from, Subject: "Fax " + f.ID + " to " + f.Called, Created: f.At.Time().Local(), Notice: f.Warning()}, f.Rotation, nil
}
