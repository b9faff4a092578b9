//go:build linux

package scenario

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// recordsWard is a ward whose clerk files into a folder, the destination Records.
type recordsWard struct {
	*ward
	folder string
	b      *browser
}

// newRecordsWard starts a ward that reads its faxes. Its tests must not be parallel, because text recognition
// yields the processor to all other work.
func newRecordsWard(t *testing.T) recordsWard {
	ground.Long(t, "the tests of node/web")
	tab, folder := startChromium(t), filepath.Join(t.TempDir(), "records")
	must(0, os.Mkdir(folder, 0o700))(t)
	w := newWard(t, "NCFX_READING_ON=1", "NCFX_TELEPHONE_CALLOWNNUMBERS=0", "NCFX_FOLDER1_NAME=records", "NCFX_FOLDER1_OUT="+folder)
	r := recordsWard{w, folder, tab(w.url, 1366, 768)}
	r.addDestination("Records")
	r.b.signIn("clerk", adminPassword)
	return r
}

func (w recordsWard) addDestination(name string) {
	must(w.admin.PutFilingDestination(w.t.Context(), fax.FilingDestinationChange{FilingDestination: fax.FilingDestination{
		Name:      name,
		Kind:      "folder",
		Address:   "records",
		Everybody: true,
		Fields: []fax.FilingField{
			{Name: "Patient", Pattern: "[0-9]{7}", Example: "1234567"},
			{Name: "Kind", Choices: []string{"Report", "Letter"}},
		},
	}}))(w.t)
}

// receive sends the clerk a fax, and returns its ID when it has been read.
func (w recordsWard) receive(pages ...string) string {
	text, before := strings.Join(pages, "\f"), w.states()
	must(w.admin.Submit(w.t.Context(), fax.Order{Number: ownNumber}, strings.NewReader(text), int64(len(text)), nil))(w.t)
	w.await("."+before, w.states)
	id := w.list(fax.TrayOpen)[0].ID
	waitUntil(w.t, "the fax is read", time.Duration(2+len(pages))*appearTimeout, func() bool {
		return must(w.clerk.Text(w.t.Context(), id))(w.t).State == fax.ReadingDone
	})
	return id
}

// filed lists the files in the folder, each with its fields and the numbers of its sheets.
func (w recordsWard) filed() (list string) {
	for _, file := range must(filepath.Glob(w.folder + "/[0-9]*.pdf"))(w.t) {
		list += strings.Join(strings.Split(filepath.Base(file), "_")[:2], " ")
		text := must(exec.Command("pdftotext", file, "-").Output())(w.t)
		for _, m := range regexp.MustCompile(`Sheet\s+(\d+)`).FindAllSubmatch(text, -1) {
			list += " " + string(m[1])
		}
		list += ";"
	}
	return list
}

func (w recordsWard) click(selector string) {
	w.t.Helper()
	w.b.do("click "+selector, chromedp.Click(chromedp.CSS(selector)))
}

func (w recordsWard) look(name string) {
	w.t.Helper()
	w.b.checkAccessibility(name)
	w.b.illustrate("filing-" + name)
}

// awaitValues waits for the values of the part that has the focus.
func (w recordsWard) awaitValues(want string) {
	w.t.Helper()
	w.awaitScript(w.b, `[...document.querySelectorAll("fieldset:focus-within .field :is(input, select)")].map(e => e.value)`, want)
}

func TestBrowserFilesWithoutLookup(t *testing.T) {
	w := newRecordsWard(t)
	b, next := w.b, w.receive("Kind: Letter\n\nPatient number: 5823946\n\nSheet 22\n")
	report := w.receive("Report\n\nPatient number: 4729358\n\nSheet 21\n")
	w.addDestination("Nurse")
	b.open("/todo")
	b.keys("fo") // no other receiver has an O
	w.awaitScript(b, `document.querySelector("#offers").textContent.includes("Records")`, "true")
	w.look("send-to")
	b.keys("\r")
	w.awaitValues(",") // nothing from the page is filled in
	w.awaitScript(b, `document.querySelector(".suggestions img").naturalHeight > 30`, "true")
	w.look("report")
	b.keys("\t\r\rr\r")
	w.awaitScript(b, shownFax, next)
	w.await("4729358 Report 21;", w.filed)
	w.await("e.", w.states)

	// Filing it again asks first. A malformed value gets a message, and the others stay.
	b.open("/faxes/" + report)
	b.awaitText("Delivered to Records")
	w.look("delivered")
	b.keys("f")
	w.click("#forward [value=Records]")
	w.awaitValues(",")
	b.keys("x\rl\r")
	b.awaitText("must have the form 1234567")
	b.expect("document.activeElement.ariaInvalid", "true")
	b.do("use a phone", chromedp.EmulateViewport(390, 800))
	w.look("phone")
	b.do("use a laptop", chromedp.EmulateViewport(1366, 768))
	w.click(".suggestions button")
	b.keys("\r")
	b.awaitText("File these pages again?")
	w.click("#question .quiet")
	w.awaitValues("4729358,Letter")

	// A name with two meanings is not guessed, for the open fax or for a selection.
	for _, keys := range []string{"f", "xf"} {
		b.open("/todo")
		b.keys(keys + "nurse")
		w.awaitScript(b, `[...document.querySelectorAll("[open] [name=receiver]")].map(e => e.checked)`, "false,false")
		b.keys("\r\r")
		b.awaitText("Choose the receiver")
	}
	w.look("selection")

	// A delivery that is delayed says why, and can be cancelled and corrected.
	must(0, os.Rename(w.folder, w.folder+".gone"))(t)
	w.click("[open] [name=receiver][value^=destination]")
	w.click("#assign .main")
	w.awaitValues(",")
	b.keys("5823947\rl\r")
	b.awaitText("Being delivered to Nurse")
	w.await("true", func() string { return fmt.Sprint(must(w.clerk.Filings(t.Context(), next))(t)[0].Reason != "") })
	b.open("/waiting/" + next)
	b.awaitText("Being delivered to Nurse · ")
	w.look("delayed")
	w.click(".holder.warn button")
	b.awaitText("Correct and file again")
	b.open("/todo")
	w.look("returned")
	b.keys("b")
	w.awaitValues("5823947,Letter")

	// A reload keeps a value that was corrected. The cancelled paper may have arrived.
	b.keys("5823948")
	b.open(b.script("location.pathname + location.search"))
	w.awaitValues("5823948,Letter")
	b.keys("\r")
	b.awaitText("File these pages again?")
	w.click("#question .main")
	b.awaitText("Remove the earlier copy from Nurse · Patient 5823947")
}

func TestBrowserFilesSentFax(t *testing.T) {
	w := newRecordsWard(t)
	const text = "Signed form\n\nSheet 21\n"
	sent := must(w.clerk.Submit(t.Context(), fax.Order{Number: "0305550199"}, strings.NewReader(text), int64(len(text)), nil))(t)
	waitUntil(t, "the fax has failed", appearTimeout, func() bool { return must(w.clerk.Job(t.Context(), sent.ID))(t).State.Ended() })
	w.b.open("/fax/" + sent.ID)
	w.click(".actions > [data-file]")
	w.awaitValues(",")
	w.b.keys("4729358\rr\r")
	w.awaitScript(w.b, shownFax, sent.ID) // the inbox moves on to its only fax, which could cancel a navigation
	w.await("4729358 Report 21;", w.filed)
	w.b.open("/fax/" + sent.ID)
	w.b.keys("f")
	w.click("#forward [value=Records]")
	w.awaitValues(",")
	w.b.keys("4729359\rr\r")
	w.b.awaitText("File these pages again?")
	w.click("#question .main")
	w.b.awaitText("Remove the earlier copy from Records · Patient 4729358")
}

func TestBrowserFilesBatchOnOneScreen(t *testing.T) {
	w := newRecordsWard(t)
	patients := map[int]string{2: "2345678", 8: "3456789", 9: "4567892", 20: "5678923", 26: "6789234"} // by their first page
	pages, want := []string{"Cover page\n\nSheet 21\n"}, ""
	for page := 2; page <= 30; page++ {
		text := "The findings continue here."
		if patients[page] != "" {
			text, want = "Kind: Report\n\nPatient number: "+patients[page], want+";"+patients[page]+" Report"
		}
		pages, want = append(pages, fmt.Sprintf("%s\n\nSheet %d\n", text, 20+page)), fmt.Sprint(want, " ", 20+page)
	}
	w.receive(pages...)
	b := w.b
	b.open("/todo")
	b.keys("b")
	const numbers = `[...document.querySelectorAll(".field input")].map(e => e.value)`
	w.awaitValues(",")
	b.expect(`document.querySelectorAll("input ~ .suggestions img").length`, "5")
	b.expect(`document.querySelector("#sheets img").width > 380`, "true")

	// A typed value belongs to its pages alone.
	b.keys("9999999")
	w.click("[name=page][value='26']")
	w.awaitScript(b, numbers, ",")
	w.click("[name=page][value='26']")
	w.awaitScript(b, numbers, "9999999")
	w.look("uncut")

	w.click("[name=omit][value='1']")
	for _, page := range []string{"8", "9", "20", "26"} {
		w.click("[name=page][value='" + page + "']")
	}
	w.awaitScript(b, numbers, ",,,,")
	w.click("#sheets li:nth-child(9) button")
	w.awaitScript(b, `document.querySelector("#sheets li:nth-child(9) img").width > 800`, "true")
	w.look("enlarged")
	b.keys("\x1b")

	// The parts survive a reload. The page in view follows the focus.
	b.open(b.script("location.pathname + location.search"))
	for _, page := range []int{2, 8, 9, 20, 26} {
		w.awaitValues(",")
		b.expect(fmt.Sprintf(`(top => top > 0 && top < innerHeight - 200)(
			document.querySelector("#sheets li:nth-child(%d)").getBoundingClientRect().top)`, page), "true")
		b.keys("\t\r\rr")
		w.awaitValues(patients[page] + ",Report")
		if page != 26 {
			b.keys("\r")
		}
	}
	w.look("batch")
	b.do("use a phone", chromedp.EmulateViewport(390, 800))
	w.look("batch-phone")
	b.doubleClick("footer .main")
	b.awaitText("Being delivered to Records")
	w.await("eeeeee", w.states)
	w.await(want[1:]+";", w.filed)
}

func TestBrowserPartsFollowTheDestination(t *testing.T) {
	w := newRecordsWard(t)
	w.addDestination("Billing")
	w.b.open("/fax/" + w.receive("One", "Two") + "/file?page=2")
	for _, name := range []string{"Billing", "Records"} {
		w.b.script(`Object.assign(document.querySelector("[name=to-1]"), { value: "` + name + `" })
			.dispatchEvent(new Event("input", { bubbles: true })).toString()`)
		w.awaitScript(w.b, `[...document.querySelectorAll("fieldset:has([required]) > select")].map(e => e.value)`, name+","+name)
	}
}
