package worker

import (
	"cmp"
	"errors"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/klippa-app/go-pdfium/enums"
	"github.com/klippa-app/go-pdfium/requests"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/annot"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/object"
)

// Errors for documents whose pages are only placeholders that ask for another viewer.
var (
	errForm      = errors.New("an XFA form")
	errPortfolio = errors.New("a portfolio")
)

// listCatalog lists the content of the open document that belongs to no page. It fails for an XFA
// form or a portfolio (ISO 32000-1, 12.3.5) that has only a notice, such as "open this in Adobe
// Reader", in place of its content.
func (e *engine) listCatalog(pages int) (items []inventory.Item, err error) {
	defer recovered(&err)
	form := enums.FPDF_FORMTYPE(e.number("FPDF_GetFormType", e.document()))
	files := e.number("FPDFDoc_GetAttachmentCount", e.document())
	dynamic := form == enums.FPDF_FORMTYPE_XFA_FULL
	xfa := dynamic || form == enums.FPDF_FORMTYPE_XFA_FOREGROUND
	if !xfa && files == 0 && !e.src.layers && e.src.size > maxChecked {
		return nil, nil
	}
	s, err := e.structure()
	if err != nil && !xfa && files == 0 { // the pages may still be readable
		return []inventory.Item{{Kind: inventory.Unchecked}}, nil
	} else if err != nil {
		return nil, err
	}
	var list inventory.List
	e.src.screenLayers = s.layers().Report(&list)
	for _, page := range s.pages[min(pages, len(s.pages)):] { // PDFium trusts the page tree's Count
		if page.Get("Type").Text() != "Pages" { // not an empty branch
			list.Add(inventory.Uncounted, "")
		}
	}
	switch fillable := slices.ContainsFunc(s.page(0).Get("Annots").Items(), isFillable); {
	case xfa && !fillable && (dynamic || e.mentions(xfaNoticeHost)): // a flattened form has no fields either
		return nil, errForm
	case dynamic, xfa && fillable && !s.hasValues() && e.hasXFAData():
		list.Add(inventory.DynamicForm, "")
	}
	if pages == 1 && files > 0 && s.catalog.Get("Collection").Exists() {
		return nil, errPortfolio
	}
	for _, node := range s.catalog.Get("Names", "EmbeddedFiles").Leaves() {
		for names := node.Get("Names").Items(); len(names) >= 2; names = names[2:] {
			name := cmp.Or(annot.FileName(names[1]), names[0].Text())
			list.Add(attachmentKind(name, names[1]), name)
		}
	}
	// An electronic invoice may have its data in several XML files, and mark only one of them.
	isXML := func(item inventory.Item) bool { return strings.HasSuffix(strings.ToLower(item.Name), ".xml") }
	invoice := slices.ContainsFunc(list.Items, func(item inventory.Item) bool { return item.Kind == inventory.SourceData && isXML(item) })
	for i, item := range list.Items {
		if invoice && item.Kind == inventory.Attachment && isXML(item) {
			list.Items[i].Kind = inventory.SourceData
		}
	}
	return list.Items, nil
}

// dataName matches the conventional names of files for machines.
var dataName = regexp.MustCompile(`(?i)^(?:ubl\b|zugferd|factur-x|xrechnung).*\.xml$|\.joboptions$`)

// documentName matches the names of files for people. An invoice may mark its receipts as data.
var documentName = regexp.MustCompile(`(?i)\.(?:pdf|jpe?g|png|tiff?)$`)

// attachmentKind distinguishes files for people from those that only repeat or describe the pages,
// such as the data of an electronic invoice (ISO 32000-2, 14.13) or Distiller's settings.
func attachmentKind(name string, spec object.Value) inventory.Kind {
	if slices.Contains([]string{"Source", "Data", "Alternative"}, spec.Get("AFRelationship").Text()) && !documentName.MatchString(name) || dataName.MatchString(name) {
		return inventory.SourceData
	}
	return inventory.Attachment
}

// isFillable reports whether an annotation is a visible field for data. The notice page of a
// certified form has a signature field.
func isFillable(a object.Value) bool {
	r := a.Get("Rect").Numbers()
	return a.Get("Subtype").Text() == "Widget" && a.Inherited("FT").Text() != "Sig" && len(r) == 4 && math.Abs((r[2]-r[0])*(r[3]-r[1])) > 1
}

// hasValues reports whether any field other than a button has a value.
func (s *structure) hasValues() bool {
	return slices.ContainsFunc(s.pages, func(page object.Value) bool {
		return slices.ContainsFunc(page.Get("Annots").Items(), func(a object.Value) bool {
			return a.Inherited("FT").Text() != "Btn" && a.Inherited("V").Text() != ""
		})
	})
}

var (
	xfaData = regexp.MustCompile(`(?s)<(?:xfa:)?data\s*>.*</(?:xfa:)?data\s*>`)
	// xfaConfig matches the settings, which have data elements of their own.
	xfaConfig = regexp.MustCompile(`(?s)<config\s+xmlns=.*?</config\s*>`)
	// xfaValue matches an element's text if it is longer than the states of buttons: 0, 1 and Off.
	xfaValue = regexp.MustCompile(`>\s*[^<\s][^<]{2,}[^<\s]\s*<`)
)

// hasXFAData reports whether the form's XFA data has values. Some programs fill in only these, and
// leave it to Adobe Reader to copy them to the fields.
func (e *engine) hasXFAData() bool {
	for i := range e.number("FPDF_GetXFAPacketCount", e.document()) {
		packet, err := e.lib.FPDF_GetXFAPacketContent(&requests.FPDF_GetXFAPacketContent{Document: e.doc, Index: i})
		if err == nil && xfaValue.Match(xfaData.Find(xfaConfig.ReplaceAll(packet.Content, nil))) {
			return true
		}
	}
	return false
}

// xfaNoticeHost appears in the placeholder page of XFA forms in every language.
const xfaNoticeHost = "adobe.com"

// mentions reports whether the first page has the lower-case word.
func (e *engine) mentions(word string) bool {
	if e.load(0) != nil {
		return false
	}
	text := e.loadText()
	defer text.close()
	chars := make([]rune, text.len())
	for i := range chars {
		chars[i] = text.char(i)
	}
	return strings.Contains(strings.ToLower(string(chars)), word)
}
