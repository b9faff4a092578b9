package imaging

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
)

// wording is the warning for one kind of item. format takes the noun with its count and pages.
type wording struct {
	severity
	noun, format string
}

var unloaded = wording{harmless, "linked file or script", "the fax is drawn without %s; to send the document as its program shows it, print it to a PDF file"}

// wordings words each kind of item. A kind without an entry is worded as inventory.Unknown.
var wordings = map[inventory.Kind]wording{
	inventory.Unknown:    {lostContent, "item", "%s of an unknown kind may be missing from the fax; check the preview, or print the document to a PDF file"},
	inventory.Undrawable: {lostContent, "annotation", "%s cannot be drawn and will be missing; open the document in a PDF reader and print it to a PDF file"},
	inventory.Comment:    {lostContent, "comment", "the text of %s is not on the fax; to send it, print the document with its comments to a PDF file"},
	inventory.Attachment: {lostContent, "embedded file", "the fax lacks %s; save and send each one separately"},
	inventory.Media:      {lostContent, "sound, video or 3D object", "%s cannot be faxed"},
	inventory.Overflow:   {lostContent, "form field or text box", "the text of %s does not fit and is cut off; shorten it, or put it on a page of its own"},
	inventory.Unshaped: {
		lostContent,
		"form field or text box",
		"the letters of %s cannot be joined correctly; install a font for the script on the server, " +
			"or open the document in a PDF reader and print it to a PDF file",
	},
	inventory.Conflict:    {lostContent, "check box", "the fax shows no tick in %s whose stored value is on; open the form in a PDF reader, set the value again and save it"},
	inventory.DynamicForm: {lostContent, "XFA form", "the file holds %s, and its pages may not show what was filled in; open it in Adobe Reader and print it to a PDF file"},
	inventory.Equation:    {lostContent, "equation", "%s will be missing; an administrator can install LibreOffice Math, or save the document as PDF"},
	inventory.Linked:      {lostContent, "linked file", "%s will be missing from the fax; save the document as PDF"},
	inventory.NoFont:      {lostContent, "character", "no font on the server has %s, drawn as boxes instead; save the document as PDF"},
	inventory.Unchecked:   {lostContent, "part", "%s of the document cannot be checked for missing or deleted content; save the document as PDF"},
	inventory.CutText:     {lostContent, "passage", "the fax lacks or cuts off %s; check the preview, or print the document to a PDF file"},
	inventory.FadedText:   {lostContent, "passage", "in black and white, %s cannot be told from the background; give the text more contrast"},
	inventory.DarkText:    {lostContent, "passage", "the dark text of %s is sent as solid black, like a redaction; if it must be legible, give it a lighter background"},
	inventory.Formula:     {lostContent, "cell", "the value of %s cannot be shown on the server; open the workbook and save it as PDF"},
	inventory.Damaged:     {lostContent, "part", "the document is damaged, and %s may be missing or wrong; get a new copy, or check the preview"},
	inventory.Uncounted:   {lostContent, "page", "the document is damaged, and the fax lacks at least %s; get a new copy"},
	inventory.BrowserOnly: {lostContent, "element", "%s may be missing from the fax; open the document in a browser and print it as PDF"},
	inventory.CutList:     {lostContent, "list", "the fax lacks the last rows of %s, which are below the print area; extend or clear the print area"},
	inventory.CodedFont:   {lostContent, "font", "the document does not include %s, so the fax may have wrong characters; check the preview, or save it as PDF with embedded fonts"},
	inventory.MainImage:   {lostContent, "image", "the document links to %s, which will be missing from the fax; open it in a browser and print it as PDF"},
	inventory.HeaderImage: {lostContent, "image", "the fax lacks %s of the page header or footer; save the workbook as PDF"},

	inventory.Redaction:  {withdrawn, "redaction mark", "the document has %s that nobody applied; the fax shows black boxes there; apply or remove the marks and save the document"},
	inventory.Deletion:   {withdrawn, "tracked deletion", "the document has %s, and the deleted text may be legible on the fax; accept or reject the changes and save the document"},
	inventory.BlackedOut: {withdrawn, "blacked-out cell", "the text of %s is legible on the fax; delete the text, or save the workbook as PDF"},
	inventory.Layer:      {withdrawn, "layer", "the fax differs from the screen in %s, and may lack content or show text that the screen hides; check the preview, or flatten the layers"},
	inventory.HiddenText: {withdrawn, "passage", "the fax shows %s that a browser hides; open the page in a browser and print it as PDF"},

	inventory.SourceData:  {harmless, "embedded data file", "the fax has the pages only, without %s"},
	inventory.HiddenSheet: {harmless, "hidden sheet or slide", "the fax leaves out %s"},
	inventory.Unprinted:   {harmless, "sheet", "like a printout, the fax leaves out the cells outside the print area of %s"},
	inventory.PrintLayer:  {harmless, "layer", "like a printout, the fax includes %s that the screen does not show"},
	inventory.ScreenLayer: {harmless, "layer", "like a printout, the fax leaves out %s that only the screen shows"},
	inventory.Emoji:       {harmless, "emoji", "the fax has boxes in place of %s"},
	inventory.LinkedImage: unloaded,
	inventory.Unloaded:    unloaded,
}

// maxNamed is the number of items that a warning names.
const maxNamed = 8

// itemNotes returns a warning for each wording of items, the most severe first.
func itemNotes(items []inventory.Item) (notes []note) {
	var order []wording
	groups := map[wording][]inventory.Item{}
	for _, item := range items {
		w := cmp.Or(wordings[item.Kind], wordings[inventory.Unknown])
		if groups[w] == nil {
			order = append(order, w)
		}
		groups[w] = append(groups[w], item)
	}
	for _, w := range order {
		notes = append(notes, note{w.severity, fmt.Sprintf(w.format, describe(w.noun, groups[w]))})
	}
	slices.SortStableFunc(notes, func(a, b note) int { return cmp.Compare(b.severity, a.severity) })
	return notes
}

// describe returns a phrase such as: 2 comments on page 3 ("call back", "too high").
func describe(noun string, items []inventory.Item) string {
	phrase := plural(len(items), noun)
	var names []string
	var pages []int
	for _, item := range items {
		if name := fmt.Sprintf("%q", item.Name); item.Name != "" && len(names) <= maxNamed && !slices.Contains(names, name) {
			names = append(names, name)
		}
		if item.Page > 0 && !slices.Contains(pages, item.Page) {
			pages = append(pages, item.Page)
		}
	}
	if len(pages) > 0 {
		phrase += " " + onPages(len(pages), pages[0])
	}
	if len(names) > maxNamed {
		names[maxNamed] = "..."
	}
	if len(names) > 0 {
		phrase += " (" + strings.Join(names, ", ") + ")"
	}
	return phrase
}
