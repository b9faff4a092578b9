package pages

import (
	"context"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
)

// Limits on the snippets of one search. A fax whose text does not arrive in time is listed without one.
const (
	snippetTimeout = 3 * time.Second
	snippetLoaders = 16
)

// LoadReading reads the reading with the given hash.
func LoadReading(ctx context.Context, b Blobs, hash string) (*fax.Reading, error) {
	r, err := b.Open(ctx, hash)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return search.DecodeReading(r)
}

// LoadText reads only the words of the reading with the given hash.
func LoadText(ctx context.Context, b Blobs, hash string) (search.Text, error) {
	r, err := b.Open(ctx, hash)
	if err != nil {
		return "", err
	}
	defer r.Close()
	return search.DecodeText(r)
}

func readingAndSnippet(item fax.Item) (*fax.Document, **fax.Snippet) {
	if f := item.Received; f != nil {
		return f.Reading, &f.Snippet
	}
	return item.Job.Reading, &item.Job.Snippet
}

// AddSnippets sets the Snippet of the faxes that q has found, if their text has a search word.
func (p *Maker) AddSnippets(ctx context.Context, q search.Query, items []fax.Item) {
	targets := map[string][]**fax.Snippet{} // by hash; the faxes of an order share their reading
	want := func(reading *fax.Document, snippet **fax.Snippet) {
		if reading != nil && q.InText(search.TextKeyOf(reading.Hash)) {
			targets[reading.Hash] = append(targets[reading.Hash], snippet)
		}
	}
	for _, item := range items {
		want(readingAndSnippet(item))
	}
	ctx, cancel := context.WithTimeout(ctx, snippetTimeout)
	defer cancel()
	var loading sync.WaitGroup
	defer loading.Wait()
	slots := make(chan struct{}, snippetLoaders)
	for hash, snippets := range targets {
		slots <- struct{}{}
		if ctx.Err() != nil {
			return
		}
		loading.Go(func() {
			defer func() { <-slots }()
			text, err := LoadText(ctx, p.Blobs, hash)
			if err != nil {
				p.Log.Debug("cannot load the text of a fax for its snippet", "document", hash, "err", err)
				return
			}
			found := q.Snippet(text)
			for _, s := range snippets {
				*s = found
			}
		})
	}
}
