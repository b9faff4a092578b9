//go:build !windows

package main

import "syscall"

// freeze suspends the process. As after a power failure, none of its connections is closed.
func (p *process) freeze() error { return p.cmd.Process.Signal(syscall.SIGSTOP) }
