package source

import (
	"bytes"
	"regexp"
)

var (
	// controlEdge matches the beginning of a content control up to its content, or its end.
	controlEdge = regexp.MustCompile(`(?s)<w:sdt[ >].*?(?:<w:sdtContent(?: [^<>]*[^/])?>|</w:sdt>)|</w:sdtContent>\s*</w:sdt>`)
	// meaningfulFormat matches the markup without which a text reads differently.
	meaningfulFormat = regexp.MustCompile(`<w:(?:br|cr|noBreakHyphen|vanish|d?strike) ?/>|<w:highlight w:val="black"|<w:shd [^<>]*w:fill="000000"`)
)

// unwrapControls replaces content controls with their content. LibreOffice would join their lines, so that
// "1" and "5 days" read "15 days", and uncover blacked-out text. A control that is bound to data stays if it can,
// because programs often fill only the data.
func unwrapControls(part []byte) (edited []byte) {
	var stays []bool // for each open control
	edges, copied := controlEdge.FindAllIndex(part, -1), 0
	for i, at := range edges {
		edge, keep := part[at[0]:at[1]], true
		switch isEnd := edge[1] == '/'; {
		case isEnd && len(stays) > 0:
			keep, stays = stays[len(stays)-1], stays[:len(stays)-1]
		case isEnd:
			return part
		case !bytes.HasSuffix(edge, []byte("</w:sdt>")) && i+1 < len(edges):
			bound := bytes.Contains(edge, []byte(":dataBinding ")) && !meaningfulFormat.Match(part[at[1]:edges[i+1][0]])
			keep = bound || bytes.Contains(edge, []byte("<w:docPartObj>")) || declaresNamespace.Match(edge)
			stays = append(stays, keep)
		}
		if !keep {
			edited, copied = append(edited, part[copied:at[0]]...), at[1]
		}
	}
	if len(stays) > 0 {
		return part
	}
	return append(edited, part[copied:]...)
}

// declaresNamespace matches a control whose content may depend on its attributes.
var declaresNamespace = regexp.MustCompile(`<w:sdt(?:Content)? [^<>]*xmlns:(?:[^w]|w[^=])`)
