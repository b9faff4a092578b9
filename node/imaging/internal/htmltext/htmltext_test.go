package htmltext

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

func TestRender(t *testing.T) {
	for page, want := range map[string]string{
		"<head><title>t</title><style>p>a{}</style></head>a\n  b&amp;c": "a b&c",
		"<p>one</p><p>two<br>three<BR/><br>four</p>":                    "one\n\ntwo\nthree\n\nfour",
		"<pre>a  b\n  c</pre>d":                                         "a  b\n  c\nd",
		"<pre>" + strings.Repeat("1 ", 30) + "2":                        strings.Repeat("1 ", 30) + "2",
		"if a < b and <!-- not > this --> c":                            "if a < b and c",

		"a<button>\ue712</button>":                                       "a",
		"Answers in bold: yes / <b>no</b>":                               "Answers in bold: yes / no",
		`INR <span style="text-decoration:underline">&lt;</span> 3`:      "INR ≤ 3",
		`<u>INR <u>&gt;</u> 3</u>, <u>&gt;</u><b><u> 4</u></b>`:          "INR > 3, > 4",
		"INR <u>&gt;</u> 3, <u><b>&gt;</b> 4</u>":                        "INR ≥ 3, > 4",
		"<blockquote style='border:none'>2 tablets":                      "    2 tablets",
		"<div style='display:flex'><b>Room 1</b><b>25</b><b>.00</b>":     "Room 1 25.00",
		`<ol><li style='list-style-type:"a) "'>x`:                        "a) x",
		"<ol><li>x<li style='display:block'><ul><li>y</ul><li>z":         "1. x\n    - y\n2. z",
		"<table><tr><td>a<br>b<br>c<br>d<td><br><br>3<td>1<br><br><br>4": "a |   | 1\nb |   |\nc | 3 |\nd |   | 4",

		"10<sup>-3</sup> 2<sup>n+1</sup> 10<sup>2</sup>5":                    "10^-3 2^(n+1) 10^(2)5",
		"CO<sub>2</sub>, H<sub>2</sub>O":                                     "CO_2, H_(2)O",
		"m<span style='vertical-align: super'>2</span>":                      "m^2",
		"is <del>not <b>yet</b></del> due":                                   "is [struck out: not yet] due",
		"<style>.x{text-decoration:line-through}</style><p class=x>no</p>ok": "[struck out: no]\n\nok",
		"on the 22<sup>nd</sup>, <sup>$</sup>5":                              "on the 22nd, $5",
		"$150<span style='font-size:8px;vertical-align:2px'><b>6</b></span>": "$150^6",
		"Answers in red<br>Dose?<font color=red> 5 <b>mg</b> </font>Why?":    "Answers in red\nDose? [red: 5 mg] Why?",
		"Dose? <font color=red>5 mg</font>":                                  "Dose? [red: 5 mg]",
		"a <span style='background:yellow'>b</span> c":                       "a [yellow: b] c",
		"a<img src=http://a.example/b.gif width=20 height=600>":              "a",
		"a<img src=b.png alt='' width=14>":                                   "a",
		"5 <font face=Symbol>m</font>g":                                      "5 μg",
		"a<div style='display:none'>secret</div>":                            "a",
		"<input type=checkbox checked>a <select><option>x<option selected>y": "[x]a [y]",
		"<img alt=X-ray src=a><img width=1 src=b>":                           "[image not included: X-ray]",

		"10<span style='position:relative;top:-4.0pt'>3</span> CO<span style='vertical-align:-3px'>2</span>": "10^3 CO_2",
		"<span style='margin-right:1em'>12</span>34<span style='padding-left:1px'>5</span>":                  "12 345",

		"Mr <span style='background:black'>Jan <b>Berg</b></span> called":                    "Mr [blacked\u00a0out] called",
		"a <font color=#111 style='background-color:rgb(40, 40, 40)'><a href=x>b</a></font>": "a [blacked\u00a0out]",
		"<table><tr><td>a<td bgcolor=000000>b</table>":                                       "a | [blacked\u00a0out]",
		"a <span style='color:#FFF'>b</span> c":                                              "a c",
		"<p style='background:black;color:white'>a <span style='color:red'>b</span>":         "a [red: b]",
		"<p style='background:#000 url(x);color:white'>a<p style='background:red'>b":         "a\n\nb",
		"<style>div p{color:white}</style><div style='background:black'><p>a":                "a",
		"<body bgcolor=black text=white>a":                                                   "a",

		"<ol start=9><li>a<li>b<ol type=a><li>c</ol><li value=20>d</ol>": "9. a\n10. b\n    a. c\n20. d",
		"<ol type=I start=5 reversed><li>a<li>b</ol><ul><li>c</ul>":      "V. a\nIV. b\n- c",
		"<blockquote>old</blockquote>new":                                "> old\nnew",

		"<table><tr><th>Drug<th>AM<th>PM<tr><td><p>A</p><td><td><p>2</p></table>": "Drug | AM | PM\nA    |    | 2",
		"<table><tr><td colspan=2>a<td>b<tr><td>1<td>2<td>3</table>":              "a     | b\n1 | 2 | 3",
		"<table><tr><td rowspan=2>a<td>1<tr><td>2</table>":                        "a          | 1\n(as above) | 2",
		"<table><tr><td>a<br>b<td>1<tr><td>c<td>2</table>":                        "a | 1\nb |\n-----\nc | 2",
		"<table><tr><td><td><table><tr><td>only layout</table></table>":           "only layout",
		"<table><tr><td>Hb<td>K<tr><td>12345678901234567890<td>12345678901234567890": "Row 1\n" +
			"  column 1: Hb\n  column 2: K\n" +
			"Row 2\n" +
			"  column 1 (Hb): 12345678901234567890\n  column 2 (K): 12345678901234567890",
	} {
		if got, err := Render(page, Options{Columns: 40}); err != nil || got.Text != want {
			t.Errorf("%s: %v\n%s\nwant:\n%s", page, err, got.Text, want)
		}
	}
}

// TestOmissions checks that content missing from the text is flagged.
func TestOmissions(t *testing.T) {
	for page, want := range map[string]Result{
		"<style>.a{text-decoration:line-through} td p{width:0}</style>":      {},
		"<style>td .a{text-decoration:line-through}</style>":                 {},
		"<style>p .a{text-decoration:line-through}</style><p><b class=A>":    {Unapplied: true},
		"<style>p:not(.a,.b){vertical-align:super}</style><p>":               {Unapplied: true},
		"<style>p::before{content:'minus '}</style><p>":                      {Unapplied: true},
		"<style>p:after{content:'\\f0e0'} p:before{content:'• '}</style><p>": {},
		"<font color=white>a": {Hidden: true, Redacted: true},

		"<font color=white>" + strings.Repeat("cancelled ", 20):   {Hidden: true, Redacted: true, WhiteBody: true},
		`<div style="font-size:0px"><a href=a>a</a>`:              {Hidden: true},
		`<div style="font-size:0"><a style="font-size:9pt">a</a>`: {Text: "a"},

		"<table><tr bgcolor=gray><td>a<td>b<tr><td>c<td><tr bgcolor=silver><td>d<td>": {Text: "a | b\nc |\nd |"},
		"<table><tr><td>a<td>b<tr><td>c<td><tr><td>d<td bgcolor=red>":                 {Text: "a | b\nc |\nd | [red]", Coloured: true},
		"<p hidden>a": {Hidden: true},
		"<svg></svg>": {Text: "[object not included]", Missing: 1, Objects: 1},
	} {
		if got, err := Render(page, Options{Columns: 40}); err != nil || got != want {
			t.Errorf("%s: %+v, %v", page, got, err)
		}
	}
}

func TestLimits(t *testing.T) {
	reopened := "<p>"
	for i := range 400 {
		reopened += fmt.Sprintf("<b id=%d>", i)
	}
	for name, page := range map[string]string{
		"nesting":           strings.Repeat("<div>", 600),
		"reopened elements": reopened + strings.Repeat("<p>x", 20_000),
		"spanned cells":     "<table><tr><td colspan=1000><td rowspan=0>" + strings.Repeat("<tr>", 2000),
		"text":              strings.Repeat("a ", maxText),
	} {
		if _, err := Render(page, Options{Columns: 80}); !errors.Is(err, ErrTooComplex) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// FuzzRender checks that any page is laid out without a panic and that no inline mark
// remains.
func FuzzRender(f *testing.F) {
	f.Add("<style>a{display:none}</style><ol type=i><li><s>a<sup>b<p>c</ol><pre>\t漢")
	f.Add("<table><tr><td rowspan=0 colspan=2>a<td>b<tr><td colspan=3><table><td>c<td>d")
	f.Fuzz(func(t *testing.T, page string) {
		if got, _ := Render(page, Options{Columns: 20}); strings.ContainsAny(got.Text, "\x01\x02\x03\x04\x05") {
			t.Errorf("%q", got.Text)
		}
	})
}

// TestCrowdedTable checks that a table becomes a list only if it cannot fit without its padding.
func TestCrowdedTable(t *testing.T) {
	page := "<table><tr><td>Ward<td>Beds<td>Free<tr><td>East<td>" + strings.Repeat("&nbsp;", 20) + "12<td>3"
	for columns, want := range map[int]string{18: "Ward | Beds | Free\nEast | 12   | 3", 14: "Ward|Beds|Free\nEast|12  |3", 13: "Row 1"} {
		if got, err := Render(page, Options{Columns: columns}); err != nil || !strings.HasPrefix(got.Text, want) {
			t.Errorf("in %d columns: got %q, %v; want %q", columns, got.Text, err, want)
		}
	}
}
