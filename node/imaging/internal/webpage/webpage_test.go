package webpage

import (
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
)

func TestList(t *testing.T) {
	type kinds = []inventory.Kind
	for _, c := range []struct {
		page    string
		browser bool
		want    kinds
	}{
		{`Dose<img src=wound.jpg><img src=logo.png height=400>`, true, kinds{inventory.LinkedImage, inventory.LinkedImage}},
		{`Dose<nav><img class=logo src=bullet.png height=401>`, true, kinds{inventory.MainImage}},
		{`<style>img{height:600px}</style>Dose<img src=a>`, true, kinds{inventory.MainImage}},
		{`<title>Dose</title><img src=logo.png alt=Logo>`, true, kinds{inventory.MainImage}},
		{`<img src="data:image/png,a"><img src=a>`, true, kinds{inventory.LinkedImage}},
		{`Dose<p hidden><img src=a></p><img src=b style="display:none">`, true, nil},
		{`<link rel=stylesheet href=a><script>a()</script><iframe src=b></iframe><p class=hidden style="background:url(c)">Dose`, true, slices.Repeat(kinds{inventory.Unloaded}, 4)},
		{`<script src=a></script><body><noscript>Enable scripts</noscript>`, true, kinds{inventory.Linked}},
		{`Dose<canvas></canvas><embed src="data:application/pdf,a">`, true, kinds{inventory.BrowserOnly, inventory.BrowserOnly}},
		{`<svg><image xlink:href=a.png /><rect style="fill:url(#a)"/></svg>`, false, kinds{inventory.MainImage}},
		{`<svg><image href=a.png height=40 /><text>Dose</text></svg>`, false, kinds{inventory.LinkedImage}},
		{`<svg><image href=a.png height=401 /><text>Dose</text></svg>`, false, kinds{inventory.MainImage}},
		{`<svg><image href=a.png height=40 /></svg>`, false, kinds{inventory.MainImage}},
		{`Dose<input value=5>`, true, nil},
		{`<p style="text-decoration:line-through">Dose<input value=5><input type=submit>`, false, kinds{inventory.BrowserOnly, inventory.BrowserOnly}},
		{`薬`, true, kinds{inventory.NoFont}},
	} {
		var got kinds
		for _, item := range List(c.page, c.browser, inventory.Converter{HasFont: func(rune) bool { return false }}) {
			got = append(got, item.Kind)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got the kinds %v, want %v", c.page, got, c.want)
		}
	}
}
