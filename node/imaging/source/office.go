package source

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/compound"
)

// component is a LibreOffice application that can be installed separately.
type component struct {
	name       string
	library    string // in the directory of soffice.bin
	handles    string
	listFormat string // the extension of the OpenDocument format in which it is listed; "fods" would lack hidden comments
}

var (
	writer   = component{"Writer", "libswlo.so", "texts", "fodt"}
	calc     = component{"Calc", "libsclo.so", "spreadsheets", "ods"}
	impress  = component{"Impress", "libsdlo.so", "presentations and drawings", "fodp"}
	formulas = component{"Math", "libsmlo.so", "equations", ""}
)

// componentFor identifies a document's application by a folder or MIME type in a ZIP file,
// or by a stream name in a compound file.
var componentFor = map[string]component{
	"word/": writer, "xl/": calc, "ppt/": impress,
	"application/vnd.oasis.opendocument.text": writer, "application/vnd.oasis.opendocument.spreadsheet": calc,
	"application/vnd.oasis.opendocument.presentation": impress, "application/vnd.oasis.opendocument.graphics": impress,
	"WordDocument": writer, "Workbook": calc, "Book": calc, "PowerPoint Document": impress,
}

// office holds the facts about an office document that are available without LibreOffice.
type office struct {
	component    component // zero if unknown
	locked       bool      // password-protected
	uncalculated bool      // a workbook whose stored formula results are placeholders
}

// maxManifest is the number of bytes read from a ZIP document's mimetype, manifest or workbook part.
const maxManifest = 1 << 20

// fullCalcOnLoad matches the attribute with which a program that cannot calculate formulas asks
// Excel to do so (ECMA-376, part 1, 18.2.2). LibreOffice ignores it.
var fullCalcOnLoad = regexp.MustCompile(`\bfullCalcOnLoad=["'](?:1|true)`)

var (
	// rootEntry matches the entry of an OpenDocument manifest that describes the document itself.
	rootEntry = regexp.MustCompile(`<[^<>]*:full-path=["']/["'][^<>]*>`)
	// odfType matches an OpenDocument media type, without the suffix of a template.
	odfType = regexp.MustCompile(`application/vnd\.oasis\.opendocument\.[a-z]+`)
)

func inspectOffice(src io.ReaderAt, size int64) (o office) {
	if root, err := compound.Open(src, size); err == nil {
		for _, e := range root.Entries {
			o.locked = o.locked || e.Name == "EncryptedPackage"
			if p, known := componentFor[e.Name]; known {
				o.component = p
			}
		}
		return o
	}
	packed, err := zip.NewReader(src, size)
	if err != nil {
		return o
	}
	for _, f := range packed.File {
		folder, _, _ := strings.Cut(f.Name, "/")
		if p, known := componentFor[folder+"/"]; known {
			o.component = p
		}
		if f.Name != "mimetype" && f.Name != "META-INF/manifest.xml" && f.Name != "xl/workbook.xml" {
			continue
		}
		r, err := f.Open()
		if err != nil {
			continue
		}
		b, _ := io.ReadAll(io.LimitReader(r, maxManifest)) // use the readable part of a damaged file
		r.Close()
		mediaType := b
		if f.Name != "mimetype" { // which is optional
			mediaType = rootEntry.Find(b)
		}
		if p, known := componentFor[string(odfType.Find(mediaType))]; known {
			o.component = p
		}
		if f.Name == "xl/workbook.xml" {
			o.uncalculated = fullCalcOnLoad.Match(b)
		} else if bytes.Contains(b, []byte("encryption-data")) {
			o.locked = true
		}
	}
	return o
}

// missing reports whether the LibreOffice installation at executable path program lacks the
// component, such as Calc, that the document needs.
func (o office) missing(program string) bool {
	path, err := filepath.EvalSymlinks(program)
	if err != nil || o.component.library == "" {
		return false
	}
	has := func(p component) bool {
		_, err := os.Stat(filepath.Join(filepath.Dir(path), p.library))
		return err == nil
	}
	return !has(o.component) && (has(writer) || has(calc) || has(impress))
}

// explain replaces a conversion error with a more specific one if a LibreOffice component
// is missing.
func (o office) explain(program string, err error) error {
	if errors.Is(err, ErrProgram) && o.missing(program) {
		return programError{
			fmt.Errorf("%w: LibreOffice on this server has no %s, the component that converts %s; "+
				"an administrator can install it, or save the document as PDF",
				ErrUnsupported, o.component.name, o.component.handles),
		}
	}
	return err
}

// fileURL returns the file URL of path. LibreOffice accepts its profile directory only as a
// URL.
func fileURL(path string) string {
	path = filepath.ToSlash(path)
	if !strings.HasPrefix(path, "/") {
		path = "/" + path // C:/
	}
	return (&url.URL{Scheme: "file", Path: path}).String()
}
