package imaging

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

func TestChoiceOfSheets(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	opt := pdfOptions(t)
	book := editPackage(t, workbook(t, `<row><c t="inlineStr"><is><t>Budget</t></is></c></row>`),
		"<sheets>", `<bookViews><workbookView activeTab="1"/></bookViews><sheets>`, "Final figures", "März, 2 ")
	one := Source{Content: bytes.NewReader(book), Size: int64(len(book))}
	for _, c := range []struct {
		sheets       string
		files, pages int
		note, active string
	}{
		{"", 1, 2, `2 sheets: "A", "März, 2"`, "März, 2"},
		{"?", 1, 1, `2 sheets: "März, 2"`, "März, 2"},
		{"A / 2:MÄRZ, 2", 2, 3, `file 1: the fax has 1 of the workbook's 2 sheets: "A"`, "1:März, 2/2:März, 2"},
		{"2:A", 2, 0, "", ""},
		{"A/April", 1, 0, "", ""},
	} {
		opt.Sheets = c.sheets
		info, err := Join(t.Context(), []Source{one, one}[:c.files], io.Discard, opt)
		if info.Pages != c.pages || errors.Is(err, ErrUnsupported) != (c.pages == 0) || strings.Join(info.ActiveSheets, "/") != c.active || info.Losses != nil {
			t.Errorf("sheets %q: got %+v, %v", c.sheets, info, err)
		}
		checkNotes(t, c.sheets, info.Notes, c.note)
	}
}

func TestLineBreakInSheetHeader(t *testing.T) {
	const row = `<row><c><v>1</v></c></row>`
	checkSameFax(t, workbook(t, row, "<headerFooter><oddHeader>North_x000a_Clinic</oddHeader></headerFooter>"),
		workbook(t, row, "<headerFooter><oddHeader>North\nClinic</oddHeader></headerFooter>"))
}
