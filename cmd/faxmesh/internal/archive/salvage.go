package archive

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/faxmesh/faxmesh/modem/tiff"
)

// spareRows allows for a writer that counts the six EOLs at the end of a Group 3 page as rows.
const spareRows = 6

// salvage returns document, unless that is a damaged fax TIFF file. It then returns a file of the
// readable pages, and adds the loss to e.Fault.
func salvage(e *Entry, document *io.SectionReader) (*io.SectionReader, error) {
	pages, cause := tiff.OpenPartial(document, document.Size())
	if pages == nil {
		return document, nil // inspect has accepted it, so it is no TIFF file
	}
	var readable []int
	var losses []string
	for i := range pages.Len() {
		page, _, err := pages.Page(i)
		switch width, height, _ := pages.Size(i); {
		case errors.Is(err, tiff.ErrFormat):
			losses = append(losses, fmt.Sprint(i+1))
			continue
		case !pages.IsFax(i):
			return document, cause
		case err == nil && page.Width*page.Height < width*(height-spareRows): // the page may be turned
			losses = append(losses, fmt.Sprintf("part of %d", i+1))
		}
		readable = append(readable, i)
	}
	if cause != nil || !pages.IsFax(pages.Len()-1) { // a damaged directory may have lost its link to the next
		losses = append(losses, fmt.Sprintf("any after %d", pages.Len()))
	}
	if losses == nil {
		return document, nil
	} else if readable == nil {
		return nil, errors.New("the file is damaged, and has no readable page")
	}
	var file bytes.Buffer
	w := tiff.NewWriter(&file, tiff.Options{})
	for _, i := range readable {
		page, resolution, err := pages.Page(i)
		if err == nil {
			err = w.WritePage(page, resolution)
		}
		if err != nil {
			return nil, err
		}
	}
	e.Salvaged = fmt.Sprintf("the file is damaged; missing pages: %.100s", strings.Join(losses, ", "))
	e.Fault = strings.TrimSuffix(e.Salvaged+"; "+e.Fault, "; ")
	err := cmp.Or(w.Close(), e.Check())
	return io.NewSectionReader(bytes.NewReader(file.Bytes()), 0, int64(file.Len())), err
}
