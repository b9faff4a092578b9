package pages

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/replica"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
)

// recordingBlobs lists how each document is stored. A document's hash is its content.
type recordingBlobs struct {
	Blobs
	calls []string
}

func (b *recordingBlobs) record(how string, r io.Reader) (fax.Document, error) {
	content, err := io.ReadAll(r)
	b.calls = append(b.calls, string(content)+" "+how)
	return fax.Document{Hash: string(content)}, err
}

func (b *recordingBlobs) PutHere(r io.Reader) (fax.Document, error)  { return b.record("here", r) }
func (b *recordingBlobs) PutLater(r io.Reader) (fax.Document, error) { return b.record("later", r) }

// Put never finishes a copy in the background.
func (b *recordingBlobs) Put(ctx context.Context, r io.Reader) (fax.Document, int, error) {
	doc, err := b.record("now", r)
	if replica.IsBackground(ctx) {
		<-ctx.Done()
		return doc, 1, ctx.Err()
	}
	return doc, 2, err
}

// wordDrawer takes the document "fax" as it is, and fails to convert "broken".
type wordDrawer struct{}

func (wordDrawer) Ready(_ context.Context, _ io.ReaderAt, size int64, _ fax.Layout) (int, bool, error) {
	return 1, size == int64(len("fax")), nil
}

func (wordDrawer) Draw(_ context.Context, all []Original, _ fax.Layout, out io.Writer, _ func(int, int)) (Drawn, error) {
	if all[0].Size == int64(len("broken")) {
		return Drawn{}, &Unmade{errors.New("no converter")}
	}
	_, err := io.WriteString(out, "pages")
	return Drawn{Pages: 1}, err
}

func (wordDrawer) Cover(_ context.Context, _ io.ReaderAt, _ int64, _ fax.Order, _ fax.Millis, out io.Writer) (int, error) {
	_, err := io.WriteString(out, "covered")
	return 2, err
}

type textContent struct{ *strings.Reader }

func (textContent) Close() error { return nil }

func TestOnlyNeededCopiesAreAwaited(t *testing.T) {
	for _, c := range []struct {
		file    string
		cover   *fax.Cover
		preview bool
		want    string
	}{
		{"scan", nil, false, "pages now, scan later"},
		{"scan", &fax.Cover{}, false, "pages here, covered now, scan later"},
		{"fax", nil, false, "fax now"},
		{"broken", nil, false, "broken now"},
		{"scan", nil, true, "pages here"},
		{"scan", &fax.Cover{}, true, "pages here, covered here"},
	} {
		blobs := &recordingBlobs{}
		m := New(Config{Dir: t.TempDir(), Blobs: blobs, Drawer: wordDrawer{}, Log: slog.New(slog.DiscardHandler)})
		docs := []*uploads.Document{{Content: textContent{strings.NewReader(c.file)}, Size: int64(len(c.file)), Hash: c.file}}
		var j fax.Job
		var err error
		if c.preview {
			err = m.Preview(t.Context(), docs, fax.Order{Cover: c.cover}, &j)
		} else {
			err = m.Store(t.Context(), docs, fax.Order{Cover: c.cover}, &j, nil)
		}
		if got := strings.Join(blobs.calls, ", "); err != nil || got != c.want || !c.preview && j.Copies != 2 {
			t.Errorf("%+v: stored %q with %d copies, %v", c, got, j.Copies, err)
		}
	}
}

func TestPutSoonDoesNotWaitForThinLink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		doc, copies, err := New(Config{Blobs: &recordingBlobs{}}).PutSoon(t.Context(), strings.NewReader("scan"))
		if doc.Hash != "scan" || copies != 1 || err != nil {
			t.Errorf("%+v, %d copies, %v", doc, copies, err)
		}
	})
}
