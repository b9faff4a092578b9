//go:build linux

package netlab

import (
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"syscall"

	"golang.org/x/sys/unix"
)

// SandboxVariable is set in the environment of the sandboxed process. The sandbox has its
// own network, mount and PID namespaces, so nothing is visible outside it and no child
// outlives it.
const SandboxVariable = "FAXMESH_CHAOS_INSIDE"

// EnterSandbox runs program in a sandbox and returns its exit status.
func EnterSandbox(program string, args []string, env ...string) (status int, err error) {
	cmd := exec.Command(program, args...)
	cmd.Env = append(append(os.Environ(), SandboxVariable+"=1"), env...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags: unix.CLONE_NEWNET | unix.CLONE_NEWNS | unix.CLONE_NEWPID,
		Pdeathsig:  syscall.SIGKILL,
	}
	if os.Geteuid() != 0 {
		cmd.SysProcAttr.Cloneflags |= unix.CLONE_NEWUSER
		cmd.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getuid(), Size: 1}}
		cmd.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getgid(), Size: 1}}
	}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	defer signal.Stop(signals)
	if err := cmd.Start(); err != nil {
		return 0, fmt.Errorf("cannot create namespaces; run as root: %w", err)
	}
	go func() {
		for s := range signals {
			_ = cmd.Process.Signal(s) // it may have exited
		}
	}()
	_ = cmd.Wait() // the status is returned below
	return cmd.ProcessState.ExitCode(), nil
}

// SetUpSandbox makes mounts private, mounts /proc and connects the outside host to the
// wire.
func SetUpSandbox(w *Wire) error {
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return fmt.Errorf("make mounts private: %w", err)
	}
	if err := unix.Mount("proc", "/proc", "proc", 0, ""); err != nil {
		return fmt.Errorf("mount /proc: %w", err)
	}
	return plugInto(HostAddr(OutsideHost), w)
}
