package main

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/node"
)

const mailTestTimeout = time.Minute

func (a *app) mailCommand() *cobra.Command {
	var dir string
	test := &cobra.Command{
		Use: "test [ADDRESS]", Short: "Send a test mail and log in to the mailbox", Args: cobra.MaximumNArgs(1),
		Long: `Test the [MAIL] settings: send a mail to ADDRESS and show the SMTP reply, and log
in to the IMAP mailbox, if one is set. The fax server need not be running.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := requireData(dir); err != nil {
				return err
			}
			values, err := a.readSettings(dir, nil)
			if err != nil {
				return err
			}
			cfg, err := machine(dir).Mail(values)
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
