package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"text/tabwriter"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/archive"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/control"
	"github.com/faxmesh/faxmesh/cluster/documents"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/node"
	"github.com/spf13/cobra"
)

type missingFlags struct {
	dir                     string
	from                    restoreFlags // the backup and its passphrase
	accept, asJSON          bool
	archived, deleteUnknown bool
}

func (a *app) missingCommand() *cobra.Command {
	var m missingFlags
	cmd := &cobra.Command{
		Use:   "missing",
		Short: "List faxes whose pages are lost, and restore them from a backup",
		Long: `List the faxes, drafts, signatures and archived activity entries whose documents
no server has. Run this on any running server.

--restore puts those documents back from a backup while the cluster runs. It
changes nothing else, so deleted faxes stay deleted. If no backup has them,
--accept-loss ends the alarm; they can still be restored later.

The exit status is 1 while a document is missing and its loss is not accepted.`,
		Example: `  faxmeshd missing
  faxmeshd missing --restore /mnt/backup/first --passphrase-file phrase`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return a.missing(cmd.Context(), m) },
	}
	dataFlag(cmd, &m.dir)
	passphraseFlag(cmd, &m.from.passphraseFile)
	cmd.Flags().StringVar(&m.from.file, "restore", "", "put the missing documents back from this backup `file`")
	cmd.Flags().BoolVar(&m.accept, "accept-loss", false, "give up the documents that are still missing")
	cmd.Flags().BoolVar(&m.archived, "archived", false, "first read and verify every document in the object store, and list unknown objects")
	cmd.Flags().BoolVar(&m.deleteUnknown, "delete-unknown", false, "delete the objects in the cluster's folder of the bucket that belong to no known fax")
	cmd.Flags().BoolVar(&m.asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) missing(ctx context.Context, m missingFlags) error {
	if err := requireData(m.dir); err != nil {
		return err
	}
	addr, err := a.controlAddr(m.dir)
	if err != nil {
		return err
	}
	node, err := control.Reach(m.dir, addr)
	if err != nil {
		return err
	}
	defer node.Close()
	if m.archived {
		if err := verifyStore(ctx, node); err != nil {
			return err
		}
	}
	if m.archived || m.deleteUnknown {
		if err := a.compareStore(ctx, node, m.deleteUnknown); err != nil && m.deleteUnknown {
			return err
		} else if err != nil {
			a.warn([]string{"cannot look for unknown objects: " + err.Error()})
		}
	}
	found, err := documents.FindMissing(ctx, node)
	if err != nil {
		return err
	}
	if found.Archived > 0 && !m.archived {
		a.warn([]string{fmt.Sprintf("the %d documents in the object store were not read; --archived verifies them", found.Archived)})
	}
	if m.from.file != "" && len(found.States) > 0 {
		err = a.restoreMissing(ctx, found, m.from)
	}
	if m.accept && err == nil {
		err = found.AcceptLoss(ctx)
	}
	// A backup that is damaged further on may have restored some documents, so list them anyway.
	return cmp.Or(err, a.printMissing(ctx, found, m.asJSON), stillMissing(found, m.from.file != ""))
}

// compareStore reports or deletes the unknown objects in the bucket.
func (a *app) compareStore(ctx context.Context, running *control.Control, remove bool) error {
	q := node.CompareRequest{Start: true}
	if remove {
		q.DeleteFor = "local user " + localUser()
	}
	var c *node.StoreComparison
	for ; c == nil; q.Start = false {
		if err := running.Call(ctx, node.MethodCompareStore, q, &c); err != nil {
			return err
		}
	}
	for _, name := range c.Names {
		fmt.Fprintln(a.Err, "unknown object:", terminal.Clean(name))
	}
	if remove {
		fmt.Fprintln(a.Err, "unknown objects deleted:", c.Deleted)
	} else if c.Unknown > 0 {
		a.warn([]string{c.Problem()})
	}
	return nil
}

func (a *app) restoreMissing(ctx context.Context, found *documents.Admin, from restoreFlags) error {
	path, err := filepath.EvalSymlinks(from.file) // a scheduled backup's documents are beside the real file
	if err != nil {
		return err
	}
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close() // read-only
	if info, err := f.Stat(); err == nil && info.IsDir() {
		return terminal.Usagef("%s is a directory; name a .backup file, usually the newest", from.file)
	}
	passphrase, err := from.oldPassphrase(a.Terminal)
	if err != nil {
		return err
	}
	decrypted, err := archive.NewReader(f, passphrase)
	if err == nil {
		err = backup.ReadDocuments(decrypted, filepath.Dir(path), func(doc fax.Document, content io.Reader) error {
			return found.Offer(ctx, doc, content)
		})
	}
	if err != nil {
		return fmt.Errorf("%s: %w", from.file, err)
	}
	return nil
}

func (a *app) printMissing(ctx context.Context, found *documents.Admin, asJSON bool) error {
	uses, err := found.Uses(ctx)
	if err != nil {
		return err
	}
	if asJSON {
		type row struct {
			ledger.DocumentUse
			State documents.State `json:"state"`
		}
		rows := []row{}
		for _, u := range uses {
			rows = append(rows, row{u, found.States[u.Hash]})
		}
		return a.printJSON(rows)
	}
	if len(found.States) == 0 {
		a.printLine("no document is missing")
		return nil
	}
	w := tabwriter.NewWriter(a.Out, 0, 8, 2, ' ', 0)
	fmt.Fprintln(w, "KIND\tID\tTIME\tACCOUNT\tNUMBER\tPART\tSTATE")
	for _, u := range uses {
		at := ""
		if u.At != 0 {
			at = formatTime(u.At)
		}
		for _, cell := range []string{u.Kind, u.ID, at, u.Account, u.Number, u.Part} {
			fmt.Fprint(w, cmp.Or(terminal.Clean(cell), "-"), "\t")
		}
		fmt.Fprintln(w, found.States[u.Hash])
	}
	return w.Flush()
}

// stillMissing returns an error that names the next step, or nil if none is needed.
func stillMissing(found *documents.Admin, triedBackup bool) error {
	count := map[documents.State]int{}
	for _, state := range found.States {
		count[state]++
	}
	switch {
	case count[documents.Unreachable] > 0:
		return fmt.Errorf("documents on no running node: %d; start %s, or put them back with --restore BACKUP", count[documents.Unreachable]+count[documents.Lost], strings.Join(found.Silent, ", "))
	case count[documents.Lost] == 0:
		return nil
	case triedBackup:
		return fmt.Errorf("lost documents that this backup lacks: %d; try another backup, or give them up with --accept-loss", count[documents.Lost])
	}
	return fmt.Errorf("lost documents: %d; put them back with --restore BACKUP", count[documents.Lost])
}
