package account

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"rsc.io/qr"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/totp"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

const codeFlagHelp = "one-time code from your authenticator app, or a recovery code"

func (a *app) totpCommand() *cobra.Command {
	return terminal.Group(&cobra.Command{
		Use:   "totp",
		Short: "Protect your account with one-time codes",
		Long:  "Protect your account with a second factor: one-time codes from an authenticator app.",
	}, a.totpEnable(), a.totpDisable())
}

func (a *app) totpEnable() *cobra.Command {
	l := loginOptions{setUpTOTP: true}
	cmd := &cobra.Command{
		Use:   "enable [[ACCOUNT@]HOST[:PORT]]",
		Short: "Set up an authenticator app, or replace it",
		Long: `Set up an authenticator app, and log in. This ends your other sessions, and prints
ten recovery codes for when you lose the app. Run it again to move to another device
or to get new recovery codes. The first code of the app is read from standard input.`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return a.login(cmd.Context(), l, args) },
	}
	l.password.Flags(cmd)
	cmd.Flags().StringVar(&l.code, "code", "", "one-time code from the app that you replace, or a recovery code")
	cmd.Flags().StringVar(&l.fingerprint, "fingerprint", "", "the cluster's fingerprint (SHA-256, hex), to verify a first login")
	return cmd
}

func (a *app) totpDisable() *cobra.Command {
	var code string
	cmd := &cobra.Command{
		Use:   "disable",
		Short: "Stop using one-time codes",
		Long:  "Stop using one-time codes, unless your group requires them. This ends all your sessions.",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			p, err := a.Profile()
			if err == nil && code == "" {
				code, err = a.askCode("One-time code or recovery code: ")
			}
			if err == nil {
				err = a.WithClient(cmd.Context(), func(c *clientlib.Client) error { return c.RemoveTOTP(cmd.Context(), c.Session().Account, code) })
			}
			if err != nil {
				return err
			}
			a.PrintLine("second factor removed; log in again")
			return p.DropSession()
		},
	}
	cmd.Flags().StringVar(&code, "code", "", codeFlagHelp)
	return cmd
}

// loginWithFactor logs in, and prompts for a one-time code or for the setup of a second factor when
// the node asks for one. If setUp is true, it requests a setup.
func (a *app) loginWithFactor(ctx context.Context, c *clientlib.Client, with clientlib.Credentials, setUp bool) (s fax.Session, err error) {
	const maxRetries = 2
	setup, keyShown := &fax.TOTPSetup{Secret: totp.NewSecret()}, false
	if setUp { // without a first code yet, so that a wrong password is reported before the key is scanned
		with.Setup = setup
	}
	for retries := 0; ; {
		s, err = c.LoginWith(ctx, with)
		needsCode, needsSetup := fax.KindOf(err) == fax.CodeRequired, fax.KindOf(err) == fax.SetupRequired
		if !needsCode && !(needsSetup && (setUp || a.Asking())) {
			break
		}
		if needsCode && with.Code != "" || needsSetup && keyShown { // a typed code was wrong
			if retries++; retries > maxRetries || !a.Asking() {
				break
			}
			a.Warn(err)
		}
		switch {
		case needsSetup:
			if !keyShown {
				a.showKey(with.Account, setup.Secret)
			}
			with.Setup, keyShown = setup, true
			setup.Code, err = a.Line("Code that the app shows: ")
		case with.Setup != nil:
			with.Code, err = a.askCode("Code from the app that you replace, or a recovery code: ")
		default:
			with.Code, err = a.askCode("One-time code or recovery code: ")
		}
		if err != nil {
			return s, err
		}
	}
	if len(s.RecoveryCodes) > 0 {
		fmt.Fprintf(a.Err, "Keep these recovery codes in a safe place. Each replaces a one-time code once.\nThey are not shown again.\n\n  %s\n\n", cleanLines(s.RecoveryCodes))
	}
	return s, err
}

func cleanLines(lines []string) string {
	var all []string
	for _, line := range lines {
		all = append(all, terminal.Clean(line))
	}
	return strings.Join(all, "\n  ")
}

func (a *app) askCode(prompt string) (string, error) {
	if !a.Asking() {
		return "", fax.Errorf(fax.CodeRequired, "a one-time code is required; pass it with --code, or use an API token in scripts")
	}
	code, err := a.Line(prompt)
	if err == nil && code == "" {
		err = fax.Errorf(fax.CodeRequired, "no code was entered")
	}
	return code, err
}

// showKey prints the key of a new second factor and, on a terminal, its QR code.
func (a *app) showKey(account string, secret totp.Secret) {
	if code, err := qr.Encode(secret.URI(account), qr.L); err == nil && a.Lively() {
		fmt.Fprintf(a.Err, "Scan this code with an authenticator app.\n%s", qrText(code))
	}
	fmt.Fprintf(a.Err, "Key for your authenticator app: %s\n", secret.Text())
}

// qrText draws a QR code for a terminal, black on white, with two rows of modules per line.
func qrText(code *qr.Code) string {
	const margin = 4
	var text strings.Builder
	for y := -margin; y < code.Size+margin; y += 2 {
		text.WriteString("\x1b[30;107m")
		for x := -margin; x < code.Size+margin; x++ {
			switch upper, lower := code.Black(x, y), code.Black(x, y+1); {
			case upper && lower:
				text.WriteRune('█')
			case upper:
				text.WriteRune('▀')
			case lower:
				text.WriteRune('▄')
			default:
				text.WriteRune(' ')
			}
		}
		text.WriteString("\x1b[0m\n")
	}
	return text.String()
}
