package imaging

import (
	"bytes"
	"fmt"
	"image"
	"math/bits"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
	"github.com/faxmesh/faxmesh/node/imaging/threshold"
	"github.com/faxmesh/faxmesh/test/ground"
)

func TestHighlighterIsUnderlined(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	opt := pdfOptions(t)
	for _, c := range []struct {
		name, under, extra string
		want               bool
	}{
		{"fill", "1 1 0 rg 50 787 42 12 re f", "", true},
		{"annotation", "", "/Annots[<</Subtype/Highlight/C[1 1 0]/Rect[50 787 92 799]/QuadPoints[50 799 92 799 50 787 92 787]>>]", true},
		{"through the next line", "1 1 0 rg 50 781 42 20 re f 0 g BT /F1 10 Tf 50 779 Td (20 mg daily) Tj ET", "", false},
		{"wide cell", "1 1 0 rg 50 787 142 12 re f", "", false},
		{"covered", "1 1 0 rg 50 787 42 12 re f 1 g 0 700 200 100 re f", "", false},
	} {
		page := pdftest.Text("Admitted")
		page.Content, page.Extra = c.under+" 0 g "+page.Content, c.extra
		_, pages := faxOf(t, pdftest.Document(page), opt)
		if got := bytes.Contains(pages[0].Pix, bytes.Repeat([]byte{0xff}, 10)); got != c.want {
			t.Errorf("%s: underlined is %v", c.name, got)
		}
	}
}

func TestStamps(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	opt := pdfOptions(t)
	lines := func(leading int) string {
		return fmt.Sprintf(" 0 g BT /F1 10 Tf %d TL 50 700 Td %s ET", leading, strings.Repeat("("+strings.Repeat("Give 1250 mg daily. ", 5)+")'", 500/leading))
	}
	const diagonal, level = " BT /F1 130 Tf .7 .7 -.7 .7 200 300 Tm (VOID) Tj ET", "1 .5 .5 rg BT /F1 30 Tf 90 %d Td (CANCELLED) Tj ET"
	for _, c := range []struct {
		name, stamp string
		leading     int
		shown       bool
		loss        string
	}{
		{"watermark", ".8 g" + diagonal, 16, true, ""},
		{"white watermark", "1 g" + diagonal, 16, false, ""},
		{"covered watermark", ".8 g" + diagonal + " 1 g 0 0 600 800 re f", 16, false, ""},
		{"watermark under dense text", ".8 g" + diagonal, 8, true, ""},
		{"stamp above the text", fmt.Sprintf(level, 720), 12, true, ""},
	} {
		page := func(content string) []byte {
			return pdftest.Document(pdftest.Page{Width: 595, Height: 842, Content: content})
		}
		_, bare := faxOf(t, page(lines(c.leading)), opt)
		info, stamped := faxOf(t, page(c.stamp+lines(c.leading)), opt)
		checkNotes(t, c.name, info.Losses, c.loss)
		added := 0
		for i, pixels := range stamped[0].Pix {
			added += bits.OnesCount8(pixels &^ bare[0].Pix[i])
		}
		if added > 3000 != c.shown {
			t.Errorf("%s: it adds %d black pixels", c.name, added)
		}
	}
}

func TestDimTextOnDarkPanel(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "tesseract")
	for grey, want := range map[uint8]bool{115: true, 80: false} {
		c := newCanvas(1000, 255)
		c.fill(image.Rect(200, 100, 900, 300), 32)
		c.write(t, 250, 200, grey, "potassium high")
		b := threshold.Page(threshold.Gray{Width: Width, Height: 1000, Stride: c.Stride, Pix: c.Pix}, t4.Fine, threshold.Auto)
		for i := range b.Pix {
			b.Pix[i] ^= 0xFF
		}
		if read := readPage(t, b); strings.Contains(read, "potassium high") != want {
			t.Errorf("text of grey %d reads %q", grey, read)
		}
	}
}

func TestRedTextIsUnderlined(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	opt := pdfOptions(t)
	for _, c := range []struct {
		name, drawing string
		want          bool
	}{
		{"value", "BT 150 790 Td (7.9) Tj ET", true},
		{"sign", "BT 150 790 Td (+) Tj ET", false},
		{"turned", "BT 0 1 -1 0 150 790 Tm (12) Tj ET", false},
		{"corrected", "BT 150 790 Td (7.9) Tj ET 1 g 140 780 50 30 re f 0 g BT 150 790 Td (4.1) Tj ET", false},
		{"title", "BT /F1 30 Tf 150 790 Td (A) Tj ET", false},
		{"most of the page", "BT 150 790 Td (Potassium in the serum is high) Tj ET", false},
		{"covered", "BT 150 790 Td (7.9) Tj ET 1 g 140 780 50 30 re f", false},
	} {
		var faxes [2][]*t4.Bitmap
		for i, colour := range []string{"1 0 0 rg ", ".298 g "} {
			page := pdftest.Text("Potassium")
			page.Content += colour + c.drawing
			_, faxes[i] = faxOf(t, pdftest.Document(page), opt)
		}
		if got := !bytes.Equal(faxes[0][0].Pix, faxes[1][0].Pix); got != c.want {
			t.Errorf("%s: marked is %v", c.name, got)
		}
	}
}

func TestFaxPageOfFadedAttachment(t *testing.T) {
	slip := pdftest.Document(pdftest.Page{Width: 595, Height: 842, Content: "1 0 0 rg 40 680 500 60 re f 0 g BT /F1 24 Tf 50 700 Td (Earnings are overdue) Tj ET"})
	info, _ := faxOf(t, multipartMail([2]string{"Content-Type: text/plain", "Hello"}, [2]string{"Content-Type: application/pdf", string(slip)}), pdfOptions(t))
	checkNotes(t, "attachment", info.Losses, "the dark text of 1 passage on page 2 is")
}

func TestWordingDecidesNothing(t *testing.T) {
	page := pdftest.Text("Mr Blue denotes the cause. Values in red are high.", "green = done")
	page.Content += "0 0 1 rg BT 50 700 Td (Clinic) Tj ET 1 0 0 rg BT 50 680 Td (7.9) Tj ET 0 .5 0 rg 38 778 7 7 re f"
	info, _ := faxOf(t, pdftest.Document(page), pdfOptions(t))
	checkNotes(t, "letter", info.Notes, "")
}
