package source

import (
	"archive/zip"
	"bytes"
	"context"
	"io"
	"regexp"
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
)

// maxPrepared is the number of bytes of a document's parts that prepare reads.
const maxPrepared = 64 << 20

// editorOf returns the function that prepares the part of a package with the given name, or nil.
func editorOf(ctx context.Context, name string, uncalculated bool) func(part []byte) (edited []byte, changed bool) {
	switch {
	case wordText.MatchString(name):
		return prepareWord
	case name == "styles.xml":
		return prepareODFStyles
	case name == "content.xml":
		return keepODFValues
	case name == "xl/styles.xml":
		return prepareFormats
	case name == "word/numbering.xml":
		return prepareNumbering
	case strings.HasPrefix(name, "xl/drawings/drawing"):
		return dropSlicerNotices
	case strings.HasPrefix(name, "xl/pivotCache/pivotCacheDefinition"):
		return preparePivotCache
	case strings.HasPrefix(name, "xl/worksheets/") && !uncalculated:
		return func(part []byte) ([]byte, bool) {
			edited, _ := prepareSheet(dropFormulas(part))
			return edited, !bytes.Equal(edited, part)
		}
	case strings.HasPrefix(name, "xl/worksheets/"), name == "xl/workbook.xml":
		return prepareSheet
	case strings.HasSuffix(name, ".tif"), strings.HasSuffix(name, ".tiff"):
		return func(part []byte) ([]byte, bool) { return prepareTIFF(ctx, part) }
	case strings.HasSuffix(name, ".rels"), strings.HasPrefix(name, "ppt/slides/"): // they need only placeholders
		return func(part []byte) ([]byte, bool) { return part, false }
	}
	return nil
}

// prepareODFStyles keeps the stored file name in the header and footer of an OpenDocument.
func prepareODFStyles(part []byte) (edited []byte, changed bool) {
	edited, _ = keepODFValues(fileNameElement.ReplaceAll(part, []byte("$1")))
	return edited, len(edited) != len(part)
}

// keepODFValues keeps the dates and random numbers of an OpenDocument as its author saw them.
func keepODFValues(part []byte) (edited []byte, changed bool) {
	edited = bytes.ReplaceAll(part, []byte(` number:automatic-order="true"`), nil)
	edited = dateField.ReplaceAll(edited, []byte("$1"))
	edited = volatileFormula.ReplaceAll(edited, []byte("$1"))
	return edited, len(edited) != len(part)
}

// volatileFormula matches a formula whose result changes by itself, and captures the beginning of its stored value.
var volatileFormula = regexp.MustCompile(` table:formula="[^"]*\b(?:TODAY|NOW|RAND\w*)\([^"]*"( office:value-type="\w+" office:(?:\w+-)?value=")`)

// dateField matches a date field of a text document, and captures its text. A spreadsheet's has no time of day, and stores only zeros.
var dateField = regexp.MustCompile(`<text:date [^<>/]*date-value="[\d-]+T[^<>/]*>([^<]+)</text:date>`)

// fileNameElement matches a file name field and captures its text. A spreadsheet stores only question marks.
var fileNameElement = regexp.MustCompile(`<text:file-name(?: [^<>/]*)?>([^<?]+)</text:file-name>`)

// prepare writes to dst a copy of an office document that LibreOffice draws better. If it returns
// false, the original must be used.
func prepare(ctx context.Context, dst io.Writer, document *io.SectionReader) bool {
	var magic [len(`{\rtf`)]byte
	if _, err := document.ReadAt(magic[:], 0); err == nil && string(magic[:]) == `{\rtf` {
		return prepareRTF(dst, document)
	}
	packed, err := inventory.OpenPackage(document, document.Size())
	if err != nil {
		return prepareDoc(dst, document)
	}
	changed, linked := map[*zip.File][]byte{}, false
	budget, uncalculated := int64(maxPrepared), inspectOffice(document, document.Size()).uncalculated
	for _, f := range packed.File {
		edit := editorOf(ctx, f.Name, uncalculated)
		if edit == nil {
			continue
		}
		r, err := f.Open()
		if err != nil {
			return false
		}
		part, err := io.ReadAll(io.LimitReader(r, budget))
		r.Close()
		if budget -= int64(len(part)); err != nil || budget <= 0 {
			return false
		}
		edited, ok := edit(part)
		if !ok {
			edited = part
		}
		if edited = withPlaceholders(edited); ok || !bytes.Equal(edited, part) {
			linked = linked || bytes.Contains(edited, []byte(placeholderPart))
			changed[f] = edited
			budget -= int64(max(0, len(edited)-len(part)))
		}
	}
	if len(changed) == 0 {
		return false
	}
	if linked {
		f := &zip.File{FileHeader: zip.FileHeader{Name: placeholderPart}}
		packed.File, changed[f] = append(packed.File, f), placeholder
	}
	z := zip.NewWriter(dst)
	for _, f := range packed.File {
		var w io.Writer
		if changed[f] == nil {
			err = z.Copy(f)
		} else if w, err = z.Create(f.Name); err == nil {
			_, err = w.Write(changed[f])
		}
		if err != nil {
			return false
		}
	}
	return z.Close() == nil
}
