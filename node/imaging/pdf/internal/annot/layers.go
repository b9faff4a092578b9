package annot

import (
	"slices"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/object"
)

// Layers is a document's optional content properties dictionary (ISO 32000-1, 8.11.4), or null.
type Layers struct{ object.Value }

// Report lists the layers that PDFium prints differently from how a viewer shows them. It returns
// the names of those for the screen only, which are harmless unless they cover something.
func (l Layers) Report(list *inventory.List) (screenOnly []string) {
	for _, layer := range l.Get("OCGs").Items() {
		onScreen, onFax := l.inViewer(layer, "View", l.configured(layer)), l.printed(layer)
		switch {
		case onFax == onScreen:
		case onFax && l.inViewer(layer, "Print", onScreen):
			list.Add(inventory.PrintLayer, layer.Get("Name").Text())
		case onScreen && usage(layer, "View", l.configured(layer)): // PDFium can render both views
			screenOnly = append(screenOnly, layer.Get("Name").Text())
			list.Add(inventory.ScreenLayer, layer.Get("Name").Text())
		default:
			list.Add(inventory.Layer, layer.Get("Name").Text())
		}
	}
	return screenOnly
}

func contains(array, layer object.Value) bool { return slices.ContainsFunc(array.Items(), layer.Is) }

// configured returns a layer's state in the default configuration.
func (l Layers) configured(layer object.Value) bool {
	return (l.Get("D", "BaseState").Text() != "OFF" || contains(l.Get("D", "ON"), layer)) && !contains(l.Get("D", "OFF"), layer)
}

// usage returns a layer's own state for the event View or Print, if it has one.
func usage(layer object.Value, event string, otherwise bool) bool {
	if state := layer.Get("Usage", event, event+"State"); state.Exists() {
		return state.Text() != "OFF"
	}
	return otherwise
}

// inViewer is like usage, but only if the configuration applies that state.
func (l Layers) inViewer(layer object.Value, event string, otherwise bool) bool {
	for _, rule := range l.Get("D", "AS").Items() {
		if rule.Get("Event").Text() == event && contains(rule.Get("OCGs"), layer) {
			return usage(layer, event, otherwise)
		}
	}
	return otherwise
}

// printed reports whether PDFium prints a layer. It always applies the layer's own state.
func (l Layers) printed(layer object.Value) bool {
	return usage(layer, "Print", usage(layer, "View", l.configured(layer)))
}

// hides reports whether oc, an annotation's layer or membership dictionary (8.11.2.2), keeps it off
// the fax. PDFium ignores that entry.
func (l Layers) hides(oc object.Value) bool {
	if oc.Get("Type").Text() != "OCMD" {
		return oc.Exists() && !l.printed(oc)
	}
	layers := oc.Get("OCGs").Items()
	anyOn, anyOff := slices.ContainsFunc(layers, l.printed), slices.ContainsFunc(layers, func(v object.Value) bool { return !l.printed(v) })
	switch oc.Get("P").Text() {
	case "AllOn":
		return anyOff
	case "AllOff":
		return anyOn
	case "AnyOff":
		return anyOn && !anyOff
	}
	return anyOff && !anyOn
}
