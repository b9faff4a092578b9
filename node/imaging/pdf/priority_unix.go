//go:build unix

package pdf

import (
	"os/exec"
	"syscall"
)

// startIdle starts cmd at the lowest priority. On Linux a priority belongs to a thread, and only a
// process group covers them all.
func startIdle(cmd *exec.Cmd) error {
	const lowest = 19
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	err := cmd.Start()
	if err == nil {
		_ = syscall.Setpriority(syscall.PRIO_PGRP, cmd.Process.Pid, lowest) // fails if the process has ended
	}
	return err
}
