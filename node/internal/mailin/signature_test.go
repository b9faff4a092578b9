package mailin

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"image"
	"image/png"
	"io"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/cover"
	"github.com/faxmesh/faxmesh/node/desk/pages"
	"github.com/faxmesh/faxmesh/node/drawing"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/worker"
	"github.com/faxmesh/faxmesh/test/ground"
)

// signatures have the markup of mail programs. %[1]s is a greeting, %[2]d and %[3]d the size of a banner.
var signatures = map[string]string{
	"Outlook": `<p class=MsoNormal>%[1]s<o:p></o:p></p><table><tr><td><a href="https://example.com/">` +
		`<img width=%[2]d height=%[3]d src="cid:banner"></a><td><p class=MsoNormal>Eva Berg<br>` +
		`<font face=Webdings>&#xF050;</font>North Clinic &#xE123; <img src="cid:ornament"></table>` +
		`<p class=MsoNormal><a href="https://example.sharepoint.com/sites/clinic">Intranet</a>` +
		`<a href="https://example.sharepoint.com/:b:/g/E1"><img src="https://example.com/map.png">Directions</a><p style="font-size:7pt">This message is for its addressee alone.`,
	"Gmail": `<div dir=ltr>%[1]s<br>-- <div class=gmail_signature>Eva Berg<br><img src="https://example.com/logo" alt="North Clinic">` +
		`<a href="https://drive.google.com/file/d/1/view">Opening hours</a><br>Map: https://1drv.ms/b/s1<br><img src="cid:banner" width=%[2]d height=%[3]d></div></div>`,
	"Apple Mail": `<body>%[1]s<div id=AppleMailSignature>&#xF8FF;Eva Berg<svg></svg><br><img apple-inline=yes src="cid:banner" style="width:100%%;max-width:%[2]dpx" data-height=%[3]d></div></body>`,
}

const onePagePDF = "%PDF-1.4\n1 0 obj<</Type/Catalog/Pages 2 0 R>>endobj\n2 0 obj<</Type/Pages/Kids[3 0 R]/Count 1>>endobj\n" +
	"3 0 obj<</Type/Page/Parent 2 0 R/MediaBox[0 0 595 842]/Contents 4 0 R>>endobj\n4 0 obj<</Length 19>>stream\n100 700 200 20 re f\nendstream endobj\ntrailer<</Root 1 0 R>>\n%%EOF\n"

func TestMain(m *testing.M) {
	if worker.Called(os.Args) {
		os.Exit(worker.Main())
	}
	ground.Roomy()
	os.Exit(m.Run())
}

// drawingAccount converts the faxes that it is given, and records their page counts.
type drawingAccount struct {
	Account
	drawer    *drawing.Drawer
	originals []pages.Original
	pages     int
}

func (a *drawingAccount) Store(_ context.Context, content []byte) (string, error) {
	a.originals = append(a.originals, pages.Original{Content: bytes.NewReader(content), Size: int64(len(content))})
	return "upload", nil
}

func (a *drawingAccount) SubmitAll(ctx context.Context, collect func(add func(fax.Order) error) error) error {
	return collect(func(o fax.Order) error {
		var body bytes.Buffer
		drawn, err := a.drawer.Draw(ctx, a.originals, fax.Layout{}, &body, nil)
		if err != nil || drawn.Loss != "" {
			return fmt.Errorf("error %v, loss %q", err, drawn.Loss)
		}
		a.pages, err = a.drawer.Cover(ctx, bytes.NewReader(body.Bytes()), int64(body.Len()), o, 0, io.Discard)
		return err
	})
}

// A one-page PDF with any signature makes a cover page and that page.
func TestMailSignatures(t *testing.T) {
	ground.Long(t)
	part := func(header, content string) string {
		return "--b\r\n" + header + "\r\nContent-Transfer-Encoding: base64\r\n\r\n" + base64.StdEncoding.EncodeToString([]byte(content)) + "\r\n"
	}
	press, err := cover.Open("", nil)
	if err != nil {
		t.Fatal(err)
	}
	g, d := newTestGateway()
	drawer := drawing.Open(drawing.Config{Covers: press, Workers: 1, Cache: pdftest.Cache(), Scratch: t.TempDir(), Log: g.Log})
	defer drawer.Close()
	random := rand.New(rand.NewPCG(1, 2))
	for i := range ground.Size(1, 10) {
		for _, program := range []string{"Outlook", "Gmail", "Apple Mail"} {
			width, height, density := 24+random.IntN(620), 24+random.IntN(620), 1+random.IntN(3)
			var banner bytes.Buffer
			if err := png.Encode(&banner, image.NewGray(image.Rect(0, 0, width*density, height*density))); err != nil {
				t.Fatal(err)
			}
			greeting := strings.Repeat("Referral attached.<br>", 1+random.IntN(20)) + []string{"", "🙂", "👍🏽", "✅ 🇩🇰", "\uf04a 〰"}[random.IntN(5)]
			raw := fmt.Sprintf("Subject: %s 📠 %d\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n", program, i) +
				part("Content-Type: text/html", fmt.Sprintf(signatures[program], greeting, width, height)) +
				part("Content-Type: image/png\r\nContent-ID: <banner>", banner.String()) + part("Content-Type: application/pdf; name=a.pdf", onePagePDF)
			if program == "Outlook" {
				raw += part("Content-Type: image/x-wmz\r\nContent-ID: <ornament>", "\x1f\x8b\x08\x00\x00\x00")
			}
			if random.IntN(2) == 0 {
				raw += part("Content-Type: application/octet-stream; name=eva.vcf", "BEGIN:VCARD\r\nFN:Eva Berg\r\nEND:VCARD\r\n")
			}
			account := &drawingAccount{Account: d, drawer: drawer}
			if _, err := g.accept(t.Context(), Sender{Account: account}, []string{"1@fax.example.com"}, nil, []byte(raw+"--b--\r\n")); err != nil || account.pages != 2 {
				t.Errorf("%s, mail %d: %d pages, %v", program, i, account.pages, err)
			}
		}
	}
}
