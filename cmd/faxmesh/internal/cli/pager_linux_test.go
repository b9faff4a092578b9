package cli

import (
	"bytes"
	"fmt"
	"os"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/cmd/terminal/picture"
)

// pseudoTerminal opens a pseudo-terminal of 40 columns and 10 rows.
func pseudoTerminal(t *testing.T) (master, slave *os.File) {
	t.Helper()
	fd, err := unix.Open("/dev/ptmx", unix.O_RDWR|unix.O_NOCTTY|unix.O_CLOEXEC|unix.O_NONBLOCK, 0)
	if err != nil {
		t.Fatal(err)
	}
	if err := unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0); err != nil {
		t.Fatal(err)
	}
	n, err := unix.IoctlGetInt(fd, unix.TIOCGPTN)
	if err != nil {
		t.Fatal(err)
	}
	master = os.NewFile(uintptr(fd), "ptmx")
	t.Cleanup(func() { master.Close() })
	if slave, err = os.OpenFile(fmt.Sprintf("/dev/pts/%d", n), os.O_RDWR|unix.O_NOCTTY, 0); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { slave.Close() })
	if err := unix.IoctlSetWinsize(int(slave.Fd()), unix.TIOCSWINSZ, &unix.Winsize{Col: 40, Row: 10}); err != nil {
		t.Fatal(err)
	}
	return master, slave
}

// On a real terminal the pager uses the reported graphics protocol, handles keys and
// restores the terminal mode.
func TestPagerQueriesTerminal(t *testing.T) {
	for _, name := range []string{picture.Variable, "KITTY_WINDOW_ID", "LC_TERMINAL", "TERM_PROGRAM"} {
		t.Setenv(name, "")
	}
	t.Setenv("TERM", "xterm-256color")
	for answer, drawn := range map[string]string{
		"\x1b_Gi=31;OK\x1b\\\x1b[6;20;10t\x1b[?62c": "\x1b_Ga=T,f=100,q=2,C=1,c=40,r=2,m=",
		"\x1b[6;20;10t\x1b[?62;4;6c":                "\x1bP0;0;0q\"1;1;400;24",
		"\x1b[?1;2c":                                "▀",
	} {
		master, slave := pseudoTerminal(t)
		before, err := unix.IoctlGetTermios(int(slave.Fd()), unix.TCGETS)
		if err != nil {
			t.Fatal(err)
		}
		a := &App{Terminal: terminal.Terminal{In: slave, Out: slave, Err: slave}}
		ended := make(chan error, 1)
		go func() { ended <- a.Show(t.Context(), twoPages(t), 0) }()
		screen := expect(t, master, nil, picture.Question)
		master.WriteString(answer)
		screen = expect(t, master, screen, "page 1 of 2")
		if !bytes.Contains(screen, []byte(drawn)) {
			t.Errorf("%q: %q is not drawn", answer, drawn)
		}
		master.WriteString("n")
		expect(t, master, nil, "page 2 of 2")
		master.WriteString("q")
		if err := <-ended; err != nil {
			t.Error(err)
		}
		after, err := unix.IoctlGetTermios(int(slave.Fd()), unix.TCGETS)
		if err != nil || *after != *before {
			t.Errorf("the terminal is left in another mode, %v", err)
		}
	}
}

// expect reads terminal output until it contains words.
func expect(t *testing.T, master *os.File, seen []byte, words string) []byte {
	t.Helper()
	if err := master.SetReadDeadline(time.Now().Add(20 * time.Second)); err != nil {
		t.Fatal(err)
	}
	var b [4096]byte
	for !bytes.Contains(seen, []byte(words)) {
		n, err := master.Read(b[:])
		if err != nil {
			t.Fatalf("waiting for %q: %v, after %d bytes", words, err, len(seen))
		}
		seen = append(seen, b[:n]...)
	}
	return seen
}
