package webpage

import (
	"regexp"
	"slices"

	"golang.org/x/net/html"
)

// notProse matches the elements whose text is no part of a page's body.
var notProse = regexp.MustCompile(`^(?:head|script|style|template|noscript|noframes|iframe|select|datalist|textarea|button|svg|xml)$`)

// revealable returns the texts of the page's body, hidden or not, if a script or linked style sheet could
// reveal them. It leaves out links, menus and dialogs.
func (p *page) revealable() (texts []string) {
	if !slices.ContainsFunc(p.elements, func(e *element) bool { return e.tag == "script" || e.attr("rel") == "stylesheet" }) {
		return nil
	}
	aside := map[*element]bool{}
	for _, e := range p.elements {
		isNotice := e.tag != "html" && e.tag != "body" && noticeName.MatchString(e.names())
		if aside[e.parent] || e.furniture || e.link != nil || isNotice || notProse.MatchString(e.tag) {
			aside[e] = true
			continue
		}
		for n := range e.ChildNodes() {
			if n.Type == html.TextNode {
				texts = append(texts, n.Data)
			}
		}
	}
	return texts
}
