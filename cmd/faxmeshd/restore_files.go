package main

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fault"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/durable"
)

// restoredFolder is the folder, beside the settings file, for restored files that were elsewhere on
// the old machine. A restore never writes outside the data directory.
const restoredFolder = "restored"

// writeSettings writes the settings files, and the files that they name, into the data directory
// dir. It returns a note on each file that is not at its former place.
func writeSettings(dir string, file *settings.File, values *settings.Values, found backup.Contents) (notes []string, err error) {
	copies := map[string]bool{}
	for _, named := range values.Files() {
		content := fileOf(found, named.Name, true)
		if content == nil {
			continue
		}
		name, label := named.Name, fmt.Sprintf("[%s] %s", named.Section, named.Key)
		if !filepath.IsLocal(name) {
			entry, _ := file.Get(named.Section, named.Key)
			if _, err := os.Stat(name); err == nil && filepath.IsAbs(name) || !strings.Contains(entry.Value, name) {
				continue // this machine has its own, or the environment names the file
			}
			prefix := filepath.Join(restoredFolder, strings.ToLower(named.Section+"-"+named.Key+"-"))
			name = prefix + filepath.Base(named.Name)
			for n := 2; copies[name]; n++ { // a list can name files of the same name in several folders
				name = fmt.Sprint(prefix, n, "-", filepath.Base(named.Name))
			}
			copies[name] = true
			if err := file.Set(named.Section, named.Key, strings.Replace(entry.Value, named.Name, name, 1)); err != nil {
				return nil, err
			}
			notes = append(notes, fmt.Sprintf("%s: this machine has no %s, so the setting names the backup's copy, %s", label, named.Name, name))
		}
		if err := writeFile(filepath.Join(dir, settings.ServerFolder, name), content, 0o600); err != nil {
			return nil, fmt.Errorf("%s: %w", label, err)
		}
	}
	shipped := fileOf(found, settings.ShippedFile, false)
	if shipped == nil {
		shipped = []byte(settings.ShippedText)
	}
	return notes, errors.Join(writeFile(filepath.Join(dir, settings.ShippedFile), shipped, 0o644), writeFile(serverPath(dir), file.Bytes(), 0o600))
}

func writeFile(path string, content []byte, mode os.FileMode) error {
	if err := durable.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return settings.WriteDurably(path, content, mode)
}

// fileOf returns the content of a settings file in a backup or, if named is set, of a file that the
// settings name. It returns nil if there is none.
func fileOf(found backup.Contents, name string, named bool) []byte {
	for _, f := range found.Files {
		if f.Name == name && f.Named == named {
			return f.Content
		}
	}
	return nil
}

// checkStart loads the node in dir as "run" does. It returns an error if the node would not start,
// and a warning for each part that would be off or that does not fit this machine.
func (a *app) checkStart(dir string) (warnings []string, err error) {
	values, err := a.readSettings(dir, nil)
	if err != nil {
		return nil, err
	}
	cfg, err := nodeConfig(dir, values, slog.New(slog.DiscardHandler))
	for _, part := range slices.Sorted(maps.Keys(cfg.Off)) {
		warnings = append(warnings, fmt.Sprintf("the node will run without [%s]: %v", part, cfg.Off[part]))
	}
	// values lacks a setting that waits for the cluster's, as a backup folder does for the passphrase.
	local, errLocal := a.localSettings(dir, nil)
	for i, s := range local {
		if slices.ContainsFunc(local[i+1:], func(later settings.Setting) bool { return later.Name() == s.Name() }) {
			continue
		}
		if problem := misfit(s); problem != "" {
			warnings = append(warnings, fmt.Sprintf("%s %s: change [%s] %s before you start the node here", s.Value, problem, s.Section, s.Key))
		}
	}
	return warnings, errors.Join(err, errLocal)
}

// misfit says why a listen address or a folder does not fit this machine. It returns "" if it fits,
// and for all other settings.
func misfit(s settings.Setting) string {
	switch strings.TrimRight(s.Section, "0123456789") + " " + s.Key {
	case "NETWORK SERVERTCPADDRESS", "NETWORK SERVERUDPADDRESS", "WEB ADDRESS", "MAIL ADDRESS", "IPP ADDRESS", "LINE SIPADDRESS":
		if fault.ForeignAddress(checkTCP(net.JoinHostPort(s.Value, "0"))) {
			return "is not an address of this machine"
		}
	case "FOLDER IN", "FOLDER OUT", "BACKUP FOLDER":
		if filepath.IsAbs(s.Value) && !exists(s.Value) {
			return "does not exist on this machine"
		}
	}
	return ""
}

// tryStart is like checkStart for a backup. It writes the settings to a temporary directory.
func (a *app) tryStart(r restoreFlags, found backup.Contents) (warnings []string, err error) {
	file, values, err := r.nodeSettings(a.quiet(), found)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "faxmesh-restore-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if _, err := writeSettings(dir, file, values, found); err != nil {
		return nil, err
	}
	warnings, err = a.quiet().checkStart(dir)
	for i := range warnings {
		warnings[i] = strings.ReplaceAll(warnings[i], dir+string(filepath.Separator), "")
	}
	if err != nil {
		err = fmt.Errorf("the restored node would not start: %s; correct the settings in a copy, and pass it with --settings", strings.ReplaceAll(err.Error(), dir+string(filepath.Separator), ""))
	}
	return warnings, err
}

// quiet returns a copy of a that prints no warnings.
func (a *app) quiet() *app {
	silent := *a
	silent.Err = io.Discard
	return &silent
}
