package imaging

import (
	"archive/zip"
	"bytes"
	"io"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

func TestLinkedImageGetsPlaceholder(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	const (
		schemas = "http://schemas.openxmlformats.org/"
		kinds   = schemas + "officeDocument/2006/relationships"
		drawing = schemas + "drawingml/2006/"
		rels    = `<Relationships xmlns="` + schemas + `package/2006/relationships"><Relationship Id="a" Type="` + kinds
		oasis   = "urn:oasis:names:tc:opendocument:xmlns:"
		odt     = "application/vnd.oasis.opendocument.text"
	)
	pack := func(files ...string) []byte { // names and contents
		var b bytes.Buffer
		z := zip.NewWriter(&b)
		for i := 0; i < len(files); i += 2 {
			w, err := z.Create(files[i])
			if err != nil {
				t.Fatal(err)
			}
			io.WriteString(w, files[i+1])
		}
		z.Close()
		return b.Bytes()
	}
	opt := pdfOptions(t)
	for name, doc := range map[string][]byte{
		"svg": []byte(`<svg xmlns="http://www.w3.org/2000/svg" width="700" height="900"><text x="50" y="50">Referral</text><image href="logo.png" x="50" y="90" width="144" height="72"/></svg>`),
		"docx": pack(
			"[Content_Types].xml", `<Types xmlns="`+schemas+`package/2006/content-types">`+
				`<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>`+
				`<Override PartName="/word/document.xml" ContentType="application/vnd.openxmlformats-officedocument.wordprocessingml.document.main+xml"/></Types>`,
			"_rels/.rels", rels+`/officeDocument" Target="word/document.xml"/></Relationships>`,
			"word/_rels/document.xml.rels", rels+`/image" Target="logo.png" TargetMode="External"/></Relationships>`,
			"word/document.xml", `<w:document xmlns:w="`+schemas+`wordprocessingml/2006/main" xmlns:r="`+kinds+`" `+
				`xmlns:wp="`+drawing+`wordprocessingDrawing" xmlns:a="`+drawing+`main" xmlns:pic="`+drawing+`picture">`+
				`<w:body><w:p><w:r><w:t>Referral</w:t></w:r></w:p><w:p><w:r><w:drawing><wp:inline>`+
				`<wp:extent cx="1371600" cy="685800"/><wp:docPr id="1" name="a"/>`+
				`<a:graphic><a:graphicData uri="`+drawing+`picture">`+
				`<pic:pic><pic:blipFill><a:blip r:link="a"/><a:stretch/></pic:blipFill><pic:spPr><a:xfrm><a:ext cx="1371600" cy="685800"/></a:xfrm><a:prstGeom prst="rect"/></pic:spPr></pic:pic>`+
				`</a:graphicData></a:graphic></wp:inline></w:drawing></w:r></w:p></w:body></w:document>`,
		),
		"odt": pack(
			"mimetype", odt,
			"META-INF/manifest.xml", `<manifest:manifest xmlns:manifest="`+oasis+`manifest:1.0">`+
				`<manifest:file-entry manifest:full-path="/" manifest:media-type="`+odt+`"/>`+
				`<manifest:file-entry manifest:full-path="content.xml" manifest:media-type="text/xml"/></manifest:manifest>`,
			"content.xml", `<office:document-content xmlns:office="`+oasis+`office:1.0" xmlns:text="`+oasis+`text:1.0" `+
				`xmlns:draw="`+oasis+`drawing:1.0" xmlns:svg="`+oasis+`svg-compatible:1.0" `+
				`xmlns:xlink="http://www.w3.org/1999/xlink">`+
				`<office:body><office:text><text:p>Referral</text:p>`+
				`<text:p><draw:frame text:anchor-type="as-char" svg:width="1.5in" svg:height="0.75in">`+
				`<draw:image xlink:href="../logo.png"/></draw:frame></text:p>`+
				`</office:text></office:body></office:document-content>`,
		),
	} {
		t.Run(name, func(t *testing.T) {
			info, pages := faxOf(t, doc, opt)
			checkNotes(t, name, info.Notes, "1 linked file or script")
			checkNotes(t, name, info.Losses, "")
			checkPage(t, pages, "referral", "[image]")
		})
	}
}
