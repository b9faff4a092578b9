//go:build unix && !aix && !solaris

package archive

import (
	"os"
	"syscall"
)

// locked reports whether another process has an exclusive lock on f, as faxgetty does during a call.
func locked(f *os.File) bool {
	return syscall.Flock(int(f.Fd()), syscall.LOCK_SH|syscall.LOCK_NB) == syscall.EWOULDBLOCK
}
