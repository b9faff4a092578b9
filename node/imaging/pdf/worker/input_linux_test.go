package worker_test

import (
	"os"
	"os/exec"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/faxmesh/faxmesh/node/imaging/pdf"
)

// TestInputDoesNotBlock checks that a worker never waits in a read, which can stall its garbage collector.
func TestInputDoesNotBlock(t *testing.T) {
	var ends [2]int
	if err := unix.Pipe2(ends[:], unix.O_CLOEXEC); err != nil {
		t.Fatal(err)
	}
	in := os.NewFile(uintptr(ends[0]), "input")
	defer in.Close()
	unix.Close(ends[1]) // the worker exits at once
	cmd := exec.Command("/proc/self/exe", pdf.Command)
	cmd.Env = []string{pdf.WorkerVariable + "=1"}
	cmd.Stdin = in
	if err := cmd.Run(); err != nil {
		t.Fatal(err)
	}
	flags, err := unix.FcntlInt(uintptr(ends[0]), unix.F_GETFL, 0)
	if err != nil || flags&unix.O_NONBLOCK == 0 {
		t.Errorf("the input has the flags %#x, %v", flags, err)
	}
}
