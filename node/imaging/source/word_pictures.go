package source

import (
	"bytes"
	"fmt"
	"regexp"
	"strconv"
)

// legacyPicture matches an uncropped VML picture within the text, such as a signature line. It captures
// the definition of its type, its width and height with their units, and its relationship.
var legacyPicture = regexp.MustCompile(`<w:pict(?: [^<>]*)?>(<v:shapetype [^<>]*>(?:</?[vo]:(?:stroke|f|formulas|path|lock)\b[^<>]*>)*</v:shapetype>)?` +
	`<v:shape [^<>]*?style="width:([\d.]+)(pt|in);height:([\d.]+)(pt|in)(?:;visibility:visible|;mso-[\w-]+:[\w.-]+)*"[^<>]*>` +
	`<v:imagedata r:id="(\w+)"(?: o:title="[^"]*")?/>(?:<o:[^<>]*/>)*</v:shape></w:pict>`)

// inlinePicture is such a picture in DrawingML.
const inlinePicture = `<w:drawing><wp:inline xmlns:wp="%[4]swordprocessingDrawing"><wp:extent cx="%[1]d" cy="%[2]d"/><wp:docPr id="0" name=""/><graphic xmlns="%[4]smain" xmlns:p="%[4]spicture">` +
	`<graphicData uri="%[4]spicture"><p:pic><p:blipFill><blip r:embed="%[3]s"/><stretch/></p:blipFill><p:spPr><xfrm><ext cx="%[1]d" cy="%[2]d"/></xfrm>` +
	`<prstGeom prst="rect"/></p:spPr></p:pic></graphicData></graphic></wp:inline></w:drawing>`

// modernizePictures rewrites each legacyPicture in a part with floating objects. LibreOffice would draw
// it over a signature or a black box that floats in front of it.
func modernizePictures(part []byte) []byte {
	if !bytes.Contains(part, []byte("<wp:anchor ")) {
		return part
	}
	emu := func(number, unit []byte) int {
		v, _ := strconv.ParseFloat(string(number), 64) // 0 if it is malformed
		return int(v * map[string]float64{"pt": 12700, "in": 914400}[string(unit)])
	}
	return legacyPicture.ReplaceAllFunc(part, func(picture []byte) (modern []byte) {
		m := legacyPicture.FindSubmatch(picture)
		if m[1] != nil { // later shapes refer to it
			modern = fmt.Appendf(nil, "<w:pict>%s</w:pict>", m[1])
		}
		return fmt.Appendf(modern, inlinePicture, emu(m[2], m[3]), emu(m[4], m[5]), m[6], "http://schemas.openxmlformats.org/drawingml/2006/")
	})
}
