package settings

import (
	"os"
	"path/filepath"
	"strings"
)

// Locate returns the path of a file that a setting names. A relative name starts at folder, the
// folder of the settings file. Earlier releases started some names that have a directory at the
// working directory, so such a name is returned unchanged if the file is found only there.
func Locate(folder, name string) string {
	if name == "" || filepath.IsAbs(name) {
		return name
	}
	path := filepath.Join(folder, name)
	if _, err := os.Stat(path); err != nil && filepath.Base(name) != name {
		if _, err := os.Stat(name); err == nil {
			return name
		}
	}
	return path
}

// NamedFile is a file that a setting names.
type NamedFile struct {
	Setting
	Name string // as written in Value
}

// Files returns the files that the settings name, in the order of the schema.
func (v *Values) Files() (files []NamedFile) {
	for _, s := range v.All() {
		var names []string
		switch k, _ := v.schema.key(s.Section, s.Key); {
		case s.Stored:
		case k.FileList:
			names = splitList(s.Value)
		case k.File && s.Value != "":
			names = []string{s.Value}
		}
		for _, name := range names {
			files = append(files, NamedFile{s, name})
		}
	}
	return files
}

func splitList(value string) (names []string) {
	for name := range strings.SplitSeq(value, ",") {
		if name = strings.TrimSpace(name); name != "" {
			names = append(names, name)
		}
	}
	return names
}
