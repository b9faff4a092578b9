//go:build unix

package hylafax

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"os"
	"syscall"

	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
)

const defaultSpool = "/var/spool/hylafax"

// The bridge's directories. Like all paths in this package, they are relative to the spool.
var (
	stateDir    = home.Profile{Dir: "faxmesh"}          // configFile and nodesFile
	jobsDir     = home.Profile{Dir: "faxmesh/jobs"}     // a transfer for each unfinished job
	receivedDir = home.Profile{Dir: "faxmesh/received"} // an arrival for each unfinished delivery
)

// enter changes to the spool directory and returns the IDs of HylaFAX's user.
func enter(spool string) (uid, gid int, err error) {
	var info syscall.Stat_t
	if err := cmp.Or(os.Chdir(spool), syscall.Stat("sendq", &info)); err != nil {
		return 0, 0, fmt.Errorf("%s is not a HylaFAX spool directory; set --spool: %w", spool, err)
	}
	return int(info.Uid), int(info.Gid), nil
}

// enterUnprivileged changes to the spool directory and, if run by root, to HylaFAX's user.
func enterUnprivileged(spool string) error {
	uid, gid, err := enter(spool)
	if err != nil || os.Getuid() != 0 {
		return err
	}
	return cmp.Or(syscall.Seteuid(0), syscall.Setgroups(nil), syscall.Setgid(gid), syscall.Setuid(uid))
}

// editLocked replaces the content of a file in place and under flock, as HylaFAX does.
func editLocked(path string, flag int, edit func([]byte) []byte) error {
	f, err := os.OpenFile(path, os.O_RDWR|flag, 0o600)
	if err != nil {
		return err
	}
	defer f.Close()
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX); err != nil {
		return err
	}
	old, err := io.ReadAll(f)
	if err != nil {
		return err
	}
	next := edit(old)
	if bytes.Equal(old, next) {
		return nil
	}
	if _, err := f.WriteAt(next, 0); err != nil {
		return err
	}
	return cmp.Or(f.Truncate(int64(len(next))), f.Sync())
}

// editJob applies edit, which may be nil, to the job file with a name such as q12, and returns the
// result. A job that no longer exists has no lines.
func editJob(name string, edit func(*job)) (j job, err error) {
	for _, dir := range []string{"sendq/", "doneq/"} {
		err := editLocked(dir+name, 0, func(text []byte) []byte {
			if j = parseJob(text); edit == nil {
				return text
			}
			edit(&j)
			return j.encode(len(text))
		})
		if !os.IsNotExist(err) {
			return j, err
		}
	}
	return j, nil
}
