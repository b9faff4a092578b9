package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/archive"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/control"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

type backupFlags struct {
	dir            string
	file           string
	passphraseFile string // path of the passphrase file
	noDocuments    bool   // omit documents
	archived       bool   // include the documents in the object store
	archivedGiven  bool   // or else the settings decide
	asJSON         bool
	progress       bool
}

func (a *app) backupCommand() *cobra.Command {
	var b backupFlags
	cmd := &cobra.Command{
		Use:   "backup FILE",
		Short: "Back up the cluster to an encrypted file",
		Long: `Back up the cluster to an encrypted file. The server must be running, and keeps
working during the backup. The file contains a consistent snapshot of the
cluster's state and all its documents, fetched from other servers if necessary.
That includes those in an object store, unless [BACKUP] NOARCHIVED is set.

"faxmeshd restore" rebuilds the cluster from it on new machines. It includes
accounts and password hashes, rights, rules, jobs, received faxes, the activity
record, every page, the CA key (so that clients still trust the cluster), and
this server's NCFXSERVER.DAT and CLIENTSETTINGS.TXT with the password files,
certificates, templates and fonts that they name. The file and its passphrase
together give full control of the cluster, so store them separately. The file
cannot be read without the passphrase.

The backup does not include calls in progress, unsynchronized changes on servers
without quorum, or the settings and keys of other servers. Adding a server does not
require a backup. For regular backups, see docs/operate/backup.md.`,
		Example: `  faxmeshd backup --data /var/lib/faxmesh /mnt/backup/faxmesh-2026-11-23
  faxmeshd backup --data north --passphrase-file phrase --no-documents state.backup`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			b.file, b.archivedGiven = args[0], cmd.Flags().Changed("archived")
			return a.backUp(cmd.Context(), b)
		},
	}
	dataFlag(cmd, &b.dir)
	passphraseFlag(cmd, &b.passphraseFile)
	progressFlag(cmd, &b.progress)
	cmd.Flags().BoolVar(&b.noDocuments, "no-documents", false, "omit the fax documents; the whole activity record is still included")
	cmd.Flags().BoolVar(&b.archived, "archived", false, "include the documents in the object store whatever the settings say; --archived=false omits them")
	cmd.MarkFlagsMutuallyExclusive("archived", "no-documents")
	cmd.Flags().BoolVar(&b.asJSON, "json", false, "print JSON")
	return cmd
}

func passphraseFlag(cmd *cobra.Command, file *string) {
	cmd.Flags().StringVar(file, "passphrase-file", "", "read the passphrase from the first line of this file")
}

func progressFlag(cmd *cobra.Command, always *bool) {
	cmd.Flags().BoolVar(always, "progress", false, "print progress on standard error even without a terminal")
}

func (a *app) backUp(ctx context.Context, b backupFlags) error {
	if err := requireData(b.dir); err != nil {
		return err
	}
	if _, err := os.Lstat(b.file); !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s already exists; choose another file name", b.file)
	}
	values, err := a.readSettings(b.dir, a.nodeEnvironment(ctx, b.dir))
	if err != nil {
		return err
	}
	order, err := b.request(values)
	if err != nil {
		return err
	}
	var unread error
	order.Files = slices.DeleteFunc(order.Files, func(f backup.File) bool {
		unread = errors.Join(unread, f.Err)
		return f.Err != nil
	})
	node, err := control.Reach(b.dir, values.Server().Cluster.Bind)
	if err != nil {
		return err
	}
	defer node.Close()
	passphrase, err := b.newPassphrase(a.Terminal)
	if err != nil {
		return err
	}
	var result backup.Result
	err = writeBackupFile(b.file, values.Server().Name, func(w io.Writer) error {
		encrypted, err := archive.NewWriter(w, passphrase)
		if err != nil {
			return err
		}
		if result, err = backup.Fetch(ctx, node, order, encrypted, backupProgress(a.progressPrinter(b.progress))); err != nil {
			return err
		}
		return encrypted.Close()
	})
	if err != nil {
		return err
	}
	if unread != nil {
		unread = fmt.Errorf("the backup was written, but lacks a file: %w", unread)
	}
	return errors.Join(a.printBackupResult(b, result), unread)
}

// request builds the backup request, which includes this node's settings files and the files that
// they name.
func (b *backupFlags) request(values *settings.Values) (order backup.Order, err error) {
	order.Documents, order.Archived = !b.noDocuments, b.archived || !b.archivedGiven && values.Server().Backup.Archived
	server, serverErr := settingsForBackup(b.dir, values)
	shipped, shippedErr := os.ReadFile(filepath.Join(shippedFolder(b.dir), settings.ShippedFile))
	for _, f := range []backup.File{{Name: settings.ServerFile, Content: server, Err: serverErr}, {Name: settings.ShippedFile, Content: shipped, Err: shippedErr}} {
		if f.Err == nil {
			order.Files = append(order.Files, f)
		} else if !errors.Is(f.Err, fs.ErrNotExist) {
			return order, fmt.Errorf("read settings: %w", f.Err)
		}
	}
	for _, named := range values.Files() {
		if slices.ContainsFunc(order.Files, func(f backup.File) bool { return f.Named && f.Name == named.Name }) {
			continue
		}
		content, err := readLimited(settingsRelative(b.dir, named.Name), backup.MaxNamed)
		if err != nil {
			err = fmt.Errorf("[%s] %s: %w", named.Section, named.Key, err)
		}
		order.Files = append(order.Files, backup.File{Name: named.Name, Content: content, Named: true, Err: err})
	}
	return order, nil
}

// scheduled implements config.Machine.BackupInputs.
func (b backupFlags) scheduled(values *settings.Values) (passphrase string, _ []backup.File, err error) {
	passphrase, file := values.Secret("BACKUP", "PASSPHRASE")
	if b.passphraseFile = settingsRelative(b.dir, file); passphrase == "" {
		if passphrase, err = b.newPassphrase(terminal.Terminal{}); err != nil {
			return "", nil, fmt.Errorf("[BACKUP] PASSPHRASEFILE: %w", err)
		}
	}
	if current, err := new(app).quiet().readSettings(b.dir, nil); err == nil { // a mistake in the file must not stop the backups
		values = current
	}
	order, err := b.request(values)
	return passphrase, order.Files, err
}

func (b *backupFlags) newPassphrase(t terminal.Terminal) (passphrase string, err error) {
	if b.passphraseFile != "" {
		passphrase, err = terminal.PasswordFile(b.passphraseFile)
	} else {
		passphrase, err = t.AskTwice("Backup passphrase: ", "use --passphrase-file")
	}
	if err == nil && len(passphrase) < settings.MinPassphrase {
		err = fmt.Errorf("the passphrase must have at least %d characters; use several words and store them safely, because the backup cannot be read without them", settings.MinPassphrase)
	}
	return passphrase, err
}

// progressPrinter returns a function that prints a status line, on an interactive terminal or if
// always is set. Scripts otherwise get no such lines.
func (a *app) progressPrinter(always bool) func(status string) {
	return func(status string) {
		if always || a.Lively() {
			fmt.Fprintln(a.Err, status)
		}
	}
}

// backupProgress returns a callback that passes a node's progress to report, at most once per
// backup.ReportInterval.
func backupProgress(report func(status string)) func(backup.Progress) {
	var last time.Time
	return func(p backup.Progress) {
		if time.Since(last) >= backup.ReportInterval {
			last = time.Now()
			report(cmp.Or(p.Status, fmt.Sprintf("%d documents, %d MiB backed up so far", p.Documents, p.Octets>>20)))
		}
	}
}

func (a *app) printBackupResult(b backupFlags, result backup.Result) error {
	if b.asJSON {
		e := json.NewEncoder(a.Out)
		e.SetIndent("", "  ")
		if err := e.Encode(result); err != nil {
			return err
		}
	} else {
		a.printLine("wrote backup %s: cluster state and %d documents, %d KiB", b.file, result.Documents, (result.Octets+1023)>>10)
		a.printArchived(result)
		a.printLine("verify it with: faxmeshd restore --check %s", b.file)
	}
	if result.Alone {
		a.warn([]string{"the node has no quorum, so the backup may lack recent changes; back up again when it has reconnected"})
	}
	if result.Lost > 0 {
		for _, hash := range result.Missing {
			fmt.Fprintf(a.Err, "missing document: %s\n", hash)
		}
		return fmt.Errorf("the backup was written, but lacks %d documents that no reachable node has; faxmeshd missing lists the faxes and what to do", result.Lost)
	}
	return nil
}
