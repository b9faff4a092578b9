// Package webpage lists the parts of an HTML or SVG document that a converter without scripts and
// linked files cannot draw.
package webpage

import (
	"cmp"
	"path"
	"regexp"
	"strings"

	"golang.org/x/net/html"

	"github.com/faxmesh/faxmesh/node/imaging/internal/htmltext"
	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
)

var (
	// browserStyle matches a style that only a browser draws with its meaning, and captures its name.
	browserStyle = regexp.MustCompile(`(?i)(?:^|[{;\s])(content)\s*:\s*(?:["'][^"'\s]|attr|counter)|:\s*(line-through)`)
	// hidingStyle matches a style attribute that hides its element.
	hidingStyle = regexp.MustCompile(`(?i)(?:^|[;\s])(?:display\s*:\s*none|visibility\s*:\s*hidden)`)
	// styleURL captures an address in a style sheet.
	styleURL = regexp.MustCompile(`(?i)(?:url\(\s*["']?|@import\s*["'])([^"')]{1,200})`)
	// noData matches the types of input element that show no data.
	noData = regexp.MustCompile(`(?i)^(?:hidden|submit|button|reset)$`)
)

// page collects the parts of a document.
type page struct {
	*htmltext.Tree
	inventory.List
	browser  bool
	text     strings.Builder // outside hidden elements
	styles   strings.Builder // of style elements and attributes
	pictured bool            // the document holds an image or drawing
}

// List returns the parts of document that its sender must be told about. browser is set if the
// converter is a web browser.
func List(document string, browser bool, c inventory.Converter) []inventory.Item {
	tree, err := htmltext.Parse(document)
	if err != nil {
		return []inventory.Item{{Kind: inventory.Unchecked}}
	}
	p := &page{Tree: tree, browser: browser}
	p.walk(tree.Root)
	for _, found := range styleURL.FindAllStringSubmatch(p.styles.String(), -1) {
		p.addLink(inventory.Unloaded, found[1])
	}
	if !browser {
		for _, found := range browserStyle.FindAllStringSubmatch(p.styles.String(), -1) {
			p.Add(inventory.BrowserOnly, found[1]+found[2])
		}
	}
	if !p.pictured && strings.TrimSpace(p.text.String()) == "" { // nothing else remains
		lost := map[inventory.Kind]inventory.Kind{inventory.LinkedImage: inventory.MainImage, inventory.Unloaded: inventory.Linked}
		for i, item := range p.Items {
			p.Items[i].Kind = cmp.Or(lost[item.Kind], item.Kind)
		}
	}
	return append(p.Items, inventory.Letters(p.text.String(), c)...)
}

func (p *page) walk(parent *html.Node) {
	for n := range parent.ChildNodes() {
		switch {
		case n.Type == html.ElementNode:
			p.element(n)
		case n.Type == html.TextNode && parent.Data == "style":
			p.styles.WriteString(n.Data)
		case n.Type == html.TextNode:
			p.text.WriteString(n.Data)
		}
	}
}

func (p *page) element(n *html.Node) {
	attr := map[string]string{}
	for _, a := range n.Attr {
		attr[a.Key] = strings.TrimSpace(a.Val)
	}
	if _, hidden := attr["hidden"]; hidden || hidingStyle.MatchString(attr["style"]) {
		return
	}
	p.styles.WriteString(attr["style"] + ";")
	url := cmp.Or(attr["src"], attr["href"], attr["xlink:href"], attr["srcset"], attr["data"], attr["data-src"])
	switch tag := strings.TrimPrefix(strings.ToLower(n.Data), "svg:"); tag {
	case "title", "template", "noscript", "noframes":
		return
	case "script", "video", "audio":
		p.addLink(inventory.Unloaded, cmp.Or(url, tag))
		return
	case "iframe", "frame", "object", "embed", "canvas":
		if p.addLink(inventory.Unloaded, url); !IsLinked(url) && (url != "" || tag == "canvas" || attr["srcdoc"] != "") {
			p.Add(inventory.BrowserOnly, tag)
		}
		return
	case "link":
		if strings.Contains(strings.ToLower(attr["rel"]), "stylesheet") {
			p.addLink(inventory.Unloaded, url)
		}
	case "img", "image":
		kind := inventory.LinkedImage
		if _, height := p.Size(n); height > inventory.MaxBanner || tag == "image" && height == 0 { // as with 100%
			kind = inventory.MainImage
		}
		p.addLink(kind, url)
		p.pictured = p.pictured || url != "" && !IsLinked(url)
	case "path", "rect", "circle", "ellipse", "line", "polyline", "polygon":
		p.pictured = true
	case "input", "select", "foreignobject":
		if !p.browser && !noData.MatchString(attr["type"]) {
			p.Add(inventory.BrowserOnly, n.Data)
		}
	}
	p.walk(n)
}

// addLink adds an item if url is that of another file.
func (p *page) addLink(kind inventory.Kind, url string) {
	if address, _, _ := strings.Cut(url, "?"); IsLinked(url) {
		p.Add(kind, path.Base(address))
	}
}

// IsLinked reports whether url is that of another file.
func IsLinked(url string) bool {
	scheme, _, _ := strings.Cut(url, ":")
	return url != "" && url[0] != '#' && !strings.EqualFold(scheme, "data")
}
