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
	"github.com/faxmesh/faxmesh/node/imaging/source"
	"github.com/faxmesh/faxmesh/test/ground"
)

// workbook returns an Excel file with the given rows. Its column A is 30 digits wide and B 4.
// Style 1 is the standard date format. The elements in more follow the rows.
func workbook(t *testing.T, rows string, more ...string) []byte {
	return workbookWithWidth(t, 30, rows, more...)
}

// workbookWithWidth is like workbook, with a first column of firstWidth characters.
func workbookWithWidth(t *testing.T, firstWidth int, rows string, more ...string) []byte {
	const (
		schemas = "http://schemas.openxmlformats.org/"
		main    = `xmlns="` + schemas + `spreadsheetml/2006/main"`
		kinds   = schemas + "officeDocument/2006/relationships"
		rels    = `<Relationships xmlns="` + schemas + `package/2006/relationships">`
	)
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, f := range [][2]string{
		{"[Content_Types].xml", `<Types xmlns="` + schemas + `package/2006/content-types"><Override PartName="/xl/workbook.xml" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml"/></Types>`},
		{"_rels/.rels", rels + `<Relationship Id="a" Type="` + kinds + `/officeDocument" Target="xl/workbook.xml"/></Relationships>`},
		{"xl/_rels/workbook.xml.rels", rels + `<Relationship Id="a" Type="` + kinds + `/worksheet" Target="sheet.xml"/><Relationship Id="b" Type="` + kinds + `/styles" Target="styles.xml"/></Relationships>`},
		{"xl/workbook.xml", `<workbook ` + main + ` xmlns:r="` + kinds + `"><sheets><sheet name="A" sheetId="1" r:id="a"/></sheets><calcPr fullCalcOnLoad="1"/></workbook>`},
		{"xl/styles.xml", `<styleSheet ` + main + `><fonts><font><sz val="14"/><name val="DejaVu Sans"/></font><font><sz val="14"/><color rgb="FFFFFFFF"/></font>` +
			`<font><sz val="14"/><name val="DejaVu Sans"/><color rgb="FF008000"/></font></fonts><fills><fill/><fill/><fill><patternFill patternType="solid"><fgColor rgb="FFFF0000"/></patternFill></fill></fills>` +
			`<cellXfs><xf/><xf numFmtId="14" applyNumberFormat="1"/><xf fontId="1" applyFont="1" applyAlignment="1"><alignment wrapText="1"/></xf><xf fontId="2" fillId="2" applyFont="1" applyFill="1"/>` +
			`<xf fillId="2" applyFill="1"/></cellXfs></styleSheet>`},
		{"xl/sheet.xml", `<worksheet ` + main + `><cols><col min="1" max="1" width="` + fmt.Sprint(firstWidth) + `" customWidth="1"/><col min="2" max="2" width="4" customWidth="1"/></cols><sheetData>` + rows + `</sheetData>` + strings.Join(more, "") + `</worksheet>`},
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
	for twips, want := range map[int]string{4000: "", 3400: `on page 1 ("Sundays")`} {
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

func TestWebPageWithoutBrowser(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	opt := pdfOptions(t)
	opt.Opener.Programs.Chromium = source.Off
	info, _ := faxOf(t, []byte(`<!DOCTYPE html><style>.a{display:none}</style><p style="background:var(--b);color:#fff">Total</p><p class=a>internal</p>
		<table width="1400"><tr><td>`+strings.Repeat("dose ", 30)+`</td></tr></table>`), opt)
	checkNotes(t, "white text", info.Losses, `"Total"`)
	checkNotes(t, "wide table", info.Losses, `"dose`)
	checkNotes(t, "hidden text", info.Withdrawn, `"internal"`)
}

// TestWebPage checks that a page is drawn whole, and can neither run scripts nor load other files.
func TestWebPage(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "chromium-headless-shell")
	opt := pdfOptions(t)
	opt.Turn = Upright
	info, pages := faxOf(t, []byte(`<!DOCTYPE html><meta http-equiv="refresh" content="0;url=about:blank">
		<style>body{font:40px sans-serif} b::before{content:"minus "} .a{display:none}</style>
		<p style="background:url(document.html)"><b>twelve</b><span class=a>preview</span>
		<div style="height:50px;overflow:auto">first<br>second<br>scrolled</div><div style="width:1900px;text-align:right">farthest</div>
		<script>document.body.remove()</script><img src="data:," alt="" onerror="document.body.remove()">`), opt)
	checkNotes(t, "web page", info.Notes, "")
	checkPage(t, pages, "minus twelve", "scrolled", "farthest")
}

func TestTextThatFadesIntoItsFill(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "chromium-headless-shell")
	page := "<!DOCTYPE html>"
	for _, c := range [][3]string{
		{"overdue", "red", "black"}, {"heading", "white", "#4472c4"}, {"total", "white", "#bdd7ee"},
		{"redacted", "black", "#222"}, {"footer", "#ccc", "white"}, {"allergy", "red", "yellow"},
	} {
		page += fmt.Sprintf(`<p style="padding:8px;color:%s;background:%s">%s`, c[1], c[2], c[0])
	}
	info, _ := faxOf(t, []byte(page), pdfOptions(t))
	checkNotes(t, "colours", info.Losses, `2 passages on page 1 ("overdue", "total")`)
}

func TestWebPageSavedByWord(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "chromium-headless-shell")
	_, pages := faxOf(t, []byte(`<html><style>div.WordSection1{page:WordSection1} div.WordSection2{page:WordSection2}</style>
		<div class=WordSection1>History</div><br style="page-break-before:auto"><div class=WordSection2>Findings</div>`), pdfOptions(t))
	checkPage(t, pages, "history", "findings")
}

// TestResponsivePage checks that a page loses nothing because paper is narrower than a screen.
func TestResponsivePage(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "chromium-headless-shell")
	info, pages := faxOf(t, []byte(`<!DOCTYPE html><link rel=stylesheet href=absent>
		<style>body{font:30px sans-serif} div{overflow:hidden} @media (max-width:48em){p{display:none}}</style>
		<p>desktop</p><div><table width=1000><td align=right>column</table></div>
		<div style="width:30%;white-space:nowrap;text-overflow:ellipsis">every day except fridays</div>
		<div style="height:36px">folded<br><br>secret</div>`), pdfOptions(t))
	checkNotes(t, "responsive page", info.Losses, "")
	checkPage(t, pages, "desktop", "column", "fridays")
	if read := readPage(t, pages[0]); strings.Contains(read, "secret") {
		t.Errorf("the fax shows text that a screen hides: %q", read)
	}
}
