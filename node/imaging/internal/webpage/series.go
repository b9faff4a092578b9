package webpage

import "regexp"

// minSeries is the number of similar images that make a list of illustrated entries.
const minSeries = 3

// series is a kind of list in which the text says all that a reader needs.
type series int

const (
	noSeries series = iota
	people          // the portraits of a programme or staff list
	articles        // the pictures of an order or price list
)

var (
	// peopleFolder matches the address of an image in a folder of portraits.
	peopleFolder = regexp.MustCompile(`(?i)(?:^|/)(?:speaker|staff|team|people|member|presenter|faculty)s?(?:[_-]?(?:images?|photos?|pics?))?/`)
	// price matches an amount with the sign or code of a currency.
	price = regexp.MustCompile(`\d\pZ*(?:\p{Sc}|(?:USD|EUR|GBP|CHF|AUD|CAD|INR)\b)|\p{Sc}\pZ*\d`)
	// productName matches the address of a shop's picture. A receipt or a photograph of damage also stands beside an amount.
	productName = regexp.MustCompile(`(?i)produ[ck]t|catalog|artikel|thumb|[_/-](?:sm|small|items?)[_/.-]`)
)

// seriesOf returns the kind of list to which the image e may belong.
func (p *page) seriesOf(e *element) series {
	const near = 300 // bytes of text, most of them often spaces
	if e.tag != "img" || e.hidden {
		return noSeries
	}
	text := p.text.String()
	switch src := e.attr("src"); {
	case peopleFolder.MatchString(src):
		return people
	case productName.MatchString(src+" "+e.names()) && price.MatchString(text[max(0, e.from-near):min(len(text), e.from+near)]):
		return articles
	}
	return noSeries
}

// isInSeries reports whether the image e illustrates an entry of a list.
func (p *page) isInSeries(e *element) bool {
	kind := p.seriesOf(e)
	return kind != noSeries && p.inSeries[kind] >= minSeries
}
