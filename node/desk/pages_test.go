package desk

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/pages"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
)

// Several uploads form one fax. The job retains all originals, and the client gets progress
// reports.
func TestJoinedDocuments(t *testing.T) {
	d, w := setUp(t)
	s := login(t, d, "clerk")
	o := fax.Order{ID: "joined", Upload: upload(t, d, s, "PAGE one"), More: []string{upload(t, d, s, "FAX two"), upload(t, d, s, "PAGE three")}, Number: "123"}
	var told []string
	j, err := d.VisitOf(s).SubmitTold(t.Context(), o, func(done, of int) { told = append(told, fmt.Sprint(done, "/", of)) })
	if err != nil {
		t.Fatal(err)
	}
	if j.Fax.Pages != 3 || len(j.More) != 2 || !slices.Equal(told, []string{"1/3", "2/3", "3/3"}) {
		t.Errorf("%+v, told %v", j, told)
	}
	if got := w.content(j.Fax.Hash); got != "TIFF PAGE oneTIFF FAX twoTIFF PAGE three" {
		t.Errorf("the fax is %q", got)
	}
	for i, want := range []string{"PAGE one", "FAX two", "PAGE three"} {
		if got := w.content(j.Sources()[i].Hash); got != want {
			t.Errorf("original %d is %q", i+1, got)
		}
	}
	// The uploads are consumed, and a retry returns the same job.
	again, err := d.VisitOf(s).Submit(t.Context(), o)
	if err != nil || again.ID != j.ID {
		t.Errorf("the same order again: %v", err)
	}
	o.ID = "other"
	if _, err := d.VisitOf(s).Submit(t.Context(), o); fax.KindOf(err) != fax.NotFound {
		t.Errorf("another order of the same uploads: %v", err)
	}
}

// content reads a document from the store.
func (w *testCluster) content(hash string) string {
	w.t.Helper()
	r, err := w.Open(w.t.Context(), hash)
	if err != nil {
		w.t.Fatal(err)
	}
	defer r.Close()
	data, err := io.ReadAll(r)
	if err != nil {
		w.t.Fatal(err)
	}
	return string(data)
}

// An invalid layout is rejected, and the upload can be reused.
func TestLayoutIsChecked(t *testing.T) {
	d, _ := setUp(t)
	s := login(t, d, "clerk")
	one, two := upload(t, d, s, "PAGE one"), upload(t, d, s, "PAGE two")
	for want, o := range map[string]fax.Order{
		"page size":                   {Upload: one, Layout: &fax.Layout{Paper: "a7"}},
		"invalid page range":          {Upload: one, Layout: &fax.Layout{Pages: "3-1"}},
		"only with a single document": {Upload: one, More: []string{two}, Layout: &fax.Layout{Pages: "1"}},
		"too many":                    {Upload: one, More: make([]string, fax.MaxDocuments)},
		"no finished upload":          {Upload: one, More: []string{"nothing"}},
	} {
		o.ID, o.Number = "wish", "123"
		if _, err := d.VisitOf(s).Submit(t.Context(), o); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", want, err)
		}
	}
	j, err := d.VisitOf(s).Submit(t.Context(), fax.Order{ID: "wish", Number: "123", Upload: one, Layout: &fax.Layout{Pages: "1-2"}})
	if err != nil || j.Layout.Or0().Pages != "1-2" {
		t.Errorf("%+v, %v", j, err)
	}
}

// emptyStore is a store that has lost its documents.
type emptyStore struct{ *testCluster }

func (emptyStore) Open(context.Context, string) (io.ReadCloser, error) {
	return nil, fax.Errorf(fax.NotFound, "it is gone")
}

// A document is converted once per layout, and again if its pages are gone.
func TestConvertedOnce(t *testing.T) {
	d, w := setUp(t)
	s := login(t, d, "clerk")
	n := 0
	d.pages.Drawer.(*fakeRenderer).draw = func(ctx context.Context, all []pages.Original, l fax.Layout, out io.Writer, told func(done, of int)) (pages.Drawn, error) {
		n++
		return convert(ctx, all, l, out, told)
	}
	submit := func(id string, l *fax.Layout, cover *fax.Cover) fax.Job {
		t.Helper()
		j, err := d.VisitOf(s).Submit(t.Context(), fax.Order{ID: id, Number: "123", Upload: upload(t, d, s, "PAGE the same"), Layout: l, Cover: cover})
		if err != nil {
			t.Fatal(err)
		}
		return j
	}
	first := submit("a", nil, nil)
	if second := submit("b", nil, nil); n != 1 || second.Fax != first.Fax || len(first.Notes) != 1 || !slices.Equal(second.Notes, first.Notes) {
		t.Errorf("%d conversions, %+v %q and %+v %q", n, first.Fax, first.Notes, second.Fax, second.Notes)
	}
	if covered := submit("c", nil, &fax.Cover{Subject: "x"}); n != 1 || !strings.Contains(w.content(covered.Fax.Hash), "TIFF PAGE the same") {
		t.Errorf("%d conversions, with a cover %q", n, w.content(covered.Fax.Hash))
	}
	if other := submit("d", &fax.Layout{Pages: "2"}, nil); n != 2 || other.Fax.Hash == first.Fax.Hash {
		t.Errorf("%d conversions in two layouts", n)
	}
	cover := &fax.Cover{Subject: "y"}
	submit("with", &fax.Layout{Pages: "4"}, cover)
	if second := submit("two", &fax.Layout{Pages: "4"}, cover); n != 3 || strings.Count(w.content(second.Fax.Hash), "COVER") != 1 {
		t.Errorf("%d conversions with a cover each: %q", n, w.content(second.Fax.Hash))
	}
	if plain := submit("none", &fax.Layout{Pages: "4"}, nil); n != 3 || w.content(plain.Fax.Hash) != "TIFF 4PAGE the same" {
		t.Errorf("%d conversions, without a cover %q", n, w.content(plain.Fax.Hash))
	}
	d.pages.Blobs = emptyStore{w}
	if again := submit("e", nil, nil); n != 4 || again.Fax != first.Fax {
		t.Errorf("%d conversions when the pages are gone", n)
	}
}

// A document's password is passed only to the converter, and cached pages require it too.
func TestPasswordOfDocument(t *testing.T) {
	d, w := setUp(t)
	s := login(t, d, "clerk")
	const secret = "open sesame"
	var logged bytes.Buffer
	d.office.Log = slog.New(slog.NewTextHandler(&logged, &slog.HandlerOptions{Level: slog.LevelDebug}))
	d.pages.Log = d.office.Log
	n := 0
	d.pages.Drawer.(*fakeRenderer).draw = func(ctx context.Context, all []pages.Original, l fax.Layout, out io.Writer, told func(done, of int)) (pages.Drawn, error) {
		if n++; all[0].Password != secret {
			return pages.Drawn{}, fax.Errorf(fax.Locked, "encrypted")
		}
		return convert(ctx, all, l, out, told)
	}
	submit := func(id, password string) (fax.Job, error) {
		return d.VisitOf(s).Submit(t.Context(), fax.Order{ID: id, Number: "123", Upload: upload(t, d, s, "PAGE locked"), Password: password})
	}
	job, err := submit("right", secret)
	if err != nil || n != 1 {
		t.Fatalf("%d conversions, %v", n, err)
	}
	if _, err := submit("again", secret); err != nil || n != 1 {
		t.Errorf("%d conversions with the same password, %v", n, err)
	}
	for i, wrong := range []string{"", "open"} {
		if _, err := submit("wrong"+wrong, wrong); fax.KindOf(err) != fax.Locked || n != i+2 {
			t.Errorf("%d conversions with %q: %v", n, wrong, err)
		}
	}
	if told := fmt.Sprintf("%+v%s", job, &logged); strings.Contains(told, secret) || logged.Len() == 0 {
		t.Errorf("the job or the log has the password: %s", told)
	}
	err = filepath.WalkDir(w.dir, func(path string, f fs.DirEntry, err error) error {
		if err != nil || f.IsDir() {
			return err
		}
		if data, err := os.ReadFile(path); err != nil || bytes.Contains(data, []byte(secret)) {
			t.Errorf("%s: %v, or the password is in it", path, err)
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

// A file may appear twice in a fax, such as terms after each of two letters. It is uploaded
// once, because a client skips documents that the node has.
func TestSameDocumentTwice(t *testing.T) {
	d, _ := setUp(t)
	s := login(t, d, "clerk")
	terms := upload(t, d, s, "PAGE terms")
	j, err := d.VisitOf(s).Submit(t.Context(), fax.Order{ID: "twice", Number: "123", Upload: terms, More: []string{upload(t, d, s, "PAGE letter"), terms}})
	if err != nil || j.Fax.Pages != 3 || len(j.More) != 2 || j.More[1].Hash != j.Source.Hash {
		t.Errorf("%+v, %v", j, err)
	}
}

// pagesOf reads the fax pages of a job.
func pagesOf(t *testing.T, w *testCluster, j fax.Job) string {
	t.Helper()
	r, err := w.Open(t.Context(), j.Fax.Hash)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	pages, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	return string(pages)
}

// A cover page precedes both converted documents and ready faxes. The sender's details come
// from the submission, or else from the profile.
func TestCover(t *testing.T) {
	d, w, _ := withBooks(t)
	s := login(t, d, "clerk")
	if err := d.VisitOf(s).SetProfile(t.Context(), []fax.Setting{
		{Key: "cover.name", Value: "Anna"},
		{Key: "cover.company", Value: "Court\nof " + strings.Repeat("x", 300)},
		{Key: "cover.phone", Value: "+49 30 1"},
	}); err != nil {
		t.Fatal(err)
	}
	court := ("Court of " + strings.Repeat("x", 300))[:fax.MaxCoverText]
	for _, c := range []struct {
		id, document string
		cover        *fax.Cover
		pages        string
	}{
		{"plain", "PAGE", nil, "TIFF PAGE"},
		{
			"cover",
			"PAGE",
			&fax.Cover{Subject: "s"},
			"COVER 123 true {ToName: ToCompany: FromName:Anna FromCompany:" + court + " FromDepartment: " +
				"FromPhone:+49 30 1 FromFax: Subject:s Comments: Zone:0 Page: Language:}\nTIFF PAGE",
		},
		{
			"own",
			"PAGE",
			&fax.Cover{FromName: "Bert", FromCompany: "C", FromPhone: "2", Zone: 60},
			"COVER 123 true {ToName: ToCompany: FromName:Bert FromCompany:C FromDepartment: " +
				"FromPhone:2 FromFax: Subject: Comments: Zone:60 Page: Language:}\nTIFF PAGE",
		},
	} {
		j, err := d.VisitOf(s).Submit(t.Context(), fax.Order{ID: c.id, Upload: upload(t, d, s, c.document), Number: "123", Cover: c.cover})
		if err != nil {
			t.Fatal(err)
		}
		want := 1
		if c.cover != nil {
			want = 2
		}
		if got := pagesOf(t, w, j); got != c.pages || j.Fax.Pages != want {
			t.Errorf("%s: %d pages %q, want %d, %q", c.id, j.Fax.Pages, got, want, c.pages)
		}
	}
	// Without a profile the account name is used.
	other := login(t, d, "other")
	j, err := d.VisitOf(other).Submit(t.Context(), fax.Order{ID: "bare", Upload: upload(t, d, other, "PAGE"), Number: "123", Cover: &fax.Cover{}})
	if err != nil || !strings.Contains(pagesOf(t, w, j), "FromName:other ") {
		t.Error(err)
	}
	// With a cover page, even a ready fax gets a separate page document.
	j, err = d.VisitOf(s).Submit(t.Context(), fax.Order{ID: "ready", Upload: upload(t, d, s, "FAX"), Number: "123", Cover: &fax.Cover{}})
	if err != nil || j.Fax.Hash == j.Source.Hash || j.Fax.Pages != 2 {
		t.Errorf("%+v, %v", j.Fax, err)
	}
}

// An invalid cover page creates no job and leaves nothing in the store.
func TestCoverRefused(t *testing.T) {
	d, w, _ := withBooks(t)
	s := login(t, d, "clerk")
	for kind, c := range map[fax.Kind]fax.Cover{
		fax.TooLarge: {Comments: strings.Repeat("c", fax.MaxCoverComments+1)}, fax.Invalid: {Subject: "a\nb"}, fax.Unsupported: {Subject: "refuse"},
	} {
		if _, err := d.VisitOf(s).Submit(t.Context(), fax.Order{ID: "bad", Upload: upload(t, d, s, "PAGE"), Number: "123", Cover: &c}); fax.KindOf(err) != kind {
			t.Errorf("%+v gives %v, want %s", c, err, kind)
		}
	}
	if _, err := w.ledger.Job("bad"); fax.KindOf(err) != fax.NotFound {
		t.Error("it is a job:", err)
	}
}

// A document that is already a fax is stored once, unchanged.
func TestSubmitReady(t *testing.T) {
	d, w := setUp(t)
	s := login(t, d, "clerk")
	j, err := d.VisitOf(s).Submit(t.Context(), fax.Order{ID: "ready", Upload: upload(t, d, s, "FAX of three"), Number: "123", Title: "t"})
	if err != nil {
		t.Fatal(err)
	}
	want := j.Source
	want.Pages = 3
	if j.Fax != want || !w.blobs.Has(j.Source.Hash) {
		t.Errorf("the pages are %+v of the document %+v", j.Fax, j.Source)
	}
	if other := submit(t, d, s, "other"); other.Fax.Hash == other.Source.Hash || other.Fax.Pages != 1 {
		t.Errorf("converted: the pages are %+v of the document %+v", other.Fax, other.Source)
	}
}

// An upload that was corrupted on disk is not sent.
func TestUploadCorruptedOnDisk(t *testing.T) {
	d, w := setUp(t)
	s := login(t, d, "clerk")
	id := upload(t, d, s, "FAX"+strings.Repeat(".", uploads.MaxUploadMemory))
	names, err := filepath.Glob(filepath.Join(d.uploads.Dir(), "upload-*"))
	if err != nil || len(names) != 1 {
		t.Fatal(names, err)
	}
	raw, err := os.ReadFile(names[0])
	if err != nil {
		t.Fatal(err)
	}
	raw[len(raw)-1] ^= 1
	if err := os.WriteFile(names[0], raw, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := d.VisitOf(s).Submit(t.Context(), fax.Order{ID: "rotten", Upload: id, Number: "123"}); fax.KindOf(err) != fax.Invalid || !strings.Contains(err.Error(), "corrupted") {
		t.Error(err)
	}
	if _, err := w.ledger.Job("rotten"); fax.KindOf(err) != fax.NotFound {
		t.Error("it is a job:", err)
	}
}
