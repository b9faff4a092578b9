package manual

import (
	"cmp"
	"html/template"
	"math"
	"net/http"
	"slices"
	"strings"
)

const (
	maxQuery     = 200 // bytes; a search needs no login
	maxResults   = 20
	excerptWords = 40
	leadingWords = 12 // of an excerpt, before the first match
)

// stopWords need not occur in a result, so that a question finds its answer.
var stopWords = stems("a an and are can do does for how I in is it my of the to what when where why with")

type query struct {
	terms  []string // distinct stems, without stop words
	phrase string   // all stems, in order
}

type result struct {
	*section
	Excerpt template.HTML
	best    string // the passage for the excerpt
	score   float64
}

func serveSearch(w http.ResponseWriter, r *http.Request) {
	typed := r.URL.Query().Get("q")
	typed = strings.ToValidUTF8(typed[:min(len(typed), maxQuery)], "")
	results, more := search(sections(), typed)
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	_ = layout.Execute(w, map[string]any{"Title": "Search", "Query": typed, "Results": results, "More": more}) // the client may be gone
}

// search returns the best sections that contain all words of typed, and the number of the others.
func search(all []*section, typed string) (results []result, more int) {
	words := stems(typed)
	q := query{phrase: phrase(words...)}
	for _, w := range words {
		if !slices.Contains(stopWords, w) && !slices.Contains(q.terms, w) {
			q.terms = append(q.terms, w)
		}
	}
	for _, s := range all {
		if len(q.terms) > 0 && !slices.ContainsFunc(q.terms, func(term string) bool { return s.counts[term] == 0 }) {
			results = append(results, q.rank(s))
		}
	}
	slices.SortStableFunc(results, func(a, b result) int { return cmp.Compare(b.score, a.score) })
	shown := results[:min(len(results), maxResults)]
	for i := range shown {
		shown[i].Excerpt = q.excerpt(shown[i].best)
	}
	return shown, len(results) - len(shown)
}

// rank scores s by its best passage, its heading and the frequency of the terms.
func (q query) rank(s *section) result {
	r := result{section: s}
	for _, p := range s.passages {
		score := q.match(p)
		if len(q.terms) == 2 && s.heading.stems == phrase(q.terms[0]) && strings.HasPrefix(p.stems, phrase(q.terms[1])) {
			score = 5 // the definition of SECTION.KEY
		}
		if score > r.score || r.best == "" {
			r.best, r.score = p.text, score
		}
	}
	r.score += 2 * q.match(s.heading)
	for _, term := range q.terms {
		// As in BM25, each repetition adds less, and a long section needs more of them.
		n := float64(s.counts[term])
		r.score += n / (n + 1 + float64(s.length)/200) / float64(len(q.terms))
	}
	if strings.HasPrefix(s.URL, Root+"reference/") {
		r.score *= 0.9 // instructions precede exact rules
	} else if strings.HasPrefix(s.URL, Root+"use/") {
		r.score *= 1.5 // most readers are clerks
	}
	return r
}

// match scores a passage from 0 to 2: for its share of the terms, for having them as a phrase, and for
// starting with the phrase, as the table row that defines a setting does.
func (q query) match(p passage) float64 {
	found := 0
	for _, term := range q.terms {
		if strings.Contains(p.stems, phrase(term)) {
			found++
		}
	}
	switch {
	case strings.HasPrefix(p.stems, q.phrase):
		return 2
	case strings.Contains(p.stems, q.phrase):
		return 1.5
	}
	return math.Pow(float64(found)/float64(len(q.terms)), 1.5)
}

// excerpt returns the part of text around the first term, with all terms marked.
func (q query) excerpt(text string) template.HTML {
	isTerm := func(stem string) bool { return slices.Contains(q.terms, stem) }
	fields := strings.Fields(text)
	first := slices.IndexFunc(fields, func(f string) bool { return slices.ContainsFunc(stems(f), isTerm) })
	start := max(min(first-leadingWords, len(fields)-excerptWords), 0)
	end := min(start+excerptWords, len(fields))
	text = strings.Join(fields[start:end], " ")
	if start > 0 {
		text = "… " + text
	}
	if end < len(fields) {
		text += " …"
	}
	html, done := "", 0
	for _, at := range word.FindAllStringIndex(text, -1) {
		if w := text[at[0]:at[1]]; isTerm(stem(w)) {
			html += template.HTMLEscapeString(text[done:at[0]]) + "<mark>" + w + "</mark>"
			done = at[1]
		}
	}
	return template.HTML(html + template.HTMLEscapeString(text[done:]))
}
