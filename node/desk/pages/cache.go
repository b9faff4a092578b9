package pages

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"io"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
	"github.com/faxmesh/faxmesh/node/scratch"
)

// MaxMade is the number of conversion results that are cached for later submissions of the
// same documents.
const MaxMade = 512

// readCached returns the cached conversion for key, with its pages in a new file. The file is
// nil if there is no such conversion, or if its stored pages are missing or damaged.
func (m *Maker) readCached(ctx context.Context, key cacheKey) (*scratch.File, Drawn) {
	before, ok := m.cache.get(key)
	if !ok {
		return nil, Drawn{}
	}
	r, err := m.Blobs.Open(ctx, before.hash)
	if err != nil {
		return nil, Drawn{}
	}
	defer r.Close()
	out, err := scratch.Create(m.Dir, "converted-*")
	if err != nil {
		return nil, Drawn{}
	}
	if _, err := io.Copy(out, r); err != nil {
		_ = out.Remove()
		return nil, Drawn{}
	}
	return out, before.Drawn
}

// cacheKey identifies a conversion by documents, layout, country and password. Thus the cached
// pages of an encrypted document still require its password.
type cacheKey [sha256.Size]byte

// cacheEntry is a conversion result and the hash of its pages in the store.
type cacheEntry struct {
	Drawn
	hash string
}

type conversionCache struct {
	secret [sha256.Size]byte // HMAC key, so that cache keys cannot be used to test passwords

	mu    sync.Mutex
	pages map[cacheKey]cacheEntry
	order []cacheKey // oldest first
}

func (m *conversionCache) key(all []*uploads.Document, o fax.Order) (key cacheKey) {
	type what struct {
		Documents []string
		Layout    fax.Layout
		Password  string
		Country   string
	}
	w := what{Layout: layoutOf(o), Password: o.Password, Country: o.Country}
	for _, src := range all {
		w.Documents = append(w.Documents, src.Hash)
	}
	data, _ := json.Marshal(w) // cannot fail: only strings and numbers
	sum := hmac.New(sha256.New, m.secret[:])
	sum.Write(data)
	sum.Sum(key[:0])
	return key
}

func (m *conversionCache) get(key cacheKey) (cacheEntry, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	doc, ok := m.pages[key]
	return doc, ok
}

func (m *conversionCache) put(key cacheKey, doc cacheEntry) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.pages == nil {
		m.pages = make(map[cacheKey]cacheEntry)
	}
	if _, known := m.pages[key]; !known {
		if m.order = append(m.order, key); len(m.order) > MaxMade {
			delete(m.pages, m.order[0])
			m.order = m.order[1:]
		}
	}
	m.pages[key] = doc
}

// isFaxCached reports whether doc needs no conversion for o, and returns its page count. The
// check decodes every page, so a positive result is cached.
func (m *Maker) isFaxCached(ctx context.Context, doc *uploads.Document, o fax.Order) (pages int, is bool, err error) {
	key := m.cache.key([]*uploads.Document{doc}, o)
	if known, ok := m.faxes.get(key); ok {
		return known.Pages, true, nil
	}
	if pages, is, err = m.isFax(ctx, doc, doc.Size, o.Layout.Or0()); is && err == nil {
		m.faxes.put(key, cacheEntry{Drawn{Pages: pages}, doc.Hash})
	}
	return pages, is, err
}
