package source

import (
	"bytes"
	_ "embed"
	"encoding/base64"
	"regexp"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
	"github.com/faxmesh/faxmesh/node/imaging/internal/webpage"
)

// placeholder is drawn in place of a linked image, which converters would leave blank.
//
//go:embed placeholder.png
var placeholder []byte

var placeholderBase64 = base64.StdEncoding.EncodeToString(placeholder)

// placeholderPart is the name of placeholder in an Office Open XML package, and the ID of references to it.
const placeholderPart = "faxmesh-placeholder.png"

var (
	// linkedBlip matches a picture that has only a link, and captures the text around that attribute.
	linkedBlip = regexp.MustCompile(`(<(?:pic|p|xdr):blipFill\b[^<>]*>\s*<a:blip(?:\s+(?:xmlns:\w+|cstate)="[^"]*")*\s+\w+:)link="[^"]*"((?:\s+(?:xmlns:\w+|cstate)="[^"]*")*\s*/?>)`)
	// linkedODFImage matches the start tag of a linked image.
	linkedODFImage = regexp.MustCompile(`<draw:image\s[^<>]*?xlink:href="` + inventory.OutsidePackage + `[^<>]*>`)
	// svgImage captures an image's tag as far as its address, and that address with its quotes.
	svgImage = regexp.MustCompile(`(<(?:svg:)?image\s[^<>]*?\bhref\s*=\s*)("[^"]*"|'[^']*')`)
)

// withPlaceholders replaces the linked images in a part of an office package. An Office Open XML package then
// needs placeholderPart.
func withPlaceholders(part []byte) []byte {
	if bytes.Contains(part, []byte(`:link="`)) { // much faster than linkedBlip
		part = linkedBlip.ReplaceAll(part, []byte(`${1}embed="`+placeholderPart+`"$2`))
	}
	if bytes.Contains(part, []byte(`/image"`)) && bytes.Contains(part, []byte(`TargetMode="External"`)) {
		const end, kind = "</Relationships>", "http://schemas.openxmlformats.org/officeDocument/2006/relationships/image"
		part = bytes.Replace(part, []byte(end), []byte(`<Relationship Id="`+placeholderPart+`" Type="`+kind+`" Target="/`+placeholderPart+`"/>`+end), 1)
	}
	return linkedODFImage.ReplaceAllFunc(part, func(tag []byte) []byte {
		image := "<draw:image><office:binary-data>" + placeholderBase64 + "</office:binary-data>"
		if bytes.HasSuffix(tag, []byte("/>")) {
			image += "</draw:image>"
		}
		return []byte(image)
	})
}

// svgWithPlaceholders replaces the linked images of a drawing, or of the drawings in a web page.
func svgWithPlaceholders(document []byte) []byte {
	return svgImage.ReplaceAllFunc(document, func(tag []byte) []byte {
		m := svgImage.FindSubmatch(tag)
		if !webpage.IsLinked(string(bytes.Trim(m[2], "\"' \t\r\n"))) {
			return tag
		}
		return []byte(string(m[1]) + `"data:image/png;base64,` + placeholderBase64 + `"`)
	})
}
