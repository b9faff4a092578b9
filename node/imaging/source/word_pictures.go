package source

import (
	"bytes"
	"fmt"
	"regexp"
	"strconv"
)

// legacyPicture matches a VML picture within the text, such as a signature line. It captures
// the definition of its type, its width and height with their units, and its relationship.
var legacyPicture = regexp.MustCompile(`<w:pict(?: [^<>]*)?>(<v:shapetype [^<>]*>(?:</?[vo]:(?:stroke|f|formulas|path|lock)\b[^<>]*>)*</v:shapetype>)?` +
	`<v:shape [^<>]*?style="width:([\d.]+)(pt|in);height:([\d.]+)(pt|in)(?:;visibility:visible|;mso-[\w-]+:[\w.-]+)*"[^<>]*>` +
	`<v:imagedata r:id="(\w+)"(?: o:title="[^"]*"| r:href="\w+"| crop\w+="-?[\d.]+f?")*/>(?:<o:[^<>]*/>)*</v:shape></w:pict>`)

// legacyCrop matches the part that is cut off one side of it: a fraction, or with f a multiple of 1/65536.
var legacyCrop = regexp.MustCompile(` crop([lrtb])\w+="(-?[\d.]+)(f?)"`)

// inlinePicture is a picture in DrawingML.
const inlinePicture = `<w:drawing><wp:inline xmlns:wp="%[4]swordprocessingDrawing"><wp:extent cx="%[1]d" cy="%[2]d"/><wp:docPr id="0" name=""/><graphic xmlns="%[4]smain" xmlns:p="%[4]spicture">` +
	`<graphicData uri="%[4]spicture"><p:pic><p:blipFill><blip r:embed="%[3]s"/><srcRect%[5]s/><stretch/></p:blipFill><p:spPr><xfrm><ext cx="%[1]d" cy="%[2]d"/></xfrm>` +
	`<prstGeom prst="rect"/></p:spPr></p:pic></graphicData></graphic></wp:inline></w:drawing>`

// modernizePictures rewrites each legacyPicture in a part with floating or hidden objects. LibreOffice would draw
// it over a signature or a black box that floats in front of it.
func modernizePictures(part []byte) []byte {
	if !bytes.Contains(part, []byte("<wp:anchor ")) && !bytes.Contains(part, []byte("position:absolute")) && !bytes.Contains(part, []byte("<w:vanish/>")) {
		return part
	}
	convert := func(number, unit []byte) int { // to EMU, or to 1/1000 %
		v, _ := strconv.ParseFloat(string(number), 64) // 0 if it is malformed
		return int(v * map[string]float64{"pt": 12700, "in": 914400, "": 1e5, "f": 1e5 / 65536}[string(unit)])
	}
	return legacyPicture.ReplaceAllFunc(part, func(picture []byte) (modern []byte) {
		m := legacyPicture.FindSubmatch(picture)
		if m[1] != nil { // later shapes refer to it
			modern = fmt.Appendf(nil, "<w:pict>%s</w:pict>", m[1])
		}
		var crop []byte
		for _, side := range legacyCrop.FindAllSubmatch(picture, -1) {
			crop = fmt.Appendf(crop, ` %s="%d"`, side[1], convert(side[2], side[3]))
		}
		return fmt.Appendf(modern, inlinePicture, convert(m[2], m[3]), convert(m[4], m[5]), m[6], "http://schemas.openxmlformats.org/drawingml/2006/", crop)
	})
}

var (
	// hiddenDrawing matches a drawing in a hidden run, up to its start, or one that is hidden itself.
	hiddenDrawing = regexp.MustCompile(`<w:vanish/>(?:<w:[^<>]*/>)*</w:rPr>(?:<mc:[^<>]*>)*<w:drawing>|<wp:docPr [^<>]*\bhidden="(?:1|true)"`)
	drawingTag    = regexp.MustCompile(`</?w:drawing>`)
)

// dropHiddenDrawings removes the hidden pictures and text boxes, which LibreOffice would draw.
func dropHiddenDrawings(part []byte) (kept []byte) {
	for at := hiddenDrawing.FindIndex(part); at != nil; at = hiddenDrawing.FindIndex(part) {
		start, end := bytes.LastIndex(part[:at[1]], []byte("<w:drawing>")), at[1]
		for depth := 1; depth > 0; depth++ {
			tag := drawingTag.FindIndex(part[end:])
			if start < 0 || tag == nil {
				return append(kept, part...)
			}
			if part[end+tag[0]+1] == '/' {
				depth -= 2
			}
			end += tag[1]
		}
		kept, part = append(kept, part[:start]...), part[end:]
	}
	return append(kept, part...)
}
