package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/archive"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/create"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/node/config"
)

// maxSettings is the maximum size of a settings file, in bytes.
const maxSettings = 1 << 20

type restoreFlags struct {
	dir            string
	file           string
	passphraseFile string // path of the passphrase file
	settings       string // path of a file that replaces the backup's NCFXSERVER.DAT
	resume         bool
	trial          bool
	chosen         bool // --trial was given, with either value
	revokeTokens   bool
	check          bool
	asJSON         bool
	progress       bool
}

func (a *app) restoreCommand() *cobra.Command {
	var r restoreFlags
	cmd := &cobra.Command{
		Use:   "restore FILE",
		Short: "Restore a backup as a new single-node cluster",
		Long: `Restore a backup into an empty directory as a single-node cluster. Use this when
all servers are lost. The whole backup is verified before anything is written;
with --check it is only verified, and its settings are loaded as "run" would. A
scheduled backup needs the folder "documents" that was written beside it.

With --trial the cluster is inactive: it can be read and searched, but touches no
line, mailbox, folder or other system until "faxmeshd activate". On a terminal,
restore asks whether you mean a trial; --trial=false answers no. A cluster that
finds the original running at its first start is inactive in any case.

Accounts, rights, rules, faxes, the activity record and the certificate
authority are restored, so clients still trust the cluster, but all users must
log in again. The former servers are no longer members. Add them again with
"faxmeshd join --fresh", which imports their faxes since the backup. Dial rules
that name them are deleted and printed, so that you can add them again.

Changes since the backup are undone: removed accounts, revoked tokens, old
passwords and deleted faxes are back. On a terminal, restore revokes all tokens
unless you answer no. Otherwise it keeps them and lists them in an alarm, unless
you give --revoke-tokens. Filing a fax that was open needs a confirmation.

Jobs that were queued at the time of the backup may have been sent since, so they
are put on hold. Release or cancel them with "faxmeshd review". --resume-jobs
releases them all, at the risk of sending some twice.

The server's settings come from the backup or from --settings. If ports or lines
have changed, edit DATA/NCFXSERVER.DAT before the first start.`,
		Example: `  faxmeshd restore --check /mnt/backup/faxmesh-2026-11-23
  faxmeshd restore --data /var/lib/faxmesh /mnt/backup/faxmesh-2026-11-23
  faxmeshd restore --data new --passphrase-file phrase --settings NCFXSERVER.DAT state.backup`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			r.file, r.chosen = args[0], cmd.Flags().Changed("trial")
			return a.restore(cmd.Context(), r)
		},
	}
	dataFlag(cmd, &r.dir)
	passphraseFlag(cmd, &r.passphraseFile)
	progressFlag(cmd, &r.progress)
	f := cmd.Flags()
	f.StringVar(&r.settings, "settings", "", "use this NCFXSERVER.DAT instead of the one in the backup")
	f.BoolVar(&r.trial, "trial", false, "rehearse: leave the restored cluster inactive")
	f.BoolVar(&r.resume, "resume-jobs", false, "send the backup's queued faxes instead of putting them on hold; some may be sent twice")
	f.BoolVar(&r.revokeTokens, "revoke-tokens", false, "revoke all API tokens and personal printer addresses, which may have been revoked since the backup")
	f.BoolVar(&r.check, "check", false, "verify the backup, and that the server would start, without restoring it")
	f.BoolVar(&r.asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) restore(ctx context.Context, r restoreFlags) error {
	if !r.check {
		if err := r.checkEmpty(); err != nil {
			return err
		}
	}
	if err := checkNotFolder(r.file); err != nil {
		return err
	}
	f, err := os.Open(r.file)
	if err != nil {
		return err
	}
	defer f.Close() // read-only, so the error is irrelevant
	passphrase, err := r.oldPassphrase(a.Terminal)
	if err != nil {
		return err
	}
	opened, err := archive.NewReader(f, passphrase)
	if err != nil {
		return fmt.Errorf("%s: %w", r.file, err)
	}
	folder := filepath.Dir(r.file)
	if target, err := filepath.EvalSymlinks(r.file); err == nil {
		folder = filepath.Dir(target)
	}
	info, err := f.Stat()
	if err != nil {
		return err
	}
	whole := backup.Resolve(opened, folder)
	// The documents of a scheduled backup exceed the size of its file.
	metered, stop := backup.WithProgress(whole, "verifying the backup", info.Size(), a.progressPrinter(r.progress))
	found, err := backup.Check(metered)
	size := stop()
	whole.Close() // closing a pipe cannot fail
	if err != nil {
		return fmt.Errorf("%s: %w; nothing was written", r.file, err)
	}
	if n := found.Result.Unreadable; n > 0 {
		if _, err := os.Stat(filepath.Join(folder, backup.PoolFolder)); err != nil {
			return fmt.Errorf("cannot read the documents of %s: %w; copy that folder along with the backup, or create it empty to restore the faxes without their pages", r.file, err)
		}
		fault := fmt.Errorf(`%d documents of %s are missing or damaged in the folder "documents" beside it`, n, r.file)
		if r.check {
			return fault
		}
		fmt.Fprintf(a.Err, "%s: warning: %v\n", program, fault)
	}
	if r.check {
		warnings, err := a.tryStart(r, found)
		a.warn(warnings)
		if err != nil {
			return fmt.Errorf("%s is intact, but %w", r.file, err)
		}
		return a.printBackupCheck(r, found)
	}
	if !r.chosen && !r.asJSON && a.Asking() {
		replaces, err := a.Confirm("Does this restore replace a lost cluster? Answer no for a trial, which stays inactive.")
		if r.trial = !replaces; err != nil {
			return err
		}
	}
	if !r.trial && !r.revokeTokens && !r.asJSON && a.Asking() {
		fmt.Fprintln(a.Err, undoneChanges(found.Manifest))
		r.revokeTokens, err = a.askRevocation()
		if err != nil {
			return err
		}
	}
	if _, err := f.Seek(0, io.SeekStart); err != nil {
		return err
	}
	if opened, err = archive.NewReader(f, passphrase); err != nil {
		return fmt.Errorf("%s: %w", r.file, err)
	}
	whole = backup.Resolve(opened, folder)
	defer whole.Close()
	return a.restoreFrom(ctx, r, found, whole, size)
}

// askRevocation asks whether to revoke all tokens. Enter accepts.
func (a *app) askRevocation() (bool, error) {
	var answer string
	err := a.ask(question{"Revoke all API tokens and personal printer addresses? (yes or no)", &answer, "yes", func() error {
		if !slices.Contains([]string{"yes", "y", "no", "n"}, strings.ToLower(answer)) {
			return errors.New("answer yes or no")
		}
		return nil
	}})
	return strings.HasPrefix(strings.ToLower(answer), "y"), err
}

// undoneChanges describes the kinds of change that restoring a backup undoes.
func undoneChanges(m backup.Manifest) string {
	return "the restore undoes every change since " + formatTime(m.Made) + `; repeat those that matter:
  accounts that were removed or blocked, and rights and memberships that were withdrawn
  changed passwords and second factors, and revoked API tokens and printer addresses
  deleted faxes, retention holds, blocked numbers, and changes to rules and webhooks`
}

func (a *app) warn(warnings []string) {
	for _, w := range warnings {
		fmt.Fprintf(a.Err, "%s: warning: %s\n", program, w)
	}
}

// checkEmpty returns an error unless the data directory is absent, empty, a new volume, or has
// only the files of an interrupted restore.
func (r *restoreFlags) checkEmpty() error {
	if err := requireData(r.dir); err != nil {
		return err
	}
	entries, err := os.ReadDir(r.dir)
	entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool {
		if e.Name() == settings.ServerFolder {
			inside, err := os.ReadDir(filepath.Join(r.dir, e.Name()))
			return err == nil && !slices.ContainsFunc(inside, func(e fs.DirEntry) bool { return e.Name() != lockName })
		}
		return e.Name() == "lost+found" || e.Name() == datadir.New
	})
	if errors.Is(err, fs.ErrNotExist) || err == nil && len(entries) == 0 {
		return nil
	}
	if err != nil {
		return fmt.Errorf("cannot read the data directory: %w", err)
	}
	return fmt.Errorf("the directory %s is not empty; restore into a new one", r.dir)
}

func (r *restoreFlags) oldPassphrase(t terminal.Terminal) (string, error) {
	if r.passphraseFile != "" {
		return terminal.PasswordFile(r.passphraseFile)
	}
	return t.Ask("Backup passphrase: ", "use --passphrase-file")
}

// nodeSettings returns the restored node's settings file and its resolved values.
func (r *restoreFlags) nodeSettings(a *app, found backup.Contents) (file *settings.File, values *settings.Values, err error) {
	name, content := r.settings, []byte(nil)
	if name != "" {
		if content, err = readLimited(name, maxSettings); err != nil {
			return nil, nil, err
		}
	} else {
		name = settings.ServerFile
		if content = fileOf(found, name, false); content == nil {
			return nil, nil, errors.New("the backup contains no NCFXSERVER.DAT; provide one with --settings")
		}
	}
	if file, err = settings.Parse(name, content); err != nil {
		return nil, nil, err
	}
	over, err := overrides()
	if err != nil {
		return nil, nil, err
	}
	resolved, err := config.Stored{}.Resolve(append(file.Layer(), over...))
	values, warnings := resolved.Values, resolved.Warnings
	for _, w := range warnings {
		fmt.Fprintf(a.Err, "%s: warning: %v\n", program, w)
	}
	if err != nil {
		return nil, nil, err
	}
	if r.settings == "" {
		if note := dropInheritedAddrs(file, values); note != "" {
			fmt.Fprintf(a.Err, "%s: warning: %s\n", program, note)
			resolved, err = config.Stored{}.Resolve(append(file.Layer(), over...))
			if values = resolved.Values; err != nil {
				return nil, nil, err
			}
		}
	}
	return file, values, fax.CheckName("node", values.Server().Name)
}

// readLimited returns the content of a file of at most limit bytes.
func readLimited(path string, limit int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close() // read-only
	content, err := io.ReadAll(io.LimitReader(f, limit+1))
	if int64(len(content)) > limit {
		return nil, fmt.Errorf("%s is larger than %d MiB", path, limit>>20)
	}
	return content, err
}

// restoreFrom restores a verified backup of size bytes.
func (a *app) restoreFrom(ctx context.Context, r restoreFlags, found backup.Contents, from io.Reader, size int64) error {
	file, values, err := r.nodeSettings(a, found)
	if err != nil {
		return err
	}
	unlock, err := lockData(r.dir)
	if err != nil {
		return err
	}
	defer unlock()
	from, stop := backup.WithProgress(from, "restoring", size, a.progressPrinter(r.progress))
	done, err := create.RestoreWith(ctx, from, clusterOptions(r.dir, values, slog.New(slog.DiscardHandler)).Discovered(ctx, "").Node(),
		create.RestoreOptions{Resume: r.resume, Trial: r.trial, RevokeTokens: r.revokeTokens})
	stop()
	if err != nil {
		return fmt.Errorf("nothing was restored: %w", err)
	}
	notes, err := writeSettings(r.dir, file, values, found)
	if err != nil {
		return err
	}
	warnings, err := a.quiet().checkStart(r.dir)
	if err != nil {
		warnings = append(warnings, fmt.Sprintf("the node will not start until you correct its settings: %v", err))
	}
	a.warn(append(notes, warnings...))
	return a.printRestoreResult(r, done, values.Server())
}

// restoreSummary is the output of restore --json.
type restoreSummary struct {
	backup.Manifest
	InBackup    int            `json:"documents_in_backup"`
	Lost        int            `json:"documents_missing_in_backup"`
	Restored    bool           `json:"restored"`
	Missing     int            `json:"documents_missing"`
	Rules       []fax.DialRule `json:"dial_rules_removed"`
	Fingerprint string         `json:"fingerprint,omitempty"`
	Held        int            `json:"jobs_held"`
	Queued      int            `json:"jobs_queued"`
	Revoked     bool           `json:"tokens_revoked"`
	Trial       bool           `json:"trial,omitempty"`
}

func (a *app) printBackupCheck(r restoreFlags, found backup.Contents) error {
	m := found.Manifest
	if r.asJSON {
		return a.printJSON(restoreSummary{Manifest: m, InBackup: found.Result.Documents, Lost: found.Result.Lost, Rules: []fax.DialRule{}})
	}
	a.printLine("the backup is intact: cluster %s, created by node %s at %s", m.Cluster, m.Node, formatTime(m.Made))
	a.printLine("state at log entry %d; activity record up to entry %d, with chain hash\n  %s", m.Index, m.Activity, m.End)
	switch {
	case !m.Documents && found.Result.Lost > 0:
		a.printLine("created with --no-documents; %d segments of the activity record are missing because they were unavailable at the time of the backup", found.Result.Lost)
	case !m.Documents:
		a.printLine("created with --no-documents")
	case found.Result.Lost > 0:
		a.printLine("%d documents; %d more are missing because they were unavailable at the time of the backup", found.Result.Documents, found.Result.Lost)
	default:
		a.printLine("%d documents, none missing", found.Result.Documents)
	}
	a.printArchived(found.Result)
	a.printLine("its settings are valid, so the restored node would start")
	if m.Alone {
		a.printLine("node %s had no quorum, so the backup may lack changes made at other nodes", m.Node)
	}
	if m.Unagreed > 0 {
		a.printLine("node %s had %d unsynchronized changes, which are not in the backup", m.Node, m.Unagreed)
	}
	return nil
}

func (a *app) printJSON(what any) error {
	e := json.NewEncoder(a.Out)
	e.SetIndent("", "  ")
	return e.Encode(what)
}

func (a *app) printRestoreResult(r restoreFlags, done create.Restored, server settings.Server) error {
	m := done.Contents.Manifest
	if r.asJSON {
		return a.printJSON(restoreSummary{Manifest: m, InBackup: done.Contents.Result.Documents, Lost: done.Contents.Result.Lost, Restored: true, Missing: done.Missing,
			Rules: append([]fax.DialRule{}, done.Rules...), Fingerprint: done.Fingerprint, Held: done.Jobs.Held, Queued: done.Jobs.Queued, Revoked: r.revokeTokens, Trial: r.trial})
	}
	a.printLine("restored cluster %s as of %s in %s, with %s as its only node", m.Cluster, formatTime(m.Made), r.dir, server.Name)
	a.printLine("its fingerprint is unchanged:\n  %s", done.Fingerprint)
	a.printLine("%d documents restored", done.Documents)
	if done.Missing > 0 {
		a.printLine("%d documents were not in the backup; their faxes have no pages", done.Missing)
	}
	a.printArchived(done.Contents.Result)
	if r.trial {
		a.printLine("\nthis is a trial: the cluster is inactive, and touches nothing outside until faxmeshd activate")
		a.printLine("\nstart it:\n  %s", startCommand(r.dir))
		return nil
	}
	if m.Archived > 0 {
		if !done.Contents.Result.ArchivedIncluded {
			a.printLine("once the node runs, faxmeshd missing --archived lists those deleted since as lost; delete their faxes again")
		}
		a.printLine("the object store stays read-only until faxmeshd activate")
	}
	a.printLine("jobs: %d held, %d waiting", done.Jobs.Held, done.Jobs.Queued)
	if done.Jobs.Held > 0 {
		a.printLine("held jobs may have been sent since the backup; once the node runs, release or cancel them with faxmeshd review")
	}
	for _, rule := range done.Rules {
		a.printLine("deleted a dial rule; after its node has joined again, run: faxmesh admin dialplan add NAME %q --node %s",
			rule.Prefix+"*", rule.Node)
	}
	if server.Backup.Folder != "" {
		a.printLine("scheduled backups start in a new directory in %s; the former node's stay there until you delete them", server.Backup.Folder)
	}
	a.printLine("\n%s", undoneChanges(m))
	if r.revokeTokens {
		a.printLine("all sessions have ended, and all API tokens and personal printer addresses are revoked")
	} else {
		a.printLine("all sessions have ended; the backup's API tokens work, unless you restore with --revoke-tokens")
	}
	for _, token := range done.Tokens {
		a.printLine("  %s", terminal.Clean(token))
	}
	a.printLine("\nthe node takes over the lines and gateways when it starts, unless it finds the original cluster running")
	a.printLine("\nstart it:\n  %s", startCommand(r.dir))
	a.printLine("\nadd more nodes with faxmeshd join; create a join token with: faxmesh admin token")
	return nil
}
