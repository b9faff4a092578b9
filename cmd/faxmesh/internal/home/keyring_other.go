//go:build !linux && !darwin

package home

// systemKeyring returns nil, because no keyring is supported here. Windows encrypts the
// password file instead.
func systemKeyring() keyring { return nil }
