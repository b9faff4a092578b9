package home

import "golang.org/x/sys/windows"

// systemConfigDir returns the directory for machine-wide settings. It does not read
// %ProgramData%, which users can change.
func systemConfigDir() (string, error) {
	return windows.KnownFolderPath(windows.FOLDERID_ProgramData, windows.KF_FLAG_DEFAULT)
}
