package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/clientlib/wire"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/create"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
	"github.com/spf13/cobra"
)

// defaultAdmin is the name of a new cluster's first account.
const defaultAdmin = "admin"

type initFlags struct {
	setup
	admin         string
	passwordStdin bool
	passwordFile  string
	tokenFile     string
	token         tokenTerms
	wantsToken    bool   // a flag concerns the join token
	backupDisk    string // the answer at a terminal
}

// initResult holds the values that init shows once. Each but the fingerprint may be empty.
type initResult struct {
	fingerprint string // hex SHA-256 of the CA certificate
	token       string
	passphrase  string // of the backups
}

func (a *app) initCommand() *cobra.Command {
	var f initFlags
	cmd := &cobra.Command{
		Use:   "init",
		Short: "Create a new cluster with this machine as its first server",
		Long: `Create a new cluster with this machine as its first server. This creates the
cluster's certificate authority, the first administrator account and the server's
settings. With --token-file, --uses or --hours it also creates a join token for
adding more servers.

At a terminal, init asks for the site, country, web address, backup folder and
password. It then prints a passphrase for the backups, the command that starts the
server, and the address to open in a browser.

With --password-file or --password-stdin, or without a terminal, nothing is asked.
If no password is given, a random one is printed once. If such a command has --name,
add --url or --web-listen to serve browsers on other machines.`,
		Example: `  faxmeshd init
  faxmeshd init --site Berlin --country DE --area 30 --url fax.example.com --password-file admin.pw
  faxmeshd init --data north --name north --listen 127.0.0.1:7487 \
      --client-listen 127.0.0.1:7488 --admin admin --password-file admin.pw`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			f.wantsToken = f.tokenFile != "" || cmd.Flags().Changed("uses") || cmd.Flags().Changed("hours")
			return a.initCluster(cmd.Context(), f)
		},
	}
	f.setup.flags(cmd)
	cmd.Flags().StringVar(&f.url, "url", "", "public address of the web client, such as https://fax.example.com")
	cmd.Flags().StringVar(&f.country, "country", "", "two-letter code of the country of the telephone lines")
	cmd.Flags().StringVar(&f.area, "area", "", "area code of this site's lines")
	cmd.Flags().StringVar(&f.admin, "admin", defaultAdmin, "name of the first administrator")
	cmd.Flags().BoolVar(&f.passwordStdin, "password-stdin", false, "read the administrator's password from the first line of standard input")
	cmd.Flags().StringVar(&f.passwordFile, "password-file", "", "read the administrator's password from the first line of this file")
	cmd.Flags().StringVar(&f.tokenFile, "token-file", "", "create a join token, and write it to this file")
	cmd.MarkFlagsMutuallyExclusive("password-stdin", "password-file")
	f.token.flags(cmd)
	return cmd
}

func (a *app) initCluster(ctx context.Context, f initFlags) error {
	if err := requireData(f.dir); err != nil {
		return err
	}
	if err := f.checkUnused(); err != nil {
		return err
	}
	asking := a.Asking() && !f.passwordStdin && f.passwordFile == ""
	if err := f.complete(a, asking); err != nil {
		return err
	}
	if asking {
		if err := a.askOrganisation(&f.setup); err != nil {
			return err
		}
		if err := a.askBackupDisk(&f.backupDisk); err != nil {
			return err
		}
	}
	file, values, err := f.file()
	if err != nil {
		return err
	}
	if err := f.token.check(); err != nil {
		return err
	}
	if err := fax.CheckName("account", f.admin); err != nil {
		return &terminal.Error{Status: terminal.Usage, Err: err}
	}
	if err := f.checkHost(values); err != nil {
		return err
	}
	password, created, err := f.password(a.Terminal)
	if err != nil {
		return err
	}
	if err := passwords.CheckOf(f.admin, password); err != nil {
		return err
	}
	hash, err := passwords.Hash(password)
	if err != nil {
		return err
	}
	unlock, err := lockData(f.dir)
	if err != nil {
		return err
	}
	defer unlock()
	options := clusterOptions(f.dir, values, slog.New(slog.DiscardHandler)).Discovered(ctx, "")
	options.Admin = create.Administrator{Name: naming.Composed(f.admin), Hash: hash}
	options.NodeSettings = f.clusterSettings(values)
	if err := cluster.Init(f.dir, options); err != nil {
		return err
	}
	if err := f.write(file); err != nil {
		return err
	}
	result, err := f.createSecrets(ctx, options)
	if err != nil {
		return fmt.Errorf("the cluster was created, but has no join token or backup passphrase yet: %w", err)
	}
	if err := a.printInitResult(f, options, values.Server().Web, result, password, created); err != nil {
		return err
	}
	if f.backupDisk != "" {
		a.printLine("\nwrite down the passphrase of the backups, away from this machine; it is not shown again, and a restore needs it:\n  %s",
			result.passphrase)
		a.Result("passphrase", result.passphrase)
		if _, err := a.setBackupDisk(f.dir, f.backupDisk); err != nil {
			a.warn([]string{fmt.Sprintf("cannot use %s for backups: %v; choose a folder with faxmeshd backup-folder", f.backupDisk, err)})
		}
	}
	a.printNextSteps(ctx, &f.setup, values.Server().Web, options.ClientAddr)
	return nil
}

// createSecrets gives the new cluster the join token and the backup passphrase that f calls for.
func (f *initFlags) createSecrets(ctx context.Context, options cluster.Options) (r initResult, err error) {
	err = withCluster(ctx, options, func(ctx context.Context, c *cluster.Cluster) (err error) {
		chain := c.Certificate().Certificate
		r.fingerprint = wire.Fingerprint(chain[len(chain)-1])
		if f.wantsToken {
			r.token, err = f.token.create(ctx, c, f.admin)
		}
		if err != nil || f.backupDisk == "" {
			return err
		}
		r.passphrase = strings.ToLower(rand.Text())
		return machine(f.dir).Store(ctx, c, f.admin, fax.SettingEdit{Name: "BACKUP.PASSPHRASE", Value: r.passphrase})
	})
	return r, err
}

// clusterSettings returns the first settings of the new cluster, each in the scope of its key.
func (f *initFlags) clusterSettings(values *settings.Values) (edits []fax.SettingEdit) {
	f.url = values.Server().Web.URL // the canonical form
	for _, s := range f.shared() {
		e := fax.SettingEdit{Name: s.Name(), Value: s.Value}
		if k, _ := schema.Key(s.Section, s.Key); k.Scope == settings.OfSite {
			e.Site = f.site
		}
		edits = append(edits, e)
	}
	return edits
}

// password reads the administrator's password. If there is no flag or terminal to read it from,
// it generates one and returns created = true.
func (f *initFlags) password(t terminal.Terminal) (password string, created bool, err error) {
	switch {
	case f.passwordStdin:
		password, err = terminal.PasswordLine(t.In)
	case f.passwordFile != "":
		password, err = terminal.PasswordFile(f.passwordFile)
	case t.Asking():
		password, err = f.askPassword(t)
	default:
		return strings.ToLower(rand.Text()), true, nil
	}
	return password, false, err
}

// askPassword asks again after a weak or mistyped password, so that the other answers are not lost.
func (f *initFlags) askPassword(t terminal.Terminal) (string, error) {
	for attempt := 1; ; attempt++ {
		password, err := t.AskTwice("Password for the administrator "+f.admin+": ", "use --password-stdin or --password-file")
		if errors.Is(err, terminal.ErrMismatch) && attempt < maxAnswers {
			fmt.Fprintln(t.Err, "  the passwords do not match")
			continue
		}
		weak := passwords.CheckOf(f.admin, password)
		if err != nil || weak == nil || attempt == maxAnswers {
			return password, err
		}
		fmt.Fprintf(t.Err, "  %v\n", weak)
	}
}

func (a *app) printInitResult(f initFlags, node cluster.Options, web settings.Web, r initResult, password string, created bool) error {
	a.printLine("created a new cluster with node %s in %s", node.Name, f.dir)
	a.printLine("cluster fingerprint (clients see it at their first login):\n  %s", r.fingerprint)
	a.printLine("the administrator is %s", f.admin)
	a.Result("node", node.Name)
	a.Result("fingerprint", r.fingerprint)
	a.Result("administrator", f.admin)
	if created {
		a.printLine("the administrator's password is %s; it is not shown again", password)
		a.Result("password", password)
	}
	a.printLine("\nto log in from the command line:\n  faxmesh login %s@%s", f.admin, node.ClientAddr)
	if r.token == "" {
		a.printLine("\nto add a node later, create a join token:\n  faxmesh admin token")
		return nil
	}
	token := r.token
	if f.tokenFile != "" {
		if err := settings.WriteDurably(f.tokenFile, []byte(token+"\n"), 0o600); err != nil {
			return err
		}
		a.printLine("the join token is in %s", f.tokenFile)
		token = "$(cat " + f.tokenFile + ")"
	} else {
		a.Result("token", token)
	}
	join := "faxmeshd join --data DIR"
	if f.scripted {
		join += " --name NAME"
	} else if isService(f.dir) {
		join = "sudo faxmeshd join"
	}
	if strings.HasSuffix(web.Listen, ":443") { // the public URL then works at either node
		join += " --web-listen :443"
	}
	a.printLine("\nto add a node later, on its own machine (the token is valid for %d nodes and %d hours):\n  %s --token %s %s", f.token.uses, f.token.hours, join, token, node.PeerAdvertise)
	return nil
}
