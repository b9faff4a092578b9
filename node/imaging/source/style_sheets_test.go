package source

import (
	"testing"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
)

func TestMissingStyleSheet(t *testing.T) {
	for url, want := range map[string]inventory.Kind{
		"ticket.css":                    inventory.Linked,
		"../invoice_files/print.css":    inventory.Linked,
		"https://example.com/fonts.css": inventory.Decoration,
		"//example.com/fonts.css":       inventory.Decoration,
	} {
		items, _ := markup{text: `<link rel="stylesheet" href="` + url + `"><p>Paid`}.list(chromium)
		if len(items) != 1 || items[0].Kind != want {
			t.Errorf("%s: got %+v, want one item of kind %v", url, items, want)
		}
	}
}
