package evidence

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground/printed"
)

// register is made up. Each person's number is also the name by which the tests refer to them.
var register = []fax.FoundPerson{
	{Number: "#kim", Name: "Kim", Given: "Fatima", Born: "1963-08-23"},
	{Number: "#senior", Name: "Simmons", Given: "Robert", Born: "1953-05-13"},
	{Number: "#hill", Name: "Hill", Given: "James", Born: "1960-04-15"},
	{Number: "#mother", Name: "Johnson", Given: "Joanne", Born: "1995-08-23"},
	{Number: "#infant", Name: "Johnson", Given: "Noah", Born: "2026-12-21"},
	{Number: "#maria", Name: "Rossi", Given: "Maria", Born: "2015-03-14"},
	{Number: "#mario", Name: "Rossi", Given: "Mario", Born: "2015-03-14"},
	{Number: "#april", Name: "Davies", Given: "Susan", Born: "1959-04-07"},
	{Number: "#july", Name: "Davies", Given: "Susan", Born: "1959-07-04"},
	{Number: "#mueller", Name: "Müller-Lüdenscheid", Given: "Daniel Peter", Born: "1950-12-24"},
	{Number: "#yamada", Name: "山田", Given: "太郎", Born: "1970-10-20"},
	{Number: "#case", Name: "Harbour Freight v. Ashby"},
}

func person(name string) fax.FoundPerson {
	return register[slices.IndexFunc(register, func(p fax.FoundPerson) bool { return p.Number == "#"+name })]
}

func compare(reading *fax.Reading) (f Fax) {
	for _, page := range reading.Pages {
		var numbers []fax.FieldSuggestion
		for _, w := range page.Words {
			if strings.HasPrefix(w.Text, "#") {
				numbers = append(numbers, fax.FieldSuggestion{Value: w.Text, Box: w.Box})
			}
		}
		p := NewPage(page, numbers, time.Date(2027, 1, 10, 9, 0, 0, 0, time.UTC))
		for _, x := range register {
			isFound := func(c Clue) bool { return slices.Contains(c.Values, x.Born) || slices.Contains(c.Values, x.Number) }
			if slices.ContainsFunc(p.Clues(), isFound) && p.Names(NewPerson(x)) {
				p.People = append(p.People, NewPerson(x))
			}
		}
		f.Pages = append(f.Pages, p)
	}
	return f
}

const (
	kim     = "Name            Date of Birth\nKIM, FATIMA     08/23/1963"
	murphy  = "Name            Date of Birth\nMURPHY, SANDRA  04/15/1960"
	senior  = "Re: Robert Simmons, born 13 May 1953"
	newborn = "Johnson, Noah DOB: 12/21/2026\nMother: Joanne Johnson, DOB 08/23/1995"
	letter  = "She had an appendectomy on 3 May 2011, and was seen on 12/28/2026."
)

func TestCheck(t *testing.T) {
	for _, c := range []struct {
		name, text, chosen string
		doubt              Doubt
		page               int
		refused            bool // for a program
	}{
		{"table", kim, "kim", NoDoubt, 1, false},
		{"cover page and continuation", "Fax, 3 pages\f" + kim + "\f" + letter, "kim", NoDoubt, 2, false},
		{"running head", kim + "\fKim, F.\n\n\n\n\nVaccinated    3.5.2011", "kim", NoDoubt, 1, false},
		{"operation before the name", letter + "\n" + senior, "senior", NoDoubt, 1, false},
		{"number instead of a date", "Fatima Kim, your number #kim", "kim", NoDoubt, 1, false},
		{"form", "Surname   Kim\nForename  Fatima\nBorn      23.08.1963", "kim", NoDoubt, 1, false},
		{"given name below", "Kim\nFatima Garden Street 8    Ward B\n23.08.1963", "kim", NoDoubt, 1, false},
		{"middle name", "Fatima Noor Kim 23.08.1963", "kim", NoDoubt, 1, false},
		{"misread letters", "Danlel Miiller *24.12.1950", "mueller", NoDoubt, 1, false},
		{"no spaces", "患者:山田太郎 1970年10月20日", "yamada", NoDoubt, 1, false},
		{"history below a caption", senior + "\n\n\n\n\nAppendectomy    3.5.2011", "senior", NoDoubt, 1, false},
		{"child before its mother", newborn, "infant", NoDoubt, 1, false},

		{"no date", "Fatima Kim", "kim", NotFound, 1, false},
		{"blank", "", "kim", NotFound, 1, false},
		{"date on another page", "Fatima Kim\fBorn 23.08.1963", "kim", NoName, 2, false},
		{"father's name", "Patient: Robert Simmons\nBorn: 12/17/1994\nSubscriber: Robert Simmons, 05/13/1953", "senior", OtherDate, 1, false},
		{"one digit of the date", "Fatima Kim 08/23/1968", "kim", OtherDate, 1, false},
		{"missed cut", kim + "\f" + murphy, "kim", OtherDate, 2, false},
		{"missed cut before a sentence", kim + "\fI saw Sandra Murphy, born on 15 April 1960", "kim", OtherDate, 2, false},
		{"missed cut without a date", kim + "\fPatient: Sandra Murphy", "kim", OtherName, 2, false},
		{"missed cut before a registered patient", kim + "\f" + murphy + "\f" + senior, "kim", OtherPerson, 3, true},
		{"letterhead", "St James Laboratory\n30 Beacon Hill Road\n\n" + murphy, "hill", NoName, 1, false},
		{"twin", "Maria Rossi 14.03.2015, twin of Mario Rossi", "mario", OtherPerson, 1, true},
		{"twin before the other", "Maria Rossi 14.03.2015, twin of Mario Rossi", "maria", NoDoubt, 1, false},
		{"unregistered twin", "Marco Rossi 14.03.2015, twin of Mario Rossi", "mario", NameLater, 1, false},
		{"unregistered twin without spaces", "山田太一 1970年10月20日", "yamada", NoName, 1, false},
		{"day and month swapped", "Susan Davies 07/04/1959", "july", OtherPerson, 1, false},
		{"day and month swapped back", "Susan Davies 07/04/1959", "april", OtherPerson, 1, false},
		{"mother", newborn, "mother", OtherPerson, 1, true},
		{"mother before her child", "Joanne Johnson 08/23/1995\nNoah Johnson 12/21/2026", "mother", AlsoNamed, 1, false},
		{"mother before an unregistered child", "Joanne Johnson 08/23/1995\nBaby Lee DOB 12/22/2026", "mother", SecondBirth, 1, false},
		{"list", kim + "\nMURPHY, SANDRA  04/15/1960", "kim", SecondBirth, 1, false},
		{"list in blocks", "Fatima Kim 08/23/1963\n" + letter + "\n\n\n\nPriya Raman 01/19/1958", "kim", SecondBirth, 1, false},
		{"list with dates below the names", "Fatima Kim\n08/23/1963\nCheck\n\n\n\nPriya Raman\n01/19/1958", "kim", SecondBirth, 1, false},
		{"list side by side", "Fatima Kim    Priya Raman\n08/23/1963    01/19/1958", "kim", SecondBirth, 1, false},
		{"daughter before an unregistered patient", "Fatima Kim DOB 08/23/1963\n\n\n\n\nFor her mother Sun Lee DOB 02/11/1938", "kim", SecondBirth, 1, false},
		{"mother after an unregistered child", "Baby Lee DOB 12/22/2026\nJoanne Johnson 08/23/1995", "mother", OtherDate, 1, false},
		{"wife before the patient", "Contact: Fatima Kim 08/23/1963\n" + senior, "kim", AlsoNamed, 1, false},
		{"wife before an unregistered patient", "Contact: Fatima Kim 08/23/1963\nPatient: Carl Kim", "kim", OtherName, 1, false},
	} {
		reading := printed.Reading(c.text)
		for _, turn := range []int{0, 90} {
			t.Run(fmt.Sprint(c.name, "/", turn), func(t *testing.T) {
				f := compare(turned(reading, turn))
				got, refused := f.Check(f.All(), person(c.chosen)), f.OthersPage(f.All(), person(c.chosen)) != 0
				if got.Doubt != c.doubt || got.Page != c.page || refused != c.refused {
					t.Errorf("got %+v, refused: %t; want doubt %d on page %d", got, refused, c.doubt, c.page)
				}
				if (got.Evidence == fax.EvidenceConfirmed) != (c.doubt == NoDoubt) {
					t.Errorf("the evidence is %s", got.Evidence)
				}
			})
		}
	}
}

// turned returns a reading whose pages must be turned clockwise by degrees.
func turned(upright *fax.Reading, degrees int) *fax.Reading {
	r := &fax.Reading{}
	for _, page := range upright.Pages {
		words := slices.Clone(page.Words)
		for i, w := range words {
			words[i].Box = w.Box.Rotated((360 - degrees) % 360)
		}
		r.Pages = append(r.Pages, fax.PageReading{Words: words, Sideways: degrees})
	}
	return r
}

func TestCaseNeedsNoConfirmation(t *testing.T) {
	for text, want := range map[string]string{
		"Harbour Freight, your reference #case\fContract of\n1.2.2003": fmt.Sprint(fax.EvidenceConfirmed, NoDoubt),
		"Contract of\n1.2.2003": fmt.Sprint(fax.EvidenceUnconfirmed, NoDoubt),
		"Fatima Kim #kim":       fmt.Sprint(fax.EvidenceUnconfirmed, OtherPerson),
		"Client: Ashby Mills":   fmt.Sprint(fax.EvidenceUnconfirmed, OtherName),
	} {
		f := compare(printed.Reading(text))
		f.HasCases = true
		found := f.Check(f.All(), person("case"))
		if got := fmt.Sprint(found.Evidence, found.Doubt); got != want {
			t.Errorf("%q gives %s, want %s", text, got, want)
		}
	}
}

func TestCuts(t *testing.T) {
	for _, c := range []struct {
		pages                     []string
		candidates, cuts, foreign string
	}{
		{[]string{kim, letter, kim, senior, kim}, "#kim #senior", "[4 5]", "[]"},
		{[]string{murphy, kim, murphy, letter, senior}, "#kim #senior", "[5]", "[1 3]"},
		{[]string{kim, "Re: R. Simmons", senior}, "#kim #senior", "[2]", "[]"},
		{[]string{"Fatima Kim 23.08.1963 for " + senior, senior}, "#kim #senior", "[]", "[]"},
		{[]string{newborn, "Maria Rossi 14.03.2015", "Mario Rossi 14.03.2015"}, "#infant #maria #mario #mother", "[2 3]", "[]"},
		{[]string{murphy, letter}, "", "[]", "[]"},
	} {
		f := compare(printed.Reading(strings.Join(c.pages, "\f")))
		var candidates []string
		for _, p := range f.Candidates(f.All()) {
			candidates = append(candidates, p.Number)
		}
		cuts, foreign := f.Cuts(f.All())
		if strings.Join(candidates, " ") != c.candidates || fmt.Sprint(cuts) != c.cuts || fmt.Sprint(foreign) != c.foreign {
			t.Errorf("%q has the candidates %v, the cuts %v and the foreign pages %v", c.pages, candidates, cuts, foreign)
		}
	}
}

// FuzzCheck requires that no text confirms a person whose given name it lacks.
func FuzzCheck(f *testing.F) {
	for _, text := range []string{kim + "\f" + murphy, newborn, "#kim Kim F.", "山田太郎 1970年10月20日"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		compared := compare(printed.Reading(strings.ReplaceAll(text, "Fatima", "Sandra")))
		compared.Cuts(compared.All())
		hasName := slices.ContainsFunc(compared.Pages, func(p *Page) bool { return p.texts["fatima"] })
		if compared.Check(compared.All(), person("kim")).Evidence == fax.EvidenceConfirmed && !hasName {
			t.Error("the text confirms a person whom it does not name")
		}
	})
}

// BenchmarkBatch does the work of the screen for an uncut batch: it checks each candidate against all pages.
func BenchmarkBatch(b *testing.B) {
	page := strings.Repeat("\n"+letter, 20) + "\f"
	for _, pages := range []int{3, 300} {
		b.Run(fmt.Sprint(pages, "-pages"), func(b *testing.B) {
			reading := printed.Reading(strings.Repeat(kim+page+senior+page+newborn+page, pages/3))
			for b.Loop() {
				f := compare(reading)
				f.Cuts(f.All())
				for _, x := range f.Candidates(f.All()) {
					f.Check(f.All(), x)
				}
			}
		})
	}
}
