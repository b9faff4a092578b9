package mailin

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"html"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// orderDesk records whole orders. Its address book has only a group of two.
type orderDesk struct {
	*testDesk
	orders []fax.Order
}

func (d *orderDesk) Canonical(_ context.Context, typed string) (string, error) {
	return strings.TrimPrefix(strings.ReplaceAll(typed, " ", ""), "+45"), nil
}

func (d *orderDesk) Resolve(_ context.Context, name string) ([]fax.Recipient, error) {
	if name != "wards" {
		return nil, refuse("no such entry")
	}
	return []fax.Recipient{{Number: "33 12 34 56"}, {Number: "33123457"}}, nil
}

func (d *orderDesk) SubmitAll(_ context.Context, collect func(add func(fax.Order) error) error) error {
	return collect(func(o fax.Order) error {
		d.orders = append(d.orders, o)
		return nil
	})
}

func TestCodesAreObeyedOrRefused(t *testing.T) {
	const asHTML = "Content-Type: text/html\n"
	const long = "<TOFAXNUM:33123456><TONAME:Eva><TOCOMPANY:Clinic><FROMNAME:Ida><PRIORITY:low><BILLINFO1:4410><BILLINFO2:7>"
	attached := "Content-Type: text/plain\nContent-Disposition: attachment; filename=a.txt\nContent-Transfer-Encoding: base64\n"
	for _, c := range []struct {
		to, header, part, text string
		attachment             string
		copier                 bool
		want, refusal          string
	}{
		{text: "<NOCOVER><billinfo1: 44 10 ><BILLINFO2:><UNIQUEID:7>", want: "[billinfo1=44 10 uniqueid=7] <nil>"},
		{text: "Dose <MAX:5mg> <note> <who@example.com>", want: "Comments:Dose <MAX:5mg> <note> <who@example.com> "},
		{text: "<BILLINFO1:4>Dose <MAX:5mg> daily", want: "Comments:Dose <MAX:5mg> daily "},
		{text: "<URGENT>\n<HTTPS://EXAMPLE.COM>", want: "Comments:<URGENT>\n<HTTPS://EXAMPLE.COM> "},
		{text: "<NOTE:one><NOTE:two>three", want: "Comments:one\ntwo\nthree "},
		{text: "<TONAME:Eva\nBerg><TOCOMPANY:Clinic><TOCITYSTATE:Bonn><FROMNAME:Kim>", want: "ToName:Eva Berg ToCompany:Clinic, Bonn FromName:Kim "},
		{text: "<NOTE:urgent>", copier: true, want: "Comments:urgent "},
		{text: "<COVER:Court.pcl>", copier: true, want: "Page:Court "},
		{text: "<BILLINFO1:4>", copier: true, want: "[billinfo1=4] <nil>"},
		{text: "<SHEETS:Order/2:Prices><QUALITY:fine>", want: "fineOrder/2:Prices"},
		{text: "<PRIORITY:HIGH><QUALITY:Normal>", want: "urgent standard"},
		{text: "<TOFAXNUM:+45 33 12 34 56>", want: "33123456 "},
		{to: "fax", text: "<TOFAXNUM:33123457>", want: "33123457 "},
		{part: asHTML, text: html.EscapeString(long), want: "[billinfo1=4410 billinfo2=7]"},
		{part: asHTML, text: html.EscapeString(strings.Replace(long, "<PRIORITY:low>", "<ATTIME:>", 1)), want: "[billinfo1=4410 billinfo2=7]"},
		{part: asHTML, text: html.EscapeString(strings.Replace(long, "><PRIORITY:low>", "lina>", 1)), want: "[billinfo1=4410 billinfo2=7]"},

		{text: "<TOFAXNUM:33123457>", refusal: "different numbers"},
		{to: "wards", text: "<TOFAXNUM:33123456>", refusal: "different numbers"},
		{to: "fax", header: "Subject: 33123456: Order\n", text: "<TOFAXNUM:33123457>", refusal: "different numbers"},
		{to: "fax", header: "References: <a@b>\n", text: "<TOFAXNUM:33123457>", refusal: "no such entry"},
		{to: "fax", text: "<TOFAXNUM:33123456><TOFAXNUM:33123457>", refusal: "two values"},
		{text: "<LIBDOC2:TERMS> <preview>", copier: true, refusal: "cannot obey <LIBDOC2:TERMS> <preview>"},
		{text: "<TONAME:Eva\n\nCall if potassium > 6", refusal: "lacks its >"},
		{text: "<NOCOVER><UNHEARDOF:1>", refusal: "cannot obey <UNHEARDOF:1>"},
		{text: "Hello <NOCOVER> <UNHEARDOF>", refusal: "cannot obey <UNHEARDOF>"},
		{text: "Hello\n <UNHEARDOF:1>", refusal: "cannot obey <UNHEARDOF:1>"},
		{text: "<ATTIME:23:00", copier: true, refusal: "malformed"},
		{header: "Subject: =?utf-8?q?=3Cdelay:5=3E?=\n", text: "Hello", refusal: "move it to the text"},
		{text: "<TOFAXNUM:33123456>", attachment: "<TOFAXNUM:33123457>", refusal: "move it to the text"},
		{text: "<COVER><NOCOVER>", refusal: "both"},
		{text: "<PRIORITY:9>", refusal: "not understood"},
		{text: "<QUALITY:9>", refusal: "not understood"},
		{header: "Subject: <NOCOVER>\n", text: "Hello", refusal: "move it to the text"},
		{part: asHTML, text: "<p><DELAY:5>Hello", refusal: "move it to the text"},
		{part: attached, text: base64.StdEncoding.EncodeToString([]byte("<TOFAXNUM:33123457>")), refusal: "move it to the text"},
	} {
		g, desk := newTestGateway()
		d := &orderDesk{testDesk: desk}
		raw := c.header + multipart("mixed", c.part+"\n"+c.text, file("a.pdf", "application/pdf", cmp.Or(c.attachment, "%PDF-1.4\n")))
		_, err := g.accept(t.Context(), Sender{Account: d, Settings: fax.MailAccount{NoCover: c.copier}}, []string{cmp.Or(c.to, "33123456") + "@fax.example.com"}, nil, []byte(raw))
		got := ""
		for _, o := range d.orders {
			got += fmt.Sprintf("%s %v %+v %s %s", o.Number, o.Labels, o.Cover, o.Effort.Level(), o.Layout.Or0().Resolution+o.Layout.Or0().Sheets)
		}
		if !strings.Contains(got, c.want) || c.refusal != "" && (got != "" || !strings.Contains(fmt.Sprint(err), c.refusal) || d.drain() != "draft") {
			t.Errorf("%q: got %q, %v; want %q", c.text, got, err, c.want+c.refusal)
		}
	}
}

func TestCodedSendTime(t *testing.T) {
	now := time.Date(2027, 3, 4, 12, 0, 0, 0, time.FixedZone("", 3600))
	for text, want := range map[string]string{
		"<DELAY:90>":                        "refused", // the unit is not known
		"<ATTIME:6:00PM>":                   "6h0m0s",
		"<ATTIME:11:00>":                    "-1h0m0s", // the desk refuses it
		"<ATDATE:2027-03-05>":               "12h0m0s",
		"<ATTIME:08:00><ATDATE:2027-03-05>": "20h0m0s",
		"<ATDATE:2027-03-04><ATTIME:11:00>": "now",
		"<ATDATE:03/04/27>":                 "refused",
		"<ATDATE:5.3.2027>":                 "refused",
		"<ATDATE:+1>":                       "refused",
		"<ATTIME:+2>":                       "refused",
	} {
		c, _, err := cutCodes(text)
		o, got := fax.Order{Defaults: &fax.Defaults{}}, "now"
		if cmp.Or(err, c.apply(&o, now)) != nil {
			got = "refused"
		} else if o.NotBefore != 0 {
			got = o.NotBefore.Time().Sub(now).String()
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func TestDSNRequests(t *testing.T) {
	to := []string{"wards@fax.example.com", "FAX=+4533123456@fax.example.com"}
	for sender, want := range map[string]string{
		"prvs=1=" + ida:        "[{33123456@fax.example.com  true false} {FAX=+4533123456@fax.example.com  true false}] 0;[{33123457@fax.example.com  true false}] 0;",
		"stranger@example.com": "[] 1;[] 1;",
	} {
		g, desk := newTestGateway()
		d, got := &orderDesk{testDesk: desk}, ""
		request := fax.DSN{To: sender, Recipients: []fax.DSNRecipient{{Address: to[0], Success: true}, {Address: to[1], Success: true}}}
		_, err := g.accept(t.Context(), Sender{Account: d, Settings: fax.MailAccount{Address: ida}, dsn: request}, to, nil, []byte(fromIda("Subject: s")))
		for _, o := range d.orders {
			got += fmt.Sprint(o.DSN.For(fax.EventDSNDelivered), len(o.Notes), ";")
		}
		if got != want {
			t.Errorf("%s: got %s, %v; want %s", sender, got, err, want)
		}
	}
}
