package source

import (
	"bytes"
	"regexp"
	"strconv"
)

var (
	// markedRun matches the properties of a run with a background, and captures its element and colour.
	markedRun = regexp.MustCompile(`<w:rPr>(?:<w:[^>]*/>)*?(<w:(?:highlight w:val="(\w+)|shd w:val="clear"[^>]*? w:fill="([[:xdigit:]]{6}))"[^>]*/>)`)
	// redCell matches a table cell from its bright red shading on, and captures the rest.
	redCell = regexp.MustCompile(`(?s)<w:shd w:val="clear"[^<>]*? w:fill="(?i:[C-F].[0-2].[0-2].)"/>((?:<w:[^<>]*/>|</?w:tcMar>)*</w:tcPr>.*?</w:tc>)`)
	// ownColour matches the markup that may give text a colour other than black.
	ownColour = regexp.MustCompile(`<w:color w:val="0{0,5}[1-9A-Fb-f]|<w:(?:[pr]Style|tbl)\b`)
)

// tintMarkers replaces the bright but deep backgrounds of words, such as red, which a fax shows as
// black, and the very pale ones, which it would lose. It skips text with a colour of its own, which may be hidden on purpose.
func tintMarkers(part []byte) []byte {
	const minChannel, maxLuma, palest, minChroma = 160, 150, 244, 32
	named := map[string]string{"red": "FF0000", "magenta": "FF00FF"}
	return markedRun.ReplaceAllFunc(part, func(run []byte) []byte {
		m := markedRun.FindSubmatch(run)
		rgb, _ := strconv.ParseUint(named[string(m[2])]+string(m[3]), 16, 24) // black for other names
		r, g, b := rgb>>16, rgb>>8&0xFF, rgb&0xFF
		_, ink, coloured := bytes.Cut(run, []byte(`<w:color w:val="`))
		luma, tint := (30*r+59*g+11*b)/100, "FF9696"
		pale := luma > palest && max(r, g, b)-min(r, g, b) >= minChroma
		if pale {
			tint = "FFFF66"
		}
		if max(r, g, b) < minChannel || luma > maxLuma && !pale || coloured && !bytes.HasPrefix(ink, []byte("000000")) && !bytes.HasPrefix(ink, []byte("auto")) {
			return run
		}
		return bytes.Replace(run, m[1], []byte(`<w:shd w:val="clear" w:fill="`+tint+`"/>`), 1)
	})
}

// tintCells is like tintMarkers for red table cells.
func tintCells(part []byte) []byte {
	return redCell.ReplaceAllFunc(part, func(cell []byte) []byte {
		if ownColour.Match(cell) {
			return cell
		}
		return redCell.ReplaceAll(cell, []byte(`<w:shd w:val="clear" w:fill="FF9696"/>$1`))
	})
}
