package source

import (
	"archive/zip"
	"bytes"
	"fmt"
	"html"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
)

// maxWordXML is the number of bytes of a Word document's text parts that prepareWord reads.
const maxWordXML = 64 << 20

var (
	// wordText matches the names of the parts that can hold fields.
	wordText = regexp.MustCompile(`^word/(?:document|header|footer|footnotes|endnotes)\d*\.xml$`)
	// fieldEvent matches a text, or the beginning, instruction or end of a field. It captures the
	// first word of an instruction, which is the field's type.
	fieldEvent = regexp.MustCompile(`<w:t[ >]|fldCharType="(?:begin|end)"|</w:fldSimple>|<w:instrText[^>]*>\s*(\w+)|<w:fldSimple [^>]*?w:instr="\s*(\w*)[^>]*>`)
	// symbolRun matches text in a symbol font. It captures the run's properties from the font on,
	// the font's name and the text, which is short because symbols do not break into lines.
	symbolRun = regexp.MustCompile(`(<w:rFonts [^>]*?w:ascii="(Wingdings(?: [23])?|Webdings|Symbol)"[^>]*>(?:<w:[^>]*/>)*</w:rPr>)<w:t(?: [^>/]*)?>([^<]{1,40})</w:t>`)
	// storedFields are the types of field whose stored result Word shows, but which LibreOffice
	// evaluates again (ECMA-376, part 1, 17.16.5).
	storedFields = strings.Fields(`FILENAME TEMPLATE REF PAGEREF MERGEFIELD IF DOCPROPERTY DOCVARIABLE AUTHOR USERNAME USERINITIALS
		LASTSAVEDBY CREATEDATE SAVEDATE TITLE SUBJECT`)
)

// prepareWord writes a copy of a Word document to dst in which symbols and fields look as their
// author saw them. Otherwise a file name would become that of the converter's input, and a reference to
// a deleted bookmark an error message. If it returns false, the original must be used.
func prepareWord(dst io.Writer, document *io.SectionReader) bool {
	packed, err := inventory.OpenPackage(document, document.Size())
	if err != nil {
		return false
	}
	changed := map[*zip.File][]byte{}
	budget := int64(maxWordXML)
	for _, f := range packed.File {
		if !wordText.MatchString(f.Name) {
			continue
		}
		r, err := f.Open()
		if err != nil {
			return false
		}
		part, err := io.ReadAll(io.LimitReader(r, budget))
		r.Close()
		if budget -= int64(len(part)); err != nil || budget == 0 {
			return false
		}
		frozen := freeze(part)
		if marked := markSymbols(part); frozen || !bytes.Equal(marked, part) {
			changed[f] = marked
		}
	}
	if len(changed) == 0 {
		return false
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

// freeze gives each of the storedFields in part that has a result an unknown type, whose result
// LibreOffice shows as it is. It reports whether it changed part.
func freeze(part []byte) (changed bool) {
	var open [][]byte // the type of each open field; nil until its instruction
	checked := 0      // the number of open fields that are known to have a result
	for _, m := range fieldEvent.FindAllSubmatch(part, -1) {
		switch event := string(m[0]); {
		case event == `fldCharType="begin"`, m[2] != nil && !strings.HasSuffix(event, "/>"):
			open = append(open, m[2])
		case len(open) == 0, m[2] != nil:
		case m[1] != nil:
			if last := len(open) - 1; open[last] == nil {
				open[last] = m[1]
			}
		case strings.HasPrefix(event, "<w:t"):
			for _, kind := range open[checked:] {
				if slices.Contains(storedFields, strings.ToUpper(string(kind))) {
					kind[0], changed = 'Z', true
				}
			}
			checked = len(open)
		default:
			open = open[:len(open)-1]
			checked = min(checked, len(open))
		}
	}
	return changed
}

// markSymbols replaces text in symbol fonts with symbol elements, which LibreOffice maps to its own
// font. As text, a ticked box would become a letter or an empty box.
func markSymbols(part []byte) []byte {
	const private = 0xF000 // the offset at which symbol fonts have their 256 characters
	return symbolRun.ReplaceAllFunc(part, func(run []byte) []byte {
		m := symbolRun.FindSubmatch(run)
		marked := slices.Clone(m[1])
		for _, r := range html.UnescapeString(string(m[3])) {
			if r > 0xFF && r&^0xFF != private {
				return run
			}
			marked = fmt.Appendf(marked, `<w:sym w:font="%s" w:char="%X"/>`, m[2], r|private)
		}
		return marked
	})
}
