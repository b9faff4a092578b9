package settings

import (
	"path/filepath"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// outFolderKeys are the keys of [FOLDERn] for writing received faxes.
var outFolderKeys = []Key{
	{Section: "FOLDER#", Name: "NAME", Kind: Text, High: fax.MaxName, Help: "Name by which routing rules refer to the folder OUT. Servers that use the same name take over from each other."},
	{Section: "FOLDER#", Name: "OUT", Kind: Text, High: 1000, Help: "Absolute path of an existing folder to which received faxes are written (docs/setup/archive-folder.md); empty: none."},
	{Section: "FOLDER#", Name: "FORMAT", Kind: Word, Default: "PDF", Words: []string{"PDF", "TIFF"}, Help: "Format of the faxes written to OUT."},
	{Section: "FOLDER#", Name: "SIDECAR", Kind: Word, Default: "JSON", Words: []string{"JSON", "NONE"},
		Help: "File with the details and text of each fax that a routing rule writes to OUT."},
}

// OutFolder is a folder to which received faxes are written.
type OutFolder struct {
	Name string
	Dir  string
	TIFF bool // false means PDF

	NoSidecar bool
}

// OutFolders returns the folders to which received faxes can be delivered: the [FOLDERn] sections
// that set the key OUT. v must come from a server schema.
func (v *Values) OutFolders() (folders []OutFolder) {
	for _, section := range v.Numbered("FOLDER") {
		if dir := v.Text(section, "OUT"); dir != "" {
			folders = append(folders, OutFolder{
				Name:      v.Text(section, "NAME"),
				Dir:       dir,
				TIFF:      v.Text(section, "FORMAT") == "TIFF",
				NoSidecar: v.Text(section, "SIDECAR") == "NONE",
			})
		}
	}
	return folders
}

// checkOutFolders returns an error for each output folder that lacks an absolute path or a valid,
// unique name.
func (v *Values) checkOutFolders() (faults []error) {
	sections := map[string]string{} // by folded name
	for _, section := range v.Numbered("FOLDER") {
		name, dir := v.Text(section, "NAME"), v.Text(section, "OUT")
		if dir == "" {
			continue
		}
		if !filepath.IsAbs(dir) {
			faults = append(faults, v.fault(section, "OUT", "must be an absolute path"))
		}
		if err := fax.CheckName("folder", name); err != nil {
			faults = append(faults, v.fault(section, "OUT", "needs a valid NAME: %v", err))
		} else if first, duplicate := sections[fax.Fold(name)]; duplicate {
			faults = append(faults, v.fault(section, "NAME", "%s is already used by [%s]", name, first))
		}
		sections[fax.Fold(name)] = section
	}
	return faults
}
