package delivery

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"time"
	"unicode"

	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/scratch"
)

// printers returns the delivery method that prints received faxes with the given command. It
// keeps each PDF in scratchDir while the command runs.
func printers(program Program, scratchDir string) Kind {
	return Kind{
		Backoff: []time.Duration{15 * time.Second, time.Minute, 5 * time.Minute, 15 * time.Minute},
		Local:   true,
		Deliver: func(ctx context.Context, a Attempt) (string, error) {
			file, err := scratch.Create(scratchDir, "print-*")
			if err != nil {
				return "", err
			}
			defer file.Remove()
			if err := a.WritePDF(file); err != nil {
				return "", err
			}
			if err := a.Begin(); err != nil {
				return "", err
			}
			return runProgram(ctx, program.For(a.Print), file.Reader())
		},
	}
}

// ProgramTime is the timeout for the print command.
const ProgramTime = 2 * time.Minute

// maxOutput limits the stored output of a command, in bytes.
const maxOutput = 500

// Program is a print command and its arguments. No shell is involved. In the arguments,
// {printer}, {fax} and {department} are replaced by the print queue, fax ID and department
// name. The command reads the fax as PDF from standard input and exits with status 0 on
// success.
type Program []string

// cups is the default print command.
var cups = Program{"lp", "-d", "{printer}", "-t", "fax {fax}", "-o", "fit-to-page"}

// For returns the print command line for one fax. If filling in a placeholder would make an
// argument start with "-", a space is prepended so that it is not parsed as an option.
func (g Program) For(job ledger.Print) []string {
	words := strings.NewReplacer("{printer}", job.Queue, "{fax}", job.Fax, "{department}", job.Department)
	args := make([]string, len(g))
	for i, word := range g {
		if args[i] = words.Replace(word); strings.HasPrefix(args[i], "-") && !strings.HasPrefix(word, "-") {
			args[i] = " " + args[i]
		}
	}
	return args
}

func runProgram(ctx context.Context, args []string, pdf io.Reader) (string, error) {
	limited, cancel := context.WithTimeout(ctx, ProgramTime)
	defer cancel()
	cmd := exec.CommandContext(limited, args[0], args[1:]...)
	output := &outputBuffer{}
	cmd.Stdin, cmd.Stdout, cmd.Stderr = pdf, output, output
	cmd.WaitDelay = 5 * time.Second // child processes may keep the pipes open
	err := cmd.Run()
	switch {
	case err == nil:
		return output.String(), nil
	case ctx.Err() != nil:
		return "", ctx.Err()
	case errors.Is(err, exec.ErrNotFound):
		return "", fmt.Errorf("this server has no program %s: install the CUPS client, or set [PRINTING] COMMAND in NCFXSERVER.DAT", args[0])
	case limited.Err() != nil:
		return "", Uncertain(fmt.Errorf("%s timed out after %v", args[0], ProgramTime))
	}
	return "", fmt.Errorf("%s: %w: %s", args[0], err, output)
}

// outputBuffer keeps the start of a command's output and formats it as one line.
type outputBuffer struct{ b []byte }

func (w *outputBuffer) Write(b []byte) (int, error) {
	w.b = append(w.b, b[:min(len(b), maxOutput-len(w.b))]...)
	return len(b), nil
}

func (w *outputBuffer) String() string {
	clean := strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, strings.ToValidUTF8(string(w.b), "?"))
	if clean = strings.TrimSpace(clean); clean == "" {
		return "no output"
	}
	return clean
}
