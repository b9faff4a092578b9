//go:build !windows

package cli

import (
	"context"
	"io/fs"
	"os/exec"
)

func Shell(ctx context.Context, command string) *exec.Cmd {
	return exec.CommandContext(ctx, "/bin/sh", "-c", command)
}

// SanitizeEnv returns variable unchanged: sh never executes a variable's value.
func SanitizeEnv(variable string) string { return variable }

// Hidden reports whether wildcards skip a file.
func Hidden(e fs.DirEntry) bool { return e.Name()[0] == '.' }
