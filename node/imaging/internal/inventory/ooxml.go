package inventory

import (
	"cmp"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// The parts of an Office Open XML package, by the last segment of their relationship type
// (ECMA-376, part 1, clauses 11 to 15). A part of any other type is reported.
var (
	// textParts are drawn, and are searched for content that is not.
	textParts = strings.Fields(`officeDocument header footer footnotes endnotes sharedStrings worksheet chartsheet drawing
		slide chart chartUserShapes diagramData ctrlProp`)
	// pictureParts are drawn if they are in the package. An embedded object is drawn as its preview.
	pictureParts = strings.Fields(`image hdphoto vmlDrawing diagramDrawing slideLayout slideMaster`)
	// silentParts hold formats, settings, metadata, and data that the author sees only through other parts.
	silentParts = strings.Fields(`styles stylesWithEffects settings webSettings fontTable theme themeOverride numbering
		core-properties extended-properties custom-properties extendedProperties customProperties thumbnail customXml customXmlProps
		customProperty classificationlabels origin signature hyperlink glossaryDocument attachedTemplate attachedToolbars
		keyMapCustomizations userCustomization extensibility vbaProject wordVbaData webextension webextensiontaskpanes intelligence documenttasks
		people person commentAuthors authors commentsExtended commentsIds commentsExtensible threadedComment
		mailMergeSource recipientData oleObject package control activeXControlBinary
		chartStyle chartColorStyle diagramLayout diagramQuickStyle diagramColors calcChain printerSettings table tableSingleCells
		pivotTable pivotCacheDefinition externalLink connections queryTable xmlMaps sheetMetadata volatileDependencies
		revisionHeaders usernames namedSheetView powerPivotData wsSortMap slicer slicerCache timeline timelineCache
		FeaturePropertyBag documentmetadata workbookmetadata presentationmetadata
		notesSlide notesMaster handoutMaster presProps viewProps tableStyles tags revisionInfo changesInfo`)
	// lostParts are never drawn.
	lostParts = map[string]Kind{"video": Media, "audio": Media, "media": Media, "model3d": Media, "aFChunk": Attachment, "subDocument": Linked}
)

// relationship is a reference from one part to another, or to an external file.
type relationship struct {
	kind, target string
	external     bool
	height       float64 // see office.heights
}

// relationships returns the references of a part; "" is the package.
func (o *office) relationships(part string) (all []relationship) {
	dir, file := path.Split(part)
	name := dir + "_rels/" + file + ".rels"
	if !o.has(name) {
		return nil
	}
	o.part(name, visitor{end: func(e *element) {
		r := relationship{path.Base(e.attr("Type")), e.attr("Target"), e.attr("TargetMode") == "External", o.heights[e.attr("Id")]}
		if !r.external {
			if !strings.HasPrefix(r.target, "/") {
				r.target = dir + r.target
			}
			r.target = path.Clean("/" + r.target)[1:]
			if unescaped, err := url.PathUnescape(r.target); err == nil && !o.has(r.target) {
				r.target = unescaped
			}
		}
		if e.is("Relationship") && !o.unused[e.attr("Id")] {
			all = append(all, r)
		}
	}})
	return all
}

// ooxml lists the content of an Office Open XML package by following its relationships.
func (o *office) ooxml() {
	v := o.ooxmlVisitor()
	seen := map[relationship]bool{}
	for queue := o.relationships(""); len(queue) > 0; queue = queue[1:] {
		r := queue[0]
		if seen[r] {
			continue
		}
		seen[r] = true
		switch kind, lost := lostParts[r.kind]; {
		case lost:
			o.Add(kind, path.Base(r.target))
		case r.kind == "comments":
			o.part(r.target, visitor{o.comment, func(e *element, text string) { e.within("comment").collect(text); e.within("cm").collect(text) }})
		case slices.Contains(textParts, r.kind):
			o.unused, o.heights = map[string]bool{}, map[string]float64{}
			o.part(r.target, v)
			queue = append(queue, o.relationships(r.target)...)
		case slices.Contains(pictureParts, r.kind):
			if r.external || !o.has(r.target) {
				o.linkedImage(r.target, r.height)
			} else if r.kind == "image" {
				o.hasContent = true
			}
		case !slices.Contains(silentParts, r.kind):
			o.Add(Unknown, r.kind+": "+path.Base(r.target))
		}
	}
}

// threadNotice matches the notice that Excel puts before a threaded comment, in any language.
var threadNotice = regexp.MustCompile(`(?s)^\[.*?linkid=870924[^:]*:`)

func (o *office) comment(e *element) {
	if e.is("comment") || e.is("cm") {
		o.Add(Comment, threadNotice.ReplaceAllString(e.text.String(), ""))
	}
}

// omittedField matches a field with a fraction, a root or a clause number, which LibreOffice leaves out.
var omittedField = regexp.MustCompile(`(?i)^\s*(?:LISTNUM|EQ\s.*\\[fr] ?\()`)

func (o *office) ooxmlVisitor() visitor {
	blackedOut := o.blackedOutFormats()
	body := wordBody{passageWriter: passageWriter{Text: o.Text}, hiddenStyles: map[string]bool{}, styleFonts: map[string]string{}}
	if styles := "word/styles.xml"; o.has(styles) {
		o.part(styles, visitor{end: body.end})
	}
	if fonts := "word/fontTable.xml"; o.has(fonts) {
		o.part(fonts, visitor{end: func(e *element) {
			if e.is("embedRegular") {
				o.fonts[e.parent.attr("name")] = true
			}
		}})
	}
	end := func(e *element) {
		body.end(e)
		switch {
		case e.is("r", "del"), e.is("r", "moveFrom"), e.is("del", "r"): // the last is in an equation
			o.Add(Deletion, "")
		case e.is("t") && e.parent.within("t") != nil: // Word repairs this, and LibreOffice drops the text
			o.Add(Damaged, e.text.String())
		case e.is("blip") && e.attr("embed") != "" && e.attr("link") != "":
			o.unused[e.attr("link")] = true
		case e.is("chart") && strings.HasSuffix(e.Name.Space, "/chartex"):
			e.within("AlternateContent").collect(e.attr("id"))
		case e.is("blip") && e.attr("embed") != "" && e.within("Fallback").is("Fallback", "AlternateContent"):
			if chart := e.within("Fallback").parent.text.String(); chart != "" { // it is drawn as this image
				o.unused[chart] = true
			}
		case e.is("blip", "blipFill", "pic"):
			e.within("pic").collect(e.attr("link"))
		case e.is("ext", "xfrm", "spPr", "pic"):
			if id := e.within("pic").text.String(); id != "" {
				o.heights[id] = max(o.heights[id], pixels(e.attr("cy")))
			}
		case e.is("imagedata") && e.attr("id") != "" && e.attr("href") != "":
			o.unused[e.attr("href")] = true
		case e.is("fileVersion") && e.attr("appName") == "Calc": // its author saw white text too
			clear(blackedOut)
		case e.is("formControlPr") && e.attr("objectType") == "Drop" && e.attr("sel") != "" && e.attr("sel") != "0":
			o.Add(Formula, "drop-down list")
		case (e.is("tl2br", "tcBorders") || e.is("tr2bl", "tcBorders")) && e.attr("val") != "nil" && e.attr("val") != "none":
			if e.parent.collect("/"); e.parent.text.Len() == 2 { // one diagonal only divides a heading
				o.Add(CutText, "the cross in a table cell")
			}
		case e.is("oMath"):
			o.equation()
		case e.attr("DrawAspect") == "Icon", e.attr("dvAspect") == "DVASPECT_ICON", e.attr("showAsIcon") == "1", e.attr("ProgID") == "Package":
			o.Add(Attachment, e.attr("ProgID")+e.attr("progId"))
		case e.is("sld") && e.attr("show") == "0":
			o.Add(HiddenSheet, e.attr("name"))
		case e.is("sheet", "sheets") && strings.HasSuffix(strings.ToLower(e.attr("state")), "hidden"):
			o.Add(HiddenSheet, e.attr("name"))
			if id := e.attr("id"); id != "" {
				o.unused[id] = true
			}
		case e.is("sheet", "sheets") && o.omits(e.attr("name")):
			o.unused[e.attr("id")] = true
		case (e.is("v", "c") || e.is("is", "c")) && blackedOut[e.parent.attr("s")]:
			o.Add(BlackedOut, e.parent.attr("r"))
		}
	}
	return visitor{end, func(e *element, text string) {
		if e.is("t") && e.within("oMath") == nil {
			o.letters(text)
		}
		if e.is("t") {
			e.collect(text)
			body.text(e, text)
			if !body.hidden {
				o.font(cmp.Or(body.font, body.styleFonts[body.style]), text)
			}
		}
		if e.is("instrText") && omittedField.MatchString(text) {
			o.Add(CutText, text)
		}
		if e.parent.is("headerFooter") && strings.Contains(strings.ReplaceAll(text, "&&", ""), "&G") {
			o.Add(HeaderImage, "")
		}
		if e.is("f") && strings.Contains(text, "#REF!") { // its value may not be stored
			text = "#REF!"
		}
		o.storedError(text)
	}}
}

// blackedOutFormats returns the indexes of a workbook's cell formats that put text in the automatic
// colour on a black fill. Excel draws that text black, and LibreOffice white.
func (o *office) blackedOutFormats() map[string]bool {
	const styles = "xl/styles.xml"
	formats := map[string]bool{}
	if !o.has(styles) {
		return nil
	}
	var coloured, black []bool // by font and by fill
	found, index := false, 0
	at := func(list []bool, index string) bool {
		i, _ := strconv.Atoi(index) // 0 if absent
		return i >= 0 && i < len(list) && list[i]
	}
	o.part(styles, visitor{end: func(e *element) {
		switch {
		case e.is("color", "font", "fonts"):
			found = e.attr("auto") == "" && e.attr("indexed") != "64" // 64 is the system's text colour
		case e.is("fgColor", "patternFill", "fill", "fills"):
			found = e.parent.attr("patternType") == "solid" && e.attr("tint") == "" &&
				(strings.HasSuffix(e.attr("rgb"), "000000") || e.attr("theme") == "1" || e.attr("indexed") == "0" || e.attr("indexed") == "8")
		case e.is("font", "fonts"):
			coloured, found = append(coloured, found), false
		case e.is("fill", "fills"):
			black, found = append(black, found), false
		case e.is("xf", "cellXfs"):
			formats[strconv.Itoa(index)] = at(black, e.attr("fillId")) && !at(coloured, e.attr("fontId"))
			index++
		}
	}})
	return formats
}
