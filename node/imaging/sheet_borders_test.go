package imaging

import (
	"bytes"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

// withBorder gives a workbook the style 8, which has the given bottom border.
func withBorder(t *testing.T, file []byte, style, colour string) []byte {
	return editPackage(t, file,
		"</fills>", `</fills><borders><border/><border><bottom style="`+style+`"><color rgb="FF`+colour+`"/></bottom></border></borders>`,
		"</cellXfs>", `<xf borderId="1" applyBorder="1"/></cellXfs>`)
}

func TestSparePages(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	const entry, ruled, marked = `<row><c><v>12</v></c></row>`, `<row><c s="8"/></row>`, `<row><c s="5"/></row>`
	for last, short := range map[string]bool{ruled: true, entry: false, marked: false} {
		rows := entry + strings.Repeat(ruled, 70) + last
		info, _ := faxOf(t, withBorder(t, workbook(t, rows), "thin", "000000"), pdfOptions(t))
		if info.Pages == 1 != short || info.Losses != nil {
			t.Errorf("ending with %s: %d pages, and the losses %q", last, info.Pages, info.Losses)
		}
	}
}

func TestConditionalFillsKeepPages(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	const rule = `<conditionalFormatting sqref="A70"><cfRule type="expression" dxfId="0" priority="1"><formula>$A$1=12</formula></cfRule></conditionalFormatting>`
	sheet := withBorder(t, workbook(t, `<row><c><v>12</v></c></row>`+strings.Repeat(`<row><c s="8"/></row>`, 70), rule), "thin", "000000")
	sheet = editPackage(t, sheet, "</styleSheet>", `<dxfs><dxf><fill><patternFill><bgColor rgb="FF92D050"/></patternFill></fill></dxf></dxfs></styleSheet>`)
	if info, _ := faxOf(t, sheet, pdfOptions(t)); info.Pages < 2 {
		t.Error("the page with the marked cell is missing")
	}
}

func TestTableIsRuled(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	plain := workbook(t, `<row><c t="inlineStr"><is><t>Dose</t></is></c></row><row><c><v>12</v></c></row>`)
	// The part for a drawing becomes that of the table.
	table := editPackage(t, plain, `relationships/drawing"`, `relationships/table"`, "</sheetData>", `</sheetData><tableParts><tablePart r:id="chart"/></tableParts>`,
		`<wsDr xmlns=`, `<table xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main" id="1" name="Doses" displayName="Doses" ref="A1:A2"><wsDr xmlns=`, "</wsDr>", "</wsDr></table>")
	for i, file := range [][]byte{plain, table, editPackage(t, table, "A1:A2", "A1:A500")} {
		_, pages := faxOf(t, file, pdfOptions(t))
		if ruled := bytes.Contains(pages[0].Pix, bytes.Repeat([]byte{0xff}, 40)); ruled != (i == 1) {
			t.Errorf("workbook %d: ruled is %v", i, ruled)
		}
	}
}

func TestFrozenHeadingsRepeat(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	const frozen = `<sheetViews><sheetView workbookViewId="0"><pane ySplit="1" topLeftCell="A2" activePane="bottomLeft" state="frozen"/></sheetView></sheetViews><cols>`
	list := workbook(t, `<row><c t="inlineStr"><is><t>Dosage</t></is></c></row>`+strings.Repeat(`<row ht="24" customHeight="1"><c><v>12</v></c></row>`, 50))
	for i, file := range [][]byte{list, editPackage(t, list, "<cols>", frozen)} {
		info, pages := faxOf(t, file, pdfOptions(t))
		if len(pages) != 2 || info.Losses != nil {
			t.Fatalf("workbook %d: %d pages, and the losses %q", i, len(pages), info.Losses)
		}
		if repeated := strings.Contains(readPage(t, pages[1]), "dosage"); repeated != (i == 1) {
			t.Errorf("workbook %d: repeated is %v", i, repeated)
		}
	}
}
