//go:build unix

package main

import "golang.org/x/sys/unix"

// sameFileSystem reports whether two existing files are on one file system.
func sameFileSystem(a, b string) bool {
	var x, y unix.Stat_t
	return unix.Stat(a, &x) == nil && unix.Stat(b, &y) == nil && x.Dev == y.Dev
}
