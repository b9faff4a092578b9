//go:build linux || darwin

package home

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os/exec"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// Limits on keyring helper programs.
const (
	keyringTimeout   = time.Minute // allows time for an unlock prompt
	maxKeyringOutput = 2*terminal.MaxPassword + 1
)

// runKeyring runs a keyring helper program. Secrets must go in stdin, because other users
// can see arguments.
func runKeyring(stdin, program string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), keyringTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Stdin = strings.NewReader(stdin)
	var stderr bytes.Buffer
	cmd.Stderr = &limitedWriter{&stderr, maxKeyringOutput}
	var answer bytes.Buffer
	cmd.Stdout = &limitedWriter{&answer, maxKeyringOutput}
	if err := cmd.Run(); err != nil {
		if line, _, _ := strings.Cut(strings.TrimSpace(stderr.String()), "\n"); line != "" {
			return "", errors.New(terminal.Clean(line))
		}
		return "", err
	}
	return answer.String(), nil
}

// limitedWriter fails once a byte limit is exceeded.
type limitedWriter struct {
	w    io.Writer
	left int
}

func (a *limitedWriter) Write(b []byte) (int, error) {
	if len(b) > a.left {
		return 0, errors.New("the output of the keyring helper program is too long")
	}
	a.left -= len(b)
	return a.w.Write(b)
}
