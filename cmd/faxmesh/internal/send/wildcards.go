package send

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
)

// fileArgs returns the files that the arguments name. It expands wildcards on Windows, where
// the shell leaves that to the program.
func fileArgs(args []string) ([]string, error) {
	if runtime.GOOS != "windows" {
		return args, nil
	}
	return expandWildcards(args)
}

// expandWildcards replaces each argument that has * or ? in its last element with the
// matching files, sorted by sortKey. As on Windows, case is ignored, brackets are ordinary
// characters, and *.* also matches names without a dot. Directories and hidden files never
// match. A pattern without a match is an error.
func expandWildcards(args []string) (files []string, err error) {
	for _, arg := range args {
		dir, pattern := filepath.Split(arg)
		if !strings.ContainsAny(pattern, "*?") {
			files = append(files, arg)
			continue
		}
		if pattern == "*.*" {
			pattern = "*"
		}
		match, err := regexp.Compile("(?i)^" + strings.NewReplacer(`\*`, ".*", `\?`, ".").Replace(regexp.QuoteMeta(pattern)) + "$")
		if err != nil {
			return nil, fmt.Errorf("invalid file pattern %s: %w", arg, err)
		}
		entries, err := os.ReadDir(filepath.Clean(dir))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("cannot expand %s: %w", arg, err)
		}
		entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return e.IsDir() || !match.MatchString(e.Name()) || cli.Hidden(e) })
		if len(entries) == 0 {
			return nil, fmt.Errorf("no file matches %s", arg)
		}
		slices.SortStableFunc(entries, func(a, b fs.DirEntry) int {
			return strings.Compare(sortKey(a.Name()), sortKey(b.Name()))
		})
		for _, e := range entries {
			files = append(files, dir+e.Name())
		}
	}
	return files, nil
}

var digitRun = regexp.MustCompile(`[0-9]+`)

// sortKey orders file names as File Explorer does: case is ignored, and scan2 precedes scan10.
func sortKey(name string) string {
	return digitRun.ReplaceAllStringFunc(strings.ToLower(name), func(digits string) string { return fmt.Sprintf("%020s", digits) })
}
