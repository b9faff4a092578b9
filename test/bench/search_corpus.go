package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/search"
)

// Shape of the generated text.
const (
	pagesPerFax   = 4
	wordsPerPage  = 250
	vocabulary    = 500_000 // words, with frequencies by Zipf's law
	uniqueEvery   = 25      // one word in this many is a random number, like an ID or a misread word
	clerkEvery    = 10      // the clerk may see one fax in this many
	searchResults = 50      // as in a list of the web client
	faxesPerFile  = 1000
)

// textSearch is a search and the IDs that it must find for the administrator and for the clerk.
type textSearch struct {
	words string
	ranks []int32 // of the words in the vocabulary
	want  [2][]string
	// A search with a mistyped word has no exact matches, and lists faxes with the right word as near ones.
	mistyped bool
	wantNear [2][]string
}

// corpus generates faxes with text.
type corpus struct {
	faxes    int
	random   *rand.Rand
	words    []string // by rank
	sample   []int32  // ranks, drawn by frequency
	lastIn   []int    // by rank: 1 + the last fax that had the word
	searches []*textSearch
}

func newCorpus(faxes, searches int) *corpus {
	c := &corpus{faxes: faxes, random: rand.New(rand.NewPCG(1, 1)), lastIn: make([]int, vocabulary), sample: make([]int32, min(faxes*1000, 1<<23))}
	for rank := range vocabulary { // frequent words are short, and the last letter keeps each from being a prefix of another
		var word []byte
		for n := rank + 1; n > 0; n /= 90 {
			word = append(word, "bcdfghjklmnprstvwz"[n%18], "aeiou"[n%5])
		}
		c.words = append(c.words, string(word)+"x")
	}
	zipf := rand.NewZipf(c.random, 1.07, 2.7, vocabulary-1)
	for i := range c.sample {
		c.sample[i] = int32(zipf.Uint64())
	}
	for i := range searches { // one to three words, from every order of magnitude of frequency
		q := &textSearch{}
		for range 1 + i%3 {
			rank := c.random.IntN(vocabulary >> c.random.IntN(18))
			word := c.words[rank]
			if i%4 == 3 && len(word) >= 5 && !q.mistyped {
				word, q.mistyped = word[:3]+"y"+word[4:], true // no word has that letter
			}
			q.words, q.ranks = q.words+word+" ", append(q.ranks, int32(rank))
		}
		if q.mistyped && i%8 == 7 { // a patient who is not there; the date is similar to many of the numbers
			q.words, q.ranks = q.words+fmt.Sprintf("%d.%d.%d", 1+i%28, 1+i%12, 1930+i%70), nil
		}
		c.searches = append(c.searches, q)
	}
	return c
}

// text generates the words of fax i, which must be older than those before. It notes the searches
// that list the fax, and reports whether there are any.
func (c *corpus) text(i int) (words []string, listed bool) {
	words = make([]string, pagesPerFax*wordsPerPage)
	from := c.random.IntN(len(c.sample))
	for n := range words {
		if rank := c.sample[(from+n)%len(c.sample)]; n%uniqueEvery != 0 {
			words[n], c.lastIn[rank] = c.words[rank], i+1
		} else {
			words[n] = strconv.Itoa(c.random.IntN(100_000_000))
		}
	}
	for _, q := range c.searches {
		found := q.ranks != nil && !slices.ContainsFunc(q.ranks, func(rank int32) bool { return c.lastIn[rank] != i+1 })
		for user, sees := range []bool{true, i%clerkEvery == 0} {
			want := &q.want[user]
			if q.mistyped {
				want = &q.wantNear[user]
			}
			if found && sees && len(*want) < searchResults {
				*want, listed = append(*want, recordID(i)), true
			}
		}
	}
	return words, listed
}

func readingOf(words []string) []byte {
	r := fax.Reading{OCR: true}
	for page := range slices.Chunk(words, wordsPerPage) {
		var p fax.PageReading
		for n, w := range page {
			p.Words = append(p.Words, fax.PageWord{Text: w, Line: n / 10, Box: fax.Box{X: 500 + n%10*900, Y: 500 + n/10*350, W: 90 * len(w), H: 120}})
		}
		r.Pages = append(r.Pages, p)
	}
	return search.EncodeReading(&r)
}

func madeUpDocument(name string) fax.Document {
	return fax.Document{Hash: fmt.Sprintf("%x", sha256.Sum256([]byte(name))), Size: documentSize, Pages: pagesPerFax}
}

// store writes the faxes and their index to the stopped node in dir, and returns the size of the
// index. To save time, it stores the text as a document only if a search needs it for a snippet.
func (c *corpus) store(ctx context.Context, dir, ip string, out io.Writer) (indexMiB float64, err error) {
	node, err := cluster.Open(ctx, cluster.Options{Dir: dir, PeerListen: ip + ":7487", ClientAddr: ip + ":7488"})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, node.Close()) }()
	dir = filepath.Join(dir, datadir.Own, datadir.TextIndex)
	index, err := search.OpenTextIndex(dir, node.Blobs().AtRest)
	if err == nil {
		_, err = node.Propose(ctx, ledger.OfferReading{Node: "north", Codes: true, OCR: true})
	}
	for end := c.faxes; end > 0 && err == nil; end -= faxesPerFile {
		texts, readings := map[search.TextKey][]string{}, map[int]fax.Document{}
		for i := end - 1; i >= max(0, end-faxesPerFile) && err == nil; i-- {
			words, listed := c.text(i)
			doc := madeUpDocument("text of " + recordID(i))
			if listed {
				doc, _, err = node.Blobs().Put(ctx, bytes.NewReader(readingOf(words)))
			}
			texts[search.TextKeyOf(doc.Hash)], readings[i] = words, doc
		}
		indexed := make(chan error)
		go func() { indexed <- index.Add(texts) }()
		err = errors.Join(err, receiveAll(ctx, node, readings), <-indexed)
		if end%(25*faxesPerFile) == 0 {
			fmt.Fprintf(out, "%d faxes to go\n", end)
		}
	}
	files, _ := os.ReadDir(dir) // the searches fail without them
	for _, f := range files {
		if info, err := f.Info(); err == nil {
			indexMiB += float64(info.Size()) / (1 << 20)
		}
	}
	return indexMiB, err
}

// receiveAll files a fax for each reading, many at once so that the commands are batched.
func receiveAll(ctx context.Context, node *cluster.Cluster, readings map[int]fax.Document) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var proposing sync.WaitGroup
	slots := make(chan struct{}, 4*singleWriters)
	for i, reading := range readings {
		slots <- struct{}{}
		proposing.Go(func() {
			defer func() { <-slots }()
			f := fax.ReceivedFax{ID: recordID(i), Node: "north", Line: "line1", Called: "0301", Caller: "030" + numberOf(i), Name: nameOf(i),
				Fax: madeUpDocument(recordID(i)), At: 1_700_000_000_000 + fax.Millis(i)*1000, Assigned: []string{"admin"}}
			if i%clerkEvery == 0 {
				f.Assigned = []string{clerk(0)}
			}
			for _, c := range []ledger.Command{ledger.Receive{Fax: f}, ledger.RecordReading{Fax: f.ID, Received: true, Document: reading, OCR: true, Node: "north", At: f.At}} {
				_, err := node.Propose(ctx, c)
				for try := 1; try < recordTries && (fax.KindOf(err) == fax.Unavailable || errors.Is(err, context.DeadlineExceeded)); try++ {
					if _, err = node.Propose(ctx, c); fax.KindOf(err) == fax.NotFound { // an earlier try has recorded the reading
						err = nil
					}
				}
				if err != nil {
					fail(err)
				}
			}
		})
	}
	proposing.Wait()
	return context.Cause(ctx)
}
