// Package terminal provides the console support shared by faxmesh and faxmeshd: streams,
// prompts, signals, help and exit statuses.
package terminal

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"
	"unicode"

	"golang.org/x/term"

	"github.com/faxmesh/faxmesh/clientlib/codepage"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// MaxPassword is the maximum length of a password, in bytes.
const MaxPassword = 1024

// Exit statuses shared by both programs. Their --help lists any others.
const (
	OK      = 0
	Failure = 1 // the operation failed
	Usage   = 2 // invalid command line
	NoLogin = 3 // not logged in, or login refused
	Left    = 4 // the node has left its cluster; restarting will not help
)

// Error is an error with a specific exit status.
type Error struct {
	Status int
	Err    error
}

func (e *Error) Error() string { return e.Err.Error() }
func (e *Error) Unwrap() error { return e.Err }

// Usagef formats an error for an invalid command line (exit status Usage).
func Usagef(format string, args ...any) error {
	return &Error{Status: Usage, Err: fmt.Errorf(format, args...)}
}

// Status returns the process exit status for err.
func Status(err error) int {
	var exitErr *Error
	var faxErr *fax.Error
	switch {
	case err == nil:
		return OK
	case errors.As(err, &exitErr):
		return exitErr.Status
	case errors.As(err, &faxErr) && faxErr.Kind == fax.BadLogin:
		return NoLogin
	}
	return Failure
}

// Terminal holds a command's input and output streams.
type Terminal struct {
	In       io.Reader
	Out, Err io.Writer
}

// System returns the process's standard streams.
func System() Terminal { return Terminal{In: os.Stdin, Out: os.Stdout, Err: os.Stderr} }

// Lively reports whether Out is an interactive terminal on which lines can be redrawn. It
// is false for TERM=dumb, and for a Windows console without escape sequences.
func (t Terminal) Lively() bool {
	return isTerminal(t.Out) && os.Getenv("TERM") != "dumb" && escapesEnabled(t.Out)
}

// Width returns the number of columns of Out, or 80 if Out is not a terminal.
func (t Terminal) Width() int {
	if f, ok := t.Out.(*os.File); ok {
		if w, _, err := term.GetSize(int(f.Fd())); err == nil && w > 0 {
			return w
		}
	}
	return 80
}

// Report prints a command's error to Err. Joined errors, such as those of a settings file,
// get one line each.
func (t Terminal) Report(program string, err error) {
	if errors.Is(err, context.Canceled) {
		err = errors.New("interrupted")
	}
	var lines []string
	for line := range strings.SplitSeq(err.Error(), "\n") { // may contain untrusted text, such as the reason a session was ended
		lines = append(lines, Clean(line))
	}
	fmt.Fprintf(t.Err, "%s: %s\n", program, strings.Join(lines, "\n  "))
}

// Clean replaces unprintable characters in untrusted text (titles, station IDs, reasons)
// with '?'. A terminal would execute control characters, and bidirectional or zero-width
// characters can disguise text.
func Clean(s string) string { return strings.Map(cleanRune, s) }

func cleanRune(r rune) rune {
	if unicode.IsPrint(r) {
		return r
	}
	if unicode.Is(unicode.Zs, r) { // such as a no-break space
		return ' '
	}
	return '?'
}

// Asking reports whether In is a terminal, so that the user can be prompted.
func (t Terminal) Asking() bool { return isTerminal(t.In) }

// Ask prompts for a password without echo. If In is not a terminal, it returns a usage
// error that ends with hint, which should suggest an alternative.
func (t Terminal) Ask(prompt, hint string) (string, error) {
	f, ok := t.In.(*os.File)
	if !ok || !isTerminal(f) {
		return "", Usagef("cannot prompt for a password without a terminal; %s", hint)
	}
	fd := int(f.Fd()) // an interrupted prompt keeps reading, so the mode is restored here
	shown, err := term.GetState(fd)
	if err != nil {
		return "", fmt.Errorf("cannot prompt for the password: %w", err)
	}
	b, err := readInterruptibly(func() ([]byte, error) {
		fmt.Fprint(t.Err, prompt)
		return term.ReadPassword(fd)
	})
	if errors.Is(err, context.Canceled) {
		err = errors.Join(err, restoreEcho(fd, shown))
	}
	fmt.Fprintln(t.Err)
	if err != nil {
		return "", fmt.Errorf("read password: %w", err)
	}
	return checkPassword(string(b))
}

// echoOffTimeout is how long restoreEcho waits for a prompt to turn echo off.
const echoOffTimeout = time.Second

// restoreEcho turns echo back on after an interrupted prompt. To avoid a race, it first waits
// until the prompt has turned echo off.
func restoreEcho(fd int, original *term.State) error {
	for end := time.Now().Add(echoOffTimeout); time.Now().Before(end); time.Sleep(time.Millisecond) {
		if now, err := term.GetState(fd); err != nil || *now != *original {
			break
		}
	}
	return term.Restore(fd, original)
}

// ErrMismatch is returned by AskTwice if the two answers differ.
var ErrMismatch = errors.New("the passwords do not match; nothing was changed")

// AskTwice prompts for a new password and its confirmation.
func (t Terminal) AskTwice(prompt, hint string) (string, error) {
	first, err := t.Ask(prompt, hint)
	if err != nil {
		return "", err
	}
	second, err := t.Ask("Again: ", hint)
	if err != nil {
		return "", err
	}
	if first != second {
		return "", ErrMismatch
	}
	return first, nil
}

// PasswordLine reads a password from the first line of r.
func PasswordLine(r io.Reader) (string, error) {
	line, err := bufio.NewReader(io.LimitReader(r, 2*MaxPassword+6)).ReadString('\n') // may be UTF-16
	if err != nil && !errors.Is(err, io.EOF) {
		return "", fmt.Errorf("read password: %w", err)
	}
	return checkPassword(codepage.DecodeLine(line))
}

// PasswordFile reads a password from the first line of a file.
func PasswordFile(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", fmt.Errorf("read password: %w", err)
	}
	defer f.Close()
	return PasswordLine(f)
}

func checkPassword(s string) (string, error) {
	switch {
	case s == "":
		return "", errors.New("the password is empty")
	case len(s) > MaxPassword:
		return "", fmt.Errorf("the password is longer than %d bytes", MaxPassword)
	}
	return s, nil
}

func isTerminal(stream any) bool {
	f, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}
