package imaging

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/test/ground"
)

// workbook returns an Excel file with the given rows. Its column A is 30 digits wide and B 4.
// Style 1 is the standard date format, 5 and 6 are equally bright tints, and 7 is a percentage. The
// elements in more follow the rows; the drawing "chart" is a pie over the columns C to E. Rows with the
// word "Budget" are repeated on a second sheet.
func workbook(t *testing.T, rows string, more ...string) []byte {
	return workbookWithWidth(t, 30, rows, more...)
}

// workbookWithWidth is like workbook, with a first column of firstWidth characters.
func workbookWithWidth(t *testing.T, firstWidth int, rows string, more ...string) []byte {
	const (
		schemas = "http://schemas.openxmlformats.org/"
		main    = `xmlns="` + schemas + `spreadsheetml/2006/main"`
		kinds   = schemas + "officeDocument/2006/relationships"
		drawing = schemas + "drawingml/2006/"
		rels    = `<Relationships xmlns="` + schemas + `package/2006/relationships">`
	)
	second := ""
	if strings.Contains(rows, "Budget") {
		second = `<sheet name="Final figures" sheetId="2" r:id="a"/>`
	}
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, f := range [][2]string{
		{
			"[Content_Types].xml",
			`<Types xmlns="` + schemas + `package/2006/content-types">` +
				`<Override PartName="/xl/workbook.xml" ` +
				`ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml"/></Types>`,
		},
		{"_rels/.rels", rels + `<Relationship Id="a" Type="` + kinds + `/officeDocument" Target="xl/workbook.xml"/></Relationships>`},
		{
			"xl/_rels/workbook.xml.rels",
			rels + `<Relationship Id="a" Type="` + kinds + `/worksheet" Target="worksheets/sheet.xml"/>` +
				`<Relationship Id="b" Type="` + kinds + `/styles" Target="styles.xml"/></Relationships>`,
		},
		{
			"xl/workbook.xml",
			`<workbook ` + main + ` xmlns:r="` + kinds + `"><sheets><sheet name="A" sheetId="1" r:id="a"/>` + second +
				`</sheets><calcPr fullCalcOnLoad="` + fmt.Sprint(strings.Contains(rows, "</f><v>0<")) + `"/></workbook>`,
		},
		{"xl/styles.xml", `<styleSheet ` + main + `><fonts><font><sz val="14"/><name val="DejaVu Sans"/></font><font><sz val="14"/><color rgb="FFFFFFFF"/></font>` +
			`<font><sz val="14"/><name val="DejaVu Sans"/><color rgb="FF008000"/></font></fonts><fills><fill/><fill/><fill><patternFill patternType="solid"><fgColor rgb="FFFF0000"/></patternFill></fill>` +
			`<fill><patternFill patternType="solid"><fgColor rgb="FFE2F0D9"/></patternFill></fill><fill><patternFill patternType="solid"><fgColor rgb="FFFBE5D6"/></patternFill></fill></fills>` +
			`<cellXfs><xf/><xf numFmtId="14" applyNumberFormat="1"/><xf fontId="1" applyFont="1" applyAlignment="1"><alignment wrapText="1"/></xf><xf fontId="2" fillId="2" applyFont="1" applyFill="1"/>` +
			`<xf fillId="2" applyFill="1"/><xf fillId="3" applyFill="1"/><xf fillId="4" applyFill="1"/><xf numFmtId="10" applyNumberFormat="1"/></cellXfs></styleSheet>`},
		{"xl/worksheets/_rels/sheet.xml.rels", rels + `<Relationship Id="chart" Type="` + kinds + `/drawing" Target="../drawing.xml"/></Relationships>`},
		{"xl/_rels/drawing.xml.rels", rels + `<Relationship Id="a" Type="` + kinds + `/chart" Target="chart.xml"/></Relationships>`},
		{
			"xl/drawing.xml",
			`<wsDr xmlns="` + drawing + `spreadsheetDrawing" xmlns:a="` + drawing + `main" xmlns:r="` + kinds + `">` +
				`<twoCellAnchor><from><col>2</col><colOff>0</colOff><row>0</row><rowOff>0</rowOff></from>` +
				`<to><col>5</col><colOff>0</colOff><row>9</row><rowOff>0</rowOff></to>` +
				`<graphicFrame><nvGraphicFramePr><cNvPr id="1" name="Pie"/></nvGraphicFramePr>` +
				`<a:graphic><a:graphicData uri="` + drawing + `chart"><chart xmlns="` + drawing + `chart" r:id="a"/>` +
				`</a:graphicData></a:graphic></graphicFrame><clientData/></twoCellAnchor></wsDr>`,
		},
		{"xl/chart.xml", `<chartSpace xmlns="` + drawing + `chart"><chart><plotArea><pieChart><ser><val><numRef><f>A!$B$1:$B$2</f></numRef></val></ser></pieChart></plotArea></chart>` +
			`<spPr><solidFill xmlns="` + drawing + `main"><srgbClr val="FFFFFF"/></solidFill></spPr></chartSpace>`},
		{
			"xl/worksheets/sheet.xml",
			`<worksheet ` + main + ` xmlns:r="` + kinds + `"><cols>` +
				`<col min="1" max="1" width="` + fmt.Sprint(firstWidth) + `" customWidth="1"/>` +
				`<col min="2" max="2" width="4" customWidth="1"/></cols>` +
				`<sheetData>` + rows + `</sheetData>` + strings.Join(more, "") + `</worksheet>`,
		},
	} {
		w, err := z.Create(f[0])
		if err != nil {
			t.Fatal(err)
		}
		io.WriteString(w, f[1])
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestOfficeLocale(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	requirePeer(t, "tesseract")
	opt := pdfOptions(t)
	opt.Opener.Scratch = filepath.Join(opt.Opener.Scratch, "Büro") // the locale must not affect file names
	if err := os.Mkdir(opt.Opener.Scratch, 0o700); err != nil {
		t.Fatal(err)
	}
	for _, c := range [][2]string{{"DE", "04.03.1961"}, {"GB", "04/03/1961"}, {"", "3/4/1961"}}[:ground.Size(1, 3)] {
		opt.Country = c[0]
		info, pages := faxOf(t, workbook(t, `<row r="1"><c r="A1" s="1"><v>22344</v></c></row>`), opt)
		if read := readPage(t, pages[0]); !strings.Contains(read, c[1]) || len(info.Notes) > 0 {
			t.Errorf("in %q the fax reads %q with the notes %q, want %s", c[0], read, info.Notes, c[1])
		}
	}
}

func TestNarrowColumns(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	text := func(s string) string { return `<c s="1" t="inlineStr"><is><t>` + s + `</t></is></c>` }
	const link = `<hyperlinks><hyperlink ref="A1" location="A!B1"/></hyperlinks>`
	const footer = `<pageMargins left="1" right="1" top="1" bottom="0.38" header="0.3" footer="0.3"/><headerFooter><oddFooter>Group practice</oddFooter></headerFooter>`
	rows := []string{
		text("Metoprolol succinate retard tablets, in the morning before breakfast, 47.5 mg") + text("a"),
		text("little pills, fill till it is lit, till it is filled: WOMEN WHO MOW MAY NOT, NOR MEN") + text("b"), // shortened to less than the cell's width
		text("Date") + `<c s="1"><v>22344</v></c>`,
		text("A heading that runs on into the empty cells that lie beside it"),
	}
	info, pages := faxOf(t, workbook(t, "<row>"+strings.Join(rows, "</row><row>")+"</row>", link, footer), pdfOptions(t))
	checkNotes(t, "narrow columns", info.Notes, "")
	checkPage(t, pages, "47.5", "men", "1961", "beside it")
}

// checkPage checks that there is one page, and that it has the given lower-case texts.
func checkPage(t *testing.T, pages []*t4.Bitmap, texts ...string) {
	t.Helper()
	requirePeer(t, "tesseract")
	read := readPage(t, pages[0])
	for _, text := range texts {
		if len(pages) != 1 || !strings.Contains(read, text) {
			t.Errorf("the first of %d pages reads %q, want one page with %q", len(pages), read, text)
		}
	}
}

// TestWideSheet checks that a sheet is split only if it would be illegible on one page.
func TestWideSheet(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	opt := pdfOptions(t)
	sheet := workbook(t, `<row><c t="inlineStr"><is><t>Night shift</t></is></c></row><row>`+strings.Repeat("<c><v>12</v></c>", 14)+"</row>",
		`<mergeCells><mergeCell ref="A1:N1"/></mergeCells>`)
	for res, want := range map[t4.Resolution]int{t4.Fine: 1, t4.Standard: 2} {
		opt.Resolution = res
		if info, _ := faxOf(t, sheet, opt); info.Pages != want || info.Notes != nil {
			t.Errorf("at %v: %d pages with the notes %q, want %d", res, info.Pages, info.Notes, want)
		}
	}
}

// TestSheetOnLargePaper checks that legibility is judged after the reduction to the fax's width.
func TestSheetOnLargePaper(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	const a3 = `<pageSetup paperSize="8" orientation="landscape"/>`
	if info, _ := faxOf(t, workbook(t, "<row>"+strings.Repeat("<c><v>12</v></c>", 26)+"</row>", a3), pdfOptions(t)); info.Pages != 2 {
		t.Errorf("got %d pages, want 2", info.Pages)
	}
}

// TestMergedRows checks that a page, which holds seven of these rows, does not end within a cell.
func TestMergedRows(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	const row = `<row ht="90" customHeight="1">`
	rows := strings.Repeat(row+`<c><v>1</v></c></row>`, 5) + row + `<c t="inlineStr"><is><t>Night shift</t></is></c></row>` + strings.Repeat(row+`<c/><c><v>2</v></c></row>`, 4)
	info, _ := faxOf(t, workbook(t, rows, `<mergeCells><mergeCell ref="A6:A10"/></mergeCells>`), pdfOptions(t))
	checkNotes(t, "merged rows", info.Notes, "")
}

func TestInvisibleInstructionsTakeNoSpace(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	row := `<row ht="20" customHeight="1"><c s="2" t="inlineStr"><is><t>Enter the name of the task in the cell at the right</t></is></c><c><v>1</v></c></row>`
	if info, _ := faxOf(t, workbookWithWidth(t, 2, strings.Repeat(row, 8)), pdfOptions(t)); info.Pages != 1 || info.Losses != nil {
		t.Errorf("%d pages with the losses %q, want one page", info.Pages, info.Losses)
	}
}

func TestDarkTextOnRedFill(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	opt := pdfOptions(t)
	pixels := func(green, black string) []byte {
		const row = `<row><c s="%d" t="inlineStr"><is><t>%s</t></is></c></row>`
		info, pages := faxOf(t, workbook(t, fmt.Sprintf(row+row, 3, green, 4, black)), opt)
		checkNotes(t, "red fill", info.Notes, "")
		return pages[0].Pix
	}
	if both := pixels("positive", "positive"); bytes.Equal(both, pixels("negative", "positive")) || bytes.Equal(both, pixels("positive", "negative")) {
		t.Error("different words give the same page")
	}
}

// TestExactRowHeight checks that a sentence fits where it fits in Word, and is reported otherwise.
func TestExactRowHeight(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	opt := pdfOptions(t)
	for twips, want := range map[int]string{4000: "", 3400: "cuts off 1 passage on page 1;"} {
		doc := fmt.Sprintf(`{\rtf1{\fonttbl{\f0 Calibri;}}\trowd\trrh-280\cellx%d\intbl\f0\fs22 Take two tablets every day except on Sundays\cell\row\pard End\par}`, twips+200)
		info, _ := faxOf(t, []byte(doc), opt)
		checkNotes(t, fmt.Sprint(twips), info.Losses, want)
	}
}

// TestTrackedDeletionInRTF covers the formats that are listed by way of OpenDocument.
func TestTrackedDeletionInRTF(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	info, _ := faxOf(t, []byte(`{\rtf1\ansi{\*\revtbl{Unknown;}{A;}}Unfit for work. {\deleted\revauthdel1 The diagnosis.}\par}`), pdfOptions(t))
	checkNotes(t, "RTF", info.Withdrawn, "1 tracked deletion")
	checkNotes(t, "RTF", info.Losses, "")
}

func TestUncalculatedFormula(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	// The stored 0 fits column B, and the true result does not.
	_, pages := faxOf(t, workbook(t, `<row r="1"><c r="B1"><f>1111*1111</f><v>0</v></c></row>`), pdfOptions(t))
	checkPage(t, pages, "1234321")
}

// TestSheetAsInExcel covers a protected sheet, a flattened row, a line break in a cell that does not
// wrap, and a shared formula with a percentage among its operands.
func TestSheetAsInExcel(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	rows := `<row r="1"><c s="7"><v>1</v></c><c><f t="shared" ref="B1:B2" si="0">A1+117899</f><v>117900</v></c></row>` +
		`<row r="2"><c s="7"><v>2</v></c><c><f t="shared" si="0"/><v>117901</v></c></row>` +
		`<row ht="0.75" customHeight="1"><c t="inlineStr"><is><t>Reverse charge</t></is></c></row>` +
		`<row><c t="inlineStr"><is><t>Take two tablets with plenty of water every day except Fridays&#10;Thanks</t></is></c><c><v>1</v></c></row>`
	info, pages := faxOf(t, workbook(t, rows, `<sheetProtection password="CC1A" sheet="1"/>`), pdfOptions(t))
	checkNotes(t, "sheet", info.Notes, "")
	checkPage(t, pages, "117901", "fridays")
	if read := readPage(t, pages[0]); strings.Contains(read, "11790100") || strings.Contains(read, "charge") {
		t.Errorf("the fax shows a percentage or the flattened row: %q", read)
	}
}

// TestChartOverCells checks that a chart hides the numbers under it, and no others.
func TestChartOverCells(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	opt := pdfOptions(t)
	pixels := func(cells string) []byte {
		const row = `<row><c/><c><v>1</v></c></row>`
		info, pages := faxOf(t, workbook(t, row+row+"<row>"+cells+"</row>", `<drawing r:id="chart"/>`), opt)
		checkNotes(t, cells, info.Notes, "")
		return pages[0].Pix
	}
	const beside, under = `<c r="B3"><v>42</v></c>`, `<c r="C3"><v>7</v></c>`
	if page := pixels(beside); bytes.Equal(page, pixels("")) || !bytes.Equal(page, pixels(beside+under)) {
		t.Error("the fax lacks the number beside the chart, or shows the one under it")
	}
}

func TestStoredError(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	info, _ := faxOf(t, workbook(t, `<row><c t="e"><f aca="false">staff[[#this row],[name]]</f><v>#N/A</v></c></row>`), pdfOptions(t))
	checkNotes(t, "stored error", info.Notes, "")
}

// TestSlightlyLongSheet checks that a sheet is reduced to one page, with all of its last merged cell.
func TestSlightlyLongSheet(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	rows := strings.Repeat(`<row ht="20" customHeight="1"><c><v>1</v></c></row>`, 37) + `<row><c t="inlineStr"><is><t>Signed</t></is></c></row>`
	info, pages := faxOf(t, workbook(t, rows, `<mergeCells><mergeCell ref="A38:B40"/></mergeCells>`), pdfOptions(t))
	checkNotes(t, "long sheet", info.Notes, "")
	checkPage(t, pages, "signed")
}

// TestWrappedList checks that lines separate the rows of a list only if one of its cells is wrapped.
func TestWrappedList(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	for words, want := range map[int]bool{1: false, 15: true} {
		row := `<row><c t="inlineStr"><is><t>` + strings.Repeat("tablet ", words) + `</t></is></c><c><v>1</v></c></row>`
		_, pages := faxOf(t, workbook(t, row+row+row), pdfOptions(t))
		if ruled := bytes.Contains(pages[0].Pix, bytes.Repeat([]byte{0xff}, 40)); ruled != want {
			t.Errorf("with %d words in a cell, ruled is %v", words, ruled)
		}
	}
}

func TestBlankLastPage(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	_, pages := faxOf(t, []byte(`{\rtf1\fs40 Referral\par\pard\pagebb\~\par}`), pdfOptions(t))
	checkPage(t, pages, "referral")
}

func TestSheetNames(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	for _, header := range []string{"", "Practice", "&amp;A", "&amp;F &amp;P"} {
		info, pages := faxOf(t, workbook(t, `<row><c t="inlineStr"><is><t>Budget</t></is></c></row>`, "<headerFooter><oddHeader>"+header+"</oddHeader></headerFooter>"), pdfOptions(t))
		checkNotes(t, header, info.Losses, "")
		checkPage(t, pages[1:], "budget")
		if read := readPage(t, pages[1]); strings.Count(read, "final") != 1 || header == "Practice" && !strings.Contains(read, "practice") {
			t.Errorf("with the header %q, the second sheet reads %q", header, read)
		}
	}
}
