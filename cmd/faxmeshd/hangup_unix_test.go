//go:build unix

package main

import (
	"bufio"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/test/ground"
)

// A node survives the loss of its terminal, which sends SIGHUP and closes the log pipe.
// It notifies systemd when it is ready and when it stops.
func TestNodeOutlivesItsTerminal(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	dir := t.TempDir()
	password := filepath.Join(dir, "pw")
	if err := os.WriteFile(password, []byte("correct horse\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	var free [2]string
	for i := range free {
		port, err := freePort()
		if err != nil {
			t.Fatal(err)
		}
		free[i] = net.JoinHostPort("127.0.0.1", port)
	}
	data, ready := filepath.Join(dir, "north"), filepath.Join(dir, "ready")
	if printed, err := exec.Command("faxmeshd", "init", "--data", data, "--name", "north", "--listen", free[0], "--client-listen", free[1], "--password-file", password).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, printed)
	}
	node := exec.Command("faxmeshd", "run", "--data", data, "--ready", ready)
	systemd, err := net.ListenPacket("unixgram", filepath.Join(dir, "notify"))
	if err != nil {
		t.Fatal(err)
	}
	defer systemd.Close()
	node.Env = append(os.Environ(), noPrepareVariable+"=1", "NOTIFY_SOCKET="+systemd.LocalAddr().String())
	log, err := node.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := node.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	heard := make(chan struct{})
	go func() {
		lines := bufio.NewScanner(log)
		for lines.Scan() && !strings.Contains(lines.Text(), "SIGHUP") {
		}
		close(heard)
		log.Close() // the next log message raises SIGPIPE
		ended <- node.Wait()
	}()
	for _, err := os.Stat(ready); err != nil; _, err = os.Stat(ready) {
		select {
		case err := <-ended:
			t.Fatalf("the node does not start: %v", err)
		case <-time.After(10 * time.Millisecond):
		}
	}
	for range 3 {
		if err := node.Process.Signal(syscall.SIGHUP); err != nil {
			t.Fatal(err)
		}
		<-heard
	}
	conn, err := net.Dial("tcp", free[1])
	if err != nil {
		t.Errorf("the node does not serve any more: %v", err)
	} else {
		conn.Close()
	}
	if err := node.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := <-ended; err != nil {
		t.Errorf("told to stop, the node ends with %v", err)
	}
	systemd.SetReadDeadline(time.Now().Add(listenTimeout))
	for _, want := range []string{"READY=1\nSTATUS=ready: north", "STOPPING=1\nSTATUS=waiting for calls to end\nEXTEND_TIMEOUT_USEC=390000000"} {
		got := make([]byte, 1024)
		if n, _, err := systemd.ReadFrom(got); err != nil || !strings.HasPrefix(string(got[:n]), want) {
			t.Errorf("systemd gets %q, %v; want %q", got[:n], err, want)
		}
	}
}
