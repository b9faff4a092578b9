package fence

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Landlock access rights, and the ABI versions that introduced each feature (landlock(7)).
const (
	readAccess  = unix.LANDLOCK_ACCESS_FS_EXECUTE | unix.LANDLOCK_ACCESS_FS_READ_FILE | unix.LANDLOCK_ACCESS_FS_READ_DIR
	writeAccess = unix.LANDLOCK_ACCESS_FS_WRITE_FILE | unix.LANDLOCK_ACCESS_FS_REMOVE_DIR | unix.LANDLOCK_ACCESS_FS_REMOVE_FILE |
		unix.LANDLOCK_ACCESS_FS_MAKE_CHAR | unix.LANDLOCK_ACCESS_FS_MAKE_DIR | unix.LANDLOCK_ACCESS_FS_MAKE_REG | unix.LANDLOCK_ACCESS_FS_MAKE_SOCK |
		unix.LANDLOCK_ACCESS_FS_MAKE_FIFO | unix.LANDLOCK_ACCESS_FS_MAKE_BLOCK | unix.LANDLOCK_ACCESS_FS_MAKE_SYM
	// Rights that apply to files other than directories.
	fileAccess = unix.LANDLOCK_ACCESS_FS_EXECUTE | unix.LANDLOCK_ACCESS_FS_READ_FILE | unix.LANDLOCK_ACCESS_FS_WRITE_FILE | unix.LANDLOCK_ACCESS_FS_TRUNCATE

	// LibreOffice exits unless it can create a socket in /tmp, which it later removes.
	socketAccess = unix.LANDLOCK_ACCESS_FS_MAKE_SOCK | unix.LANDLOCK_ACCESS_FS_REMOVE_FILE

	withRefer, withTruncate, withNetwork, withScopes = 2, 3, 4, 6
)

// version returns the Landlock ABI version, or 0 if Landlock is unavailable.
func version() int {
	v, _, errno := unix.Syscall(unix.SYS_LANDLOCK_CREATE_RULESET, 0, 0, unix.LANDLOCK_CREATE_RULESET_VERSION)
	if errno != 0 {
		return 0
	}
	return int(v)
}

// Here returns the restrictions that this system can enforce.
func Here() Strength {
	v := version()
	return Strength{Files: v > 0, Network: v >= withNetwork}
}

// Enter sandboxes the calling thread and its future children, as far as the kernel supports
// it: they can access only workDir and the files needed to run program. The goroutine must be
// locked to its thread and stay locked.
func Enter(program, workDir string) error {
	v := version()
	if v == 0 {
		return nil
	}
	all := uint64(readAccess | writeAccess)
	if v >= withRefer {
		all |= unix.LANDLOCK_ACCESS_FS_REFER
	}
	if v >= withTruncate {
		all |= unix.LANDLOCK_ACCESS_FS_TRUNCATE
	}
	rules := unix.LandlockRulesetAttr{Handled_access_fs: all}
	if v >= withNetwork {
		rules.Handled_access_net = unix.LANDLOCK_ACCESS_NET_BIND_TCP | unix.LANDLOCK_ACCESS_NET_CONNECT_TCP
	}
	if v >= withScopes {
		rules.Scoped = unix.LANDLOCK_SCOPE_ABSTRACT_UNIX_SOCKET | unix.LANDLOCK_SCOPE_SIGNAL
	}
	fd, _, errno := unix.Syscall(unix.SYS_LANDLOCK_CREATE_RULESET, uintptr(unsafe.Pointer(&rules)), unsafe.Sizeof(rules), 0)
	if errno != 0 {
		return fmt.Errorf("create sandbox: %w", errno)
	}
	defer unix.Close(int(fd))
	if err := allow(int(fd), workDir, all); err != nil {
		return err
	}
	if err := allow(int(fd), os.DevNull, readAccess|writeAccess&all); err != nil {
		return err
	}
	if err := allow(int(fd), "/tmp", socketAccess); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	for _, path := range slices.Concat(installDirs(program), systemPaths, languageFiles()) {
		if err := allow(int(fd), path, readAccess); err != nil && !errors.Is(err, os.ErrNotExist) && !errors.Is(err, os.ErrPermission) {
			return err // the ignored paths are inaccessible to the program anyway
		}
	}
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return fmt.Errorf("enter sandbox: %w", err)
	}
	if _, _, errno := unix.Syscall(unix.SYS_LANDLOCK_RESTRICT_SELF, fd, 0, 0); errno != 0 {
		return fmt.Errorf("enter sandbox: %w", errno)
	}
	return nil
}

func languageFiles() (paths []string) {
	dir := os.Getenv(TessdataVariable)
	entries, _ := os.ReadDir(dir) // tesseract reports a directory that it cannot read
	for _, e := range entries {
		if filepath.Ext(e.Name()) == ".traineddata" {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	return paths
}

// allow adds a Landlock rule that grants access to the file or directory tree at path.
func allow(rulesetFD int, path string, access uint64) error {
	fd, err := unix.Open(path, unix.O_PATH|unix.O_CLOEXEC, 0)
	if err != nil {
		return &os.PathError{Op: "open", Path: path, Err: err}
	}
	defer unix.Close(fd)
	var at unix.Stat_t
	if err := unix.Fstat(fd, &at); err != nil {
		return &os.PathError{Op: "stat", Path: path, Err: err}
	}
	if at.Mode&unix.S_IFMT != unix.S_IFDIR {
		access &= fileAccess
	}
	rule := unix.LandlockPathBeneathAttr{Allowed_access: access, Parent_fd: int32(fd)}
	if _, _, errno := unix.Syscall6(unix.SYS_LANDLOCK_ADD_RULE, uintptr(rulesetFD), unix.LANDLOCK_RULE_PATH_BENEATH, uintptr(unsafe.Pointer(&rule)), 0, 0, 0); errno != 0 {
		return &os.PathError{Op: "allow", Path: path, Err: errno}
	}
	return nil
}

// systemPaths are the paths that programs need to read in order to run. They contain no
// user data and no faxmesh data.
var systemPaths = []string{
	"/usr", "/bin", "/sbin", "/lib", "/lib32", "/lib64", "/libx32", "/nix/store", "/gnu/store",
	"/etc/alternatives", "/etc/fonts", "/etc/ghostscript", "/etc/ld.so.cache", "/etc/libreoffice", "/etc/localtime", "/etc/papersize",
	"/var/cache/fontconfig", "/var/lib/ghostscript", "/var/lib/libreoffice", "/var/spool/libreoffice",
	"/sys/devices/system/cpu", "/dev/random", "/dev/urandom",
}
