package web

import (
	"bytes"
	"context"
	"fmt"
	"image/png"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/api"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

// signedInAt returns a browser that is signed in to a server with the given desk.
func signedInAt(t *testing.T, d Desk) *browser {
	s := New(Config{Desk: d, Node: "north", Scratch: t.TempDir(), NewID: func() string { return "id" }})
	t.Cleanup(func() { _ = s.Close() })
	b := &browser{t: t, handler: s.Handler()}
	b.signIn()
	return b
}

func TestRotationIsShownAndExported(t *testing.T) {
	var rotation fax.Rotation
	d := &fakeDesk{}
	d.on.RotatePages = func(_ context.Context, _ string, _ []int, degrees int) error {
		rotation = fax.Rotation{degrees}
		return nil
	}
	d.on.ReceivedFax = func(_ context.Context, id string) (fax.ReceivedFax, error) {
		f, err := sampleFax(id)
		f.Rotation = rotation
		return f, err
	}
	b := signedInAt(t, fakeLogin{d})
	original := b.get("/fax/in1/fax.tif").Body.Bytes()
	if w := b.post("/fax/in1/rotate", url.Values{"degrees": {"45"}}); w.Code != http.StatusUnprocessableEntity {
		t.Errorf("45 degrees: status %d", w.Code)
	}
	b.post("/fax/in1/rotate", url.Values{"page": {"1"}, "degrees": {"90"}})
	if page := b.get("/fax/in1").Body.String(); !strings.Contains(page, `src="/fax/in1/1.png?turn=90"`) {
		t.Errorf("the viewer does not show the turned page:\n%s", page)
	}
	for path, portrait := range map[string]bool{"1.png": true, "1.png?turn=90": false, "1-small.png?turn=270": false, "1.png?turn=180": true} {
		size, err := png.DecodeConfig(b.get("/fax/in1/" + path).Body)
		if err != nil || (size.Height > size.Width) != portrait {
			t.Errorf("%s is %d x %d, %v", path, size.Width, size.Height, err)
		}
	}
	if file := b.get("/fax/in1/fax.pdf").Body.String(); !strings.Contains(file, "/Width 1100") {
		t.Error("the page is not turned in the PDF")
	}
	if !bytes.Equal(b.get("/fax/in1/fax.tif").Body.Bytes(), original) {
		t.Error("the TIFF file has changed")
	}
}

func TestChosenPages(t *testing.T) {
	for query, want := range map[string][]int{"": {1, 2, 3}, "page=3&page=1&page=3": {1, 3}, "page=4": nil, "page=1&page=x": nil} {
		r := &request{Request: httptest.NewRequest(http.MethodGet, "/print?"+query, nil)}
		chosen, err := r.chosenPages(sheets("", 3))
		if !slices.EqualFunc(chosen, want, func(s sheet, n int) bool { return s.Number == n }) || (err != nil) != (want == nil) {
			t.Errorf("%q: got %v, %v; want pages %v", query, chosen, err, want)
		}
	}
}

func TestSplitOnceAndOpenThePart(t *testing.T) {
	var parts []string
	d := &fakeDesk{}
	d.on.Split = func(_ context.Context, _, partID string, pages []int) error {
		parts = append(parts, fmt.Sprint("/fax/", partID, pages))
		return nil
	}
	b := signedInAt(t, fakeLogin{d})
	for range 2 { // a double click
		w := b.post("/fax/in1/split", url.Values{"page": {"1", "3"}, formKeyField: {"k"}})
		if want := []string{w.Header().Get("Location") + "[1 3]"}; !slices.Equal(parts, want) {
			t.Errorf("got %q, want %q", parts, want)
		}
	}
}

func TestListMarksParts(t *testing.T) {
	r := &request{Locale: catalog().Locale(locale.Match("en"), time.Time{}), visit: &visit{fullVisit: complete(&fakeDesk{})}, Request: httptest.NewRequest(http.MethodGet, "/", nil)}
	for original, want := range map[string]string{"": "2 pages", "in1": "Excerpt, 2 pages"} {
		if got := r.receivedRow(fax.ReceivedFax{Fax: fax.Document{Pages: 2}, PartOf: original}).More; got != want {
			t.Errorf("a part of %q is listed as %q, want %q", original, got, want)
		}
	}
}

func TestTIFFOfIncompleteFaxHasWarning(t *testing.T) {
	c := newCluster(t)
	b := c.browser(fax.Individual)
	var blank bytes.Buffer
	w := tiff.NewWriter(&blank, tiff.Options{})
	c.setUp(w.WritePage(t4.NewBitmap(1728, 1100), t4.Standard), w.Close())
	token := b.cookies[0].Value
	for id, status := range map[string]int{"whole": 0, "broken": 18} {
		c.PutReceived(fax.ReceivedFax{ID: id, At: 1e12, Status: status, Assigned: []string{"clerk"}, Fax: fax.Document{Pages: 1}}, blank.Bytes())
		for _, path := range []string{"/fax/" + id + "/fax.tif", api.Base + "/faxes/" + id + "/pages"} {
			q := httptest.NewRequest(http.MethodGet, path, nil)
			q.Header.Set("Authorization", "Bearer "+token)
			file := b.do(q).Body.Bytes()
			page, _, err := must(tiff.Open(bytes.NewReader(file), int64(len(file))))(t).Page(0)
			if err != nil || inked(page.Pix[:1100*page.Stride]) || inked(page.Pix) != (status != 0) {
				t.Errorf("%s: wrong page, %v", path, err)
			}
		}
	}
}
