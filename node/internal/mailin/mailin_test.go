package mailin

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"image"
	"image/png"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/imaging/mail"
	"github.com/faxmesh/faxmesh/node/internal/mailout"
)

var addresses = Addresses{Domain: "fax.example.com", Mailbox: "fax@example.com"}

func header(fields string) mail.Header { return mail.ReadHeader([]byte(fields + "\n\n")) }

// danish is a numbering plan whose numbers have eight digits.
func danish(typed string) string {
	if digits := strings.TrimPrefix(fax.Digits(typed), "45"); len(digits) == 8 {
		return "+45" + digits
	}
	return ""
}

func TestParseLocal(t *testing.T) {
	for local, want := range map[string]recipient{
		"+4533123456":                        {number: "+4533123456"},
		"fax=+45-33-123456/T33S=12":          {number: "+45-33-123456", subaddress: "12"},
		"FAX=5550102P77":                     {number: "5550102,77"},
		"Eva_Berg/Clinic/FAX=1-555-0102":     {number: "1-555-0102", name: "Eva Berg", company: "Clinic"},
		"5550102/to=Eva_Berg/co=Ward/cp=off": {number: "5550102", name: "Eva Berg", company: "Ward", noCover: true},
		"5550102^nocover":                    {number: "5550102", noCover: true},
		"IMCEAFAX-Eva+20Berg+40+2B455550102": {number: "+455550102", name: "Eva Berg"},
		"/name=Dr. Berg/fax=5550102/":        {number: "5550102", name: "Dr. Berg"},
		"north_pharmacy":                     {entry: "north pharmacy"},
	} {
		if got, err := parseLocal(local); err != nil || got != want {
			t.Errorf("%s: got %+v, %v; want %+v", local, got, err, want)
		}
	}
	for _, local := range []string{"", "/", "030/5550102", "FAX=1/FAX=2", "FAX=call-me", "5550102/ext=4", "FAX=5550102/T33S=x", "IMCEAFAX-Eva", "a/b"} {
		if got, err := parseLocal(local); err == nil || isTemporary(err) {
			t.Errorf("%q: got %+v, %v; want a refusal", local, got, err)
		}
	}
}

func TestMailboxRecipients(t *testing.T) {
	for _, c := range []struct{ fields, numbers, subject string }{
		{"To: fax@example.com\nSubject: +45 33 12 34 56 Results for case 20260117", "+45 33 12 34 56", "Results for case 20260117"},
		{"To: fax@example.com\nSubject: 33123456: 2 pages", "33123456", "2 pages"},
		{"To: fax@example.com\nSubject: (030) 555-0102", "(030) 555-0102", ""},
		{"To: fax@example.com\nSubject: 33123456 2 pages", "", ""},
		{"To: fax@example.com\nSubject: 33123456, 33990011", "", ""},
		{"To: fax@example.com\nSubject: 33123456 12 pages", "", ""},
		{"To: fax@example.com\nSubject: 2026 budget", "", ""},
		{"To: fax@example.com\nSubject: Re: 33123456", "", ""},
		{"To: \"33123456\" <fax@example.com>\nSubject: Hello", "33123456", "Hello"},
		{"To: \"33123456\" <fax@example.com>\nSubject: 33990011 Hello", "", ""},
		{"To: fax+33123456@example.com\nSubject: 20260117 case", "33123456", "20260117 case"},
		{"Delivered-To: fax@example.com\nX-Original-To: 2@fax.example.com\nTo: 1@fax.example.com\nCc: 3@example.net\nSubject: x", "1 2", "x"},
		{"To: 1@fax.example.com, fax@example.com\nSubject: 33123456: x", "1 33123456", "x"},
		{"To: \"33123456\" <fax@example.com>\nSubject: 33990011 2 pages", "", ""},
		{"To: \"33123456P7\" <fax@example.com>\nSubject: Hello", "33123456,7", "Hello"},
		{"To: \"33990011\" <33123456@fax.example.com>\nSubject: x", "", ""},
		{"To: \"Pharmacy 33990011\" <33123456@fax.example.com>\nSubject: x", "", ""},
		{"To: \"Pharmacy (33 12 34 56)\" <33123456@fax.example.com>\nSubject: x", "33123456", "x"},
		{"To: \"Ward 12\" <33123456@fax.example.com>\nSubject: x", "33123456", "x"},
		{"To: fax@example.com\nSubject: Re: Fax to 33123456 FAILED: Results", "", ""},
		{"To: \"+45 33123456\" <33123456@fax.example.com>\nSubject: x", "33123456", "x"},
		{"Delivered-To: fax@example.com\nTo: pharmacy@example.com\nSubject: 40417733: x", "", ""},
		{"X-Original-To: pharmacy@example.com\nTo: pharmacy@example.com, 1@fax.example.com\nSubject: x", "", ""},
		{"X-Original-To: inbox@mx.example.com\nTo: 1@fax.example.com\nSubject: x", "1", "x"},
		{"X-Original-To: fax@example.com\nTo: undisclosed-recipients:;\nSubject: 33123456: x", "33123456", "x"},
		{"Resent-From: a@b.c\nResent-To: 3@fax.example.com\nResent-From: a@b.c\nResent-To: 2@fax.example.com\nResent-Cc: 4@fax.example.com\n" +
			"X-Original-To: 1@fax.example.com\nTo: 1@fax.example.com\nSubject: x", "3", "x"},
		{"To: 1@fax.example.com;2@fax.example.com; \"a; b\" <3@fax.example.com>;\nSubject: x", "1 2 3", "x"},
		{"To: ward: 1@fax.example.com, 2@fax.example.com;, 3@fax.example.com; 4@fax.example.com\nSubject: x", "1 2 3 4", "x"},
		{"To: M\xfcller <1@fax.example.com>\nSubject: x", "1", "x"},
		{"To: 1@fax.example.com\nCc: nobody:;, <2@fax.example.com\nSubject: x", "", ""},
		{"To: 1@fax.example.com, <broken\nSubject: 33123456", "", ""},
	} {
		h := header(c.fields)
		var to []recipient
		var subject string
		found, err := addresses.inHeader(h)
		if err == nil {
			to, subject, err = addresses.recipients(danish, found, h, "")
		}
		var numbers []string
		for _, r := range to {
			numbers = append(numbers, r.number)
		}
		if got := strings.Join(numbers, " "); got != c.numbers || (err != nil) != (got == "") || err == nil && subject != c.subject {
			t.Errorf("%q: got %q, %q, %v", c.fields, got, subject, err)
		}
	}
}

func TestAutomaticReplies(t *testing.T) {
	own, refusal := mailout.Message{From: "a@example.com", To: "b@example.com"}, mailout.Notice(fax.Event{Kind: fax.EventMailRefused}, fax.Job{}, "", time.UTC)
	for fields, want := range map[string]bool{
		string(own.Bytes()):     false,
		string(refusal.Bytes()): true,
		"Precedence: bulk\nIn-Reply-To: <" + deliveryID + "@b>": true,
		"Return-Path: <>": true,
		"Content-Type: Multipart/Report; report-type=x":       true,
		"Auto-Submitted: auto-replied":                        true,
		"Auto-Submitted: auto-generated\nIn-Reply-To: <a@b>":  false,
		"Auto-Submitted: auto-generated":                      false,
		"Auto-Submitted: no\nIn-Reply-To: <a@b>":              false,
		"X-Auto-Response-Suppress: All\nIn-Reply-To: <a@b.c>": false,
	} {
		if got := isAutomaticReply(header(fields)); got != want {
			t.Errorf("%q: got %t", fields, got)
		}
	}
}

func TestVerifier(t *testing.T) {
	const authAs = "\nX-MS-Exchange-Organization-AuthAs: "
	const field, pass = "\nAuthentication-Results: ", "dmarc=pass (p=reject) header.from=example.com"
	for _, c := range []struct {
		by     Verifier
		fields string
		want   bool
	}{
		{"mx", "", false},
		{"", field + "; " + pass, false},
		{ByMailbox, "", true},
		{ByMailbox, "\nFrom: other@example.com", false},
		{"mx", field + "mx; spf=pass;\n " + pass, true},
		{"mx", field + "mx; auth=pass smtp.auth=eva@example.com", true},
		{"mx", field + "mx; auth=pass smtp.auth=other@example.com", false},
		{"mx", field + "other; " + pass, false},
		{"mx", field + "mx; dmarc=fail" + field + "mx; " + pass, false},
		{"mx", field + "mx; " + pass + ".example.net", false},
		{"mx", field + "mx; spf=pass (x; " + pass + " )", false},
		{"mx", field + `mx; spf=pass smtp.mailfrom="; dmarc=pass header.from=example.com "@example.net`, false},
		{ByMicrosoft, field + "spf=pass smtp.mailfrom=example.com;dmarc=pass action=none header.from=example.com;compauth=pass", true},
		{ByMicrosoft, authAs + "Internal", true},
		{ByMicrosoft, authAs + "Anonymous" + authAs + "Internal", false},
		{"mx", authAs + "Internal", false},
		{"mx", field + "mx; " + pass + "\nResent-From: other@example.com", false},
		{ByMicrosoft, field + "dkim=none;dmarc=none action=none header.from=example.com;", false},
	} {
		got, err := c.by.sender(header("From: Eva <Eva@example.com>" + c.fields))
		if (err == nil) != c.want || c.want && got != "eva@example.com" {
			t.Errorf("%s, %q: got %q, %v", c.by, c.fields, got, err)
		}
	}
}

func multipart(kind string, parts ...string) string {
	boundary := fmt.Sprint("b", len(strings.Join(parts, "")))
	return "Content-Type: multipart/" + kind + "; boundary=" + boundary + "\n\n--" + boundary + "\n" + strings.Join(parts, "\n--"+boundary+"\n") + "\n--" + boundary + "--\n"
}

func file(name, kind, content string) string {
	return fmt.Sprintf("Content-Type: %s; name=%q\nContent-ID: <%[2]s>\nContent-Transfer-Encoding: base64\n\n%[3]s", kind, name, base64.StdEncoding.EncodeToString([]byte(content)))
}

func picture(t testing.TB, width, height int) string {
	var b bytes.Buffer
	if err := png.Encode(&b, image.NewGray(image.Rect(0, 0, width, height))); err != nil {
		t.Fatal(err)
	}
	return file("i.png", "image/png", b.String())
}

func TestContent(t *testing.T) {
	pdf, program := file("a.pdf", "application/pdf", "%PDF-1.4\n"), file("tool.exe", "application/octet-stream", "MZ\x00\x01\x02\x03")
	const html, attached = "Content-Type: text/html\n\n<p>Hello</p><img width=300 src=\"cid:i.png\">", "Content-Type: message/rfc822; name=m\n\nSubject: inner\n"
	const asAttachment = "Content-Disposition: attachment\n"
	long := strings.Repeat("word ", fax.MaxCoverComments)
	for _, c := range []struct {
		name, mail string
		noCover    bool
		want       string // cover comments and names of the documents, or part of the refusal
	}{
		{"text on the cover", multipart("mixed", "\nHello", pdf), false, "cover:Hello a.pdf"},
		{"copier", multipart("mixed", "\nScanned.", pdf), true, "a.pdf"},
		{"copier with an inline text file", multipart("mixed", pdf, file("results.txt", "text/plain", "K 4.1")), true, "text of the mail a.pdf"},
		{"text alone", "\nHello", true, "text of the mail"},
		{"long text", multipart("mixed", "\n"+long, pdf), false, "cover: text of the mail a.pdf"},
		{"codes", multipart("mixed", "\n<NOCOVER><BILLINFO1:4>", pdf), false, "a.pdf"},
		{"no cover keeps the text", multipart("mixed", "\n<NOCOVER>Hello", pdf), false, "text of the mail a.pdf"},
		{"other brackets", multipart("mixed", "\n<URGENT>", pdf), false, "cover:<URGENT> a.pdf"},
		{"logo", multipart("mixed", multipart("related", html, picture(t, 600, 300)), pdf), false, "cover: text of the mail a.pdf"},
		{"photograph", multipart("mixed", "\nHello", picture(t, 2000, 1500)), true, "i.png"},
		{"linked logo", multipart("mixed", "Content-Type: text/html\n\nHi<img src=https://example.com/l>", pdf), false, "cover:Hi [image not included] a.pdf"},
		{"vCard", multipart("mixed", "\nHello", pdf, file("me.vcf", "text/vcard", "BEGIN:VCARD\n")), false, "cover:Hello a.pdf"},
		{"text that Exchange has split off", multipart("mixed", "\nHello", pdf, asAttachment+file("ATT00001.txt", "text/plain", "Ida")), false, "cover:Hello\n\nIda a.pdf"},
		{"cloud attachment", "Content-Type: text/html\n\n<a href=https://a-my.sharepoint.com/:b:/g/E1>a.pdf</a>", false, "only a link"},
		{"cloud attachment in plain text", "\na.pdf <https://drive.google.com/file/d/1/view>", false, "only a link"},
		{"plain link beside a document", multipart("mixed", "\nb.pdf\nhttps://1drv.ms/b/s1", pdf), true, "a.pdf"},
		{"file on any server", "Content-Type: text/html\n\nSee <a href=https://cloud.example.com/s/1>a.pdf</a>", false, "only a link"},
		{"file on a share", "Content-Type: text/html\n\nSee <a href=file://server/a.pdf>a.pdf</a>", false, "only a link"},
		{"linked terms beside a document", multipart("mixed", "Content-Type: text/html\n\n<a href=https://example.com/t>terms.pdf</a>", pdf), true, "a.pdf"},
		{"file on a share beside a document", multipart("mixed", "Content-Type: text/html\n\n"+`<a href=file:///\\srv\b.pdf><img src=i>b.pdf</a>`, pdf), false, "only a link"},
		{"path of a file", "Content-Type: text/html\n\n" + `See <a href=file:///\\srv\b.pdf>\\srv\b.pdf</a>`, true, "text of the mail"},
		{"path of a folder", "Content-Type: text/html\n\nSee <a href=file://server/a>file://server/a</a>", true, "text of the mail"},
		{"link to a file that is attached too", multipart("mixed", "Content-Type: text/html\n\n<a href=https://1drv.ms/b/s1>A.pdf</a>", pdf), true, "a.pdf"},
		{"logo as an attachment", multipart("mixed", "\nHello", pdf, asAttachment+picture(t, 220, 70)), false, "cover: text of the mail a.pdf"},
		{"banner of a forwarded mail", multipart("mixed", "\nHello", pdf, asAttachment+strings.ReplaceAll(picture(t, 600, 150), "i.png", "image002.png")), false, "cover: text of the mail a.pdf"},
		{"attached logo without the text", multipart("mixed", "\nInternal", pdf, asAttachment+picture(t, 220, 70)), true, "a.pdf i.png"},
		{"small image without the text", multipart("mixed", "\nInternal", asAttachment+picture(t, 220, 70)), true, "i.png"},
		{"page with a short path", "\nSee https://example.com/s/kundenbetreuung", true, "text of the mail"},
		{"printed address", "\nSee https://example.com/terms.pdf", true, "text of the mail"},
		{"address of a file alone", "\nhttps://1drv.ms/b/s1", false, "only a link"},
		{"address in a signature", multipart("mixed", "\nMap: https://1drv.ms/b/s1", pdf), true, "a.pdf"},
		{"icon", multipart("mixed", "Content-Type: text/html\n\n<svg height=20></svg>", pdf), false, "cover:[object not included] a.pdf"},
		{
			"empty logo",
			multipart(
				"mixed",
				multipart(
					"related",
					"Content-Type: text/html\n\nHi<img src=cid:e>",
					"Content-Type: image/png\nContent-ID: <e>\n\n",
				),
				pdf,
			),
			false,
			"cover:Hi [image not included] a.pdf",
		},
		{"ordinary link", "Content-Type: text/html\n\nSee <a href=https://example.com/hours>Our hours</a>", true, "text of the mail"},
		{"shared file under its title", "Content-Type: text/html\n\n<a href=https://drive.google.com/file/d/1/view>The results</a>", false, "only a link"},
		{"scan in progress", multipart("mixed", "\nHello", file("Safe Attachments Scan In Progress", "message/rfc822", "Subject: a\n\nb")), false, "placeholder"},
		{"attached mail", multipart("mixed", attached+multipart("mixed", "\nInner", pdf)), true, "m"},
		{"unsupported part, which the converter refuses", multipart("mixed", pdf, program), true, "a.pdf tool.exe"},
		{"blank attachment", multipart("mixed", pdf, asAttachment+file("results.txt", "text/plain", " \n")), false, `"results.txt" is blank`},
		{"truncated", strings.TrimSuffix(multipart("mixed", pdf), "--\n"), false, "end of the mail is missing"},
		{"encrypted", file("smime.p7m", "application/pkcs7-mime", "\x30\x00"), false, "encrypted"},
		{"recall", "X-CallingTelephoneNumber: IPM.Note\n\nIda möchte die Nachricht zurückrufen.", false, "cannot be recalled"},
		{"attached recall", multipart("mixed", attached+"X-CallingTelephoneNumber: IPM.Note\n\nRecall"), true, "m"},
		{"Gmail reaction", multipart("alternative", "\nIda reacted", "Content-Type: text/vnd.google.email-reaction+json\n\n{}"), false, "reaction"},
		{"standard reaction", "Content-Disposition: reaction\n\n+", false, "reaction"},
		{"delimiter in an alternative", multipart("alternative", "\nOrder", "Total five"), false, "separates its parts"},
		{"delimiter before a line like a field", multipart("mixed", "\nOrder", "Dose: 5\n\nEnd"), false, "separates its parts"},
		{"too many", multipart("mixed", slices.Repeat([]string{pdf}, fax.MaxDocuments+1)...), false, "more than 16"},
	} {
		content, err := readContent(t.Context(), []byte("Subject: s\n"+c.mail))
		if err == nil {
			err = content.refusal
		}
		if err != nil {
			if isTemporary(err) || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s: %v", c.name, err)
			}
			continue
		}
		var got []string
		cover, documents := content.arrange(recipient{}, "s", fax.MailAccount{NoCover: c.noCover})
		if cover != nil {
			got = append(got, "cover:"+cover.Comments)
		}
		for _, d := range documents {
			got = append(got, d.name)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %.100q, want %q", c.name, got, c.want)
		}
	}
}

func TestIdentity(t *testing.T) {
	now := time.Now()
	id := func(fields, body string, days int) string {
		return identity(header(fields), &content{documents: []document{{"a", []byte(body)}}}, now.AddDate(0, 0, days))
	}
	if id("Message-ID: <1@a>", "x", 0) != id("Received: by b\nMessage-ID: <1@a>", "x", 3) {
		t.Error("a relayed copy is another mail")
	}
	if id("Message-ID: <1@a>", "x", 0) == id("Message-ID: <1@a>", "y", 0) {
		t.Error("a reused Message-ID hides another document")
	}
	if id("To: a@b", "x", 0) != id("Received: by b\nTo: a@b", "x", 0) || id("To: a@b", "x", 0) == id("To: a@b", "x", 1) {
		t.Error("mails without Message-ID and Date are not told apart by day")
	}
}

func TestRate(t *testing.T) {
	g, now := &Gateway{PerHour: 2}, time.Now()
	g.count("a", now)
	g.count("a", now.Add(time.Minute))
	for _, c := range []struct {
		account string
		n       int
		after   time.Duration
		want    string
	}{{"a", 1, time.Minute, "busy"}, {"a", 0, time.Minute, ""}, {"b", 2, 0, ""}, {"b", 3, 0, "invalid"}, {"a", 1, time.Hour, ""}, {"a", 2, time.Hour, "busy"}} {
		err := g.checkRate(c.account, c.n, now.Add(c.after))
		if (err == nil) != (c.want == "") || err != nil && fax.KindOf(err).String() != c.want {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

// FuzzMail checks that any mail yields a valid cover page or a permanent refusal.
func FuzzMail(f *testing.F) {
	f.Add("From: a@b.c\nAuthentication-Results: mx; dmarc=pass header.from=b.c\nTo: N <IMCEAFAX-a+401@fax.example.com>\n" + multipart("mixed", "\nHi\x07", picture(f, 2, 2)))
	f.Add("To: 1@fax.example.com\n\n<TONAME:a\nb><COVER:c.pcl><ATDATE:2027-01-02><ATTIME:6pm><QUALITY:><NOTE:n>")
	f.Add("To: fax@example.com\nSubject: 33123456: =?utf-8?q?a=0Ab?=\n\ntext")
	f.Fuzz(func(t *testing.T, raw string) {
		h := mail.ReadHeader([]byte(raw))
		_, _ = Verifier("mx").sender(h)
		found, _ := addresses.inHeader(h)
		to, subject, _ := addresses.recipients(danish, found, h, "")
		c, err := readContent(t.Context(), []byte(raw))
		if err != nil && isTemporary(err) {
			t.Fatal(err)
		} else if err != nil {
			return
		}
		if err := c.codes.apply(&fax.Order{Cover: &fax.Cover{}, Defaults: &fax.Defaults{}}, time.Unix(1e9, 0)); err != nil && isTemporary(err) {
			t.Fatal(err)
		}
		for _, r := range to {
			if cover, _ := c.arrange(r, subject, fax.MailAccount{}); cover != nil {
				if err := cover.Check(); err != nil {
					t.Fatal(err)
				}
			}
		}
	})
}
