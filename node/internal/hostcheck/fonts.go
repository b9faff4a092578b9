package hostcheck

import (
	"io/fs"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// substitutes lists the fonts that have the widths of Calibri, Cambria and Arial: the beginning of
// a file name, and the Debian package.
var substitutes = [][2]string{{"Carlito", "fonts-crosextra-carlito"}, {"Caladea", "fonts-crosextra-caladea"}, {"LiberationSans", "fonts-liberation"}}

// Fonts checks that LibreOffice, if it is installed, has substitutes for Microsoft Office's fonts.
// program is the value of [DOCUMENTS] LIBREOFFICE.
func Fonts(program string) []Finding {
	if runtime.GOOS != "linux" { // elsewhere LibreOffice brings them
		return nil
	}
	names := []string{program}
	if program == "" {
		names = officePrograms
	}
	for _, name := range names {
		path, err := exec.LookPath(name)
		if err != nil {
			continue
		}
		path, _ = filepath.EvalSymlinks(path) // LookPath has found it
		if missing := missingFonts("/usr/share/fonts", "/usr/local/share/fonts", filepath.Join(path, "../../share/fonts")); missing != nil {
			return finding("[DOCUMENTS] LIBREOFFICE", "lacks substitutes for Microsoft Office's fonts, so text may not fit its place; install %s", strings.Join(missing, " "))
		}
	}
	return nil
}

// missingFonts returns the packages of the substitutes that none of dirs has.
func missingFonts(dirs ...string) (packages []string) {
	left := slices.Clone(substitutes)
	for _, dir := range dirs {
		_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error { // the function never fails
			left = slices.DeleteFunc(left, func(font [2]string) bool { return strings.HasPrefix(filepath.Base(path), font[0]) })
			return nil
		})
	}
	for _, font := range left {
		packages = append(packages, font[1])
	}
	return packages
}
