package imaging

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"image"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/mail"
	"github.com/faxmesh/faxmesh/test/ground"
)

// multipartMail returns an e-mail with the given parts, each a header and a body.
func multipartMail(parts ...[2]string) []byte {
	var b bytes.Buffer
	b.WriteString("From: ann@example.org\nSubject: Contract\nMIME-Version: 1.0\nContent-Type: multipart/mixed; boundary=next\n\n")
	for _, p := range parts {
		fmt.Fprintf(&b, "--next\n%s\nContent-Transfer-Encoding: base64\n\n%s\n", p[0], base64.StdEncoding.EncodeToString([]byte(p[1])))
	}
	b.WriteString("--next--\n")
	return b.Bytes()
}

// TestMail checks that an e-mail yields its text followed by its attachments.
func TestMail(t *testing.T) {
	ground.Long(t)
	in := noise(1, Width, 300)
	text := [2]string{"Content-Type: text/plain", "See what is attached."}
	fax := [2]string{"Content-Type: image/tiff; name=fax.tif", string(encodeTIFF(t, t4.Fine, in, in))}
	logo := [2]string{"Content-Type: image/png\nContent-ID: <a>", string(encodePNG(t, image.NewGray(image.Rect(0, 0, 600, 80))))}
	scan := [2]string{"Content-Type: image/png\nContent-ID: <b>", string(encodePNG(t, corner(600, 800)))}
	wide := [2]string{scan[0], string(encodePNG(t, corner(1500, 1000)))}
	square := [2]string{scan[0], string(encodePNG(t, corner(600, 600)))}
	html := func(s string) [2]string { return [2]string{"Content-Type: text/html", s} }
	const signature = `Hi<div id=Signature><img src="cid:b">`
	packed := [2]string{"Content-Type: application/zip; name=a.zip", "PK\x03\x04 and more"}
	drawing := [2]string{"Content-Type: image/svg+xml; name=a.svg", "<svg/>"}
	inner := [2]string{"Content-Type: message/rfc822", string(multipartMail(text, fax))}
	for _, c := range []struct {
		name  string
		parts [][2]string
		pages string
		want  int
		notes string // expected substring; "" for no notes
	}{
		{"text", [][2]string{text}, "", 1, ""},
		{"a fax", [][2]string{text, fax}, "", 3, ""},
		{"pages of all", [][2]string{text, fax}, "2-", 2, ""},
		{"a logo", [][2]string{text, logo}, "", 1, ""},
		{"a damaged logo", [][2]string{html(`Hi<img src="cid:a" height=37>`), {logo[0], logo[1][:60]}}, "", 1, "is damaged"},
		{"a picture in the text", [][2]string{text, scan}, "", 2, ""},
		{"a large logo that is displayed small", [][2]string{{"Content-Type: text/html", `Hi<img src="cid:b" style="width:1in">`}, scan}, "", 1, ""},
		{"a screenshot that needs a page", [][2]string{html(`Hi<img src="cid:b">`), wide}, "", 2, ""},
		{"a large image that is legible in place", [][2]string{html(`Hi<img src="cid:b" height=600>`), square}, "", 1, ""},
		{"a large banner", [][2]string{html(signature), wide}, "", 1, ""},
		{"a banner at the foot of a page", [][2]string{html(strings.Repeat("line<br>", 54) + signature), wide}, "", 1, ""},
		{"an attached page that lacks an image", [][2]string{text, {"Content-Type: text/html\nContent-Disposition: attachment", `<p>Result<img src="scan.png">`}}, "", 2, "placeholders"},
		{"an image on a server", [][2]string{{"Content-Type: text/html", `Hi<img src="https://example.org/a.png">`}}, "", 1, "placeholders (1 in total)"},
		{"a fax that is declared as text", [][2]string{text, {"Content-Type: text/plain", fax[1]}}, "", 3, ""},
		{"a blank piece", [][2]string{text, {"Content-Disposition: attachment; filename=ATT00007.txt", "\r\n"}}, "", 1, ""},
		{"nothing", [][2]string{{"Content-Type: text/html", "<p>"}}, "", 1, "only its header"},
		{"an archive", [][2]string{text, packed}, "", 1, "a.zip is not on the fax"},
		{"a drawing that nothing here reads", [][2]string{text, drawing}, "", 1, "a.svg is not on the fax"},
		{"an e-mail", [][2]string{text, inner}, "", 4, ""},
	} {
		doc, o := multipartMail(c.parts...), Options{}
		var err error
		if o.Pages, err = ParseRanges(c.pages); err != nil {
			t.Fatal(err)
		}
		info, err := Convert(t.Context(), bytes.NewReader(doc), int64(len(doc)), "", &bytes.Buffer{}, o)
		notes := strings.Join(info.Notes, "; ")
		if err != nil || info.Pages != c.want || info.Kind != "e-mail" || !strings.Contains(notes, c.notes) || c.notes == "" && notes != "" {
			t.Errorf("%s: %+v, %v", c.name, info, err)
		}
	}
	if pages := convertWith(t, Options{}, multipartMail(text, fax)); !pages[1].Equal(in) {
		t.Error("the fax that is attached has changed")
	}
}

// TestMailRefused checks that an e-mail is rejected if important content cannot be
// converted.
func TestMailRefused(t *testing.T) {
	deep := []byte("Subject: a\nMIME-Version: 1.0\n\nx")
	for range maxMailDepth + 2 {
		deep = multipartMail([2]string{"Content-Type: message/rfc822", string(deep)})
	}
	for said, c := range map[string]struct {
		doc  []byte
		want error
	}{
		`attached "scan.png": document is damaged`: {multipartMail([2]string{"Content-Type: image/png; name=scan.png", "\x89PNG\r\n\x1a\n and no more"}), ErrDamaged},
		"print it to a PDF file":                   {[]byte("Subject: a\nContent-Type: application/pkcs7-mime\n\nx"), ErrUnsupported},
		"a mailbox of several":                     {[]byte("From a 10:00 2026\nSubject: a\nMIME-Version: 1.0\n\nx\n\nFrom b 10:01 2026\nSubject: b\n\n"), ErrUnsupported},
		"split e-mail":                             {[]byte("Subject: a\nContent-Type: message/partial; number=2\n\nQUJD"), ErrDamaged},
		"nested more than":                         {deep, ErrTooLarge},
	} {
		_, err := Convert(t.Context(), bytes.NewReader(c.doc), int64(len(c.doc)), "", &bytes.Buffer{}, Options{})
		if !errors.Is(err, c.want) || !strings.Contains(err.Error(), said) {
			t.Errorf("%v, want %q", err, said)
		}
	}
}

// TestAttachedPage converts an attached web page, and the document that mail to fax makes of it.
func TestAttachedPage(t *testing.T) {
	saved := multipartMail([2]string{"Content-Type: text/html\nContent-Disposition: attachment",
		`<b>twelve</b><style>b{font:40px sans-serif} b::before{content:"minus "}</style>`})
	docs := [][]byte{saved, mail.Read(saved).Files[0].Content}
	for _, doc := range docs {
		info, _ := faxOf(t, doc, Options{})
		checkNotes(t, "without a browser", info.Losses, "style sheet may add text")
	}
	t.Run("Chromium", func(t *testing.T) {
		ground.Bulk(t)
		requirePeer(t, "chromium-headless-shell")
		opt := pdfOptions(t)
		for i, doc := range docs {
			info, pages := faxOf(t, doc, opt)
			checkNotes(t, "with a browser", info.Notes, "")
			checkPage(t, pages[1-i:], "minus twelve") // the saved mail starts with its header
		}
	})
}

// TestMailFigure: a small image is drawn in place, at its
// displayed size, and the text continues below it.
func TestMailFigure(t *testing.T) {
	black := base64.StdEncoding.EncodeToString(encodePNG(t, image.NewGray(image.Rect(0, 0, 400, 200))))
	doc := "Content-Type: text/html\n\nabove<br><img width=96 src='data:image/png;base64," + black + "'><br>below"
	page := convertWith(t, Options{}, []byte(doc))[0]
	var got [][2]int
	for line := 1; line < 8; line++ {
		got = append(got, inked(page, line))
	}
	// One inch by half an inch covers 11 columns and, with the gap below, 4 lines.
	if got[0] != [2]int{0, 4} || got[1] != [2]int{0, 10} || got[3] != [2]int{0, 10} || got[4] != [2]int{0, 4} && got[5] != [2]int{0, 4} {
		t.Errorf("first and last inked column of each line: %v", got)
	}
}

func TestAttachedIconGetsNoPage(t *testing.T) {
	for height, want := range map[int]int{16: 1, 400: 2} {
		icon := encodePNG(t, image.NewGray(image.Rect(0, 0, height, height)))
		doc := multipartMail([2]string{"Content-Type: text/plain", "Hello"}, [2]string{"Content-Type: image/png", string(icon)})
		if pages := convertWith(t, Options{}, doc); len(pages) != want {
			t.Errorf("an image of %d pixels gives %d pages, want %d", height, len(pages), want)
		}
	}
}

func TestInvitation(t *testing.T) {
	event := [2]string{"Content-Type: text/calendar", "BEGIN:VCALENDAR\nBEGIN:VEVENT\nLOCATION:Room 4\nEND:VEVENT\nEND:VCALENDAR\n"}
	info, got := faxOf(t, multipartMail([2]string{"Content-Type: text/plain", "Hello"}, event, [2]string{"Content-Disposition: attachment", event[1]}), Options{})
	checkNotes(t, "invitation", info.Notes, "")
	if _, want := faxOf(t, multipartMail([2]string{"Content-Type: text/plain", "Hello\n\nPlace:    Room 4"}), Options{}); !bytes.Equal(got[0].Pix, want[0].Pix) {
		t.Error("the event does not follow the text once")
	}
}
