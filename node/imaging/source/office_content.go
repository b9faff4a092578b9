package source

import (
	"cmp"
	"context"
	_ "embed"
	"io"
	"slices"
	"sync"

	"golang.org/x/text/language"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
	"github.com/faxmesh/faxmesh/node/imaging/pdf"
	"github.com/faxmesh/faxmesh/node/scratch"
)

// profile returns the environment entry that configures LibreOffice for the document, with the date and
// number formats of a country in its most common language. LANG cannot select those: if the system
// lacks the locale, LibreOffice hangs on file names that are not ASCII.
func (o office) profile(country string) string {
	items := ""
	set := func(path, name, value string) {
		items += `<item oor:path="/org.openoffice.` + path + `"><prop oor:name="` + name + `" oor:op="fuse"><value>` + value + `</value></prop></item>`
	}
	set("Setup/Product", "ooSetupLastVersion", "999.0") // after an upgrade, LibreOffice tests its graphics for over a second
	if region, err := language.ParseRegion(country); err == nil && region.IsCountry() {
		tag, _ := language.Compose(region) // cannot fail for a valid region
		base, _ := tag.Base()
		set("Setup/L10N", "ooSetupSystemLocale", base.String()+"-"+region.String())
	}
	if o.uncalculated {
		set("Office.Calc/Formula/Load", "OOXMLRecalcMode", "0") // always
	}
	if o.component == calc {
		set("Setup/Office", "ooSetupInstCompleted", "true") // or else defaults overwrite macroSeeds
	}
	return pdf.Seed("profile/user/registrymodifications.xcu", `<?xml version="1.0"?><oor:items xmlns:oor="http://openoffice.org/2001/registry">`+items+`</oor:items>`)
}

// fontSubstitutes is the fontconfig file of all converters.
//
//go:embed fonts.conf
var fontSubstitutes string

// systemFonts returns the fonts that LibreOffice can use.
var systemFonts = sync.OnceValues(func() (*lettering.Fonts, error) {
	fonts, err := lettering.Load()
	if err != nil {
		return nil, err
	}
	return fonts.WithFallback(lettering.SystemDirs()...), nil
})

// hasFont reports whether a converter can draw r.
func hasFont(r rune) bool {
	fonts, err := systemFonts()
	if err != nil {
		return false
	}
	_, has := fonts.Outline(r, false)
	return has
}

// listOffice lists the content of an office document that the sender must be told about. A format
// that package inventory cannot read, such as .doc or RTF, is first converted to OpenDocument.
// The text that its author saw is added to text.
func (j *job) listOffice(ctx context.Context, document *io.SectionReader, text *inventory.Text) ([]inventory.Item, error) {
	by, path := j.by, j.path
	can := inventory.Converter{Equations: !office{component: formulas}.missing(path), Text: text, HasFont: hasFont, Sheets: j.sheets, Placeholders: true}
	if items, ok := inventory.Package(document, document.Size(), can); ok {
		return items, nil
	}
	can.Placeholders = false
	converted, err := scratch.Hidden(j.Scratch, "faxmesh-*")
	if err != nil {
		return nil, err
	}
	defer converted.Close()
	format := cmp.Or(inspectOffice(document, document.Size()).component.listFormat, writer.listFormat)
	by.args = slices.Clone(by.args)
	by.args[slices.Index(by.args, "pdf")] = format
	if err := j.runIn(ctx, Office, task{document: j.document, output: documentName + "." + format, result: converted}, by, path); err != nil {
		return []inventory.Item{{Kind: inventory.Unchecked}}, ctx.Err()
	}
	if items, ok := inventory.Package(converted, converted.Size(), can); ok {
		return items, nil
	}
	return inventory.FlatODF(io.NewSectionReader(converted, 0, converted.Size()), can), nil
}
