package imaging

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"

	"github.com/faxmesh/faxmesh/node/imaging/source"
)

// convertFile is like convert, for a file that may hold several PDF documents back to back. CUPS sends
// the files of a print job in that way, and a PDF reader would show only one of them.
func (d *document) convertFile(pages *pageWriter, o *Options) (string, error) {
	starts, err := d.pdfStarts()
	switch {
	case err != nil:
		return "", err
	case len(starts) < 2:
		return d.convert(pages, o)
	case len(o.Pages) > 0:
		return "", fmt.Errorf("%w: the file holds %d joined PDF documents, and a page range works only with one; send all pages", ErrUnsupported, len(starts))
	}
	d.note(harmless, fmt.Sprintf("the file holds %d joined PDF documents; all of them are on the fax", len(starts)))
	for i, end := range slices.Concat(starts[1:], []int64{d.size}) {
		size := end - starts[i]
		part := &document{ctx: d.ctx, src: io.NewSectionReader(d, starts[i], size), size: size, password: d.password, sheets: d.sheets, depth: d.depth}
		if _, err := part.convert(pages, o); err != nil {
			return "", fmt.Errorf("joined document %d: %w", i+1, err)
		}
		for _, n := range append(part.notes, pages.lossNotes()...) {
			d.note(n.severity, fmt.Sprintf("joined document %d: %s", i+1, n.text))
		}
	}
	return string(source.PDF), nil
}

// Syntax of PDF files (ISO 32000-2, 7.5).
var (
	pdfHeader   = regexp.MustCompile(`^%PDF-\d\.\d[\s%]`)
	pdfTrailer  = regexp.MustCompile(`startxref\s+(\d{1,18})`)
	pdfCrossRef = regexp.MustCompile(`^\s*(xref|\d+\s+\d+\s+obj)`)
)

// maxPDFPrefix is the number of bytes within which readers look for a PDF's header.
const maxPDFPrefix = 1024

// pdfStarts returns the offset of each PDF document in a file, or nil if the file is not a PDF.
func (d *document) pdfStarts() (starts []int64, err error) {
	if !bytes.Contains(peek(d, 0, maxPDFPrefix), []byte("%PDF-")) {
		return nil, nil
	}
	if kind, err := source.SniffDocument(d.ctx, d, d.size); err != nil || kind != source.PDF {
		return nil, err
	}
	if later, err := contains(io.NewSectionReader(d, 1, d.size-1), "%PDF-"); err != nil || !later {
		return []int64{0}, err // as usual; pdfHeaders is much slower
	}
	headers, err := pdfHeaders(d.reader())
	if err != nil {
		return nil, err
	}
	starts = []int64{0}
	for i, at := range headers {
		end := d.size
		if i+1 < len(headers) {
			end = headers[i+1]
		}
		if !isPDFUpdate(d, starts[len(starts)-1], at, end) {
			starts = append(starts, at)
		}
	}
	return starts, nil
}

// contains reports whether file contains a short text.
func contains(file io.Reader, text string) (bool, error) {
	for r := bufio.NewReaderSize(file, 64<<10); ; {
		ahead, err := r.Peek(r.Size())
		switch found := bytes.Contains(ahead, []byte(text)); {
		case found, err == io.EOF:
			return found, nil
		case err != nil:
			return false, err
		}
		_, _ = r.Discard(len(ahead) - len(text)) // cannot fail after Peek
	}
}

// pdfHeaders returns the offsets of the PDF headers that follow the objects of an earlier document. It
// skips those within a stream, which belong to an attached file. A stream that never ends is the end
// of a truncated document, and hides nothing.
func pdfHeaders(file io.Reader) (headers []int64, err error) {
	r := bufio.NewReaderSize(file, 64<<10)
	next := func(text string) bool {
		ahead, _ := r.Peek(len(text))
		return string(ahead) == text
	}
	var (
		open       []int // for each open stream, the number of headers before it
		hasObjects bool
		previous   byte // the last one that is not white space
	)
	for at := int64(0); ; at++ {
		c, err := r.ReadByte()
		switch {
		case err == io.EOF:
			return headers, nil
		case err != nil:
			return nil, err
		case len(headers) > MaxPages:
			return nil, fmt.Errorf("%w: the file holds more than %d PDF documents", ErrTooLarge, MaxPages)
		case c == 'e' && next("ndobj"):
			hasObjects = true
		case c == 'e' && next("ndstream") && len(open) > 0:
			headers, open = headers[:open[len(open)-1]], open[:len(open)-1]
		case c == 's' && previous == '>' && (next("tream\n") || next("tream\r")) && len(open) < maxPDFNesting:
			open = append(open, len(headers))
		case c == '%' && hasObjects && next("PDF-"):
			if ahead, _ := r.Peek(len("PDF-1.7\n")); pdfHeader.MatchString("%" + string(ahead)) {
				headers, hasObjects = append(headers, at), false
			}
		}
		if c > ' ' {
			previous = c
		}
	}
}

// maxPDFNesting bounds the memory for streams within streams.
const maxPDFNesting = 1 << 16

// isPDFUpdate reports whether the bytes from at to end continue the document that begins at start. Some
// editors repeat the header before an incremental update, whose offsets count from start.
func isPDFUpdate(file io.ReaderAt, start, at, end int64) bool {
	tail := max(at, end-maxPDFPrefix)
	trailers := pdfTrailer.FindAllSubmatch(peek(file, tail, end-tail), -1)
	if len(trailers) == 0 {
		return false
	}
	offset, _ := strconv.ParseInt(string(trailers[len(trailers)-1][1]), 10, 64) // at most 18 digits
	isCrossRef := func(pos int64) bool { return pos >= at && pos < end && pdfCrossRef.Match(peek(file, pos, 32)) }
	return isCrossRef(start+offset) && !isCrossRef(at+offset)
}

// peek returns up to n bytes at an offset. A document records its read errors itself.
func peek(file io.ReaderAt, at, n int64) []byte {
	buf := make([]byte, n)
	got, _ := file.ReadAt(buf, at)
	return buf[:got]
}
