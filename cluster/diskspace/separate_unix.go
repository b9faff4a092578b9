//go:build unix

package diskspace

import "golang.org/x/sys/unix"

// Separate reports whether two files exist, and are on different file systems.
func Separate(a, b string) bool {
	var x, y unix.Stat_t
	return unix.Stat(a, &x) == nil && unix.Stat(b, &y) == nil && x.Dev != y.Dev
}
