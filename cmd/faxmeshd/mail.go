package main

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/node"
)

// mailConfig returns the mail configuration of the node in dir, with the files that it names read.
func mailConfig(dir string, values *settings.Values) (cfg node.Mail, err error) {
	m := values.Mail()
	if m.OAuthRefresh != "" {
		file := tokenFile(settingsRelative(dir, m.OAuthRefresh))
		if m.OAuthRefresh, err = file.read(); err != nil {
			return cfg, fmt.Errorf("[MAIL] OAUTHREFRESHFILE: %w", err)
		}
		cfg.RefreshStore = file
	} else {
		m.OAuthRefresh, _ = values.Secret("MAIL", "OAUTHREFRESH")
	}
	for key, secret := range map[string]*string{"PASSWORD": &m.SMTP.Password, "IMAPPASSWORD": &m.IMAP.Password, "OAUTHSECRET": &m.OAuthSecret} {
		if *secret, err = readSecret(dir, values, "MAIL", key); err != nil {
			return cfg, err
		}
	}
	m.Certificate, m.Key = settingsRelative(dir, m.Certificate), settingsRelative(dir, m.Key)
	cfg.Mail = m
	cfg.Roots, err = readAuthority(dir, values, "MAIL")
	return cfg, err
}

// tokenFile is the path of the file that holds the OAuth2 refresh token.
type tokenFile string

// read returns the first line. Unlike a password, it may be long, as Microsoft's tokens are.
func (f tokenFile) read() (string, error) {
	data, _ := os.ReadFile(string(f)) // PasswordFile reports the error
	if line, _, _ := strings.Cut(string(data), "\n"); len(line) > terminal.MaxPassword && !strings.Contains(line, "\x00") {
		return strings.Trim(line, "\ufeff\r"), nil
	}
	return terminal.PasswordFile(string(f))
}

func (f tokenFile) Load() string {
	token, _ := f.read() // after an error, the token in memory stays in use
	return token
}

// Save overwrites the file in place, so that it keeps its owner and is never empty.
func (f tokenFile) Save(token string) {
	file, err := os.OpenFile(string(f), os.O_WRONLY, 0)
	if err == nil {
		_, err = file.WriteString(token + "\n")
		err = cmp.Or(err, file.Truncate(int64(len(token)+1)), file.Sync(), file.Close())
	}
	if err != nil {
		slog.Warn("cannot save the new OAuth2 refresh token; make [MAIL] OAUTHREFRESHFILE writable, or mail may fail after a restart", "err", err)
	}
}

// readAuthority returns the certificates of a section's AUTHORITY or AUTHORITYPEM, or nil if it has neither.
func readAuthority(dir string, values *settings.Values, section string) (_ *x509.CertPool, err error) {
	name, pem := values.Text(section, "AUTHORITY"), []byte(values.Text(section, "AUTHORITYPEM"))
	if name != "" {
		if pem, err = os.ReadFile(settingsRelative(dir, name)); err != nil {
			return nil, fmt.Errorf("[%s] AUTHORITY: %w", section, err)
		}
	} else if len(pem) == 0 {
		return nil, nil
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(pem) {
		return nil, fmt.Errorf("[%s] AUTHORITY: %s has no PEM certificate", section, name)
	}
	return roots, nil
}

const mailTestTimeout = time.Minute

func (a *app) mailCommand() *cobra.Command {
	var dir string
	test := &cobra.Command{
		Use: "test [ADDRESS]", Short: "Send a test mail and log in to the mailbox", Args: cobra.MaximumNArgs(1),
		Long: `Test the [MAIL] settings: send a mail to ADDRESS and show the server's reply, and log
in to the IMAP mailbox, if one is set. The node need not be running.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := requireData(dir); err != nil {
				return err
			}
			values, err := a.readSettings(dir, nil)
			if err != nil {
				return err
			}
			cfg, err := mailConfig(dir, values)
			if err != nil {
				return err
			}
			if len(args) == 0 && cfg.IMAP.Addr == "" {
				return terminal.Usagef("specify the address that gets the test mail")
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), mailTestTimeout)
			defer cancel()
			if len(args) > 0 {
				err = a.sendTestMail(ctx, cfg, args[0])
			}
			if cfg.IMAP.Addr == "" {
				return err
			}
			waiting, errMailbox := cfg.CountMailbox(ctx)
			if errMailbox == nil {
				a.printLine("logged in to %s as %s; mails in the inbox: %d", cfg.IMAP.Addr, cfg.IMAP.User, waiting)
			}
			return errors.Join(err, errMailbox)
		},
	}
	dataFlag(test, &dir)
	return group("mail", "Test the mail settings", "  faxmeshd mail test admin@example.com", test)
}

func (a *app) sendTestMail(ctx context.Context, cfg node.Mail, to string) error {
	if cfg.SMTP.Addr == "" {
		return errors.New("this node sends no mail; set [MAIL] SERVER and FROM")
	}
	if err := fax.CheckMailAddress(to); err != nil {
		return terminal.Usagef("%v", err)
	}
	reply, err := cfg.SendTest(ctx, to)
	if err == nil {
		a.printLine("%s accepted the mail to %s: %q", cfg.SMTP.Addr, to, reply)
	}
	return err
}
