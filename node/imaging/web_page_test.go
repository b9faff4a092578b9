package imaging

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"image"
	"image/color"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/node/imaging/source"
	"github.com/faxmesh/faxmesh/test/ground"
)

func TestWebPageWithoutBrowser(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "soffice")
	opt := pdfOptions(t)
	opt.Opener.Programs.Chromium = source.Off
	info, _ := faxOf(t, []byte(`<!DOCTYPE html><style>.a{display:none}</style><p style="background:var(--b);color:#fff">Total</p><p class=a>internal</p>
		<table width="1400"><tr><td>`+strings.Repeat("dose ", 30)+`</td></tr></table>`), opt)
	checkNotes(t, "white text and wide table", info.Losses, "cuts off 2 passages on page 1;")
	checkNotes(t, "hidden text", info.Withdrawn, "1 passage on page 1 that a browser hides")
}

// TestWebPage checks that a page is drawn whole, and can neither run scripts nor load other files.
func TestWebPage(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "chromium-headless-shell")
	opt := pdfOptions(t)
	opt.Turn = Upright
	info, pages := faxOf(t, []byte(`<!DOCTYPE html><meta http-equiv="refresh" content="0;url=about:blank">
		<style>body{font:40px sans-serif} b::before{content:"minus "} .a{display:none}</style>
		<p style="background:url(document.html)"><b>twelve</b><span class=a>preview</span>
		<div style="height:50px;overflow:auto">first<br>second<br>scrolled</div><div style="width:1900px;text-align:right">farthest</div>
		<script>document.body.remove()</script><img src="data:," alt="" onerror="document.body.remove()">`), opt)
	checkNotes(t, "web page", info.Losses, "")
	checkNotes(t, "web page", info.Notes, "2 linked files or scripts")
	checkPage(t, pages, "minus twelve", "scrolled", "farthest")
}

func TestFixedBarCoversNothing(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "chromium-headless-shell")
	info, _ := faxOf(t, []byte(`<header style="position:fixed;top:0;width:100%;height:90px;background:white">Clinic</header>`+strings.Repeat("<p>Dose", 40)), pdfOptions(t))
	if info.Pages != 2 || info.Notes != nil {
		t.Errorf("got %d pages with the notes %q, want 2 without", info.Pages, info.Notes)
	}
}

func TestWebPageSavedByWord(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "chromium-headless-shell")
	_, pages := faxOf(t, []byte(`<html><style>div.WordSection1{page:WordSection1} div.WordSection2{page:WordSection2}</style>
		<div class=WordSection1>History</div><br style="page-break-before:auto"><div class=WordSection2>Findings</div>`), pdfOptions(t))
	checkPage(t, pages, "history", "findings")
}

// TestResponsivePage checks that a page loses nothing because paper is narrower than a screen.
func TestResponsivePage(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "chromium-headless-shell")
	info, pages := faxOf(t, []byte(`<!DOCTYPE html><link rel=stylesheet href=absent>
		<style>body{font:30px sans-serif} div{overflow:hidden} @media (max-width:48em){p{display:none}}</style>
		<p>desktop</p><div><table width=1000><td align=right>column</table></div>
		<div style="width:30%;white-space:nowrap;text-overflow:ellipsis">every day except fridays</div>
		<div style="height:36px">folded<br><br>secret</div>`), pdfOptions(t))
	checkNotes(t, "responsive page", info.Losses, "")
	checkPage(t, pages, "desktop", "column", "fridays")
	if read := readPage(t, pages[0]); strings.Contains(read, "secret") {
		t.Errorf("the fax shows text that a screen hides: %q", read)
	}
}

func TestWebPageEquivalents(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "chromium-headless-shell")
	opt := pdfOptions(t)
	for name, c := range map[string][2]string{
		"symbol fonts":      {`<font face=Wingdings>þ</font> 5 <font face=Symbol>m</font>g`, `<font face=sans-serif>☑</font> 5 <font face=sans-serif>μ</font>g`},
		"long line":         {`<pre>` + strings.Repeat("dose ", 80), `<pre style="white-space:pre-wrap">` + strings.Repeat("dose ", 80)},
		"missing image":     {`dose<img src=a.png alt=Map>daily`, `dose<span> [image: Map] </span>daily`},
		"undescribed image": {`dose<img src=a.png alt="">daily`, `dose<span> [image not included] </span>daily`},
		"spacer":            {`dose<img src=a.png width=1 height=1>`, `dose`},
		"camouflage":        {`<body bgcolor=#dddddd>dose <font color=#dddddd>one`, `<body bgcolor=#dddddd>dose <font color=#dddddd>two`},
	} {
		_, got := faxOf(t, []byte("<html>"+c[0]), opt)
		if _, want := faxOf(t, []byte("<html>"+c[1]), opt); !bytes.Equal(got[0].Pix, want[0].Pix) {
			t.Errorf("%s: %s differs from %s", name, c[0], c[1])
		}
	}
}

func TestTableFragment(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "chromium-headless-shell")
	const rows = `<tr><td>Warfarin<td>1<td>5<tr><td>Digoxin<td>2<td>0.25</tr>`
	checkSameFax(t, []byte("<!-- old -->"+rows+"final"), []byte("<table cellpadding=4>"+rows+"</table>final"))
}

func TestCrowdedWebPage(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "chromium-headless-shell")
	const start = `<!DOCTYPE html><body style="font:30px sans-serif">`
	info, pages := faxOf(t, []byte(start+`<table style="table-layout:fixed;width:600px"><col width=40><td>2018<td>Hearing</table>
		<table cellspacing=0 cellpadding=0><td>47<td>95</table><p style="margin-left:95%">outermost`), pdfOptions(t))
	checkNotes(t, "cells", info.Notes, "")
	checkPage(t, pages, "2018 hearing", "47 95", "outermost")
	info, _ = faxOf(t, []byte(start+`2018<span style="margin-left:-17px">Hearing`), pdfOptions(t))
	checkNotes(t, "overprinted digit", info.Losses, "cuts off 1 passage on page 1;")
}

func TestSlightlyLongWebPage(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "chromium-headless-shell")
	for page, want := range map[string]int{
		`<div style="height:1080px">Order</div>Total`:                                          1,
		`<div style="height:1400px">Order</div>Total`:                                          2,
		`<div style="height:1000px">Order</div><p style="break-before:page;height:60px">Terms`: 2,
	} {
		if info, _ := faxOf(t, []byte("<!DOCTYPE html>"+page), pdfOptions(t)); info.Pages != want || info.Notes != nil {
			t.Errorf("%s: %d pages with the notes %q, want %d", page, info.Pages, info.Notes, want)
		}
	}
}

// TestTextUnderImage checks that the contrast of an image does not pass for the letters that it covers.
func TestTextUnderImage(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "chromium-headless-shell")
	for gap, loss := range map[color.NRGBA]string{{255, 255, 255, 255}: "cuts off 1 passage on page 1;", {}: ""} {
		stripes := image.NewNRGBA(image.Rect(0, 0, 160, 60))
		for i := range 160 * 60 {
			if stripes.Set(i%160, i/160, gap); i/160%12 < 3 {
				stripes.Set(i%160, i/160, color.Black)
			}
		}
		page := `<!DOCTYPE html><body style="margin:0;font:40px monospace;white-space:pre">STAR     Scaffolding<img style="position:absolute;left:0;top:0" src="data:image/png;base64,` +
			base64.StdEncoding.EncodeToString(encodePNG(t, stripes)) + `">`
		info, _ := faxOf(t, []byte(page), pdfOptions(t))
		checkNotes(t, fmt.Sprint("stripes on ", gap), info.Losses, loss)
	}
}

func TestEmptyFrameTakesNoPage(t *testing.T) {
	ground.Bulk(t)
	requirePeer(t, "chromium-headless-shell")
	info, pages := faxOf(t, []byte(`<!DOCTYPE html><body style="font:30px sans-serif">Agenda<iframe src=a.html height=1400></iframe>Minutes`), pdfOptions(t))
	checkNotes(t, "frame", info.Notes, "a.html")
	checkPage(t, pages, "agenda", "minutes")
}
