package document

import (
	"bytes"

	"github.com/faxmesh/faxmesh/modem/dis"
	"github.com/faxmesh/faxmesh/modem/t30"
	"github.com/faxmesh/faxmesh/modem/t4"
)

// smallest is the share of its size, in percent, to which a page is reduced for
// its length. What is longer yet is a roll, not a page of any paper: it goes at
// full size, and the remote station takes as much to a sheet as it likes.
const smallest = 50

// fit converts a page to a format and to the length of the remote station's
// paper, in rows; 0: unlimited.
func fit(p Page, f dis.Format, rows int) (*t4.Bitmap, error) {
	b, err := t4.Fit(p.Image, p.Resolution, f.Resolution, f.Width)
	if err != nil || rows == 0 || b.Height <= rows || b.Height*smallest > rows*100 {
		return b, err
	}
	// To make a page shorter is to make it narrower and set it on its paper again.
	if b, err = t4.Fit(b, f.Resolution, f.Resolution, f.Width*rows/b.Height); err != nil {
		return nil, err
	}
	return t4.Fit(b, f.Resolution, f.Resolution, f.Width)
}

// Encode codes a page for the line, least significant bit first. end adds the return to
// control after a page without error correction, which some modems do themselves.
func Encode(b *t4.Bitmap, s dis.Session, end bool) []byte {
	var data []byte
	switch s.Coding() {
	case "MMR":
		data = t4.AppendMMR(nil, b)
	case "MR":
		k := min(s.Format().Resolution.K(), t4.MaxPlainK)
		data = t4.AppendMR(nil, b, t4.MROptions{K: k, MinBits: minBits(s), RTC: end})
	default:
		data = t4.AppendMH(nil, b, t4.MHOptions{MinBits: minBits(s), RTC: end})
	}
	t4.Reverse(data)
	return data
}

// minBits is the least length of a coded line, which ECM does not need.
func minBits(s dis.Session) int {
	rate, ok := s.LineRate()
	if !ok || s[dis.ECM] != 0 {
		return 0
	}
	ms := int(s.MinScanTime().Milliseconds())
	return (rate.BitsPerSecond()*ms + 999) / 1000
}

// Decode decodes a page as it came from the line. Some senders announce a greater
// width than they use; what makes no sense at the one may do so at the other.
func Decode(data []byte, s dis.Session) (Received, t30.Quality) {
	data = bytes.Clone(data)
	t4.Reverse(data)
	f := s.Format()
	image, q := decodeWidth(data, s.Coding(), f.Width)
	if a4 := f.Resolution.Width(t4.A4); f.Width > a4 && (q.BadRows > 0 || q.Rows == 0) {
		if i, n := decodeWidth(data, s.Coding(), a4); makesMoreSense(n, q) {
			image, q = i, n
		}
	}
	page := Received{Image: image, Resolution: f.Resolution, BadRows: q.BadRows, Damaged: bandsOf(q.Damaged)}
	return page, t30.Quality{Rows: q.Rows, BadRows: q.BadRows, LostRows: q.LostRows, ConsecutiveBad: q.ConsecutiveBad, Cut: q.Cut}
}

// makesMoreSense tells a width that fits from one that does not: at that one most
// rows are damaged, or T.6 breaks off.
func makesMoreSense(narrow, wide t4.Quality) bool {
	if wide.BadRows*2 >= wide.Rows {
		return narrow.BadRows*2 < narrow.Rows
	}
	return narrow.Rows > 0 && narrow.BadRows == 0
}

// decodeWidth decodes a page of a width. What T.6 cannot decode was sent that
// way, for ECM lets no damage through: the rows before it are kept and the page
// is marked by one bad row.
func decodeWidth(data []byte, coding string, width int) (image *t4.Bitmap, q t4.Quality) {
	switch coding {
	case "MMR":
		var err error
		image, err = t4.DecodeMMR(data, width, t4.MaxRows)
		q.Rows = image.Height
		if err != nil {
			q.BadRows, q.Damaged = 1, []int{max(image.Height-1, 0)}
		}
	case "MR":
		image, q = t4.DecodeMR(data, width, t4.MaxRows)
	default:
		image, q = t4.DecodeMH(data, width, t4.MaxRows)
	}
	return image, q
}
