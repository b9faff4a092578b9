package cli

import (
	"context"
	"errors"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// Interrupting a password prompt restores terminal echo.
func TestInterruptedPrompt(t *testing.T) {
	master, slave := pseudoTerminal(t)
	before, err := unix.IoctlGetTermios(int(slave.Fd()), unix.TCGETS)
	if err != nil {
		t.Fatal(err)
	}
	asked := make(chan error, 1)
	go func() {
		_, err := (terminal.Terminal{In: slave, Out: slave, Err: slave}).Ask("Password: ", "use a file")
		asked <- err
	}()
	expect(t, master, nil, "Password: ")
	if err := syscall.Kill(syscall.Getpid(), syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	if err := <-asked; !errors.Is(err, context.Canceled) {
		t.Errorf("the prompt ended with %v", err)
	}
	after, err := unix.IoctlGetTermios(int(slave.Fd()), unix.TCGETS)
	if err != nil || *after != *before {
		t.Errorf("the terminal is left in another mode, %v", err)
	}
}

// The user must confirm before anything is sent to a server of an unknown cluster.
func TestFirstContactAsks(t *testing.T) {
	p := home.Profile{Dir: t.TempDir()}
	if err := p.Pin(strings.Repeat("ab", 32), "10.0.0.1:7488"); err != nil {
		t.Fatal(err)
	}
	for answer, trusted := range map[string]bool{"yes\n": true, "YES\n": true, "no\n": false, "\n": false, "y\n": false} {
		master, slave := pseudoTerminal(t)
		a := &App{Terminal: terminal.Terminal{In: slave, Out: slave, Err: slave}}
		asked := make(chan error, 1)
		go func() { asked <- a.FirstContact(p, "10.0.0.9:7488", strings.Repeat("cd", 32)) }()
		expect(t, master, nil, "(yes or no): ")
		master.WriteString(answer)
		if err := <-asked; (err == nil) != trusted {
			t.Errorf("answered with %q it ends with %v", answer, err)
		}
	}
}
