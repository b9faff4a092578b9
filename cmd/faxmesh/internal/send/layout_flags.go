package send

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

type layoutFlag struct {
	name, help string
	words      []string
	value      func(l *fax.Layout) *string
}

var layoutFlags = [...]layoutFlag{
	{"resolution", "fax resolution", fax.Resolutions(), func(l *fax.Layout) *string { return &l.Resolution }},
	{"page-size", "paper size (\"own\" keeps each page's original size, up to A3)", fax.Papers(), func(l *fax.Layout) *string { return &l.Paper }},
	{"fit", "how pages fit the paper (shrunk if too large, scaled to fill, or cropped)", fax.Fits(), func(l *fax.Layout) *string { return &l.Fit }},
	{"rotate", "clockwise rotation in degrees", fax.Turns(), func(l *fax.Layout) *string { return &l.Turn }},
	{"image", "rendering mode (darker keeps pale writing, picture is for photographs, text is sharp, plain has no enhancement)", fax.Images(), func(l *fax.Layout) *string { return &l.Image }},
}

func addLayout(cmd *cobra.Command, l *fax.Layout) {
	for _, f := range layoutFlags {
		cmd.Flags().StringVar(f.value(l), f.name, "", f.help+": "+strings.Join(f.words, ", "))
		words := f.words
		_ = cmd.RegisterFlagCompletionFunc(f.name, func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return words, cobra.ShellCompDirectiveNoFileComp
		})
	}
	cmd.Flags().IntVar(&l.Margin, "margin", 0, "page margin in mm")
	cmd.Flags().StringVar(&l.Pages, "pages", "", "pages to include, e.g. 1-3,7,12-")
	cmd.Flags().StringVar(&l.Sheets, "sheets", "", "sheets of a workbook to include, e.g. Order/Prices, or * for all")
	cmd.Flags().StringVar(&l.Charset, "charset", "", "character encoding of plain text, e.g. cp850 or koi8-r (default: detect)")
	_ = cmd.RegisterFlagCompletionFunc("charset", func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
		return fax.Charsets(), cobra.ShellCompDirectiveNoFileComp
	})
}

func checkLayoutFlags(l *fax.Layout) error {
	if err := l.Check(); err != nil {
		return terminal.Usagef("%v", err)
	}
	return nil
}
