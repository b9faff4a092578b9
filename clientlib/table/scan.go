package table

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/xuri/excelize/v2"

	"github.com/faxmesh/faxmesh/clientlib/codepage"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
)

// Limits of ScanCSV.
const (
	maxLine     = 64 << 10 // bytes
	maxRowLines = 200      // lines that a row with quoted line breaks may span
	sampleBytes = 16 << 10 // for detecting the encoding
)

// ScanCSV is like CSVRows for a table of any length, in constant memory. It calls use for each row
// until that returns false. For a malformed line, use gets the line number and an error.
func ScanCSV(f *intake.File, file *io.SectionReader, isHeader func(string) bool, use func(Row, error) bool) error {
	charset, lines := detectCharset(f, file), linesOf(file)
	var ahead []string
	fill := func(n int) bool {
		for len(ahead) < n && lines.Scan() {
			text, legacy := codepage.Decode(lines.Bytes(), charset)
			if !legacy {
				text = strings.TrimPrefix(lines.Text(), "\ufeff")
			}
			ahead = append(ahead, strings.Trim(text, "\x00\x1a"))
		}
		return len(ahead) >= n
	}
	fill(maxHeaderRows)
	comma, head := separator(strings.Join(ahead, "\n"), countOf(isHeader))
	ahead = strings.Split(head, "\n")
	for line, n := 1, 1; fill(1); line, ahead = line+n, ahead[n:] {
		text := ahead[0]
		for n = 1; unclosedQuote(text, comma) > 0 && n < maxRowLines && len(text) < maxLine && fill(n+1); n++ {
			text += "\n" + ahead[n]
		}
		records, err := parseCSV(f, text, comma)
		if err != nil {
			if n = 1; !use(Row{Line: line}, errors.New(`a quotation mark (") is not closed; close or remove it`)) {
				return nil
			}
		}
		for _, r := range appendRows(nil, "", records) {
			if r.Line += line - 1; !use(r, nil) {
				return nil
			}
		}
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		return fax.Errorf(fax.TooLarge, "the file has a line of more than %d bytes", maxLine)
	}
	return lines.Err()
}

// linesOf returns the lines of a file, which may end in LF, CR LF, CR CR LF or CR. It converts UTF-16.
func linesOf(file *io.SectionReader) *bufio.Scanner {
	r := bufio.NewReader(io.NewSectionReader(file, 0, file.Size()))
	lines := bufio.NewScanner(r)
	if head, _ := r.Peek(r.Size()); codepage.UTF16(head) != nil { // a read error recurs in Scan
		lines = bufio.NewScanner(codepage.UTF16(head).NewDecoder().Reader(r))
	}
	lines.Buffer(nil, maxLine)
	lines.Split(func(data []byte, atEOF bool) (int, []byte, error) {
		switch i := bytes.IndexAny(data, "\r\n"); {
		case i < 0 || data[i] == '\n' || bytes.HasPrefix(data[i:], []byte("\r\n")):
			return bufio.ScanLines(data, atEOF)
		case bytes.HasPrefix(data[i:], []byte("\r\r\n")):
			return i + 3, data[:i], nil
		case atEOF || i+3 <= len(data):
			return i + 1, data[:i], nil
		}
		return 0, nil, nil
	})
	return lines
}

// detectCharset returns the legacy encoding of a file, or "" for Unicode.
func detectCharset(f *intake.File, file *io.SectionReader) string {
	var sample []byte
	for lines := linesOf(file); len(sample) < sampleBytes && lines.Scan(); {
		if !utf8.Valid(lines.Bytes()) {
			sample = append(append(sample, lines.Bytes()...), '\n')
		}
	}
	if sample == nil {
		return ""
	}
	guess := codepage.Read(sample)
	if !guess.Sure || !guess.Good {
		f.Fault(1, "the file's character encoding is uncertain; it is read as %s. If names look wrong, save it as UTF-8", guess.Code)
	}
	return guess.Code
}

// DatedWorkbookRows is like WorkbookRows, but writes dates whose format depends on the reader's
// locale as in ISO 8601.
func DatedWorkbookRows(f *intake.File, data []byte, limit int64) ([]Row, error) {
	return workbookRows(f, data, excelize.Options{UnzipSizeLimit: limit, UnzipXMLSizeLimit: limit, ShortDatePattern: "yyyy-mm-dd", LongDatePattern: "yyyy-mm-dd"})
}
