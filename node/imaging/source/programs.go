package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/faxmesh/faxmesh/node/imaging/fence"
	"github.com/faxmesh/faxmesh/node/imaging/pdf"
)

// Limits on an external converter.
const (
	ProgramTime = 2 * time.Minute
	maxOutput   = 2 << 10 // bytes of output retained for error messages
)

// Off is the value of a Programs path that disables the converter.
const Off = "off"

// Programs holds the paths of the external converters. A converter with an empty path is
// looked up in PATH.
type Programs struct {
	Ghostscript string        // for PostScript; "gs" in PATH
	LibreOffice string        // for office documents, and web pages without Chromium; "soffice" or "libreoffice" in PATH
	Chromium    string        // for web pages; "chromium-headless-shell" or "chrome-headless-shell" in PATH
	RSVGConvert string        // for SVG drawings; "rsvg-convert" in PATH
	HEIFConvert string        // for HEIC and AVIF images; "heif-dec" or "heif-convert" in PATH
	Time        time.Duration // timeout per document; ProgramTime if 0
}

// find returns the path of the configured program or, if configured is empty, of the first
// candidate in PATH. It returns "" if configured is Off or no candidate is installed.
func find(configured string, candidates ...string) (string, error) {
	if configured == Off {
		return "", nil
	}
	if configured != "" {
		path, err := exec.LookPath(configured)
		if err != nil {
			return "", fmt.Errorf("source: cannot find the configured converter %s: %w", configured, err)
		}
		return path, nil
	}
	for _, name := range candidates {
		if path, err := exec.LookPath(name); err == nil && filepath.IsAbs(path) {
			return path, nil
		}
	}
	return "", nil
}

// Installed returns the names of the converters that would run, and of the program for text
// recognition, whose configured path is tesseract.
func (p Programs) Installed(tesseract string) (names []string) {
	reader := &program{title: "tesseract", names: []string{"tesseract"}, configured: func(Programs) string { return tesseract }}
	for _, c := range []*program{ghostscript, libreOffice, chromium, librsvg, libheif, reader} {
		if path, _ := find(c.configured(p), c.names...); path != "" { // a missing program does not run
			names = append(names, c.title)
		}
	}
	return names
}

// runIn runs a converter in a new working directory.
func (o *Opener) runIn(ctx context.Context, kind Kind, w task, by converter, path string) error {
	dir, err := os.MkdirTemp(o.Scratch, workDirPattern)
	if err != nil {
		return fmt.Errorf("source: %w", err)
	}
	defer os.RemoveAll(dir)
	// The converter runs in dir, where a relative path would not resolve.
	if w.dir, err = filepath.Abs(dir); err != nil {
		return fmt.Errorf("source: %w", err)
	}
	made := &counter{w: w.result}
	w.result = made
	err = o.Programs.run(ctx, kind, w, by, path)
	if err == nil && made.n == 0 {
		err = fmt.Errorf("%w: %s produced no output for the %s; open it in the application that created it and save it as PDF", ErrDamaged, filepath.Base(path), kind)
	}
	if err != nil {
		return programError{err}
	}
	return nil
}

// workDirPattern is the name pattern of converters' working directories.
const workDirPattern = "faxmesh-convert-*"

// Leftovers returns the working directories that killed converters left in dir ("" for the
// system's temporary directory).
func Leftovers(dir string) []string {
	if dir == "" {
		dir = os.TempDir()
	}
	found, _ := filepath.Glob(filepath.Join(dir, workDirPattern)) // the pattern is valid
	return slices.DeleteFunc(found, func(path string) bool {
		info, err := os.Lstat(path)
		return err != nil || !info.IsDir() || time.Since(info.ModTime()) < 2*ProgramTime
	})
}

type counter struct {
	w io.Writer
	n int64
}

func (c *counter) Write(b []byte) (int, error) {
	n, err := c.w.Write(b)
	c.n += int64(n)
	return n, err
}

// task is one conversion: its working directory, input and output.
type task struct {
	dir      string
	document *io.SectionReader
	input    string // name of the input file; documentName if empty
	output   string // name of the output file
	result   io.Writer
	env      []string // added to the environment
	idle     bool     // run at a low CPU priority
}

// copyTo writes r to a file that only this user can read.
func copyTo(name string, r io.Reader) error {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return fmt.Errorf("source: %w", err)
	}
	_, err = io.Copy(f, r)
	return errors.Join(err, f.Close())
}

// isolation is a level of sandboxing for a converter.
type isolation int

// Isolation levels, strongest first. If one is unavailable, the next is tried.
const (
	inMemory  isolation = iota // private tmpfs, no network
	noNetwork                  // files on disk, no network
	noNamespaces
)

// encloses reports whether this isolation level denies a converter both the network and the
// server's other files.
func (w isolation) encloses() bool {
	can := fence.Here()
	return can.Files && (w != noNamespaces || can.Network)
}

// run runs a converter with resource limits and a minimal environment, at the strongest
// available isolation level.
func (p Programs) run(ctx context.Context, kind Kind, w task, conv converter, path string) error {
	limit := cmp.Or(p.Time, ProgramTime)
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	argv := conv.argv(path, w.dir)
	output, err := "", errNoNamespace
	for next := inMemory; next <= noNamespaces && errors.Is(err, errNoNamespace); next++ {
		if conv.followsLinks && !next.encloses() {
			return fmt.Errorf("%w: the file is %s, which can reference this server's files and network addresses, and this system cannot sandbox %s; %s",
				ErrUnsupported, conversions[kind].description, conv.title, conversions[kind].advice)
		}
		output, err = w.attempt(ctx, argv, next)
	}
	var exit *exec.ExitError
	switch {
	case err == nil:
		return nil
	case errors.Is(ctx.Err(), context.DeadlineExceeded), errors.As(err, &exit) && outOfTime(exit):
		return fmt.Errorf("%w: converting the %s to PDF timed out after %.0f seconds; save it as PDF and send that",
			ErrTooCostly, kind, limit.Seconds())
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.As(err, &exit):
		return fmt.Errorf("%w: %s cannot read the %s: %s", ErrDamaged, conv.title, kind, firstLine(output))
	}
	return fmt.Errorf("source: cannot run the converter %s: %w", filepath.Base(path), err)
}

// attempt runs the converter once and returns its diagnostic output.
func (w task) attempt(ctx context.Context, argv []string, level isolation) (string, error) {
	output := &outputBuffer{}
	input := cmp.Or(w.input, documentName)
	var env []string
	if level == inMemory {
		argv, env = pdf.Apart(w.dir, input, w.output, argv)
	} else {
		argv, env = pdf.Confined(argv)
	}
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.Dir = w.dir
	cmd.Env = append(slices.Concat(env, w.env), "HOME="+w.dir, "TMPDIR="+w.dir, "PATH="+os.Getenv("PATH"), "LANG=C.UTF-8")
	cmd.Stdout, cmd.Stderr = output, output
	cmd.WaitDelay = 5 * time.Second // its children may keep the pipes open
	document := io.NewSectionReader(w.document, 0, w.document.Size())
	if level == inMemory {
		cmd.Stdin, cmd.Stdout = document, w.result
	} else if err := copyTo(filepath.Join(w.dir, input), document); err != nil {
		return "", err
	}
	sandbox(cmd, level)
	err := runTied(cmd, w.idle)
	var exit *exec.ExitError
	switch {
	case level != noNamespaces && err != nil && refused(err), level == inMemory && errors.As(err, &exit) && exit.ExitCode() == pdf.NotApart:
		return "", errNoNamespace
	case err != nil || level == inMemory:
		return output.String(), err
	}
	return output.String(), w.collect()
}

func (w task) collect() error {
	f, err := pdf.OpenResult(w.dir, w.output)
	if errors.Is(err, os.ErrNotExist) {
		return nil // no output
	} else if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(w.result, f)
	return err
}

// errNoNamespace means that this user cannot create the namespaces for an isolation level.
var errNoNamespace = errors.New("no namespaces")

// outputBuffer retains the first maxOutput bytes written to it.
type outputBuffer struct{ b []byte }

func (c *outputBuffer) Write(b []byte) (int, error) {
	c.b = append(c.b, b[:min(len(b), maxOutput-len(c.b))]...)
	return len(b), nil
}

func (c *outputBuffer) String() string { return string(c.b) }

// firstLine returns the first line of a converter's output that is not a warning, without
// control characters.
func firstLine(s string) string {
	s = strings.ToValidUTF8(s, "?")
	for line := range strings.Lines(s) {
		line = strings.Map(func(r rune) rune {
			if unicode.IsControl(r) {
				return -1
			}
			return r
		}, strings.TrimSpace(line))
		if line != "" && !strings.HasPrefix(line, "Warning: ") {
			return line
		}
	}
	return "no error message"
}
