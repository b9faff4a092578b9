package inventory

import (
	"cmp"
	"slices"
	"strings"
)

// odfBody is like wordBody for an OpenDocument text.
type odfBody struct {
	passageWriter
	unseenStyles map[string]bool   // they hide text, or have a symbol font
	parents      map[string]string // of styles
	shape        *element          // the last one with text
	beforeShape  int               // the number of Passages before it
	conditional  *element          // the last paragraph that a field may hide
}

// odfContainers lists the elements of the body whose text is compared. Fields and comments are not among them.
var odfContainers = strings.Fields(`p h span a list list-item list-header section table table-header-rows table-row table-cell frame text-box custom-shape g`)

func (b *odfBody) text(e *element, text string) {
	paragraph := e
	for paragraph.is("span") || paragraph.is("a") {
		paragraph = paragraph.parent
	}
	if (paragraph.is("p") || paragraph.is("h")) && b.isShown(e) {
		if shape := e.within("custom-shape"); shape != nil && shape != b.shape {
			b.flush()
			b.shape, b.beforeShape = shape, len(b.Passages)
		}
		b.write(paragraph, text)
	} else {
		b.flush()
	}
}

func (b *odfBody) isShown(e *element) bool {
	const maxAncestors = 10 // of a style
	for ; e != nil && slices.Contains(odfContainers, e.Name.Local); e = e.parent {
		if display := e.attr("display"); e == b.conditional || display != "" && display != "true" {
			return false
		}
		for style, n := e.attr("style-name"), 0; style != "" && n < maxAncestors; style, n = b.parents[style], n+1 {
			if b.unseenStyles[style] {
				return false
			}
		}
	}
	return e.is("text", "body") && e.within("object") == nil
}

func (b *odfBody) end(e *element) {
	switch {
	case e.is("style"):
		b.parents[e.attr("name")] = e.attr("parent-style-name")
	case e.parent.is("style"):
		isSymbolFont := func(name string) bool { return strings.HasPrefix(e.attr("font-name"), name) } // variants are numbered
		if cmp.Or(e.attr("display"), "true") != "true" || e.attr("print-content") == "false" || slices.ContainsFunc(symbolFonts, isSymbolFont) {
			b.unseenStyles[e.parent.attr("name")] = true
		}
	case e.is("hidden-paragraph"):
		b.conditional, b.passage = cmp.Or(e.within("p"), e.within("h")), nil
	case e.is("enhanced-geometry", "custom-shape") && e.parent == b.shape && e.attr("text-path") == "true": // WordArt is drawn as outlines
		b.Passages = b.Passages[:b.beforeShape]
	case e.is("s"), e.is("tab"), e.is("line-break"):
		b.text(e.parent, " ")
	case e.is("p"), e.is("h"):
		b.flush()
	}
}
