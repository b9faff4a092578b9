package main

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
)

// serviceDir is the data directory of the systemd service.
const serviceDir = "/var/lib/faxmesh"

// packagedUnit is the unit of the Debian package. At each start, systemd gives the unit's StateDirectory
// to the service's user, so root may create that directory again.
const packagedUnit = "/usr/lib/systemd/system/faxmeshd.service"

// defaultDataDir returns the system service's data directory if that or the package's unit exists and
// this program is in /usr/bin or /usr/local/bin, and otherwise "". A development build thus never uses
// the service's data by default.
func defaultDataDir() string {
	program, err := os.Executable()
	if folder := filepath.Dir(program); err != nil || folder != "/usr/bin" && folder != "/usr/local/bin" {
		return ""
	}
	if _, err := os.Stat(serviceDir); err != nil && !exists(packagedUnit) {
		return ""
	}
	return serviceDir
}

// isService reports whether dir is the data directory of an installed systemd service.
func isService(dir string) bool {
	return filepath.Clean(dir) == serviceDir && (exists("/run/systemd/system") || exists(packagedUnit))
}

// startCommand returns the command that starts the node in dir.
func startCommand(dir string) string {
	if isService(dir) {
		return "sudo systemctl enable --now faxmeshd"
	}
	if runtime.GOOS == "windows" {
		return fmt.Sprintf("faxmeshd run --data \"%s\"\nor, as a service:\n  faxmeshd service install --data \"%[1]s\"", dir)
	}
	return "faxmeshd run --data " + dir
}
