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

	// minShare is the weight of a query's terms that a result must contain. Questions often have a word that their answer lacks.
	minShare = 0.25
)

type query struct {
	terms  []term
	phrase string // all stems from the first term on
}

// term is a word of a query. Rare words weigh more, and the weights of a query add up to 1.
type term struct {
	stem   string
	weight float64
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

// parseQuery returns the distinct words of typed, except stop words, weighted by their inverse
// document frequency in all, as in BM25.
func parseQuery(all []*section, typed string) query {
	words := stems(typed)
	for len(words) > 0 && slices.Contains(stopWords, words[0]) { // such as "how do I"
		words = words[1:]
	}
	q := query{phrase: phrase(words...)}
	total := 0.0
	for _, w := range words {
		if slices.Contains(stopWords, w) || q.has(w) {
			continue
		}
		found := 0.0
		for _, s := range all {
			found += float64(min(s.counts[w], 1))
		}
		weight := math.Log(1 + (float64(len(all))-found+0.5)/(found+0.5))
		q.terms = append(q.terms, term{w, weight})
		total += weight
	}
	for i := range q.terms {
		q.terms[i].weight /= total
	}
	return q
}

func (q query) has(stem string) bool {
	return slices.ContainsFunc(q.terms, func(t term) bool { return t.stem == stem })
}

// share returns the weight of the terms that are present.
func (q query) share(present func(stem string) bool) (weight float64) {
	for _, t := range q.terms {
		if present(t.stem) {
			weight += t.weight
		}
	}
	return weight
}

// search returns the sections that match typed best, and the number of the other matches.
func search(all []*section, typed string) (results []result, more int) {
	q := parseQuery(all, typed)
	for _, s := range all {
		if q.share(s.has) >= minShare {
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
		if len(q.terms) == 2 && s.heading.stems == phrase(q.terms[0].stem) && strings.HasPrefix(p.stems, phrase(q.terms[1].stem)) {
			score = 5 // the definition of SECTION.KEY
		}
		if score > r.score || r.best == "" {
			r.best, r.score = p.text, score
		}
	}
	r.score += 2 * q.match(s.heading)
	for _, t := range q.terms {
		// As in BM25, each repetition adds less, and a long section needs more of them.
		n := float64(s.counts[t.stem])
		r.score += 2 * t.weight * n / (n + 1 + float64(s.length)/200)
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
	switch {
	case strings.HasPrefix(p.stems, q.phrase):
		return 2
	case strings.Contains(p.stems, q.phrase):
		return 1.5
	}
	return math.Pow(q.share(p.has), 1.5)
}

// excerpt returns the part of text around the first term, with all terms marked.
func (q query) excerpt(text string) template.HTML {
	fields := strings.Fields(text)
	first := slices.IndexFunc(fields, func(f string) bool { return slices.ContainsFunc(stems(f), q.has) })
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
		if w := text[at[0]:at[1]]; q.has(stem(w)) {
			html += template.HTMLEscapeString(text[done:at[0]]) + "<mark>" + w + "</mark>"
			done = at[1]
		}
	}
	return template.HTML(html + template.HTMLEscapeString(text[done:]))
}
