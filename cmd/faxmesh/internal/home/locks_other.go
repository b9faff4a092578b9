//go:build !windows

package home

// systemConfigDir returns the directory for machine-wide settings.
func systemConfigDir() (string, error) { return "/etc", nil }
