package imaging

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
	"github.com/faxmesh/faxmesh/node/imaging/pdf"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
	"github.com/faxmesh/faxmesh/node/imaging/source"
	"github.com/faxmesh/faxmesh/test/ground"
)

func requirePeer(t *testing.T, program string) {
	t.Helper()
	ground.Peer(t, program)
}

func pdfOptions(t *testing.T) Options {
	workers := pdf.NewWorkers(pdf.Config{Cache: pdftest.Cache(), Limit: 1})
	t.Cleanup(func() { workers.Close() })
	return Options{Opener: &source.Opener{PDF: workers, Scratch: t.TempDir()}}
}

// faxOf converts a document and returns its pages.
func faxOf(t *testing.T, doc []byte, opt Options) (Info, []*t4.Bitmap) {
	t.Helper()
	var out bytes.Buffer
	info, err := Convert(t.Context(), bytes.NewReader(doc), int64(len(doc)), "", &out, opt)
	if err != nil {
		t.Fatal(err)
	}
	f, err := tiff.Open(bytes.NewReader(out.Bytes()), int64(out.Len()))
	if err != nil {
		t.Fatal(err)
	}
	pages := make([]*t4.Bitmap, f.Len())
	for i := range pages {
		if pages[i], _, err = f.Page(i); err != nil {
			t.Fatal(err)
		}
	}
	return info, pages
}

// readPage returns the text that tesseract finds on a fax page, in lower case.
func readPage(t *testing.T, b *t4.Bitmap) string {
	page := image.NewGray(image.Rect(0, 0, b.Width, b.Height))
	for y := range b.Height {
		for x := range b.Width {
			if !blackAt(b, x, y) {
				page.SetGray(x, y, color.Gray{Y: 255})
			}
		}
	}
	cmd := exec.CommandContext(t.Context(), "tesseract", "stdin", "stdout", "--psm", "11", "--dpi", "200")
	cmd.Env, cmd.Stdin = append(os.Environ(), "OMP_THREAD_LIMIT=1"), bytes.NewReader(encodePNG(t, page))
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("tesseract: %v", err)
	}
	return strings.ToLower(string(out))
}

// pdfText returns s as a PDF text string.
func pdfText(s string) string {
	hex := "<FEFF"
	for _, unit := range utf16.Encode([]rune(s)) {
		hex += fmt.Sprintf("%04X", unit)
	}
	return hex + ">"
}

// specimen is an annotation in a cell of 150 x 30 points. In dict, WORD stands for its marker word,
// QUAD for the corners of the cell in the order of QuadPoints, and LOOP for them in a circuit.
type specimen struct {
	dict   string
	covers bool // it is opaque and lies over a word of the page
}

// specimens has every annotation subtype (ISO 32000-2, table 171) and field type (12.7.5).
var specimens = func() (all []specimen) {
	for _, subtype := range strings.Fields("Text FreeText Caret Stamp Sound Movie Screen PrinterMark TrapNet Watermark 3D RichMedia Projection Invented") {
		all = append(all, specimen{dict: "/Subtype/" + subtype + "/Contents(WORD)/Border[0 0 0]"})
	}
	for _, subtype := range strings.Fields("Highlight Underline Squiggly StrikeOut") {
		all = append(all, specimen{dict: "/Subtype/" + subtype + "/Contents(WORD)/C[1 1 0]/QuadPoints[QUAD]"})
	}
	for _, field := range []string{
		"/FT/Tx/V(WORD)", "/FT/Tx/Ff 4096/V(one two WORD)", "/FT/Tx/Q 2/V(WORD)", "/FT/Tx/Ff 33554432/RV(<p>WORD</p>)",
		"/FT/Ch/Ff 131072/Opt[[(1)(WORD)]]/V(1)", "/FT/Ch/Opt[(a)(b)(c)(d)(WORD)]/V[(WORD)]",
		"/FT/Btn/Ff 65536/F 4/MK<</CA(WORD)>>", "/FT/Sig/V<</Type/Sig>>/T(WORD)",
	} {
		all = append(all, specimen{dict: "/Subtype/Widget" + field})
	}
	return append(all,
		specimen{dict: "/Subtype/FileAttachment/FS<</F(WORD.txt)>>"},
		specimen{dict: "/Subtype/Link/A<</S/URI/URI(a)>>"}, specimen{dict: "/Subtype/Popup"},
		specimen{dict: "/Subtype/Widget/FT/Btn/V/Yes/AS/Yes"}, specimen{dict: "/Subtype/Widget/FT/Btn/Ff 32768/V/A/AS/A"},
		specimen{"/Subtype/Square/C[0]/IC[0]/Contents(WORD)", true},
		specimen{"/Subtype/Circle/C[0]/IC[0]/Contents(WORD)", true},
		specimen{"/Subtype/Polygon/IC[0]/Vertices[LOOP]/Contents(WORD)", true},
		specimen{"/Subtype/PolyLine/BS<</W 24>>/Vertices[AXIS]/Contents(WORD)", true},
		specimen{"/Subtype/Line/BS<</W 24>>/L[AXIS]/Contents(WORD)", true},
		specimen{"/Subtype/Ink/C[0]/BS<</W 24>>/InkList[[AXIS]]/Contents(WORD)", true},
		specimen{"/Subtype/Redact/QuadPoints[QUAD]/Contents(WORD)", true},
	)
}()

// markerWords are distinct words, none of which contains another or occurs in a warning.
var markerWords = strings.Fields(`almond anchor badger bamboo banana basket beacon beaver bottle breeze bucket butter cactus camera
	candle canyon carpet carrot castle cherry cobweb coffee copper cotton desert donkey dragon falcon father forest garden ginger
	hammer harbor helmet hunter jacket kitten ladder market meadow monkey mother napkin orange oyster parrot peanut pepper pocket
	potato rabbit rocket saddle spider summer sunset tomato tunnel turkey velvet walnut winter wonder`)

// TestEveryAnnotationIsDrawnOrReported checks that the marker word of each annotation is legible on
// the fax or named in a warning, and that no word under an opaque annotation is legible. Each
// seed's two documents give each specimen once with an appearance and once without.
func TestEveryAnnotationIsDrawnOrReported(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "tesseract")
	opt := pdfOptions(t)
	for seed := range uint64(ground.Size(1, 3)) {
		r := rand.New(rand.NewPCG(seed, 32000))
		withAppearance := r.Uint64()
		for _, withAppearance := range []uint64{withAppearance, ^withAppearance} {
			// A warning names at most maxNamed items, so the specimens are spread over documents.
			order, words := r.Perm(len(specimens)), r.Perm(len(markerWords))
			nextWord := func() (word string) { word, words = markerWords[words[0]], words[1:]; return word }
			var sheet *t4.Bitmap
			var warnings string
			markers, covered := map[string]string{}, map[string]string{}
			for cells := range slices.Chunk(r.Perm(len(specimens)), maxNamed) {
				w := pdftest.Writer{Catalog: fmt.Sprintf("/AcroForm<</Fields[]/DA(/Helv 14 Tf 0 g)/NeedAppearances %t>>", r.IntN(2) == 0)}
				page, annots := pdftest.Page{Width: 595, Height: 842}, ""
				for _, cell := range cells {
					s, word := specimens[order[cell]], nextWord()
					x, y := 40+180*(cell%3), 770-55*(cell/3)
					dict := strings.NewReplacer("WORD", word, "AXIS", fmt.Sprint(x, y+15, x+150, y+15),
						"QUAD", fmt.Sprint(x, y+30, x+150, y+30, x, y, x+150, y), "LOOP", fmt.Sprint(x, y, x+150, y, x+150, y+30, x, y+30)).Replace(s.dict)
					look := fmt.Sprintf("BT /F1 14 Tf 45 10 Td (%s) Tj ET", word)
					if s.covers {
						secret := nextWord()
						page.Content += fmt.Sprintf("BT /F1 14 Tf %d %d Td (%s) Tj ET\n", x+50, y+10, secret)
						if covered[secret] = dict; !strings.Contains(dict, "Redact") { // the mark of a redaction is transparent
							look = "0 0 150 30 re f"
						}
					}
					if withAppearance>>order[cell]&1 == 1 {
						dict += fmt.Sprintf("/AP<</N %d 0 R>>", w.Stream("/Subtype/Form/BBox[0 0 150 30]/Resources<</Font<</F1 3 0 R>>>>", look))
					}
					if strings.Contains(s.dict, "WORD") {
						markers[word] = dict
					}
					annots += fmt.Sprintf("%d 0 R ", w.Add(fmt.Sprintf("<</Type/Annot/F %d/Rect[%d %d %d %d]%s>>", 4*r.IntN(2), x, y, x+150, y+30, dict)))
				}
				page.Extra = "/Annots[" + annots + "]"
				info, pages := faxOf(t, w.Document(w.Page(page)), opt)
				warnings += strings.Join(slices.Concat(info.Losses, info.Withdrawn), "\n")
				if sheet == nil {
					sheet = pages[0]
				}
				for i, pixels := range pages[0].Pix { // the cells are distinct, so one reading serves all documents
					sheet.Pix[i] |= pixels
				}
			}
			read := readPage(t, sheet)
			for word, dict := range markers {
				if strings.Contains(dict, "Redact") {
					if strings.Contains(warnings, word) {
						t.Errorf("seed %d: a warning quotes the comment of %s", seed, dict)
					}
				} else if !strings.Contains(read, word) && !strings.Contains(warnings, word) {
					t.Errorf("seed %d: %s is neither on the fax nor in a warning: %s", seed, word, dict)
				}
			}
			for word, dict := range covered {
				if strings.Contains(read, word) {
					t.Errorf("seed %d: %s is legible under %s", seed, word, dict)
				}
			}
		}
	}
}

// TestAnnotations compares the fax of an annotation with that of another, and checks its warning.
func TestAnnotations(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	opt := pdfOptions(t)
	const (
		typed = "/Subtype/FreeText/Border[0 0 0]/Contents"
		field = "/Subtype/Widget/F 4/T(dose)"
		box   = field + "/FT/Btn/MK<</BC[0]>>"
		// Objects 4 to 6 are appearances.
		old, blank, empty = "/AP<</N 4 0 R>>", "/AP<</N 5 0 R>>", "/AP<</N 6 0 R>>"
		states            = "/AP<</N<</Yes 4 0 R>>>>"
		stale             = "/NeedAppearances true"
	)
	render := func(dict, form string) (Info, []byte) {
		w := pdftest.Writer{Catalog: "/AcroForm<</Fields[]/DA(/Helv 12 Tf 0 g)" + form + ">>"}
		for _, look := range []string{"BT /F1 12 Tf 2 6 Td (old) Tj ET", "/Tx BMC EMC", ""} {
			w.Stream("/Subtype/Form/BBox[0 0 60 20]/Resources<</Font<</F1 3 0 R>>>>", look)
		}
		page := pdftest.Page{Width: 200, Height: 100, Content: "BT /F1 12 Tf 20 46 Td (Heparin units) Tj ET"}
		if dict != "" {
			page.Extra = "/Annots[null<</Rect[80 40 140 60]" + dict + ">>]"
		}
		info, pages := faxOf(t, w.Document(w.Page(page)), opt)
		return info, pages[0].Pix
	}
	for _, c := range []struct {
		name, dict, form string
		like, unlike     string // another annotation, or "-" for none
		loss, withdrawn  string
	}{
		{name: "Greek letter", dict: typed + pdfText("50 μg"), unlike: typed + "(50 g)"},
		{name: "Polish letter", dict: typed + pdfText("podawać"), unlike: typed + "(podawa)"},
		{name: "appearance without the font", dict: typed + pdfText("50 μg") + old, like: typed + pdfText("50 μg")},
		{name: "rich text", dict: typed + "()/RC(<p>a &amp; b</p>)", like: typed + "(a & b)"},
		{name: "no font", dict: typed + pdfText("a\U0010FFFD"), unlike: typed + "(a)", loss: "1 character"},
		{name: "script that cannot be joined", dict: typed + pdfText("ܫܠܡܐ"), loss: "cannot be joined"},
		{name: "thin line", dict: "/Subtype/Line/L[20 50 90 50]", unlike: "-"},
		{name: "arrow", dict: "/Subtype/Line/L[20 50 90 50]/LE[/None/OpenArrow]", unlike: "/Subtype/Line/L[20 50 90 50]"},
		{name: "translucent polygon", dict: "/Subtype/Polygon/IC[0]/CA .2/Vertices[80 40 140 40 140 60]", unlike: "/Subtype/Polygon/IC[0]/Vertices[80 40 140 40 140 60]"},
		{name: "line without end points", dict: "/Subtype/Line", loss: "1 annotation on page 1"},
		{name: "stamp", dict: "/Subtype/Stamp/Name/Final", unlike: "/Subtype/Stamp/Name/Draft"},
		{name: "empty appearance", dict: "/Subtype/Square/IC[0]" + empty, like: "/Subtype/Square/IC[0]"},
		{name: "hidden comment", dict: "/Subtype/Text/F 2/Contents(a)", like: "-"},
		{name: "comment", dict: "/Subtype/Text/Contents(stop\\rnow)", loss: `"stop now"`},
		{name: "unknown kind", dict: "/Subtype/Hologram" + old, unlike: "-", loss: "Hologram"},
		{name: "hidden redaction mark", dict: "/Subtype/Redact/F 2", unlike: "-", withdrawn: "1 redaction mark on page 1"},

		{name: "drop-down", dict: field + "/FT/Ch/Ff 131072/V(25000)" + old, form: stale, like: field + "/FT/Tx/V(25000)"},
		{name: "current appearance", dict: field + "/FT/Tx/V(25000)" + old, like: "/Subtype/Stamp" + old},
		{name: "appearance without the value", dict: field + "/FT/Tx/V(25000)" + blank, like: field + "/FT/Tx/V(25000)"},
		{name: "formatted value", dict: field + "/FT/Tx/AA<</F<<>>>>/V(1234567890.123)" + old, like: "/Subtype/Stamp" + old},
		{name: "format script without a result", dict: field + "/FT/Tx/AA<</F<<>>>>/V(25)" + blank, like: field + "/FT/Tx/V(25)"},
		{name: "inherited value", dict: field + "/Parent<</FT/Tx/V 2.5>>", like: field + "/FT/Tx/V(2.5)"},
		{name: "password", dict: field + "/FT/Tx/Ff 8192/V(abc)", like: field + "/FT/Tx/V(***)"},
		{name: "comb", dict: field + "/FT/Tx/Ff 16777216/MaxLen 4/V(123)", unlike: field + "/FT/Tx/V(123)"},
		{name: "value that fits if smaller", dict: field + "/FT/Tx/V(123456789012)" + old, like: field + "/FT/Tx/V(123456789012)"},
		{name: "overflow", dict: field + "/FT/Tx/V(" + strings.Repeat("much ", 9) + ")" + old, loss: "cut off"},
		{name: "button for the screen", dict: "/Subtype/Widget/FT/Btn/Ff 65536" + old, like: "-"},
		{name: "tick", dict: box + "/V/Yes/AS/Yes", unlike: box + "/V/Off/AS/Off"},
		{name: "own tick", dict: box + "/V/Yes/AS/Yes" + states, like: "/Subtype/Stamp" + old},
		{name: "tick set by a program", dict: box + "/V/Yes/AS/Off" + states, form: stale, like: box + "/V/Yes/AS/Yes"},
		{name: "tick that is not shown", dict: box + "/V/Yes/AS/Off" + states, loss: `"dose"`},
		{name: "state that no button has", dict: box + "/V/On/AS/On" + states, loss: `"dose"`},
		{name: "state of another button", dict: box + "/V/No/AS/No/Parent<</Kids[<</AP<</N<</No<<>>>>>>>>]>>" + states, like: box + "/AS/Off"},
		{name: "other radio button", dict: box + "/Ff 32768/V/No" + states, like: box + "/Ff 32768/AS/Off"},
	} {
		info, got := render(c.dict, c.form)
		for other, same := range map[string]bool{c.like: true, c.unlike: false} {
			if other == "" {
				continue
			}
			if _, pixels := render(strings.TrimPrefix(other, "-"), ""); bytes.Equal(got, pixels) != same {
				t.Errorf("%s: same pixels as %s: %t, want %t", c.name, other, !same, same)
			}
		}
		checkNotes(t, c.name, info.Losses, c.loss)
		checkNotes(t, c.name, info.Withdrawn, c.withdrawn)
	}
}

// checkNotes checks that a note contains want, or that there are none if want is empty.
func checkNotes(t *testing.T, name string, notes []string, want string) {
	t.Helper()
	if all := strings.Join(notes, "\n"); !strings.Contains(all, want) || want == "" && all != "" {
		t.Errorf("%s: got the notes %q, want %q", name, notes, want)
	}
}

func TestContentBesideThePages(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	opt := pdfOptions(t)
	file := func(more string) string {
		return "/Names<</EmbeddedFiles<</Kids[<</Names[(a)<</F(results.xml)" + more + ">>]>>]>>>>"
	}
	const field = "/Annots[<</Subtype/Widget/FT/Tx/Rect[0 0 50 20]>>]"
	for _, c := range []struct{ name, catalog, page, text, loss string }{
		{"attachment", file(""), "", "a", "results.xml"},
		{"invoice data", file("/AFRelationship/Alternative"), "", "a", ""},
		{"receipt marked as data", file("/AFRelationship/Data>>(b)<</AFRelationship/Data/F(taxi.pdf)"), "", "a", "taxi.pdf"},
		{"invoice data in two files", file("/AFRelationship/Alternative>>(b)<</F(second.xml)"), "", "a", ""},
		{"unmarked invoice data", file(">>(b)<</F(UBL-Invoice-2.1.xml)"), "", "a", ""},
		{"static XFA", "/AcroForm<</XFA[]>>", field, "a", ""},
		{"XFA without data", "/AcroForm<</XFA 4 0 R>>", field, "a", ""},
		{"XFA with data that no field has", "/AcroForm<</XFA 5 0 R>>", field, "a", "XFA"},
		{"XFA with data in its field", "/AcroForm<</XFA 5 0 R>>", strings.Replace(field, "/Rect", "/V(Muster)/Rect", 1), "a", ""},
		{"dynamic XFA with fields", "/NeedsRendering true/AcroForm<</XFA[]>>", field, "a", "XFA"},
		{"check box with an unnamed state", "", "/Annots[<</Subtype/Widget/FT/Btn/T(Urgent)/Rect[0 0 9 9]/AS/ /AP<</N<</ 4 0 R/Off 4 0 R>>>>>>]", "a", "Urgent"},
		{"blank", "", "", "", "blank"},
	} {
		w, page := pdftest.Writer{Catalog: c.catalog}, pdftest.Text(c.text)
		page.Extra = c.page
		w.Stream("", "<config xmlns=''><data><to>memory</to></data></config><template>Surname</template><xfa:data\n><name/>\n    <box>Off</box></xfa:data\n>")
		w.Stream("", "<xfa:data\n><name\n>Muster</name\n></xfa:data\n>")
		info, _ := faxOf(t, w.Document(w.Page(page)), opt)
		checkNotes(t, c.name, info.Losses, c.loss)
	}
}

func TestLayers(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	opt := pdfOptions(t)
	const automatic = "/AS[<</Event/View/OCGs[4 0 R]>><</Event/Print/OCGs[4 0 R]>>]"
	for _, c := range []struct {
		name, usage, config string
		drawn               bool
		withdrawn           string
	}{
		{"visible", "", "", true, ""},
		{"hidden", "", "/OFF[4 0 R]", false, ""},
		{"another one is hidden", "", "/OFF[5 0 R]", true, ""},
		{"screen only", "/Print<</PrintState/OFF>>", automatic, false, ""},
		{"paper only", "/View<</ViewState/OFF>>/Print<</PrintState/ON>>", automatic, true, ""},
		{"hidden, with a state that viewers ignore", "/Print<</PrintState/ON>>", "/BaseState/OFF", true, `1 layer ("Cover")`},
	} {
		// The layer holds an annotation directly, by a membership dictionary, or a part of its appearance.
		for _, oc := range [][2]string{{"/OC 4 0 R", ""}, {"/OC<</Type/OCMD/OCGs[4 0 R]>>", ""}, {"", "/OC 4 0 R"}} {
			w, page := pdftest.Writer{Catalog: "/OCProperties<</OCGs[4 0 R 5 0 R]/D<<" + c.config + ">>>>"}, pdftest.Page{Width: 200, Height: 100}
			w.Add("<</Type/OCG/Name(Cover)/Usage<<" + c.usage + ">>>>")
			w.Add("<</Type/OCG/Name(Cover)/Usage<<>>>>")
			w.Stream("/Subtype/Form/BBox[0 0 9 9]"+oc[1], "0 0 9 9 re f")
			w.Stream("/Subtype/Form/BBox[0 0 9 9]/Resources<</XObject<</X 6 0 R>>>>", "/X Do")
			page.Extra = "/Annots[<</Subtype/Stamp/Rect[0 0 50 50]/AP<</N 7 0 R>>" + oc[0] + ">>]"
			info, pages := faxOf(t, w.Document(w.Page(page)), opt)
			if drawn := slices.Max(pages[0].Pix) > 0; drawn != c.drawn {
				t.Errorf("%s, %q: drawn: %t", c.name, oc, drawn)
			}
			checkNotes(t, c.name, info.Withdrawn, c.withdrawn)
		}
	}
}

func TestTextOnFill(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	opt := pdfOptions(t)
	const red, black, white, named = "1 0 0", "0 0 0", "1 1 1", `on page 1 ("Allergies and medication")`
	for _, c := range []struct {
		ink, fill string
		size      int
		want      string
	}{
		{black, red, 20, "dark text of 1 passage on page 1 is"}, {white, red, 20, ""},
		{red, black, 10, named}, {white, ".74 .84 .93", 10, named}, {white, ".74 .84 .93", 20, named},
		{black, ".15 .15 .15", 10, ""}, // a redaction
	} {
		var w pdftest.Writer
		content := fmt.Sprintf("%s rg 40 700 500 80 re f %s rg BT /F1 %d Tf 60 730 Td (Allergies and medication) Tj ET", c.fill, c.ink, c.size)
		info, _ := faxOf(t, w.Document(w.Page(pdftest.Page{Width: 595, Height: 842, Content: content})), opt)
		checkNotes(t, content, info.Losses, c.want)
	}
}

// TestScreenLayer checks that a layer for the screen needs consent only if it covers something.
func TestScreenLayer(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	opt := pdfOptions(t)
	for x, want := range map[int]string{0: `1 layer on page 1 ("Cover")`, 120: ""} {
		for _, inContent := range []bool{true, false} {
			w := pdftest.Writer{Catalog: "/OCProperties<</OCGs[4 0 R]/D<</AS[<</Event/View/OCGs[4 0 R]>><</Event/Print/OCGs[4 0 R]>>]>>>>"}
			w.Add("<</Type/OCG/Name(Cover)/Usage<</Print<</PrintState/OFF>>>>>>")
			w.Stream("/Subtype/Form/BBox[0 0 60 60]/OC 4 0 R", "1 g 0 0 60 60 re f")
			page := pdftest.Page{Width: 200, Height: 100, Content: "20 20 5 20 re f"}
			if inContent {
				page.Extra, page.Content = "/Resources<</XObject<</X 5 0 R>>>>", page.Content+fmt.Sprintf(" 1 0 0 1 %d 0 cm /X Do", x)
			} else {
				page.Extra = fmt.Sprintf("/Annots[<</Subtype/Stamp/Rect[%d 0 %d 60]/AP<</N 5 0 R>>/OC 4 0 R>>]", x, x+60)
			}
			info, _ := faxOf(t, w.Document(w.Page(page)), opt)
			checkNotes(t, fmt.Sprint(x, inContent), info.Withdrawn, want)
			checkNotes(t, fmt.Sprint(x, inContent), info.Notes, "only the screen shows")
		}
	}
}

func TestIndicAnnotation(t *testing.T) {
	ground.Bulk(t)
	fonts, err := lettering.Load()
	if err != nil {
		t.Fatal(err)
	}
	fonts = fonts.WithFallback(lettering.SystemDirs()...)
	ka, found := fonts.Outline('क', false)
	if ground.Peer(t); !found {
		t.Fatal("needs a Devanagari font, such as fonts-lohit-deva")
	}
	ssa, _ := fonts.Outline('ष', false)
	if conjunct, ok := fonts.Shape([]rune("क्ष")); !ok || conjunct.Advance < ka.Advance/2 || conjunct.Advance > .8*(ka.Advance+ssa.Advance) {
		t.Errorf("the conjunct is %v wide (%t), its letters %v and %v", conjunct.Advance, ok, ka.Advance, ssa.Advance)
	}
	if ki, ok := fonts.Shape([]rune("कि")); !ok || bytes.HasPrefix(ki.Path, ka.Path) {
		t.Errorf("the vowel sign does not precede its consonant (%t)", ok)
	}
	page := pdftest.Page{Width: 200, Height: 100, Extra: "/Annots[<</Subtype/FreeText/Border[0 0 0]/Rect[9 9 190 40]/Contents" + pdfText("दिन में दो बार") + ">>]"}
	info, _ := faxOf(t, pdftest.Document(page), pdfOptions(t))
	checkNotes(t, "Hindi", info.Notes, "") // a blank page would cause one
}

// The file has one sticky note, encrypted by Ghostscript with an empty user password.
func TestCommentInEncryptedDocument(t *testing.T) {
	ground.Bulk(t)
	doc, err := os.ReadFile("testdata/encrypted-comment.pdf")
	if err != nil {
		t.Fatal(err)
	}
	info, _ := faxOf(t, doc, pdfOptions(t))
	checkNotes(t, "encrypted", info.Losses, `"call back"`)
}
