package mail

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"
)

// seen returns a message's header, text and files as one string.
func seen(m *Message) string {
	var b strings.Builder
	for _, l := range m.Head {
		fmt.Fprintf(&b, "%s=%s\n", l.Name, l.Value)
	}
	b.WriteString(m.Text)
	for _, f := range m.Files {
		fmt.Fprintf(&b, "\n[%s %q", f.Name, f.Content)
		for word, is := range map[string]bool{" inline": f.Inline, " message": f.Message, " data": f.Data} {
			if is {
				b.WriteString(word)
			}
		}
		b.WriteString("]")
	}
	if m.Sealed {
		b.WriteString("sealed")
	}
	if m.Err != nil {
		return "error"
	}
	return b.String()
}

func nested(depth int) (raw string) {
	for i := range depth {
		raw += fmt.Sprintf("Content-Type: multipart/mixed; boundary=%d.\n\n--%[1]d.\n", i)
	}
	return raw + "\ntext"
}

// winmail has an HTML text and one attachment.
var winmail = func() string {
	u32 := func(n int) string { return string(binary.LittleEndian.AppendUint32(nil, uint32(n))) }
	attribute := func(level string, id int, data string) string {
		return level + u32(id) + u32(len(data)) + data + "\x00\x00"
	}
	list := func(tag int, value string) string {
		return u32(1) + u32(tag) + u32(1) + u32(len(value)) + value + "\x00\x00\x00"[:-len(value)&3]
	}
	return tnefMagic + "\x01\x00" + attribute("\x01", 0x69003, list(0x10130102, "10<sup>3</sup>")) +
		attribute("\x02", 0x69002, "") + attribute("\x02", 0x18010, "LONGNA~1.PDF\x00") +
		attribute("\x02", 0x6800F, "%PDF") + attribute("\x02", 0x69005, list(0x3707001E, "long name.pdf\x00"))
}()

func TestRead(t *testing.T) {
	const mixed = "Subject: s\nContent-Type: multipart/mixed; boundary=\"x=y\"\n\nfor old programs\n"
	for _, c := range []struct{ name, raw, want string }{
		{
			"plain",
			"Received: by a\nFrom: =?utf-8?q?J=C3=B6rg?= <j@example.org>\n" +
				"To: a@example.org,\n\tb@example.org\nSubject: =?iso-8859-1?B?/GJlcg==?=\n\nHello\n",
			"From=Jörg <j@example.org>\nTo=a@example.org, b@example.org\nSubject=über\nHello",
		},
		{"ends of lines of Windows", "Subject: a\r\nMime-Version: 1.0\r\n\r\none\r\ntwo\r\n", "Subject=a\none\ntwo"},
		{
			"quoted-printable",
			"Content-Type: text/plain; charset=windows-1251\nContent-Transfer-Encoding: quoted-printable\n\n" +
				"=CF=F0=E8=E2=E5=F2, soft=\n ly, 1 =3D 1, =zz\nend",
			"Привет, soft ly, 1 = 1, =zz\nend",
		},
		{"base64", "Content-Type: text/plain; charset=utf-8\nContent-Transfer-Encoding: BASE64\n\nxbzDs8WC\ndHk=\n", "żółty"},
		{"a code that is not said", "Subject: M\xfcller\n\nGr\xfc\xdfe aus M\xfcnchen\n", "Subject=Müller\nGrüße aus München"},
		{"ASCII that is none", "Content-Type: text/plain; charset=us-ascii\n\n\xcf\xf0\xe8\xe2\xe5\xf2 \xe8\xe7 \xea\xeb\xe8\xed\xe8\xea\xe8", "Привет из клиники"},
		{"UTF-8 declared as Latin-1", "Subject: =?ISO-8859-1?Q?M=C3=BCller?=\nContent-Type: text/plain; charset=iso-8859-1\n\n5 µg", "Subject=Müller\n5 µg"},
		{"UTF-8 with a stray byte", "Content-Type: text/plain; charset=utf-8\n\nTél. Général \xbe", "Tél. Général ¾"},
		{"UTF-7", "Subject: =?unicode-1-1-utf-7?Q?+ZeVnLIqe-?=\nContent-Type: text/plain; charset=UTF-7\n\nA+ImIDkQ. 1 +- 1 is +AKM-2", "Subject=日本語\nA≢Α. 1 + 1 is £2"},
		{"Latin-1 that is valid UTF-8", "Content-Type: text/plain; charset=windows-1252\n\nFu\xdf\x85", "Fuß…"},
		{"closing delimiter in the text", mixed + "--x=y\n\none\n--x=y--\nDose: 5\n--x=y--\nepilogue", "Subject=s\none\n\nDose: 5"},
		{"saved as UTF-16", "\xff\xfeT\x00o\x00:\x00a\x00\n\x00\n\x00\xe4\x00", "To=a\nä"},
		{"from a mailbox", "From - Tue Dec 22 10:00:00 2026\nSubject: a\n\ntext", "Subject=a\ntext"},
		{
			"attached",
			mixed + "--x=y\n\nSee there.\n--x=y\nContent-Type: application/pdf; name=\"a.pdf\"\n" +
				"Content-Transfer-Encoding: base64\n" +
				"Content-Disposition: attachment; filename*=utf-8''%C3%A4.pdf\n\n" +
				"JVBERg==\n--x=y--\nafter",
			"Subject=s\nSee there.\n[ä.pdf \"%PDF\"]",
		},
		{"cut off", mixed + "--x=y\n\nSee there.\n--x=y\nContent-Type: image/png\n\nPNG", "Subject=s\nSee there.\n[file \"PNG\"]"},
		{
			"a mail in a mail, a card, a signature",
			mixed + "--x=y\nContent-Type: message/rfc822\n\nSubject: in\n\nx\n" +
				"--x=y\nContent-Type: text/vcard; name=me.vcf\n\nBEGIN:VCARD\nEND:VCARD\n" +
				"--x=y\nContent-Type: application/pgp-signature\n\nS\n--x=y--",
			"Subject=s\n\n[in \"Subject: in\\n\\nx\" message]",
		},
		{"two forms, of which one is enough", "Content-Type: multipart/alternative; boundary=b\n\n--b\n\nDear Ann\n--b\nContent-Type: text/html\n\n<p>Dear <b>Ann</b>\n--b--", "Dear Ann"},
		{
			"a text that says nothing",
			"Content-Type: multipart/alternative; boundary=b\n\n--b\n\nsee HTML\n" +
				"--b\nContent-Type: text/html\n\n<p>Dear Ann, the contract ends in May.\n--b--",
			"Dear Ann, the contract ends in May.",
		},
		{
			"a picture in the text",
			"Content-Type: multipart/related; boundary=b\n\n" +
				"--b\nContent-Type: text/html\n\n<img src='cid:a'>Hello\n" +
				"--b\nContent-Type: image/png\nContent-ID: <a>\n\nPNG\n--b--",
			"[image\u00a01] Hello\n[file \"PNG\" inline]",
		},
		{"encrypted", "Content-Type: multipart/encrypted; boundary=b\n\n--b\n\nx\n--b--", "sealed"},
		{"unquoted boundary", "Content-Type: multipart/mixed; boundary==_a:b/c\n\n--=_a:b/c\n\nx\n--=_a:b/c--", "x"},
		{"unindented boundary", "Content-Type: multipart/mixed;\nboundary=\"b\"\nSubject: s\n\n--b\n\nx\n--b--", "Subject=s\nx"},
		{"wrong boundary", "Content-Type: multipart/mixed; boundary=a\n\n--b\nContent-Type: text/plain\n\nx\n--b--", "x"},
		{"multipart without parts", "Content-Type: multipart/mixed; boundary=a\n\nx", "x"},
		{"broken subject line", "Subject: a\nb\nContent-Type: text/html\n\n<p>x", "Subject=a b\nx"},
		{"no semicolon, no quotes", "Content-Type: image/png name=my scan.png\n\nPNG", "\n[my scan.png \"PNG\"]"},
		{"name in sections", "Content-Type: image/png; name*0*=iso-8859-1''%E4; name*1=.png\n\nPNG", "\n[ä.png \"PNG\"]"},
		{"PDF without type or encoding", "Subject: s\n\nJVBERi0xLjQgYW5kIHNvIG9uIGFuZCBvbg==", "Subject=s\n\n[file \"%PDF-1.4 and so on and on\"]"},
		{"base64 in chunks, with a footer", "Content-Transfer-Encoding: base64\n\nYQ==\nYg==\n\n-- list", "ab\n-- list"},
		{"HTML outranks plain text", "Content-Type: multipart/alternative; boundary=b\n\n--b\n\n103\n--b\nContent-Type: text/html\n\n10<sup>3</sup>\n--b--", "10^3"},
		{"data URL", "Content-Type: text/html\n\n<img src='data:image/png;base64,UE5H'>", "[image\u00a01]\n[image \"PNG\" inline]"},
		{"uuencode", "Subject: s\n\nbefore\nbegin 600 cat.txt\n#0V%T\n`\nend\nafter", "Subject=s\nbefore\nafter\n[cat.txt \"Cat\"]"},
		{"uuencode in an attachment", "Content-Disposition: attachment\n\nbegin 600 cat.txt\n#0V%T\n`\nend\n", "\n[cat.txt \"Cat\"]"},
		{"no uuencode", "Subject: s\n\nbegin 100 mg daily\nthen stop", "Subject=s\nbegin 100 mg daily\nthen stop"},
		{"truncated uuencode", "Subject: s\n\nbegin 600 a\nM" + strings.Repeat("0V%T", 15), "error"},
		{"split", "Content-Type: message/partial; number=1\n\nx", "error"},
		{"too deep", nested(maxDepth + 1), "error"},
		{"winmail.dat", mixed + "--x=y\n\n103\n--x=y\n\n" + winmail + "\n--x=y--", "Subject=s\n10^3\n[long name.pdf \"%PDF\"]"},
		{"truncated winmail.dat", winmail[:len(winmail)-9], "error"},
		{"without end of the head", "Subject: a\nno head line", "Subject=a\nno head line"},
	} {
		if got := seen(Read([]byte(c.raw))); got != c.want {
			t.Errorf("%s:\n%s\nwant:\n%s", c.name, got, c.want)
		}
		if got := seen(ReadInPlace([]byte(c.raw))); got != c.want {
			t.Errorf("%s, in place:\n%s\nwant:\n%s", c.name, got, c.want)
		}
	}
}

func TestEncode(t *testing.T) {
	want := &Message{Text: "<b>\n\n\n" + imageLabel(2), Files: []File{
		{Name: "bild ä.png", Content: []byte("PNG"), Inline: true, Label: imageLabel(2), Width: 30, Height: 20, MaxWidth: 40, Banner: true, Advert: true},
		{Name: "a.pdf", Content: []byte("%PDF-")},
		{Name: "large", Content: []byte(strings.Repeat("\x01\n\r", minBinary))},
		{Name: "boundary", Content: []byte(strings.Repeat("\x01", minBinary) + "\n--" + encodeBoundary + "\n")}}}
	if got := Read(want.Encode()); !reflect.DeepEqual(got, want) {
		t.Errorf("got %.1000s, want %.1000s", fmt.Sprintf("%+v", got), fmt.Sprintf("%+v", want))
	}
}

func TestLinkedAttachments(t *testing.T) {
	const link, signature, icon = `<a href="https://HOST/1">`, `Hello<div class="gmail_signature">`, `<img src="https://HOST/a.png">`
	for html, want := range map[string][2]bool{ // a loss: without a document, and with one
		link + icon:                                      {false, false},
		link + "The results":                             {true, false},
		"https://HOST/1":                                 {true, false},
		"Hello " + link + icon + "Directions":            {false, false},
		"Hello " + link + "Privacy notice":               {false, false},
		"Hello " + link + icon + "referral.pdf":          {true, true},
		"Hello " + link + "Download referral.pdf 25 MB":  {true, false},
		"Hello<br>Map: https://HOST/1":                   {false, false},
		"Hello<br>-- <br>map.pdf https://HOST/1":         {false, false},
		signature + "map.pdf " + link + "https://HOST/1": {false, false},
		signature + link + icon + "brochure.pdf":         {false, false},
		"<div id=Signature>See " + link + "a.pdf":        {true, false},
	} {
		for i, document := range []string{"", "--b\nContent-Type: application/pdf\n\n%PDF-\n"} {
			for _, host := range []string{"1drv.ms", "example.com"} {
				html := strings.ReplaceAll(html, "HOST", host)
				m := Read([]byte("Content-Type: multipart/mixed; boundary=b\n\n--b\nContent-Type: text/html\n\n" + html + "\n" + document + "--b--"))
				if (m.Loss != "") != want[i] {
					t.Errorf("%s with %d documents: loss %q", html, i, m.Loss)
				}
			}
		}
	}
}

func TestIs(t *testing.T) {
	long := "Received: " + strings.Repeat("x", 5000)
	for text, want := range map[string]bool{
		"Return-Path: <a@b>\nFrom: a\n\nHello":                  true,
		"\xef\xbb\xbfFrom: a\r\nMIME-Version: 1.0\r\n\r\n":      true,
		"MIME-Version: 1.0\n" + long:                            true,
		"From: Ann\nTo: Bob\n\nLunch?":                          false, // typed by a user
		"Name: Bo\nReceived: from ward 2 at 10:15\nCRP: 80\n\n": false,
		"Message-ID: 4711\nDate: 3 May\n\n":                     false,
		"Case: 12\nMessage-ID: <a@b>\n\n":                       false,
		"Case: 12\nMessage-ID: <a@b>\nMIME-Version: 1.0\n\n":    true,
		"From: a@b\nTo: c@d\nSubject: list\n\n":                 true,
		"From: a@b\nTo: c@d\nSubject: list\nDose: 5\n\n":        false,
		"From: Ann\n\nReceived: your letter":                    false,
		"Dear Bob\nReceived: your letter":                       false,
		"":                                                      false,
	} {
		if got := Is([]byte(text)); got != want {
			t.Errorf("Is(%.40q) = %v, want %v", text, got, want)
		}
	}
	two := "From a Tue Dec 22 10:00:00 2026\nSubject: a\n\ntext\n\nFrom b Tue Dec 22 10:01:00 2026\nSubject: b\n\n"
	if !IsMailbox([]byte(two)) || IsMailbox([]byte(two[:60])) {
		t.Error("a mailbox is not distinguished from a message")
	}
}

// TestReadInTime checks that pathological messages are read in linear time. Quadratic
// parsing would take minutes.
func TestReadInTime(t *testing.T) {
	const page = "Content-Type: text/html\n\n"
	for name, c := range map[string]struct{ raw, want string }{
		"a folded line":         {"Subject: a" + strings.Repeat("\n b", 1<<18) + "\n\nlast", "last"},
		"elements without end":  {page + "first" + strings.Repeat("<script>", 1<<17), "first"},
		"signs that are no tag": {page + strings.Repeat("< ", 1<<19) + "last", "last"},
	} {
		begun := time.Now()
		m := Read([]byte(c.raw))
		took := time.Since(begun)
		if took > 10*time.Second {
			t.Errorf("%s: reading takes %v, want at most 10s", name, took)
		}
		if m.Err != nil || !strings.Contains(m.Text, c.want) {
			t.Errorf("%s: got %.40q, %v; want a text with %q", name, m.Text, m.Err, c.want)
		}
	}
}

// FuzzRead checks that reading any input terminates, with the same result in place.
func FuzzRead(f *testing.F) {
	f.Add([]byte("Content-Type: multipart/mixed; boundary=b\n\n--b\nContent-Type: text/html\n\n<p a='>x</p\n--b--"))
	f.Add([]byte("Content-Type: text/html\n\n<script><!--</<pre>\n"))
	f.Add([]byte(winmail))
	f.Add([]byte("Content-Type: a/b name*0*=utf-8''%41; x=\"\n\nYQ=="))
	f.Add([]byte("Subject: s\n\nbegin 600 a\n#0V%T\n`\nend\nbegin-base64 600 b\nYQ==\n====\n"))
	f.Fuzz(func(t *testing.T, raw []byte) {
		if want, got := Read(raw), ReadInPlace(bytes.Clone(raw)); !reflect.DeepEqual(got, want) {
			t.Errorf("in place: %+v, want %+v", got, want)
		}
	})
}
