package send

import (
	"cmp"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// parseMark parses the value of --mark: KIND:PAGE:X,Y[,SIZE][:TEXT], where SIZE is HEIGHT or WIDTHxHEIGHT.
func parseMark(text string) (m fax.Mark, err error) {
	invalid := terminal.Usagef("invalid mark %.80q: use KIND:PAGE:X,Y[,SIZE][:TEXT], as in tick:1:20,85 or redact:2:15,40,90x12", text)
	parts := append(strings.SplitN(text, ":", 4), "", "", "")
	place := strings.Split(parts[2], ",")
	if m.Page, err = strconv.Atoi(parts[1]); err != nil || len(place) < 2 || len(place) > 3 {
		return m, invalid
	}
	m.Kind, m.Text = fax.MarkKind(parts[0]), parts[3]
	fields := []*float64{&m.X, &m.Y, &m.Height, &m.Width}
	if width, height, both := strings.Cut(place[len(place)-1], "x"); both && len(place) == 3 {
		place = append(place[:2], height, width)
	}
	for i, number := range place {
		if *fields[i], err = strconv.ParseFloat(number, 64); err != nil {
			return m, invalid
		}
	}
	return m, nil
}

// applyMarks adds the marks and the original fax of the command line to o.
func (s *sendOptions) applyMarks(o *fax.Order) error {
	for _, text := range s.marks {
		m, err := parseMark(text)
		if err != nil {
			return err
		}
		o.Marks = append(o.Marks, m)
	}
	if err := fax.CheckMarks(o.Marks); err != nil {
		return terminal.Usagef("%v", err)
	}
	if len(s.marks) > 0 && len(s.files) > 1 && !s.join {
		return terminal.Usagef("--mark applies to one fax; give one file, or add --join")
	}
	o.Original, o.Title = s.original, cmp.Or(o.Title, s.title)
	return nil
}

func (a *app) signatureCommand() *cobra.Command {
	return terminal.Group(&cobra.Command{
		Use:   "signature",
		Short: "Store, save or remove your handwritten signature",
		Long: `Manage the signature that "faxmesh send --mark signature:..." and the web client
place on a page. It is available at every server, and only to you.`,
	}, &cobra.Command{
		Use:     "set FILE",
		Short:   "Store an image or PDF with dark ink on white as your signature",
		Example: "  faxmesh signature set scan.png",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			d, err := a.document(args[0])
			if err != nil {
				return err
			}
			r, err := d.open()
			if err != nil {
				return err
			}
			defer r.Close()
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error { return c.SetSignature(cmd.Context(), r, d.size) })
		},
	}, &cobra.Command{
		Use:     "save FILE",
		Short:   "Save your signature as a PNG file",
		Example: "  faxmesh signature save mine.png",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				image, err := c.Signature(cmd.Context())
				if err != nil {
					return err
				}
				return os.WriteFile(args[0], image, 0o600)
			})
		},
	}, &cobra.Command{
		Use:   "remove",
		Short: "Remove your signature",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error { return c.RemoveSignature(cmd.Context()) })
		},
	})
}
