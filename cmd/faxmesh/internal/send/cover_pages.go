package send

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/node/cover"
)

func (a *app) coversCommand() *cobra.Command {
	return terminal.Group(&cobra.Command{
		Use:   "covers",
		Short: "List and preview the stored cover pages",
		Long:  `List and preview the cover pages that "faxmesh send --cover-page" can select.`,
		Example: `  faxmesh covers list
  faxmesh covers preview radiology -o sample.pdf`,
	}, a.listCoversCommand(), a.previewCoverCommand())
}

func (a *app) adminCoverCommand() *cobra.Command {
	return terminal.Group(&cobra.Command{
		Use:   "cover",
		Short: "Store cover pages in the cluster",
		Long: `Store up to 100 cover pages in the cluster. A sender who chooses none gets the
default of their department, else the cluster's, else the server's [COVER] TEMPLATE
or the built-in one. docs/setup/cover-pages.md describes templates.`,
		Example: `  faxmesh admin cover set house --logo logo.png --language de --default
  faxmesh admin cover set radiology --template radiology.cover --department Radiology
  faxmesh covers preview radiology -o sample.pdf`,
	}, a.listCoversCommand(), a.setCoverCommand(), a.RemoveCommand("NAME", "Remove cover pages", "", "removed the cover page %s", (*clientlib.Client).DropCoverPage))
}

func (a *app) listCoversCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use: "list", Short: "List the stored cover pages", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				pages, err := c.CoverPages(cmd.Context())
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(pages))
				}
				var rows [][]string
				for _, p := range pages {
					layout := "own"
					if p.Template == "" {
						layout = strings.TrimSpace("built-in " + p.Language)
					}
					rows = append(rows, []string{p.Name, layout, strconv.FormatBool(len(p.Logo) > 0), strconv.FormatBool(p.Default), strings.Join(p.Departments, ", ")})
				}
				return a.Table("No cover pages are stored.", "NAME LAYOUT LOGO DEFAULT DEPARTMENTS", rows)
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) previewCoverCommand() *cobra.Command {
	var flags cli.OutputFlags
	var language string
	cmd := &cobra.Command{
		Use: "preview [NAME]", Short: "Save a sample of a cover page, or of your default", Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			o, err := flags.Read("cover")
			if err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				file, err := c.PreviewCoverPage(cmd.Context(), cmp.Or(args...), language)
				if err != nil {
					return err
				}
				pages, err := cli.OpenPages("cover page", bytes.NewReader(file), int64(len(file)))
				if err != nil {
					return err
				}
				return a.Write(pages, o)
			})
		},
	}
	flags.Add(cmd, "output file: NAME.tif, NAME.pdf, NAME.png or - (default: cover.tif)")
	cmd.Flags().StringVar(&language, "language", "", "language of the built-in layout: en, de, fr, es or ja")
	return cmd
}

func (a *app) setCoverCommand() *cobra.Command {
	var given fax.CoverPage
	var template, logo string
	cmd := &cobra.Command{
		Use: "set NAME", Short: "Add a cover page, or change the given parts of one", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			text, err := readAtMost(template, fax.MaxCoverTemplate)
			if err != nil {
				return err
			}
			if given.Logo, err = readAtMost(logo, cover.MaxLogoFile); err != nil {
				return err
			}
			if given.Logo, err = cover.ConvertLogo(given.Logo); err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				p, err := storedCover(cmd.Context(), c, args[0])
				if fax.KindOf(err) == fax.NotFound {
					p = &fax.CoverPage{Name: args[0]}
				} else if err != nil {
					return err
				}
				for flag, set := range map[string]func(){
					"template": func() { p.Template = string(text) }, "logo": func() { p.Logo = given.Logo },
					"language": func() { p.Language = given.Language }, "default": func() { p.Default = given.Default },
					"department": func() { p.Departments = given.Departments }, "footer": func() { p.Footer = given.Footer },
				} {
					if cmd.Flags().Changed(flag) {
						set()
					}
				}
				if err := c.PutCoverPage(cmd.Context(), *p); err != nil {
					return err
				}
				a.PrintLine("saved the cover page %s", p.Name)
				return nil
			})
		},
	}
	cmd.Flags().StringVar(&template, "template", "", `template file of at most 8 KiB; "" for the built-in layout`)
	cmd.Flags().StringVar(&logo, "logo", "", `PNG, JPEG or GIF file of at most 512 KiB; "" for none`)
	cmd.Flags().StringVar(&given.Footer, "footer", "", `text at the foot of the page, such as a confidentiality notice; "" for none`)
	cmd.Flags().StringVar(&given.Language, "language", "", "language of the built-in layout: en, de, fr, es or ja")
	cmd.Flags().StringSliceVar(&given.Departments, "department", nil, `departments that have it as their default (repeatable); "" for none`)
	cmd.Flags().BoolVar(&given.Default, "default", false, "make it the default of all other senders")
	return cmd
}

func storedCover(ctx context.Context, c *clientlib.Client, name string) (*fax.CoverPage, error) {
	pages, err := c.CoverPages(ctx)
	if err != nil {
		return nil, err
	}
	return fax.ChooseCoverPage(pages, cmp.Or(name, " "), nil) // an empty name must not select the default
}

// readAtMost returns the content of a file of up to limit bytes, or nil if name is empty.
func readAtMost(name string, limit int64) ([]byte, error) {
	if name == "" {
		return nil, nil
	}
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, limit+1))
	if err == nil && (len(data) == 0 || int64(len(data)) > limit) {
		err = fax.Errorf(fax.Invalid, "the file %s must have 1 to %d bytes", name, limit)
	}
	return data, err
}

// pressFor returns press with the language and the stored cover page that c selects. Only a stored
// one needs a node.
func (a *app) pressFor(ctx context.Context, press *cover.Press, c *fax.Cover) (_ *cover.Press, err error) {
	var page *fax.CoverPage
	if c.Page != "" {
		err = a.WithClient(ctx, func(client *clientlib.Client) (err error) {
			page, err = storedCover(ctx, client, c.Page)
			return err
		})
	}
	if err != nil {
		return nil, err
	}
	return press.With(page, c.Language)
}
