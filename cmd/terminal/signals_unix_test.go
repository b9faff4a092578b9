//go:build unix

package terminal

import (
	"bytes"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/spf13/cobra"
)

// A command whose terminal is closed cleans up, even after several SIGHUPs.
func TestHangupCancelsCommand(t *testing.T) {
	withoutNohup(t)
	tidied := false
	root := &cobra.Command{Use: "prog", Args: cobra.NoArgs, RunE: func(cmd *cobra.Command, _ []string) error {
		hangUp(t)
		select {
		case <-cmd.Context().Done():
		case <-time.After(time.Minute):
			t.Error("the command goes on")
		}
		hangUp(t) // the shell's SIGHUP follows the terminal's
		tidied = true
		return cmd.Context().Err()
	}}
	root.SetArgs([]string{})
	var errs bytes.Buffer
	if status := (Terminal{In: strings.NewReader(""), Out: &errs, Err: &errs}).Run(root); status != Failure || !tidied {
		t.Errorf("it ends with %d, tidied up: %v, and says %q", status, tidied, errs.String())
	}
}

// A server command survives SIGHUP and is notified of it.
func TestServerSurvivesHangup(t *testing.T) {
	withoutNohup(t)
	told := make(chan struct{}, 1)
	root := &cobra.Command{Use: "prog", Args: cobra.NoArgs, RunE: func(cmd *cobra.Command, _ []string) error {
		defer StayOn(func() { told <- struct{}{} })()
		for range 2 {
			hangUp(t)
			select {
			case <-told:
			case <-time.After(time.Minute):
				t.Error("nothing is heard of the signal")
			}
		}
		return cmd.Context().Err()
	}}
	root.SetArgs([]string{})
	var errs bytes.Buffer
	if status := (Terminal{In: strings.NewReader(""), Out: &errs, Err: &errs}).Run(root); status != OK {
		t.Errorf("it ends with %d and says %q", status, errs.String())
	}
}

// A server that logs to a closed pipe while it exits is not killed by SIGPIPE.
func TestLastLogMessageAfterHangup(t *testing.T) {
	const child = "FAXMESH_TEST_CLOSED_LOG"
	if os.Getenv(child) != "" {
		StayOn(func() {})()
		if _, err := os.Stderr.WriteString("stopped\n"); err == nil {
			t.Error("the write to a closed pipe succeeded")
		}
		return
	}
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	r.Close()
	defer w.Close()
	server := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	server.Env, server.Stderr = append(os.Environ(), child+"=1"), w
	if out, err := server.Output(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}

// withoutNohup enables SIGHUP even if the tests run under nohup.
func withoutNohup(t *testing.T) {
	heeded := make(chan os.Signal, 1)
	signal.Notify(heeded, syscall.SIGHUP)
	t.Cleanup(func() { signal.Stop(heeded) })
}

// hangUp sends SIGHUP and waits for its delivery, so that it cannot reach a later test.
func hangUp(t *testing.T) {
	t.Helper()
	delivered := make(chan os.Signal, 1)
	signal.Notify(delivered, syscall.SIGHUP)
	defer signal.Stop(delivered)
	if err := syscall.Kill(syscall.Getpid(), syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	<-delivered
}
