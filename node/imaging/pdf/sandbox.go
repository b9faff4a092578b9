package pdf

import (
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"
	"strings"
)

// ConfineCommand is the hidden subcommand that applies resource limits and a sandbox, then
// executes the program whose path and arguments follow.
const ConfineCommand = "confined"

// ApartCommand is the hidden subcommand that runs a converter like ConfineCommand, but with
// its files on a private tmpfs. It reads the document from standard input and writes the
// result to standard output. Its arguments are the mount point, the file names of the
// document and the result, and the converter's path and arguments.
const ApartCommand = "apart"

// NotApart is the exit status of ApartCommand if this user cannot mount a private tmpfs.
const NotApart = 125

// Apart returns the command line and environment that run the converter argv in a sandbox,
// with a private tmpfs mounted at dir for its input and output files. See ApartCommand.
func Apart(dir, inputName, outputName string, argv []string) (cmdline, env []string) {
	return append([]string{executable(), ApartCommand, dir, inputName, outputName}, argv...), []string{WorkerVariable + "=1"}
}

// Confined returns the command line and environment that run argv through ConfineCommand,
// with limits on memory, files and CPU time.
func Confined(argv []string) (confined, env []string) {
	return append([]string{executable(), ConfineCommand}, argv...), []string{WorkerVariable + "=1"}
}

// seedPrefix begins the name of an environment variable that holds a Seed.
const seedPrefix = "FAXMESH_CONVERTER_SEED_"

// Seed returns an environment entry that makes ApartCommand and ConfineCommand create a small file,
// such as a converter's settings, in the working directory. The caller cannot write to a private
// tmpfs itself.
func Seed(name, content string) string {
	return seedPrefix + hex.EncodeToString([]byte(name)) + "=" + name + "\n" + content
}

// WriteSeed creates in dir the file of each Seed in the environment.
func WriteSeed(dir string) error {
	for _, entry := range os.Environ() {
		variable, seed, _ := strings.Cut(entry, "=")
		if !strings.HasPrefix(variable, seedPrefix) {
			continue
		}
		name, content, _ := strings.Cut(seed, "\n")
		name = filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, []byte(content), 0o600)); err != nil {
			return err
		}
	}
	return nil
}

// OpenResult opens a converter's output file in dir, or the first of a numbered series
// (name-1.ext). It does not follow symlinks out of dir.
func OpenResult(dir, name string) (*os.File, error) {
	f, err := os.OpenInRoot(dir, name)
	if errors.Is(err, os.ErrNotExist) {
		end := filepath.Ext(name)
		f, err = os.OpenInRoot(dir, strings.TrimSuffix(name, end)+"-1"+end)
	}
	return f, err
}
