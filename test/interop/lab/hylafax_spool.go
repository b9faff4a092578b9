package lab

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
)

// spool is the directory tree of one HylaFAX instance. Its programs see it mounted at
// Debian's paths, in a private mount namespace.
type spool string

// mountScript mounts the spool $1 at HylaFAX's paths and executes the remaining arguments.
// HylaFAX's scripts are bind-mounted, not copied.
const mountScript = `mount --bind ` + hylaSpool + `/bin "$1/bin" &&
mount --rbind "$1" ` + hylaSpool + ` &&
mount --bind ` + hylaSpool + `/etc ` + hylaConfig + ` &&
cd ` + hylaSpool + ` && shift && exec "$@"`

// command returns the command line that runs program with the spool mounted.
func (s spool) command(program ...string) []string {
	return append([]string{"unshare", "--mount", "sh", "-c", mountScript, "sh", string(s)}, program...)
}

func (s spool) start(program ...string) (*program, error) {
	command := s.command(program...)
	return start(string(s), command[0], command[1:]...)
}

// path returns the path of a spool file as seen by this process.
func (s spool) path(elements ...string) string {
	return filepath.Join(append([]string{string(s)}, elements...)...)
}

// fill creates Debian's directory layout, with the system's configuration and the lab's
// additions.
func (s spool) fill() error {
	own := []string{"", "archive", "client", "config", "dev", "docq", "doneq", "info", "log", "pollq", "recvq", "sendq", "status", "tmp"}
	for _, name := range append(own, "bin", "etc") {
		if err := os.Mkdir(s.path(name), 0o755); err != nil {
			return err
		}
	}
	for _, name := range own {
		if err := giveTo(hylaOwner, s.path(name)); err != nil {
			return err
		}
	}
	// HylaFAX creates a missing sequence file exclusively, so one of two simultaneous first
	// calls or submissions would fail.
	for _, dir := range []string{"docq", "log", "recvq", "sendq"} {
		file := s.path(dir, "seqf")
		if err := errors.Join(os.WriteFile(file, []byte("1"), 0o600), giveTo(hylaOwner, file)); err != nil {
			return err
		}
	}
	shared, err := os.ReadDir(hylaConfig)
	if err != nil {
		return err
	}
	for _, entry := range shared {
		if !entry.Type().IsRegular() {
			continue
		}
		text, err := os.ReadFile(filepath.Join(hylaConfig, entry.Name()))
		if err != nil {
			return err
		}
		if err := s.write(entry.Name(), string(text), 0o644); err != nil {
			return err
		}
	}
	if err := s.write("config", systemConfig, 0o644); err != nil {
		return err
	}
	const clients = "hosts.hfaxd" // hfaxd requires that it owns this file
	if err := s.write(clients, "localhost\n127.0.0.1\n", 0o600); err != nil {
		return err
	}
	return giveTo(hylaOwner, s.path("etc", clients))
}

// write writes a configuration file.
func (s spool) write(name, text string, mode fs.FileMode) error {
	name = s.path("etc", name)
	if err := os.WriteFile(name, []byte(text), mode); err != nil {
		return err
	}
	return os.Chmod(name, mode) // the file may have existed
}

func gone(name string) bool {
	_, err := os.Stat(name)
	return errors.Is(err, fs.ErrNotExist)
}

// link creates a name in /dev for terminal, as HylaFAX requires. n distinguishes the links
// of one process.
func link(terminal string, n int) (device string, err error) {
	device = fmt.Sprintf("tty%dA%d", os.Getpid(), n)
	name := "/dev/" + device
	if _, err := os.Lstat(name); err == nil { // left by a killed process with the same ID
		os.Remove(name)
	}
	return device, os.Symlink(terminal, name)
}

// giveTo makes the named user the owner of file.
func giveTo(name, file string) error {
	u, err := user.Lookup(name)
	if err != nil {
		return err
	}
	uid, err := strconv.Atoi(u.Uid)
	if err != nil {
		return err
	}
	gid, err := strconv.Atoi(u.Gid)
	if err != nil {
		return err
	}
	return os.Chown(file, uid, gid)
}
