package source

import (
	"testing"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
)

func TestMissingStyleSheet(t *testing.T) {
	for body, want := range map[string]inventory.Kind{
		`<p class="total hidden-xs">Paid`:                              inventory.StyleSheet,
		`<p class="note hidden">Internal`:                              inventory.Linked,
		`<P CLASS=strike>20 mg`:                                        inventory.Linked,
		`<i class='box checked'></i>Allergy`:                           inventory.Linked,
		`<p class="hidden"> </p>`:                                      inventory.StyleSheet,
		`<p class="hidden" hidden>Internal`:                            inventory.StyleSheet,
		`<p class="d-none d-md-block">Wide`:                            inventory.StyleSheet,
		`<style>.hidden{display:none}</style><p class=hidden>Internal`: inventory.StyleSheet,
	} {
		for _, url := range []string{"../invoice_files/print.css", "https://example.com/framework.css"} {
			items, _ := markup{text: `<link rel="stylesheet" href="` + url + `">` + body}.list(chromium)
			if len(items) != 1 || items[0].Kind != want {
				t.Errorf("%s with %s: got %+v, want one item of kind %v", body, url, items, want)
			}
		}
	}
}
