package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/node"
)

const backupDropIn = "/etc/systemd/system/faxmeshd.service.d/backup-folder.conf"

func (a *app) backupFolderCommand() *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "backup-folder DISK",
		Short: "Write this server's scheduled backups to another disk",
		Long: `Create the folder DISK/faxmesh, set it as [BACKUP] FOLDER, and write and verify
a first backup there. Earlier backups stay where they are. A systemd service gets
access to the folder, and restarts once its calls have ended.`,
		Example: "  faxmeshd backup-folder /mnt/backup",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := a.checkBackupSettings(cmd.Context(), dir); err != nil {
				return err
			}
			folder, err := a.setBackupDisk(dir, args[0])
			if err != nil {
				return err
			}
			a.printLine("[BACKUP] FOLDER is now %s; delete the earlier backups once you no longer need them", folder)
			return a.firstBackup(cmd.Context(), dir)
		},
	}
	dataFlag(cmd, &dir)
	return cmd
}

// checkBackupSettings returns an error if a folder in the node's settings file would not get backups.
func (a *app) checkBackupSettings(ctx context.Context, dir string) error {
	if err := requireData(dir); err != nil {
		return err
	}
	values, err := a.readSettings(dir, a.nodeEnvironment(ctx, dir))
	if err != nil {
		return err
	}
	if origin := values.Origin("BACKUP", "FOLDER"); origin != settings.DefaultOrigin && !strings.HasPrefix(origin, serverPath(dir)+":") {
		return fmt.Errorf("[BACKUP] FOLDER is set by %s; change it there", origin)
	}
	if given, file := values.Secret("BACKUP", "PASSPHRASE"); given == "" && file == "" {
		return errors.New("first choose a passphrase under Administration > Backup, or set [BACKUP] PASSPHRASE")
	}
	return nil
}

// setBackupDisk makes a folder on disk the node's backup folder, and returns its path.
func (a *app) setBackupDisk(dir, disk string) (string, error) {
	folder, err := filepath.Abs(filepath.Join(disk, "faxmesh"))
	if err == nil {
		err = setBackupFolder(dir, folder)
	}
	if err == nil && !diskspace.Separate(dir, folder) {
		a.warn([]string{disk + " is on the same disk as the node's data, so the backups would be lost with it; " +
			"mount another disk there, and run faxmeshd backup-folder"})
	}
	return folder, err
}

func setBackupFolder(dir, folder string) error {
	if err := os.Mkdir(folder, 0o700); errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s does not exist; mount the backup disk there first", filepath.Dir(folder))
	} else if err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	f, err := settings.ReadFile(serverPath(dir))
	if err == nil {
		err = errors.Join(f.Set("BACKUP", "FOLDER", folder), handOverFolder(dir, folder))
	}
	if err == nil && isService(dir) { // the minus lets the node start without the disk
		unit := fmt.Appendf(nil, "[Unit]\nAfter=remote-fs.target\n\n[Service]\nReadWritePaths=%q\n", "-"+strings.ReplaceAll(folder, "%", "%%"))
		err = cmp.Or(os.MkdirAll(filepath.Dir(backupDropIn), 0o755), settings.WriteDurably(backupDropIn, unit, 0o644))
	}
	if err != nil {
		return err
	}
	handOver := prepareHandOver(dir)
	return errors.Join(f.WriteFile(serverPath(dir), 0o600), handOver())
}

// firstBackup makes the node, if it runs, use its new folder.
func (a *app) firstBackup(ctx context.Context, dir string) error {
	if isService(dir) && exists("/run/systemd/system") {
		for _, args := range [][]string{{"daemon-reload"}, {"try-restart", "faxmeshd"}} {
			if output, err := exec.CommandContext(ctx, "systemctl", args...).CombinedOutput(); err != nil {
				return fmt.Errorf("systemctl %s: %w: %s", args[0], err, output)
			}
		}
	}
	if runningAddr(dir) == "" {
		return nil
	}
	if err := a.callNode(ctx, dir, methodReload, requestTimeout, nil, nil); err != nil {
		return err
	}
	var r fax.SettingsTestResult
	err := a.callNode(ctx, dir, node.MethodTestSettings, time.Minute, fax.SettingsTest{Topic: fax.TestBackup}, &r)
	for _, step := range r.Steps {
		if step.Result == fax.StepFailed {
			return errors.New(step.Text)
		}
		a.printLine("%s", step.Text)
	}
	return err
}
