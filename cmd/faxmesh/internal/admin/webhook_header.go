package admin

import (
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

const headerFileUsage = `file with a header that authorizes the requests, such as "Authorization: Bearer TOKEN"; - is standard input`

func (a *app) webhookHeader() *cobra.Command {
	var file string
	var remove bool
	cmd := &cobra.Command{
		Use: "header NAME", Short: "Replace or remove a webhook's authorization header", Args: cobra.ExactArgs(1),
		Long: `Replace or remove the header that a webhook sends with each request, such as
"X-API-Key: KEY" or "Authorization: Basic USER:PASSWORD". It is stored encrypted
and never shown again. Pending deliveries get the new header.`,
		Example: "  faxmesh admin webhook header archive --header-file key.txt",
		RunE: func(cmd *cobra.Command, args []string) error {
			if remove == (file != "") {
				return terminal.Usagef("give either --header-file or --remove")
			}
			header, err := a.readHeader(file)
			if err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				err := c.SetDestinationHeader(cmd.Context(), args[0], header)
				if err == nil {
					a.PrintLine("changed the header of webhook %s", terminal.Clean(args[0]))
				}
				return err
			})
		},
	}
	cmd.Flags().StringVar(&file, "header-file", "", headerFileUsage)
	cmd.Flags().BoolVar(&remove, "remove", false, "send no authorization header")
	return cmd
}

func (a *app) readHeader(path string) (string, error) {
	return a.readSecret(path, "a line such as Authorization: Bearer TOKEN")
}

// readSecret returns the text in a file, or "" if path is "". A secret is never an argument,
// which other users of the machine could see. expected describes the content.
func (a *app) readSecret(path, expected string) (string, error) {
	if path == "" {
		return "", nil
	}
	in := a.In
	if path != "-" {
		f, err := os.Open(path)
		if err != nil {
			return "", err
		}
		defer f.Close()
		in = f
	}
	data, err := io.ReadAll(io.LimitReader(in, 4*fax.MaxHeader)) // too long even as UTF-16
	secret := strings.TrimSpace(intake.Text(data))
	if err == nil && secret == "" {
		err = fmt.Errorf("%s is empty; it needs %s", path, expected)
	}
	return secret, err
}
