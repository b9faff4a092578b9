package archive

import (
	"bytes"
	"cmp"
	"io"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
)

// Wherever a file of three pages is cut off, the result is complete, marked or refused.
func TestSalvage(t *testing.T) {
	blank, err := tiff.Open(strings.NewReader(blankTIFF(t)), int64(len(blankTIFF(t))))
	if err != nil {
		t.Fatal(err)
	}
	page, resolution, err := blank.Page(0)
	var file bytes.Buffer
	w := tiff.NewWriter(&file, tiff.Options{})
	if err := cmp.Or(err, w.WritePage(page, resolution), w.WritePage(page, resolution), w.WritePage(page, resolution), w.Close()); err != nil {
		t.Fatal(err)
	}
	counts := map[int]bool{}
	for size := range int64(file.Len() + 1) {
		e := Entry{Import: fax.Import{Key: "k", Origin: "old", Drawer: fax.Received, At: 1e12}}
		document := io.NewSectionReader(bytes.NewReader(file.Bytes()), 0, size)
		if inspect(&e, document, io.Discard) != nil {
			continue
		}
		if document, err = salvage(&e, document); err != nil {
			continue
		}
		kept, err := tiff.Open(document, document.Size())
		if err != nil || (kept.Len() < 3) != strings.Contains(e.Fault, "missing pages") {
			t.Fatalf("%d bytes: fault %q, %v", size, e.Fault, err)
		}
		counts[kept.Len()] = true
	}
	if len(counts) != 3 {
		t.Errorf("page counts: %v", counts)
	}
}

func TestSalvageLostSector(t *testing.T) {
	const tagStripOffsets = 273
	var file bytes.Buffer
	w, page := tiff.NewWriter(&file, tiff.Options{Coding: tiff.Group3}), t4.NewBitmap(1728, 1000)
	err := cmp.Or(w.WritePage(page, t4.Fine), w.WritePage(page, t4.Fine), w.WritePage(page, t4.Fine), w.Close())
	intact, errOpen := tiff.Open(bytes.NewReader(file.Bytes()), int64(file.Len()))
	if err := cmp.Or(err, errOpen); err != nil {
		t.Fatal(err)
	}
	for want, at := range map[string]int64{"2, any after 2": intact.Directory(1), "part of 2": int64(intact.Number(1, tagStripOffsets)) + 1000} {
		data := bytes.Clone(file.Bytes())
		clear(data[at : at+512])
		e := Entry{Import: fax.Import{Key: "k", Origin: "old", Drawer: fax.Received, At: 1e12}}
		if _, err := salvage(&e, io.NewSectionReader(bytes.NewReader(data), 0, int64(len(data)))); err != nil || !strings.HasSuffix(e.Fault, "pages: "+want) {
			t.Errorf("fault %q, %v; want %q", e.Fault, err, want)
		}
	}
}
