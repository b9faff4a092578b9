package fax

import (
	"fmt"
	"strings"
	"testing"
)

func TestCheckFields(t *testing.T) {
	for _, c := range []struct {
		field          FilingField
		fileName, want string
	}{
		{FilingField{Name: "Kind"}, "{date} {PATIENT}.pdf", "<nil>"},
		{FilingField{Name: "Date"}, "", "<nil>"},
		{FilingField{Name: "patient"}, "", "used twice"},
		{FilingField{Name: "ID"}, "", "reserved"},
		{FilingField{Name: "a=b"}, "", "name"},
		{FilingField{Name: "Kind", Pattern: "a)|(b"}, "", `invalid at "a)|(b" (unexpected ))`},
		{FilingField{Name: "Kind", Pattern: `(?=1)\d+`}, "", `invalid at "(?=" (invalid or unsupported Perl syntax); use RE2`},
		{FilingField{Name: "Kind", Pattern: `(a)\1`}, "", `invalid at "\\1"`},
		{FilingField{Name: "Kind", Pattern: strings.Repeat("a", MaxFieldValue+1)}, "", "at most 200 bytes"},
		{FilingField{Name: "Kind", Pattern: "a", Choices: []string{"a"}}, "", "either"},
		{FilingField{Name: "Kind", Pattern: "a", Example: "aa"}, "", "example"},
		{FilingField{Name: "Kind"}, "{Case}", "no field"},
		{FilingField{Name: "Kind"}, "a/{Kind}", "contains one of"},
	} {
		err := FilingDestination{Fields: []FilingField{{Name: "Patient"}, c.field}, FileName: c.fileName}.CheckFields()
		if !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%+v with the file name %q gives %v, want %q", c.field, c.fileName, err, c.want)
		}
	}
}

func TestValues(t *testing.T) {
	d := FilingDestination{Fields: []FilingField{
		{Name: "Patient", Pattern: "[0-9]{3}|X"},
		{Name: "Kind", Choices: []string{"Report"}, Optional: true},
	}}
	for want, entered := range map[string]map[string]string{
		"[{Patient 007} {Kind Report}]": {"patient": "007\u00a0", "Kind": "REPORT"},
		"[{Patient X} {Kind }]":         {"Patient": "X"},
		"enter a value":                 nil,
		"must have the form":            {"Patient": "1234"},
		"one line":                      {"Patient": "123\n456"},
		"choose one of: Report":         {"Patient": "123", "Kind": "Letter"},
		"no such field":                 {"Patient": "123", "Knid": "Report"},
		"given twice":                   {"Patient": "123", "patient": "456"},
	} {
		values, refused := d.Values(entered)
		got := fmt.Sprint(values)
		if len(refused) > 0 {
			got = refused.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%q gives %s, want %s", entered, got, want)
		}
	}
}
