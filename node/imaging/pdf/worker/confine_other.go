//go:build !linux

package worker

import (
	"errors"
	"os"
	"os/exec"

	"github.com/faxmesh/faxmesh/node/imaging/pdf"
)

// confine does nothing. Only the WebAssembly memory limit applies.
func confine() error { return nil }

func input() *os.File { return os.Stdin }

func growPipe(*os.File) {}

// runOnTmpfs is not supported on this system.
func runOnTmpfs(string, string, string, []string) int { return pdf.NotApart }

// execConfined runs argv without resource limits and exits with its status.
func execConfined(argv []string) error {
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	err := cmd.Run()
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		os.Exit(exit.ExitCode())
	}
	if err == nil {
		os.Exit(0)
	}
	return err
}
