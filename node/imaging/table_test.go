package imaging

import (
	"strings"
	"testing"
)

func TestAsTable(t *testing.T) {
	for text, want := range map[string]string{
		"Name,Dose,Note\nBerg,\"1,5\",<none>\n":      "Name | Dose | Note\nBerg | 1,5  | <none>",
		"Name;Dose;Unit\r\nHolm;12,5;mg\r\n":         "Name | Dose | Unit\nHolm | 12,5 | mg",
		"Berg, Ida, Berlin\nHolm, Jan, Bonn\n":       "",
		"Ward,2024,2025\nEast,3,4\n":                 "Ward | 2024 | 2025\nEast | 3    | 4",
		"1,a,b,c,2,3\n4,d,e,f,5,6\n":                 "1 | a | b | c | 2 | 3\n4 | d | e | f | 5 | 6",
		"1,5 2,5 3,5 4,5 5,5\n1,5 2,5 3,5 4,5 5,5\n": "",
		"Sales $1,250,000  $2,300,000  $3,100,000\nCosts $1,050,000  $2,100,000  $2,900,000\n": "",
		"Drug\tAM\tPM\nMetoprolol\t1\t0\n":          "Drug       | AM | PM\nMetoprolol | 1  | 0",
		"Drug\t\tAM\tPM\nMetoprolol\t1\t0\n":        "",
		"sep=,\nItem,n,m\n4\" roll,1,2\n":           "Item    | n | m\n4\" roll | 1 | 2",
		"Drug,Time,Dose\nA,8,1\nB,\",5\nC,\",100\n": "",
		"Pay $1,250\nMarch\na,b,c,d,e\n1,,3,4,5\n":  "Pay $1,250\nMarch\n\na | b | c | d | e\n1 |   | 3 | 4 | 5",
		"Report\nMarch\nSales 1,500 b 1,200 c 1,100 d 1,000 EUR\nCosts 1,500 b 1,200 c 1,100 d 1,000 EUR\n": "",
		"1,240,000\n9,875,500\n":                         "",
		"Dear Ida,\nthanks,and,so\non\nand on\nagain,\n": "",
	} {
		if got, wide, ok := asTable(text, true); strings.TrimSpace(got) != want || wide || ok != (want != "") {
			t.Errorf("%q: got %q, %t, %t, want %q", text, got, wide, ok, want)
		}
	}
	long := "a,b,c\n" + strings.Repeat("word ", 20) + ",2,3\n"
	for _, mayTurn := range []bool{true, false} {
		if got, wide, _ := asTable(long, mayTurn); wide != mayTurn || strings.Count(got, "word") != 20 {
			t.Errorf("turning allowed: %t: got %t, %q", mayTurn, wide, got)
		}
	}
}

func TestWideTableIsSplit(t *testing.T) {
	got, _, _ := asTable("Name"+strings.Repeat(",measurement", 12)+"\nBerg"+strings.Repeat(",7", 12), true)
	if strings.Count(got, "#2 | Berg | 7") != 2 || strings.Count(got, "| 7") != 12 || strings.Count(got, "| measurement") != 12 {
		t.Errorf("want two tables that begin with the name, got:\n%s", got)
	}
}

func TestCSVWithSpaces(t *testing.T) {
	for line, want := range map[string]bool{"Berg, Ida, Berlin\n": true, "Berg, Ramipril 2,5 mg\n": false} {
		if _, _, ok := asTable(strings.Repeat(line, 5), true); ok != want {
			t.Errorf("five lines of %q: got %t, want %t", line, ok, want)
		}
	}
}

func TestRulesOnlyAroundRareWrappedRow(t *testing.T) {
	for short, want := range map[int]int{3: 4, 30: 1} {
		got, _, _ := asTable("a,b,c\n"+strings.Repeat("1,2,3\n", short)+strings.Repeat("word ", 40)+",2,3\n", true)
		if rules := strings.Count(got, "\n--"); rules != want {
			t.Errorf("after %d short rows there are %d rules, want %d:\n%s", short, rules, want, got)
		}
	}
}

func TestSplitTableOmitsEmptyRows(t *testing.T) {
	got, _, _ := asTable("Name"+strings.Repeat(",measurement", 12)+"\nBerg"+strings.Repeat(",", 12)+"\nHolm"+strings.Repeat(",7", 12), true)
	if strings.Count(got, "Berg") != 1 || strings.Count(got, "#3 | Holm") != 2 {
		t.Errorf("want Berg only in the first of two tables, got:\n%s", got)
	}
}
