package main

import (
	"cmp"
	"fmt"
	"path/filepath"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/node"
)

// defaultBackupFolder is in the data directory, the only place to which every installation can write.
const defaultBackupFolder = "backups"

// backupConfig returns the configuration of scheduled backups, or nil if they are off. The
// passphrase and settings files are read at each backup, so a missing passphrase raises an alarm
// but does not stop the node.
func backupConfig(dir string, values *settings.Values) *node.Backups {
	b := values.Server().Backup
	given, _ := values.Secret("BACKUP", "PASSPHRASE")
	byDefault := b.Folder == ""
	if byDefault && given == "" { // PASSPHRASEFILE alone has never turned backups on
		return nil
	}
	if b.Folder = cmp.Or(b.Folder, defaultBackupFolder); !filepath.IsAbs(b.Folder) {
		b.Folder = filepath.Join(dir, b.Folder)
	}
	manual := backupFlags{dir: dir, passphraseFile: settingsRelative(dir, b.Passphrase)}
	return &node.Backups{Folder: b.Folder, Hour: b.Hour, Hours: b.Hours, Keep: b.Keep, Daily: b.Daily, Weekly: b.Weekly, Monthly: b.Monthly, Archived: values.Flag("BACKUP", "ARCHIVED"), Inputs: func() (passphrase string, _ []backup.File, err error) {
		if passphrase = given; given == "" {
			if passphrase, err = manual.newPassphrase(terminal.Terminal{}); err != nil {
				return "", nil, fmt.Errorf("[BACKUP] PASSPHRASEFILE: %w", err)
			}
		}
		if byDefault { // any other folder may be a disk that is not mounted
			if err := durable.MkdirAll(b.Folder, 0o700); err != nil {
				return "", nil, err
			}
		}
		current, err := new(app).quiet().readSettings(dir, nil)
		if err != nil {
			current = values // a mistake in the file must not stop the backups
		}
		order, err := manual.request(current)
		return passphrase, order.Files, err
	}}
}
