package main

import (
	"github.com/faxmesh/faxmesh/modem/linetime"
	"github.com/faxmesh/faxmesh/modem/t4"
)

// sizes are the octets of a page in the codings of the line.
type sizes struct {
	MH  int `json:"mh"`
	MR  int `json:"mr"`
	MMR int `json:"mmr"`
}

// in is the size in one of codings.
func (s sizes) in(coding string) int {
	return map[string]int{"mh": s.MH, "mr": s.MR, "mmr": s.MMR}[coding]
}

// codedSizes codes a page in all ways (ITU-T T.4 4.1 and 4.2, T.6).
func codedSizes(b *t4.Bitmap, res t4.Resolution) sizes {
	room := make([]byte, 0, len(b.Pix)/4)
	return sizes{
		MH:  len(t4.AppendMH(room, b, t4.MHOptions{})),
		MR:  len(t4.AppendMR(room, b, t4.MROptions{K: min(res.K(), t4.MaxPlainK)})),
		MMR: len(t4.AppendMMR(room, b)),
	}
}

// lineTimes are the calls that are estimated.
var lineTimes = [...]linetime.Call{linetime.V17, linetime.V34}
