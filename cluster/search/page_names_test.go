package search

import (
	"strings"
	"testing"
)

func TestPagesNameDifferentPeople(t *testing.T) {
	for pages, want := range map[string]bool{
		"Patient: Olga Winter|Patient: Aylin Novak":                            true,
		"Patient: Olga Winter|Re: Mrs Aylin Novak, 28.04.1944":                 true,
		"Re: Mrs Olga Winter|Name:\rNOVAK, Aylin":                              true,
		"Patient: Olga Winter|Patient Peter Winter":                            true,
		"患者: 山田太郎|患者: 佐藤花子":                                                    true,
		"Patient: Olga Winter|Patient name: WINTER, Olga Maria":                false,
		"Patient: Jörg Müller|Patient: Jorg Miiller":                           false,
		"Subject: Documents as requested|Patient: Olga Winter":                 false,
		"Re: Discharge Summary|Discharge summary\rPatient: Olga Winter":        false,
		"Patient: Olga Winter|Name: Dr Amir Haddad\rfor Olga Winter":           false,
		"Patient: Olga Winter|I saw Robert Sutton\r(born 1.2.1950) today":      true,
		"Betr.: Klaus Meyer, geb. 16. Februar 1985|Patient: Meyer, K. Seite 2": false,
		"Patient: Klaus Meyer|RE: QUIGLEY, Nigel D.0.B. 98/09/1979":            true,
		"Patient: Klaus Meyer|Patient: alert and oriented":                     false,
		"Patient: Klaus Meyer|Name Vorname geb. am":                            false,
		"Patient: Klaus Meyer|Betreff: Weiteres Vorgehen":                      false,
		"Patient: Olga Winter|The findings continue here.":                     false,
	} {
		first, second, _ := strings.Cut(pages, "|")
		a, okA := Text(first).Named()
		b, okB := Text(second).Named()
		if got := okA && okB && a.Differs(b); got != want {
			t.Errorf("%q: the names %q and %q differ: %t", pages, a.Name, b.Name, got)
		}
	}
}

func TestBirthCaptions(t *testing.T) {
	const page = "Seen on 4.1.2027. Birth date 7 September 1951\rFischer, *13. Dezember 1975, geb. am 1.2.03; the stubborn cough of 5.6.2020"
	var got []string
	for _, d := range Dates(strings.Fields(page), 2027) {
		if d.FollowsBirthCaption(strings.Fields(page)) {
			got = append(got, d.ISODays()...)
		}
	}
	if want := "1951-09-07 1975-12-13 2003-02-01"; strings.Join(got, " ") != want {
		t.Errorf("got %q, want %s", got, want)
	}
}
