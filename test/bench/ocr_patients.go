package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/image/font/gofont/goregular"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node"
)

// minPatientPercent is the share of patients that must be among the first five results.
const minPatientPercent = 97

var (
	givenNames = strings.Fields("Greta José Zoë Liam Aisha Björn Renée Mehmet Olivia François Priya Jürgen Chloé Wei Håkan Maria Tomáš Ingrid Noah Inés")
	surnames   = strings.Fields(`Müller Mueller Muñoz Schröder O'Brien Nguyen García Öztürk Kowalski Dvořák Weiß Sørensen Lefèvre Smith-Jones Jäger
		Fenwick Ibáñez Li Çelik Williams Krüger Hoffmann Åberg Rossi Patel Gonçalves Böhm McAllister Yilmaz Kim Núñez Baumann Łukasik Cohen Ferrari Hämäläinen`)
	printedDates = []string{"02.01.2006", "2.1.2006", "01/02/2006", "2006-01-02", "2 January 2006", "Jan 2, 2006", "02.01.06"}
	typedDates   = []string{"02.01.2006", "2.1.2006", "1/2/2006", "2006-01-02"}
	// keyboards spell a name as it is, transcribed, and without accents.
	keyboards = []*strings.Replacer{strings.NewReplacer(),
		strings.NewReplacer("ü", "ue", "ö", "oe", "Ö", "Oe", "ä", "ae", "ß", "ss", "ø", "oe", "Å", "Aa"),
		strings.NewReplacer("ü", "u", "ö", "o", "Ö", "O", "ä", "a", "ñ", "n", "í", "i", "á", "a", "ú", "u", "è", "e", "ç", "c", "Ç", "C", "ř", "r", "Ł", "L", "ø", "o")}
)

// unsealed leaves the keys of the index's files unencrypted.
type unsealed struct{}

func (unsealed) Sealed(b []byte) ([]byte, error) { return b, nil }
func (unsealed) Opened(b []byte) ([]byte, error) { return b, nil }

// measurePatients reads a short noisy page for each invented patient, in English only, and searches for
// the surname and the date of birth in a notation that is chosen independently of the page's.
func (r *ocrRun) measurePatients(only string) error {
	const row = "patients, standard"
	if !strings.Contains(row, only) {
		return nil
	}
	ctx, rng := context.Background(), rand.New(rand.NewPCG(7, 8))
	read, _, err := node.Reading{On: true, Languages: []string{"eng"}}.Reader(ctx, r.dir)
	if err != nil {
		return err
	}
	pick := func(list []string) string { return list[rng.IntN(len(list))] }
	texts, faxes, searches := map[search.TextKey]search.Text{}, []search.Fax{}, []string{}
	for i := range r.patients {
		name, born := pick(surnames), time.Date(1930, 1, 1+rng.IntN(33000), 0, 0, 0, 0, time.UTC)
		paper := whitePaper(420)
		typeset(paper, goregular.TTF, float64(9+rng.IntN(3)), 16, 220+rng.IntN(20), 160+rng.IntN(20), 0,
			pick(letter), fmt.Sprintf("Patient: %s %s, born %s", pick(givenNames), name, born.Format(pick(printedDates))), pick(letter))
		p, err := read(ctx, scanAsFax(paper, t4.Standard, 2*rng.Float64()-1, 25, rng))
		if err != nil {
			return err
		}
		key := search.TextKey(i + 1)
		texts[key] = search.TextOf(&fax.Reading{Pages: []fax.PageReading{p}})
		faxes = append(faxes, search.Fax{Place: fax.Place{At: fax.Millis(r.patients - i), ID: fmt.Sprint(i)}, Text: key})
		searches = append(searches, keyboards[rng.IntN(len(keyboards))].Replace(name)+" "+born.Format(pick(typedDates)))
	}
	index, err := search.OpenTextIndex(filepath.Join(r.dir, "index"), unsealed{})
	if err == nil {
		err = index.AddTexts(texts)
	}
	lists := search.NewIndex(func(_ string, s search.Span, limit int) ([]search.Fax, error) {
		within := slices.DeleteFunc(slices.Clone(faxes), func(f search.Fax) bool {
			return search.Compare(f.Place, s.From) < 0 || search.Compare(f.Place, s.Before) >= 0
		})
		return within[:min(len(within), limit)], nil
	})
	var exact, listed int
	for i := 0; i < len(searches) && err == nil; i++ {
		var found []fax.Place
		var exactly int
		found, exactly, err = firstResults(ctx, lists, index, searches[i])
		switch at := slices.Index(found, faxes[i].Place); {
		case at < 0 || at >= 5:
			fmt.Fprintf(r.out, "%q misses %q\n", searches[i], texts[faxes[i].Text])
		case at < exactly:
			exact++
			fallthrough
		default:
			listed++
		}
	}
	r.bars = append(r.bars, atLeast(row+": % among the first five results", 100*float64(listed)/float64(r.patients), minPatientPercent),
		info(row+": % without near matches", 100*float64(exact)/float64(r.patients)))
	return err
}

// firstResults returns the first matches of a search, exact and then near, and the number of exact ones.
func firstResults(ctx context.Context, lists *search.Index, texts *search.TextIndex, words string) (all []fax.Place, exact int, err error) {
	q, err := search.Parse(fax.Search{Words: words}, search.Asker{Texts: texts, Now: time.Now()})
	if err != nil {
		return nil, 0, err
	}
	near, err := q.Near()
	for i, q := range append([]search.Query{q}, near...) {
		found, findErr := lists.Find(ctx, []string{"all"}, q, search.Span{Before: search.End}, 5)
		if all, err = append(all, found...), errors.Join(err, findErr); i == 0 {
			exact = len(found)
		}
	}
	return all, exact, err
}
