package routing

import (
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/likeness"
	"github.com/faxmesh/faxmesh/cluster/search"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// content is what the pages of a fax hold, prepared for matching. Without a reading it is empty.
type content struct {
	codes  []string
	text   string // see phrase
	joined string // text without its hyphens at line ends, which may or may not separate words
	answer bool   // see Call.Sender

	moreCodes, moreText bool // parts of the fax have yet to be read
	open                bool // contentMismatch has returned a result that those parts may change
}

func contentOf(call Call) (c content) {
	r := call.Reading
	if c.answer = call.Sender != ""; r == nil {
		return c
	}
	var text, joined strings.Builder
	for _, p := range r.Pages {
		for line := range strings.Lines(p.Text()) {
			text.WriteString(line)
			if word := strings.TrimSpace(line); search.Hyphenated(word) {
				_, hyphen := utf8.DecodeLastRuneInString(word)
				line = word[:len(word)-hyphen]
			}
			joined.WriteString(line)
		}
		for _, code := range p.Codes {
			c.codes = append(c.codes, withoutSeparators(code.Value))
		}
	}
	c.text, c.joined = phrase(text.String()), phrase(joined.String())
	return c
}

// withoutSeparators removes the GS characters between the fields of a code, which nobody can type.
func withoutSeparators(code string) string { return strings.ReplaceAll(code, "\x1d", "") }

// phrase returns the words of text in lower case and without accents, which OCR often drops, each
// between single spaces. In scripts that have no spaces, each character is a word.
func phrase(text string) string {
	var spaced strings.Builder
	for _, r := range likeness.Shape(text) {
		switch {
		case unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana):
			spaced.WriteString(" " + string(r) + " ")
		case unicode.In(r, unicode.Letter, unicode.Number, unicode.Mark):
			spaced.WriteRune(r)
		default:
			spaced.WriteByte(' ')
		}
	}
	return " " + strings.Join(strings.Fields(spaced.String()), " ") + " "
}

// contentMismatch returns the name of the first condition on the pages that fails, or "".
func (r *compiledRule) contentMismatch(c *content) string {
	hasCode := func(want string) bool {
		prefix, open := strings.CutSuffix(withoutSeparators(want), "*")
		return slices.ContainsFunc(c.codes, func(code string) bool { return code == prefix || open && strings.HasPrefix(code, prefix) })
	}
	hasText := func(want string) bool {
		words := phrase(want)
		if strings.HasSuffix(want, "*") {
			words = strings.TrimSuffix(words, " ")
		}
		return strings.Contains(c.text, words) || strings.Contains(c.joined, words)
	}
	c.open = c.open || r.ToSender && c.moreCodes // the code of a second sender would void the answer
	switch {
	case r.ToSender && !c.answer:
		return "answer code"
	case len(r.Codes) > 0 && !slices.ContainsFunc(r.Codes, hasCode):
		c.open = c.open || c.moreCodes
		return "bar code"
	case len(r.Texts) > 0 && !slices.ContainsFunc(r.Texts, hasText):
		c.open = c.open || c.moreText
		return "text"
	}
	return ""
}

// forSender returns the rule with the sender of the answered fax among its accounts, if it is to get the answer.
func (r *compiledRule) forSender(sender string) *fax.RoutingRule {
	if !r.ToSender {
		return r.RoutingRule
	}
	rule := *r.RoutingRule
	rule.Accounts = append(slices.Clip(rule.Accounts), sender)
	return &rule
}

func readCode(value string) (string, error) { return value, nil }

func readText(value string) (string, error) {
	if strings.TrimSpace(phrase(value)) == "" {
		return "", fax.Errorf(fax.Invalid, "no fax can match the text %.80q: write at least one letter or digit", value)
	}
	return value, nil
}

// await records in f that its routing waits for up to the given seconds, unless that is 0 or the
// call cannot wait.
func await(f *fax.ReceivedFax, c Call, seconds int) {
	if f.RouteBy, f.RouteAs = 0, nil; seconds > 0 && !c.Filed.IsZero() {
		f.RouteBy = fax.At(c.Filed.Add(time.Duration(seconds) * time.Second))
		f.RouteAs = &fax.Arrival{Line: c.Place, Number: c.Line, Blocks: c.Blocks, Caller: c.Caller, Site: fax.Location(c.Site)}
	}
}

// AwaitedCall returns the call of a fax whose routing has waited for its reading.
func AwaitedCall(f fax.ReceivedFax) Call {
	c := Call{At: f.At.Time()}
	if a := f.RouteAs; a != nil {
		c.Place, c.Line, c.Blocks, c.Caller, c.Site = a.Line, a.Number, a.Blocks, a.Caller, numbering.Place(a.Site)
	}
	return c
}

// Settled reports whether the routing of f is certain, although c.Reading may lack its text, or the
// bar codes of its later pages.
func (r Rules) Settled(f fax.ReceivedFax, c Call) bool {
	if c.Reading == nil {
		return false
	}
	pages := contentOf(c)
	pages.moreCodes, pages.moreText = len(c.Reading.Pages) < min(f.Fax.Pages, fax.MaxReadPages), !c.Reading.OCR
	r.decide(c.of(&f), &pages)
	return !pages.open
}

// ReadingOf returns a reading with the text and bar code of a dry run.
func ReadingOf(call fax.RoutingCall) *fax.Reading {
	page := fax.PageReading{Words: []fax.PageWord{{Text: call.Text}}}
	if call.Code != "" {
		page.Codes = []fax.Code{{Value: call.Code}}
	}
	return &fax.Reading{Pages: []fax.PageReading{page}}
}
