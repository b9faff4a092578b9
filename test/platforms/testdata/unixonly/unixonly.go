// Package unixonly calls a function that Windows does not have, and does not say so.
package unixonly

import "syscall"

// Private keeps new files from other users.
func Private() { syscall.Umask(0o077) }
