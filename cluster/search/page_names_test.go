package search

import (
	"strings"
	"testing"
)

func TestPagesNameDifferentPeople(t *testing.T) {
	for pages, want := range map[string]bool{
		"Patient: Olga Winter|Patient: Aylin Novak":                     true,
		"Patient: Olga Winter|Re: Mrs Aylin Novak, 28.04.1944":          true,
		"Re: Mrs Olga Winter|Name:\rNOVAK, Aylin":                       true,
		"Patient: Olga Winter|Patient Peter Winter":                     true,
		"患者: 山田太郎|患者: 佐藤花子":                                             true,
		"Patient: Olga Winter|Patient name: WINTER, Olga Maria":         false,
		"Patient: Jörg Müller|Patient: Jorg Miiller":                    false,
		"Subject: Documents as requested|Patient: Olga Winter":          false,
		"Re: Discharge Summary|Discharge summary\rPatient: Olga Winter": false,
		"Patient: Olga Winter|Name: Dr Amir Haddad\rfor Olga Winter":    false,
		"Patient: Olga Winter|The findings continue here.":              false,
	} {
		first, second, _ := strings.Cut(pages, "|")
		a, okA := Text(first).Named()
		b, okB := Text(second).Named()
		if got := okA && okB && a.Differs(b); got != want {
			t.Errorf("%q: the names %q and %q differ: %t", pages, a.Name, b.Name, got)
		}
	}
}
