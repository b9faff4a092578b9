package cli

import (
	"context"
	"io/fs"
	"os/exec"
	"strings"
	"syscall"
)

// Shell returns a command that runs command in cmd.exe. It sets the raw command line,
// because cmd does not understand Go's quote escaping.
func Shell(ctx context.Context, command string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "cmd.exe")
	cmd.SysProcAttr = &syscall.SysProcAttr{CmdLine: `cmd.exe /S /C "` + command + `"`}
	return cmd
}

// SanitizeEnv replaces cmd metacharacters with spaces. cmd expands %FAXMESH_EVENT_TEXT%
// before parsing a line, so text after an & in a message would otherwise run as a command.
func SanitizeEnv(variable string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune("&|<>^%!\"()`", r) {
			return ' '
		}
		return r
	}, variable)
}

// Hidden reports whether wildcards skip a file, such as Thumbs.db or the lock file of an open
// Word document.
func Hidden(e fs.DirEntry) bool {
	info, err := e.Info()
	return err == nil && info.Sys().(*syscall.Win32FileAttributeData).FileAttributes&syscall.FILE_ATTRIBUTE_HIDDEN != 0
}
