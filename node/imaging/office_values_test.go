package imaging

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

// editPackage replaces pairs of texts in each part of a ZIP file.
func editPackage(t *testing.T, file []byte, pairs ...string) []byte {
	in, err := zip.NewReader(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	out := zip.NewWriter(&b)
	for _, f := range in.File {
		part, err := fs.ReadFile(in, f.Name)
		w, err2 := out.Create(f.Name)
		if err != nil || err2 != nil {
			t.Fatal(err, err2)
		}
		io.WriteString(w, strings.NewReplacer(pairs...).Replace(string(part)))
	}
	if err := out.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// checkSameFax checks that two documents give the same single page, and no question.
func checkSameFax(t *testing.T, doc, plain []byte) {
	t.Helper()
	ground.Bulk(t)
	requirePeer(t, "soffice")
	opt := pdfOptions(t)
	info, got := faxOf(t, doc, opt)
	plainInfo, want := faxOf(t, plain, opt)
	checkNotes(t, "document", append(info.Losses, plainInfo.Losses...), "")
	if len(got) != 1 || !bytes.Equal(got[0].Pix, want[0].Pix) {
		t.Errorf("the first of %d pages reads %q, want one with %q", len(got), readPage(t, got[0]), readPage(t, want[0]))
	}
}

func TestCellValues(t *testing.T) {
	const red, clock, symbol, date = `s="8"`, `s="9"`, `s="10"`, `s="11"`
	styles := []string{
		"<fonts>", `<numFmts><numFmt numFmtId="170" formatCode="0.0;[Red]0.0"/><numFmt numFmtId="171" formatCode="[$-en-US]m/d/yyyy"/>` +
			`<numFmt numFmtId="172" formatCode="0.0;[Red]\-0.0"/></numFmts><fonts>`,
		"</fonts>", `<font><sz val="14"/><name val="Webdings"/></font><font><sz val="14"/><name val="DejaVu Sans"/></font></fonts>`,
		"</cellXfs>", `<xf numFmtId="170"/><xf numFmtId="20"/><xf fontId="3" applyFont="1"/><xf numFmtId="171"/><xf numFmtId="172"/><xf fontId="4" applyFont="1"/></cellXfs>`,
	}
	var rows [2]string
	for _, cells := range [][2]string{
		{red + `><v>-12.5</v>`, `s="12"><v>-12.5</v>`},
		{clock + `><v>0.3333333333284827</v>`, clock + `><v>0.3334</v>`},
		{date + `><v>22344</v>`, `s="1"><v>22344</v>`},
		{symbol + ` t="inlineStr"><is><t>a</t></is>`, `s="13" t="inlineStr"><is><t>✓</t></is>`},
		{`t="str"><f>B1</f><v>12&#10;34</v>`, `t="inlineStr"><is><t>12&#10;34</t></is>`},
		{`s="1"><v>0</v>`, `>`},
		{`t="b"><v>0</v>`, `t="b"><v>0</v>`},
		{`><f>IFERROR(_xlfn.XLOOKUP(TODAY(),B1,B1),"")</f><v>7</v>`, `><v>7</v>`},
	} {
		for i, cell := range cells {
			rows[i] += `<row ht="30" customHeight="1"><c ` + cell + `</c></row>`
		}
	}
	noZeros := append(styles, "<cols>", `<sheetViews><sheetView showZeros="0" workbookViewId="0"/></sheetViews><cols>`)
	checkSameFax(t, editPackage(t, workbook(t, rows[0]), noZeros...), editPackage(t, workbook(t, rows[1]), styles...))
}

func TestHiddenFirstSheet(t *testing.T) {
	plain := workbook(t, `<row><c><v>12</v></c></row>`)
	checkSameFax(t, editPackage(t, plain, "<sheets>", `<workbookProtection lockStructure="1"/><sheets><sheet name="B" state="hidden" sheetId="2" r:id="a"/>`), plain)
}

func TestRTFSymbolsAndFields(t *testing.T) {
	const head = `{\rtf1\ansi{\fonttbl{\f0 Arial;}{\f1\fcharset2 Symbol;}}\f0 `
	checkSameFax(t, []byte(head+`5 {\f1 m}g\par{\field{\*\fldinst { IF 1 = 1 "no" }}{\fldrslt no}}\par}`), []byte(head+`5 \u956?g\par no\par}`))
}

func TestWordPadLists(t *testing.T) {
	const head = `{\rtf1{\*\listtable{\list{\listlevel\levelnfc0\levelstartat1{\leveltext\'02\'00.;}{\levelnumbers\'01;}}\listid1}}` +
		`{\*\listoverridetable{\listoverride\listid1\listoverridecount0\ls1}}{\*\generator Riched20}\pard`
	const clause = `updates\par\pard{\listtext 1.\tab}\ls1 Rights\par}`
	checkSameFax(t, []byte(head+`{\pntext\f0 -\tab}{\*\pn\pnlvlblt{\pntxtb -}}`+clause), []byte(head+`{\f0 -\tab}`+clause))
}

func TestSpareRows(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	const entry, spare = `<row><c><v>12</v></c></row>`, `<row><c s="5" t="str"><f>" "</f><v> </v></c></row>`
	for last, short := range map[string]bool{spare: true, entry: false} {
		info, _ := faxOf(t, workbook(t, entry+strings.Repeat(spare, 300)+last), pdfOptions(t))
		if info.Pages <= 2 != short || info.Losses != nil {
			t.Errorf("ending with %s: %d pages, and the losses %q", last, info.Pages, info.Losses)
		}
	}
}

// rtfTextBox returns a document with a text box that has room for two short lines.
func rtfTextBox(properties, text string) []byte {
	return []byte(`{\rtf1 Dose{\v unseen}{\shp{\*\shpinst\shpleft3000\shptop0\shpright6000\shpbottom700\shpwr3{\sp{\sn shapeType}{\sv 202}}` + properties + `{\shptxt ` + text + `\par}}}\par}`)
}

func TestHiddenRTFShape(t *testing.T) {
	checkSameFax(t, rtfTextBox(`{\sp{\sn fHidden}{\sv 1}}`, `secret \}`), []byte(`{\rtf1 Dose\par}`))
}

func TestOverfullRTFTextBox(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	for text, loss := range map[string]string{`Every day`: "", `Every\par day\par\par\par except Fridays`: "cuts off 2 passages", `Every\par day\par\par\par fr\u252?h`: "cuts off 1 passage"} {
		info, _ := faxOf(t, rtfTextBox("", text), pdfOptions(t))
		checkNotes(t, text, info.Losses, loss)
	}
}

func TestPrintAreaWithinList(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	const area = `</sheets><definedNames><definedName name="_xlnm.Print_Area" localSheetId="0">A!$A$1:$B$2</definedName></definedNames>`
	row := func(drug string) string {
		return `<row><c t="inlineStr"><is><t>` + drug + `</t></is></c><c><v>5</v></c></row>`
	}
	for below, loss := range map[string]string{row("Warfarin"): "Warfarin", "<row/>" + row("Scratch"): ""} {
		info, _ := faxOf(t, editPackage(t, workbook(t, row("Aspirin")+row("Insulin")+below), "</sheets>", area), pdfOptions(t))
		checkNotes(t, below, info.Losses, loss)
	}
}

func TestCombiningAccents(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	info, _ := faxOf(t, []byte(`{\rtf1\uc0 Herr Mu\u776 ller, Nguye\u770\u771 n, O\u803\u768 yo\u803\u769 , M\u252 ller\par}`), pdfOptions(t))
	checkNotes(t, "letter", info.Losses, "")
}

func TestCodedFont(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	info, _ := faxOf(t, []byte(`{\rtf1{\fonttbl{\f0 Arial;}{\f1 Kruti Dev 010;}{\f2 Code 128;}}\f0 To {\f1 Hkkjr}{\f2  }\par}`), pdfOptions(t))
	checkNotes(t, "letter", info.Losses, `1 font ("Kruti Dev 010")`)
}

func TestPrintAreaOfWholeRows(t *testing.T) {
	const area = `</sheets><definedNames><definedName name="_xlnm.Print_Area" localSheetId="0">A!$1:$2</definedName></definedNames>`
	plain := workbook(t, `<row><c><v>12</v></c></row>`)
	checkSameFax(t, editPackage(t, plain, "</sheets>", area), plain)
}

func TestLettersOfFallbackFont(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	info, _ := faxOf(t, []byte(`{\rtf1\ansi{\fonttbl{\f0 Cambria;}}\f0\uc0 Give 50\u956 g of a \u946 -blocker at {\caps Hauptstra\'dfe 5}\par}`), pdfOptions(t))
	checkNotes(t, "letter", info.Losses, "")
}

func TestSplitAvoidsMergedCells(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	for _, width := range []int{25, 50} { // the automatic break would cut a number
		cells, merged := `<c><v>1</v></c><c/>`, ""
		for column := 'C'; column < 'Z'; column += 3 {
			cells += fmt.Sprintf(`<c t="inlineStr"><is><t>0171-5321289-0171-53212-12%d</t></is></c><c/><c/>`, column)
			merged += fmt.Sprintf(`<mergeCell ref="%c1:%c1"/>`, column, column+2)
		}
		info, _ := faxOf(t, workbookWithWidth(t, width, "<row>"+cells+"</row>", "<mergeCells>"+merged+"</mergeCells>"), pdfOptions(t))
		if info.Pages != 2 || info.Losses != nil {
			t.Errorf("width %d: %d pages, and the losses %q", width, info.Pages, info.Losses)
		}
	}
}

func TestBlackOnNavy(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	for fill, loss := range map[string]string{`\green32\blue96`: "dark text of 1 passage on page 1 is", `\green0\blue0`: ""} {
		info, _ := faxOf(t, []byte(`{\rtf1{\colortbl;\red0\green0\blue0;\red0`+fill+`;}Salary slip\par\cf1\cbpat2\qc Earnings\par}`), pdfOptions(t))
		checkNotes(t, fill, info.Losses, loss)
	}
}

func TestBlackOnDarkCell(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	sheet := workbook(t, `<row><c s="3" t="inlineStr"><is><t>Earnings</t></is></c></row><row><c><v>12</v></c></row>`)
	filled := func(colour, text string) []byte {
		return editPackage(t, sheet, "FFFF0000", "FF"+colour, "008000", "000000", "Earnings", text)
	}
	for colour, legible := range map[string]bool{"002060": true, "595959": true, "262626": false} {
		info, one := faxOf(t, filled(colour, "Earnings"), pdfOptions(t))
		_, other := faxOf(t, filled(colour, "Expenses"), pdfOptions(t))
		if differ := !bytes.Equal(one[0].Pix, other[0].Pix); differ != legible || legible && info.Losses != nil {
			t.Errorf("%s: the text shows: %v; losses %q", colour, differ, info.Losses)
		}
	}
}

func TestCommentInBinaryWorkbook(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	file, err := os.ReadFile("testdata/comment.xls") // one cell with a closed comment, saved by LibreOffice
	if err != nil {
		t.Fatal(err)
	}
	info, _ := faxOf(t, file, pdfOptions(t))
	checkNotes(t, "workbook", info.Losses, "halve it")
}

func TestLineEndedWithSpaces(t *testing.T) {
	heading := func(gap string) []byte {
		cell := `<row ht="60" customHeight="1"><c s="8" t="inlineStr"><is><t xml:space="preserve">Group practice` + gap + `Market Street</t></is></c></row>`
		return editPackage(t, workbook(t, cell), "</cellXfs>", `<xf applyAlignment="1"><alignment horizontal="center" wrapText="1"/></xf></cellXfs>`)
	}
	checkSameFax(t, heading(strings.Repeat(" ", 60)), heading("&#10;"))
}

func TestCellsOutsidePrintArea(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	const area = `</sheets><definedNames><definedName name="_xlnm.Print_Area" localSheetId="0">A!$A$1:$A$1</definedName></definedNames>`
	for outside, note := range map[string]string{" ": "", "Scratch": "outside the print area"} {
		sheet := workbook(t, `<row><c><v>5</v></c><c/><c t="inlineStr"><is><t xml:space="preserve">`+outside+`</t></is></c></row>`)
		info, _ := faxOf(t, editPackage(t, sheet, "</sheets>", area), pdfOptions(t))
		checkNotes(t, outside, info.Notes, note)
	}
}

func TestPieSqueezedOutByLegend(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	for slices, loss := range map[int]string{2: "", 15: "the plot of a chart"} {
		rows := strings.Repeat(`<row><c t="inlineStr"><is><t>Cash received on Friday</t></is></c><c><v>1</v></c></row>`, slices)
		sheet := editPackage(t, workbook(t, rows, `<drawing r:id="chart"/>`),
			"<ser><val>", fmt.Sprintf(`<ser><cat><strRef><f>A!$A$1:$A$%d</f></strRef></cat><val>`, slices), "$B$2", fmt.Sprint("$B$", slices),
			"<pieChart>", `<pieChart><varyColors val="1"/>`, "</plotArea>", `</plotArea><legend><legendPos val="b"/><overlay val="0"/></legend>`)
		info, _ := faxOf(t, sheet, pdfOptions(t))
		checkNotes(t, fmt.Sprint(slices, " slices"), info.Losses, loss)
	}
}
