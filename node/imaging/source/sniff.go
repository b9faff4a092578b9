package source

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/mail"
)

// Sniffed is the number of leading bytes used to detect a document's kind.
const Sniffed = 4096

// accepted is appended to errors about unsupported formats.
const accepted = "accepted formats are PDF, TIFF, PNG, JPEG, GIF, BMP, WebP, PNM, PWG raster, URF, plain text and e-mail"

// signature identifies a file format by its magic number. An empty kind marks an
// unsupported format, which is rejected even if the file would pass as text.
type signature struct {
	magic       string
	kind        Kind
	description string
}

var signatures = []signature{
	{"II*\x00", TIFF, ""},
	{"MM\x00*", TIFF, ""},
	{"II+\x00", TIFF, ""},
	{"MM\x00+", TIFF, ""},
	{"\x89PNG\r\n\x1a\n", PNG, ""},
	{"\xff\xd8\xff", JPEG, ""},
	{"GIF87a", GIF, ""},
	{"GIF89a", GIF, ""},
	{"\x78\x9f\x3e\x22", Mail, ""}, // winmail.dat, which may have a PDF near its start
	{"RaS2", PWG, ""},
	{"RaS3", "", "a CUPS raster; print it as PWG raster or PDF"},
	{"3SaR", "", "a CUPS raster; print it as PWG raster or PDF"},
	{urfMagic, URF, ""},
	{"{\\rtf", Office, ""},
	{"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1", Office, ""},
	{"\x1f\x8b", "", "compressed with gzip; unpack it first"},
	{"\x00\x00\x00\x0cjP  ", "", "a JPEG 2000 image"},
	{"\x1bE", "", "a print job in PCL; print it as PostScript or PDF"},
	{"\x7fELF", "", "a program"},
	{"MZ", "", "a program"},
}

// markupStart matches the start of an SVG drawing or of an HTML page or fragment, also in the
// envelope of a filing with the SEC.
var markupStart = regexp.MustCompile(`(?is)^` +
	`(?:<\?xml[^>]*>\s*|<!--.*?-->\s*|<!doctype\s*>\s*|<document>\s*<type>.*?<text>\s*)*` +
	`<(?:!doctype\s+)?(?:(?:(svg)|html|head|meta|title|style|body|table|div|center)\b|` +
	`(?:p|h[1-6]|link|script|section|header|nav|main|article|form|fieldset|t[rd]|t(?:head|body)|[ou]l|[bh]r)[\s/>]|` +
	`(?:img|a|font|span|button|input|label|iframe|base)\s+[\w-]+=)`)

// Sniff detects a document's format from head, the file's first bytes (at most the constant
// Sniffed). Errors wrap ErrUnsupported and name the format if it is recognized.
func Sniff(head []byte) (Kind, error) {
	if bytes.HasPrefix(head, []byte(exitLanguage)) {
		_, kind, err := printJob(head)
		return kind, err
	}
	for _, s := range signatures {
		switch {
		case !strings.HasPrefix(string(head[:min(len(head), len(s.magic))]), s.magic):
		case s.magic == "MZ" && isText(head): // a text can start with these two letters
		case s.magic == "\x1bE" && isPrinterText(head):
		case s.kind == "":
			return "", fmt.Errorf("%w: the file is %s; %s", ErrUnsupported, s.description, accepted)
		default:
			return s.kind, nil
		}
	}
	switch {
	case len(head) == 0:
		return "", fmt.Errorf("%w: the file is empty", ErrUnsupported)
	case len(head) >= 12 && string(head[:4]) == "RIFF" && string(head[8:12]) == "WEBP":
		return WebP, nil
	case len(head) >= 12 && string(head[4:8]) == "ftyp":
		return sniffBoxes(head)
	case pnmHead.Match(head):
		return PNM, nil
	case bytes.HasPrefix(head, []byte("BM")) && !isText(head):
		return BMP, nil
	case bytes.HasPrefix(head, []byte("PK\x03\x04")):
		return sniffZip(head)
	}
	// PDF and PostScript may be preceded by other bytes.
	trimmed := bytes.TrimLeft(bytes.TrimPrefix(head, []byte("\ufeff")), " \t\r\n\f\x00\x04")
	text := fromUTF16(head)
	markup := markupStart.FindSubmatch(bytes.TrimLeft(text, "\ufeff \t\r\n\f\x00\x04"))
	switch at := bytes.Index(head[:min(len(head), 1024)], []byte("%PDF-")); {
	case bytes.HasPrefix(trimmed, []byte("%PDF-")), at >= 0 && !isText(head[:at]):
		return PDF, nil
	case bytes.HasPrefix(trimmed, []byte("%!")), bytes.HasPrefix(head, []byte("\xc5\xd0\xd3\xc6")):
		return PostScript, nil
	case markup != nil && markup[1] != nil:
		return SVG, nil
	case markup != nil:
		return HTML, nil
	case mail.Is(head):
		return Mail, nil
	case isText(text), isPrinterText(head):
		return Text, nil
	}
	if rest := bytes.ReplaceAll(head, []byte{0x1B}, nil); isText(rest) {
		return "", fmt.Errorf("%w: the file is a text with printer or terminal codes that cannot be interpreted; print it as PDF", ErrUnsupported)
	}
	return "", fmt.Errorf("%w: unknown file format; %s", ErrUnsupported, accepted)
}

// sniffBoxes distinguishes HEIF and AVIF images from videos in the same container format
// (ISO/IEC 23008-12) by the brands in the ftyp box.
func sniffBoxes(head []byte) (Kind, error) {
	size := int(min(binary.BigEndian.Uint32(head), uint32(len(head))))
	for brand := range slices.Chunk(head[8:max(size, 12)], 4) {
		switch string(brand) {
		case "avif", "avis":
			return AVIF, nil
		case "heic", "heix", "heim", "heis", "hevc", "hevx", "hevm", "hevs":
			return HEIC, nil
		}
	}
	if string(head[8:12]) == "mif1" {
		return HEIC, nil
	}
	return "", fmt.Errorf("%w: the file is a video; save a frame as JPEG; %s", ErrUnsupported, accepted)
}

// sniffZip distinguishes office documents from other ZIP archives by the names of their
// first entries.
func sniffZip(head []byte) (Kind, error) {
	marks := []string{"[Content_Types].xml", "word/", "xl/", "ppt/", "_rels/", "docProps/", "mimetypeapplication/vnd.", "content.xml", "META-INF/manifest.xml"}
	if slices.ContainsFunc(marks, func(m string) bool { return bytes.Contains(head, []byte(m)) }) {
		return Office, nil
	}
	return "", fmt.Errorf("%w: the file is an archive; unpack it first; %s", ErrUnsupported, accepted)
}
