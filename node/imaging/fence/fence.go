// Package fence sandboxes a process and its children, restricting file access and blocking
// the network.
//
// It is used for converters that read untrusted documents, which can reference any local
// file as an embedded image. On Linux it uses Landlock, which needs no privileges and works
// in containers.
package fence

import (
	"path/filepath"
	"slices"
)

// Strength lists the restrictions that the operating system can enforce.
type Strength struct {
	Files   bool // file access
	Network bool // TCP connections
}

// TessdataVariable names the directory of tesseract's languages. A program that has this variable in
// its environment may read the language files there.
const TessdataVariable = "TESSDATA_PREFIX"

// siblingDirs are the directories of a self-contained installation, such as those around
// /opt/libreoffice/program/soffice or env/bin/gs.
var siblingDirs = []string{"bin", "etc", "lib", "lib64", "libexec", "presets", "program", "share"}

// installDirs returns the directories that program needs in addition to systemPaths.
func installDirs(program string) []string {
	if path, err := filepath.EvalSymlinks(program); err == nil {
		program = path
	}
	dir := filepath.Dir(program)
	place := []string{dir}
	if slices.Contains(siblingDirs, filepath.Base(dir)) {
		for _, name := range siblingDirs {
			place = append(place, filepath.Join(filepath.Dir(dir), name))
		}
	}
	return place
}
