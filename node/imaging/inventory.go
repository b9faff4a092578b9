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

// wordings words each kind of item. A kind without an entry is worded as inventory.Unknown.
var wordings = map[inventory.Kind]wording{
	inventory.Unknown:     {lostContent, "item", "%s of an unknown kind may be missing from the fax; check the preview, or print the document to a PDF file"},
	inventory.Undrawable:  {lostContent, "annotation", "%s cannot be drawn and will be missing; open the document in a PDF reader and print it to a PDF file"},
	inventory.Comment:     {lostContent, "comment", "the text of %s is not on the fax; to send it, print the document with its comments to a PDF file"},
	inventory.Attachment:  {lostContent, "embedded file", "the fax lacks %s; save and send each one separately"},
	inventory.Media:       {lostContent, "sound, video or 3D object", "%s cannot be faxed"},
	inventory.Overflow:    {lostContent, "form field or text box", "the text of %s does not fit and is cut off; shorten it, or put it on a page of its own"},
	inventory.Unshaped:    {lostContent, "form field or text box", "the letters of %s cannot be joined correctly; install a font for the script on the server, or open the document in a PDF reader and print it to a PDF file"},
	inventory.Conflict:    {lostContent, "check box", "the fax shows no tick in %s whose stored value is on; open the form in a PDF reader, set the value again and save it"},
	inventory.DynamicForm: {lostContent, "XFA form", "the file holds %s, and its pages may not show what was filled in; open it in Adobe Reader and print it to a PDF file"},
	inventory.Equation:    {lostContent, "equation", "%s will be missing; an administrator can install LibreOffice Math, or save the document as PDF"},
	inventory.Linked:      {lostContent, "linked file", "%s will be missing from the fax; save the document as PDF"},
	inventory.NoFont:      {lostContent, "character", "no font on the server has %s, drawn as boxes instead; save the document as PDF"},
	inventory.Unchecked:   {lostContent, "part", "%s of the document cannot be checked for missing or deleted content; save the document as PDF"},
	inventory.CutText:     {lostContent, "passage", "the fax lacks or cuts off %s; check the preview, or print the document to a PDF file"},
	inventory.FadedText:   {lostContent, "passage", "in black and white, %s cannot be told from the background; give the text more contrast"},
	inventory.Formula:     {lostContent, "cell", "the value of %s cannot be shown on the server; open the workbook and save it as PDF"},
	inventory.Damaged:     {lostContent, "part", "the document is damaged, and %s may be missing or wrong; get a new copy, or check the preview"},
	inventory.Uncounted:   {lostContent, "page", "the document is damaged, and the fax lacks at least %s; get a new copy"},
	inventory.BrowserOnly: {lostContent, "element", "%s may be missing from the fax; open the document in a browser and print it as PDF"},
	inventory.Scripted:    {lostContent, "value or passage", "scripts do not run for a fax, so %s may be missing or wrong; open the page in a browser and print it as PDF"},
	inventory.CutList:     {lostContent, "list", "the fax lacks the last rows of %s, which are below the print area; extend or clear the print area"},
	inventory.CodedFont:   {lostContent, "font", "the document does not include %s, so the fax may have wrong characters; check the preview, or save it as PDF with embedded fonts"},
	inventory.LinkedImage: {lostContent, "image", "the document links to %s, which will be missing from the fax; open it in a browser and print it as PDF"},
	inventory.Unstyled:    {lostContent, "element", "without its style sheet, the fax may show %s that a browser hides or marks; open the page in a browser and print it as PDF"},
	inventory.HeaderImage: {lostContent, "image", "the fax lacks %s of the page header or footer; save the workbook as PDF"},
	inventory.ColourKey:   {lostContent, "colour", "the document gives a meaning to %s that a fax cannot show; check the preview, or mark those parts in another way"},
	inventory.ChartKey:    {lostContent, "chart", "the colours in the key of %s look alike on a fax; check the preview, or label the parts of the chart"},
	inventory.Stamp:       {lostContent, "stamp or watermark", "in black and white, %s cannot be told from the text that it crosses; check the preview, or move it to a blank area"},

	inventory.Redaction:  {withdrawn, "redaction mark", "the document has %s that nobody applied; the fax shows black boxes there; apply or remove the marks and save the document"},
	inventory.Deletion:   {withdrawn, "tracked deletion", "the document has %s, and the deleted text may be legible on the fax; accept or reject the changes and save the document"},
	inventory.BlackedOut: {withdrawn, "blacked-out cell", "the text of %s is legible on the fax; delete the text, or save the workbook as PDF"},
	inventory.Layer:      {withdrawn, "layer", "the fax differs from the screen in %s, and may lack content or show text that the screen hides; check the preview, or flatten the layers"},
	inventory.HiddenText: {withdrawn, "passage", "the fax shows %s that a browser hides; open the page in a browser and print it as PDF"},

	inventory.SourceData:  {harmless, "embedded data file", "the fax has the pages only, without %s"},
	inventory.Sheet:       {harmless, "sheet", "the workbook has %s, and all that are not empty are on the fax"},
	inventory.HiddenSheet: {harmless, "hidden sheet or slide", "the fax leaves out %s"},
	inventory.Unprinted:   {harmless, "sheet", "like a printout, the fax leaves out the cells outside the print area of %s"},
	inventory.PrintLayer:  {harmless, "layer", "like a printout, the fax includes %s that the screen does not show"},
	inventory.ScreenLayer: {harmless, "layer", "like a printout, the fax leaves out %s that only the screen shows"},
	inventory.Unfolded:    {harmless, "folded section", "the fax also shows the content of %s"},
	inventory.Emoji:       {harmless, "emoji", "the fax has boxes in place of %s"},
	inventory.Decoration:  {harmless, "decorative file", "the fax is drawn without %s"},
	inventory.StyleSheet:  {harmless, "style sheet", "the fax is drawn without %s and may differ from the web page; check the preview, or print the page to a PDF file"},
}

// maxNamed is the number of items that a warning names.
const maxNamed = 8

// itemNotes returns a warning for each kind of item, the most severe first.
func itemNotes(items []inventory.Item) (notes []note) {
	var kinds []inventory.Kind
	byKind := map[inventory.Kind][]inventory.Item{}
	for _, item := range items {
		if _, known := wordings[item.Kind]; !known {
			item.Kind = inventory.Unknown
		}
		if byKind[item.Kind] == nil {
			kinds = append(kinds, item.Kind)
		}
		byKind[item.Kind] = append(byKind[item.Kind], item)
	}
	for _, kind := range kinds {
		w := wordings[kind]
		notes = append(notes, note{w.severity, fmt.Sprintf(w.format, describe(w.noun, byKind[kind]))})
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
