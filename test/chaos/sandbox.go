//go:build linux

package main

import (
	"fmt"
	"os"
	"strings"

	"golang.org/x/sys/unix"
)

// mountDisk creates dir and mounts a tmpfs of the given size there.
func mountDisk(dir string, mib int) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	if err := unix.Mount("disk", dir, "tmpfs", 0, fmt.Sprintf("size=%dm,mode=755", mib)); err != nil {
		return fmt.Errorf("mount a disk of %d MiB at %s: %w", mib, dir, err)
	}
	return nil
}

// launch is the argv[0] under which chaos executes a node's program.
const launch = "chaos-launch"

// launched reports whether this process was started to execute a node's program.
func launched() bool { return strings.HasSuffix(os.Args[0], launch) }
