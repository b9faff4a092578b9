package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/settings"
)

// settingsVariable names a folder with settings that the node never writes to, such as a
// read-only mount. They override the files in the data directory.
const settingsVariable = "FAXMESH_SETTINGS"

// settingsFolder returns the folder at which relative file names in the settings start.
func settingsFolder(dir string) string {
	return cmp.Or(os.Getenv(settingsVariable), filepath.Dir(serverPath(dir)))
}

// settingsRelative returns the path of a file that the settings of the node in dir name.
func settingsRelative(dir, name string) string {
	return settings.Locate(settingsFolder(dir), name)
}

// shippedFolder returns the folder of the CLIENTSETTINGS.TXT that is in force.
func shippedFolder(dir string) string {
	if folder := os.Getenv(settingsVariable); folder != "" && exists(filepath.Join(folder, settings.ShippedFile)) {
		return folder
	}
	return dir
}

// overrides returns the settings that override the data directory's file, in rising priority.
func overrides() (layer settings.Layer, err error) {
	if folder := os.Getenv(settingsVariable); folder != "" {
		f, err := settings.ReadFile(filepath.Join(folder, settings.ServerFile))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", settingsVariable, err)
		}
		layer = f.Layer()
	}
	return append(layer, settings.EnvLayer(os.Environ())...), nil
}

// fromEnvironment returns the settings that environment variables have set, except [SETUP].
func fromEnvironment(all []settings.Setting) settings.Layer {
	return slices.DeleteFunc(all, func(s settings.Setting) bool {
		return s.Section == "SETUP" || s.Origin != settings.EnvPrefix+s.Section+"_"+s.Key
	})
}

// nodeEnvironment returns the settings that the node running in dir has from its environment, which
// a service does not share with the administrator's shell.
func (a *app) nodeEnvironment(ctx context.Context, dir string) settings.Layer {
	var r settingsReport
	if runningAddr(dir) == "" || a.quiet().callNode(ctx, dir, methodSettings, requestTimeout, nil, &r) != nil {
		return nil // the node is stopped, or its release lacks the method
	}
	return fromEnvironment(r.InForce)
}

// settingsForBackup returns the content of NCFXSERVER.DAT for a backup. If the node is configured
// from outside its data directory, the file gets the values in force. [SETUP] is left out, so
// that a restored file never creates a cluster.
func settingsForBackup(dir string, values *settings.Values) ([]byte, error) {
	if os.Getenv(settingsVariable) == "" && !values.Setup().On() {
		content, err := os.ReadFile(serverPath(dir))
		if err != nil {
			return nil, err
		}
		f, err := settings.Parse(settings.ServerFile, content)
		if err != nil {
			return content, nil // a mistake in the file must not stop the backups
		}
		for _, s := range fromEnvironment(values.All()) {
			err = errors.Join(err, f.Set(s.Section, s.Key, s.Value))
		}
		return f.Bytes(), err
	}
	var given settings.Layer
	for _, s := range values.Local() {
		if s.Section != "SETUP" {
			given = append(given, s)
		}
	}
	f, err := schema.Template(given)
	if err != nil {
		return nil, err
	}
	return f.Bytes(), nil
}
