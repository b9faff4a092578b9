//go:build !windows

package home

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"
)

// checkPrivate returns an error if other users can read the file.
func checkPrivate(info fs.FileInfo) error {
	if mode := info.Mode().Perm(); mode&0o077 != 0 {
		return fmt.Errorf("other users can read the file (mode %04o)", mode)
	}
	if st, ok := info.Sys().(*syscall.Stat_t); ok && int(st.Uid) != os.Geteuid() {
		return errors.New("the file belongs to another user")
	}
	return nil
}

// encrypt returns empty results on Unix, where file permissions protect the saved password.
func encrypt([]byte) (sealed []byte, method string) { return nil, "" }

func decrypt([]byte) ([]byte, error) {
	return nil, errors.New("the saved password was encrypted on another system; log in with your password again")
}
