package hostcheck

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

func TestFolderNamesClosedParent(t *testing.T) {
	runtime.LockOSThread() // the thread ends with the test
	var none [2]unix.CapUserData
	if err := unix.Capset(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &none[0]); err != nil { // modes now bind root too
		t.Fatal(err)
	}
	share := filepath.Join(t.TempDir(), "share")
	if err := os.Mkdir(share, 0o600); err != nil {
		t.Fatal(err)
	}
	got := Folder("OUT", filepath.Join(share, "faxes", "new"))
	if len(got) != 1 || !strings.Contains(got[0].Text, "cannot enter "+share+";") {
		t.Errorf("got %v", got)
	}
}
