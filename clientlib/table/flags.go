package table

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
)

// The values of a yes/no column, as people and localized spreadsheets write them.
var (
	yesWords = words(`yes y true t 1 -1 x ✓ ✔ ja j wahr oui vrai sí si sì verdadero vero sim waar はい`)
	noWords  = words(`no n false f 0 nein falsch non faux falso não nee onwaar いいえ`)
)

// YesNo parses a cell of the named yes/no column. It returns blank for an empty cell, and refuses an unknown value.
func YesNo(column, value string, blank bool) (bool, error) {
	switch value = strings.TrimSpace(Unescape(value)); {
	case value == "":
		return blank, nil
	case fax.Names(yesWords, value):
		return true, nil
	case fax.Names(noWords, value):
		return false, nil
	}
	return false, fmt.Errorf("the value %.40q in the column %.60q is not understood; write yes or no", value, column)
}

// Fields of the columns that say whether a recipient accepts faxes.
const (
	optOut = "fax opt-out"
	optIn  = "fax opt-in"
)

// Phrases in the names of those columns. The first group of each pattern is a negation.
var (
	optOutName = regexp.MustCompile(`(\bnot |nicht )?(?:opt(ed|ing)? ?out|unsubscribed?|(black|block) ?list(ed)?|blocked|gesperrt|abgemeldet|` +
		`(werbe)?(sperre|verbot|widerspruch)|\b(do ?not|don ?t|never) ?(contact|.*fax)|no ?faxes|keine? ?fax|nicht ?faxen|` +
		`ne ?pas ?faxer|no ?enviar ?fax|不可|禁止|拒否|\b(fax|consent|opt in).*(withdrawn|revoked|refused|declined|denied|expired)|widerruf)`)
	optInName = regexp.MustCompile(`(\b(?:not?|nicht|keine?|ohne) (?:fax ?)?)?(?:opt(ed)? ?in|consent|permission|allow|erlaubt|einwilligung|` +
		`fax ?ok\b|ok ?to ?fax)`)
	negation = regexp.MustCompile(`\b(not?|never|nicht|keine?|out|withdrawn|revoked|refused|declined|denied|expired|cancell?ed)\b|` +
		`widerruf|aufgehoben|gesperrt|blocked|unsubscribe`)
	fillerWords = regexp.MustCompile(`^contact |\b(yes no|no yes|ja nein|[yjnc]|has|is|flag|status|date|marketing)\b`)
)

// consentWords are the words, beside those for fax, that the heading of a consent may have.
var consentWords = words(`opt opted in optin consent consented permission allow allowed ok to for by on file send receive
	given granted signed received obtained confirmed patient customer einwilligung erlaubt erteilt per zum für`)

// isAmbiguous reports whether a word in the heading of an optIn or optOut column may reverse its meaning, as in
// "Fax Consent Missing" and "Fax Opt Out Revoked".
func (c column) isAmbiguous() bool {
	h := headingOf(c.name)
	if c.field == optOut {
		return len(negation.FindAllString(h.phrase(), 2)) > 1
	}
	isUnknown := func(word string) bool { return !slices.Contains(consentWords, word) && !intake.SaysFax(word) }
	return h.hasWord([]string{"date"}) || !optOutName.MatchString(h.phrase()) && slices.ContainsFunc(words(h.phrase()), isUnknown)
}

// describesConsent reports whether c has the date or the notes of a consent that another of the columns gives.
func describesConsent(c column, columns []column) bool {
	isDetail := func(c column) bool {
		h := headingOf(c.name)
		return h.has(words("date datum note notes comment comments source")) && !h.has(words("expiry expiration ablauf"))
	}
	return c.field == optIn && isDetail(c) && slices.ContainsFunc(columns, func(o column) bool { return o.field == optIn && !isDetail(o) })
}

// phrase returns the words of the heading without those that any yes/no column may have.
func (h heading) phrase() string {
	return strings.Join(words(fillerWords.ReplaceAllString(strings.Join(h.words, " "), "")), " ")
}

// consentField returns optOut or optIn for the heading of such a column, and otherwise "". Other words
// may surround the phrase only if the heading mentions fax, because they may name another channel.
func (h heading) consentField() string {
	name := h.phrase()
	out, in := optOutName.FindStringSubmatch(name), optInName.FindStringSubmatch(name)
	isOut := out != nil && (intake.SaysFax(name) || out[0] == name)
	isIn := in != nil && (intake.SaysFax(name) || in[0] == name && strings.Contains(name, "opt"))
	switch {
	case isOut && out[1] == "", isIn && in[1] != "":
		return optOut
	case isOut, isIn:
		return optIn
	}
	return ""
}

// checkConsent returns an error if no row's consent can be read from the optIn or optOut column c.
func checkConsent(c column, hasValues bool) error {
	switch {
	case c.isAmbiguous():
		return fmt.Errorf("the heading %.60q is not understood; change it to Fax Consent or Fax Opt Out, or remove the column", c.name)
	case c.field == optIn && !hasValues: // an import would take every entry's number
		return fmt.Errorf("the column %.60q is empty; write yes or no, or remove it", c.name)
	}
	return nil
}

// markOptOuts sets optedOut or unclear in the rows that must get no fax, and reports their count to f. An
// empty cell gives no consent. An explicit refusal holds for every row with the same number.
func markOptOuts(f *intake.File, line int, columns []column, rows []record) {
	for i, c := range columns {
		if c.field != optOut && c.field != optIn || describesConsent(c, columns) {
			continue
		}
		count, unusable := 0, checkConsent(c, slices.ContainsFunc(rows, func(row record) bool { return row.has(i) }))
		refused := map[string]bool{}
		for _, row := range rows {
			if yes, err := YesNo(c.name, row.texts(i + 1)[i], false); err == nil && row.has(i) && yes == (c.field == optOut) {
				for _, key := range row.faxKeys(columns) {
					refused[key] = true
				}
			}
		}
		for k, row := range rows {
			yes, err := YesNo(c.name, row.texts(i + 1)[i], false)
			err = cmp.Or(unusable, err)
			shared := len(refused) > 0 && slices.ContainsFunc(row.faxKeys(columns), func(key string) bool { return refused[key] })
			if err != nil {
				rows[k].unclear = err
			} else if (shared || yes == (c.field == optOut)) && !row.optedOut {
				rows[k].optedOut = true
				count++
			}
		}
		if count > 0 {
			f.Fault(line, "rows that are left out because of the column %.60q: %d", c.name, count)
		}
	}
}

// faxKeys returns the row's fax numbers without prefixes, so that 030 5550102 equals +49 30 5550102.
func (r record) faxKeys(columns []column) (keys []string) {
	for _, n := range entry(&intake.File{}, r.line, columns, readingOrder(columns), r.values(columns)).Numbers {
		if intake.IsFax(n) {
			keys = append(keys, dialPrefix.ReplaceAllString(fax.Digits(n.Number), ""))
		}
	}
	return keys
}

// dialPrefix matches a country code (ITU-T E.164) or a trunk prefix.
var dialPrefix = regexp.MustCompile(`^((\+|00)([17]|2[07]|3[0-469]|4[013-9]|5[1-8]|6[0-6]|8[1246]|9[0-58]|\d{3})0?|[01])`)
