package inventory

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// frameContent lists the children of an OpenDocument frame that are drawn or describe it.
var frameContent = strings.Fields(`text-box image object object-ole table title desc contour-polygon contour-path glue-point image-map event-listeners`)

// OutsidePackage is the pattern for the start of an address outside an OpenDocument package.
const OutsidePackage = `(?:[^":]*:|\.\./|/)`

var outsidePackage = regexp.MustCompile("^" + OutsidePackage)

// odf lists the content of an OpenDocument package.
func (o *office) odf() {
	v := o.odfVisitor()
	for _, name := range []string{"styles.xml", "content.xml", "META-INF/manifest.xml"} { // styles hold headers and footers
		if o.has(name) {
			o.part(name, v)
		}
	}
}

func (o *office) odfVisitor() visitor {
	hiddenStyles, fonts := map[string]bool{}, map[string]string{} // by the name of a style
	body := odfBody{passageWriter: passageWriter{Text: o.Text}, unseenStyles: map[string]bool{}, parents: map[string]string{}}
	end := func(e *element) {
		body.end(e)
		link := e.attr("href")
		switch {
		case o.omits(e.within("table").attr("name")):
		case e.is("deletion", "changed-region"):
			o.Add(Deletion, "")
		case e.is("annotation") && e.within("math") == nil && !hiddenStyles[e.within("table").attr("style-name")]:
			o.Add(Comment, e.text.String())
		case e.is("math"), e.is("file-entry") && strings.HasSuffix(e.attr("media-type"), "opendocument.formula"):
			o.equation()
		case e.is("text-properties", "style"):
			fonts[e.parent.attr("name")] = e.attr("font-name")
		case e.is("font-face-src", "font-face"):
			o.fonts[e.parent.attr("name")] = true
		case e.is("p", "annotation"):
			e.parent.collect(" ")
		case e.is("plugin"):
			o.Add(Media, link)
		case e.is("image") && outsidePackage.MatchString(link):
			o.linkedImage(link, pixels(e.parent.attr("height")))
		case e.is("image"):
			o.hasContent = true
		case e.is("frame") && e.attr("draw-aspect") == "4": // an object that is shown as an icon
			o.Add(Attachment, e.attr("name"))
		case e.parent.is("frame") && !slices.Contains(frameContent, e.Name.Local):
			o.Add(Unknown, e.Name.Local)
		case e.is("table-properties") && e.attr("display") == "false", e.is("drawing-page-properties") && e.attr("visibility") == "hidden":
			hiddenStyles[e.parent.attr("name")] = true
		case e.is("table") && (strings.Contains(e.attr("name"), "'#") || e.within("object") != nil): // of a linked or embedded workbook
		case (e.is("table", "spreadsheet") || e.is("page", "presentation")) && hiddenStyles[e.attr("style-name")]:
			o.Add(HiddenSheet, e.attr("name"))
		}
	}
	return visitor{end, func(e *element, text string) {
		body.text(e, text)
		paragraph := cmp.Or(e.within("p"), e.within("h"))
		if comment := e.within("annotation"); comment != nil && paragraph.within("annotation") == comment {
			comment.collect(text)
		}
		if paragraph == nil || e.within("annotation") != nil {
			return
		}
		o.storedError(text)
		o.letters(text)
		o.font(cmp.Or(fonts[e.attr("style-name")], fonts[paragraph.attr("style-name")]), text)
	}}
}
