package main

import (
	"archive/zip"
	"bytes"
	"cmp"
	"fmt"
	"image"
	"image/color"
	"image/jpeg"
	"io"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
)

// maxOfficeCost is the target for processor time, relative to LibreOffice and pdftoppm.
const maxOfficeCost = 2

const officeCostName = ", processor time: faxmesh / the others"

// officePapers compares the processor time for a report with a background image, and for a workbook
// of the given length.
func (p *converter) officePapers(out io.Writer, pages, rounds int) ([]bar, error) {
	report, book := document{filepath.Join(p.dir, "report.pdf"), fewPages}, document{filepath.Join(p.dir, "prices.xlsx"), pages}
	if err := cmp.Or(writeReport(report), writeWorkbook(book)); err != nil {
		return nil, err
	}
	first, err := p.compareCost(out, "report with a background image", report, withPoppler, rounds)
	if err != nil {
		return nil, err
	}
	if _, err := exec.LookPath("soffice"); err != nil {
		return []bar{first, unmeasured("workbook"+officeCostName, maxOfficeCost, err)}, nil
	}
	second, err := p.compareCost(out, "workbook", book, withLibreOffice, rounds)
	return []bar{first, second}, err
}

// compareCost converts doc with faxmesh and with peer. The best of rounds runs counts, after one that
// starts the workers and creates the peer's profile.
func (p *converter) compareCost(out io.Writer, what string, doc document, peer func(document, string) error, rounds int) (bar, error) {
	var best [2]float64
	for round := range rounds + 1 {
		for i, convert := range []func(document, string) error{p.convert, peer} {
			before := familySeconds()
			if err := convert(doc, filepath.Join(p.dir, "made")); err != nil {
				return bar{}, fmt.Errorf("%s: %w", what, err)
			}
			if t := familySeconds() - before; round == 1 || t < best[i] {
				best[i] = t
			}
		}
	}
	fmt.Fprintf(out, "%s, %d pages, processor seconds: faxmesh %.2f, the others %.2f\n", what, doc.pages, best[0], best[1])
	return atMost(what+officeCostName, best[0]/best[1], maxOfficeCost), nil
}

// withLibreOffice converts a workbook with soffice and pdftoppm.
func withLibreOffice(d document, to string) error {
	if err := execute("soffice", "--headless", "-env:UserInstallation=file://"+to+"-profile", "--convert-to", "pdf", "--outdir", filepath.Dir(d.name), d.name); err != nil {
		return err
	}
	return withPoppler(document{name: strings.TrimSuffix(d.name, ".xlsx") + ".pdf"}, to)
}

// familySeconds returns the processor time of this process and its children, running or ended.
func familySeconds() (seconds float64) {
	const parent, firstTime, times, ticks = 1, 11, 4, 100 // fields after the name; see proc_pid_stat(5)
	self := strconv.Itoa(os.Getpid())
	all, _ := filepath.Glob("/proc/[0-9]*/stat") // the pattern is valid
	for _, name := range all {
		stat, _ := os.ReadFile(name) // empty if the process has exited
		fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
		if len(fields) < firstTime+times || fields[parent] != self && name != "/proc/"+self+"/stat" {
			continue
		}
		for _, f := range fields[firstTime:][:times] {
			n, _ := strconv.ParseFloat(f, 64)
			seconds += n / ticks
		}
	}
	return seconds
}

// writeReport writes a PDF file whose pages share one colour image of stationery at 300 dpi.
func writeReport(d document) error {
	const width, height, letterhead = 2480, 3508, 150
	paper := image.NewRGBA(image.Rect(0, 0, width, height))
	for y := range height {
		for x := range width {
			tint := uint8(247 + 8*math.Sin(float64(x+y)/300))
			if y < letterhead {
				tint = 60
			}
			paper.SetRGBA(x, y, color.RGBA{tint, tint, 255, 255})
		}
	}
	var coded strings.Builder
	if err := jpeg.Encode(&coded, paper, nil); err != nil {
		return err
	}
	var w pdftest.Writer
	background := w.Stream(fmt.Sprintf("/Type/XObject/Subtype/Image/Width %d/Height %d/ColorSpace/DeviceRGB/BitsPerComponent 8/Filter/DCTDecode", width, height), coded.String())
	var pages []int
	for i := range d.pages {
		var lines []string
		for k := range 50 {
			lines = append(lines, fmt.Sprintf("Sample %d.%d    Potassium in serum    4.%d mmol/l    3.5 to 5.1", i, k, k%10))
		}
		content := w.Stream("", "q 595 0 0 842 0 0 cm /P Do Q\n"+pdftest.Text(lines...).Content)
		pages = append(pages, w.Add(fmt.Sprintf("<</Type/Page/Parent 2 0 R/MediaBox[0 0 595 842]/Contents %d 0 R/Resources<</Font<</F1 3 0 R>>/XObject<</P %d 0 R>>>>>>", content, background)))
	}
	return os.WriteFile(d.name, w.Document(pages...), 0o600)
}

// writeWorkbook writes a price list. Its page breaks give every converter the same pages.
func writeWorkbook(d document) error {
	const (
		rowsPerPage = 45
		schemas     = "http://schemas.openxmlformats.org/"
		kinds       = schemas + "officeDocument/2006/relationships"
		spaces      = `xmlns="` + schemas + `spreadsheetml/2006/main" xmlns:r="` + kinds + `"`
		link        = `<Relationships xmlns="` + schemas + `package/2006/relationships"><Relationship Id="a" Type="` + kinds + `/%s" Target="%s"/></Relationships>`
	)
	var rows, breaks strings.Builder
	for i := range d.pages * rowsPerPage {
		rows.WriteString("<row>")
		for _, text := range []string{fmt.Sprint("A-", 1000+i), fmt.Sprintf("Gauze, %d cm", i%97), "Rose Pharmacy"} {
			fmt.Fprintf(&rows, `<c t="inlineStr"><is><t>%s</t></is></c>`, text)
		}
		fmt.Fprintf(&rows, "<c><v>%d</v></c><c><v>%d.25</v></c></row>", i%12, i%500)
		if i > 0 && i%rowsPerPage == 0 {
			fmt.Fprintf(&breaks, `<brk id="%d" man="1"/>`, i)
		}
	}
	var file bytes.Buffer
	z := zip.NewWriter(&file)
	for name, content := range map[string]string{
		"[Content_Types].xml": `<Types xmlns="` + schemas + `package/2006/content-types"><Override PartName="/xl/workbook.xml" ` +
			`ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml"/></Types>`,
		"_rels/.rels":                fmt.Sprintf(link, "officeDocument", "xl/workbook.xml"),
		"xl/_rels/workbook.xml.rels": fmt.Sprintf(link, "worksheet", "worksheets/sheet.xml"),
		"xl/workbook.xml":            `<workbook ` + spaces + `><sheets><sheet name="Prices" sheetId="1" r:id="a"/></sheets></workbook>`,
		"xl/worksheets/sheet.xml": `<worksheet ` + spaces + `><cols><col min="1" max="5" width="15" customWidth="1"/></cols><sheetData>` +
			rows.String() + `</sheetData><rowBreaks>` + breaks.String() + `</rowBreaks></worksheet>`,
	} {
		w, err := z.Create(name)
		if err != nil {
			return err
		}
		_, _ = io.WriteString(w, content) // a buffer cannot fail
	}
	return cmp.Or(z.Close(), os.WriteFile(d.name, file.Bytes(), 0o600))
}
