package send

import (
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

type coverFlags struct {
	on, off      bool
	cover        fax.Cover
	commentsFile string
}

func (f *coverFlags) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.BoolVar(&f.on, "cover", false, "add a cover page (implied by any cover page flag)")
	flags.BoolVarP(&f.off, "no-cover", "n", false, "omit the cover page, overriding your profile")
	flags.StringVar(&f.cover.Page, "cover-page", "", "cover page: a stored one (see \"faxmesh covers\") instead of your default")
	flags.StringVar(&f.cover.Language, "cover-language", "", "cover page: language of the built-in layout: en, de, fr, es or ja")
	flags.StringVar(&f.cover.ToName, "to-name", "", "cover page: recipient's name (default: from the address book)")
	flags.StringVar(&f.cover.ToCompany, "to-company", "", "cover page: recipient's company")
	flags.StringVar(&f.cover.FromName, "from-name", "", "cover page: your name (default: cover.from or cover.name in your profile)")
	flags.StringVar(&f.cover.FromCompany, "from-company", "", "cover page: your company")
	flags.StringVar(&f.cover.FromDepartment, "from-department", "", "cover page: your department")
	flags.StringVar(&f.cover.FromPhone, "from-phone", "", "cover page: your telephone number")
	flags.StringVar(&f.cover.FromFax, "from-fax", "", "cover page: your fax number")
	flags.StringVar(&f.cover.Subject, "subject", "", "cover page: subject")
	flags.StringVar(&f.cover.Comments, "comments", "", "cover page: comments")
	flags.StringVar(&f.commentsFile, "comments-file", "", "cover page: read the comments from this file, or - for standard input")
}

// read returns the cover page that the flags request, or nil. noCover is true if they turn off
// the user's default cover page. isSet reports whether a flag was given.
func (f *coverFlags) read(in io.Reader, isSet func(flag string) bool) (c *fax.Cover, noCover bool, err error) {
	own := f.cover
	hasFields := own != (fax.Cover{}) || f.commentsFile != ""
	switch noCover = f.off || isSet("cover") && !f.on; {
	case noCover && (hasFields || f.on):
		return nil, false, terminal.Usagef("--no-cover cannot be combined with cover page flags")
	case own.Comments != "" && f.commentsFile != "":
		return nil, false, terminal.Usagef("give either --comments or --comments-file, not both")
	case !f.on && !hasFields:
		return nil, noCover, nil
	}
	if f.commentsFile != "" {
		if own.Comments, err = readComments(in, f.commentsFile); err != nil {
			return nil, false, err
		}
	}
	own.Zone = localZone()
	if err := own.Check(); err != nil {
		return nil, false, &terminal.Error{Status: terminal.Usage, Err: err}
	}
	return &own, false, nil
}

func localZone() int {
	_, east := time.Now().Zone()
	return east / 60
}

func readComments(in io.Reader, name string) (string, error) {
	if name != cli.Stdout { // "-" also means standard input
		file, err := os.Open(name)
		if err != nil {
			return "", err
		}
		defer file.Close()
		in = file
	}
	text, err := io.ReadAll(io.LimitReader(in, 4*fax.MaxCoverComments))
	if err != nil {
		return "", fmt.Errorf("cannot read the cover page comments: %w", err)
	}
	return strings.TrimRight(intake.Text(text), "\n\t "), nil
}

// target is a recipient of a fax.
type target struct {
	number        string
	name, company string // from the address book
}

// coverFor returns a copy of cover page c, addressed to t's name and company unless c already
// names a recipient.
func coverFor(c *fax.Cover, t target) *fax.Cover {
	if c == nil {
		return nil
	}
	own := *c
	if own.ToName == "" && own.ToCompany == "" {
		own.ToName, own.ToCompany = coverText(t.name), coverText(t.company)
	}
	return &own
}

// coverText collapses white space in s and truncates it to fit a cover page field.
func coverText(s string) string {
	s = strings.Join(strings.Fields(s), " ")
	if len(s) > fax.MaxCoverText {
		s = strings.ToValidUTF8(s[:fax.MaxCoverText], "")
	}
	return s
}
