package mailout

import (
	"bytes"
	"fmt"
	"io"
	"mime"
	"net"
	"net/http"
	"net/http/httptest"
	"net/mail"
	"strings"
	"testing"
	"time"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/mailconn"
)

func TestSubjectStaysText(t *testing.T) {
	for subject, want := range map[string]string{
		"a\r\nBcc: x@example.com": "a Bcc: x@example.com",
		"=?utf-8?q?x?=":           "= ?utf-8?q?x?=",
		strings.Repeat("ø", 900):  strings.Repeat("ø", maxSubject),
	} {
		raw := (&Message{From: "a@example.com", To: "b@example.com", Subject: subject}).Bytes()
		m, err := mail.ReadMessage(bytes.NewReader(raw))
		if err != nil {
			t.Fatal(err)
		}
		if got, err := new(mime.WordDecoder).DecodeHeader(m.Header.Get("Subject")); err != nil || got != want || m.Header.Get("Bcc") != "" {
			t.Errorf("%q became %q, %v", subject, got, err)
		}
		for line := range bytes.Lines(raw) {
			if len(line) > 1000 {
				t.Errorf("a line has %d bytes", len(line))
			}
		}
	}
}

func TestReceived(t *testing.T) {
	f := fax.ReceivedFax{ID: "r1", Caller: "+4533123456", Fax: fax.Document{Pages: 3}, Status: 1, Reason: "The call broke off."}
	m := Received(f, "", false, time.UTC)
	if m.Subject != "Fax from +4533123456, 3 pages (incomplete)" || !strings.Contains(m.Text, f.Warning()) || m.FileName != "fax-1970-01-01-000000.pdf" {
		t.Errorf("got %+v", m)
	}
	m = Received(f, "https://fax.example.com/fax/r1", true, time.UTC)
	if all := m.Subject + m.Text; strings.Contains(all, f.Caller) || !strings.Contains(all, "/fax/r1") || !strings.Contains(all, "incomplete") {
		t.Errorf("the mail with only a link is %+v", m)
	}
}

// tokenSession is an SMTP session that accepts one XOAUTH2 token.
type tokenSession struct{}

func (tokenSession) AuthMechanisms() []string             { return []string{"XOAUTH2"} }
func (s tokenSession) Auth(string) (sasl.Server, error)   { return s, nil }
func (tokenSession) Mail(string, *smtp.MailOptions) error { return nil }
func (tokenSession) Rcpt(string, *smtp.RcptOptions) error { return nil }
func (tokenSession) Data(io.Reader) error                 { return nil }
func (tokenSession) Reset()                               {}
func (tokenSession) Logout() error                        { return nil }

func (tokenSession) Next(response []byte) ([]byte, bool, error) {
	if string(response) != "user=fax\x01auth=Bearer valid\x01\x01" {
		return nil, true, smtp.ErrAuthFailed
	}
	return nil, true, nil
}

func TestOAuth(t *testing.T) {
	provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		token := "stale"
		if _, secret, _ := r.BasicAuth(); secret == "s" && (r.FormValue("scope") == "mail" || r.FormValue("refresh_token") == "r") {
			token = "valid"
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"access_token":%q,"expires_in":3600}`, token)
	}))
	defer provider.Close()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) { return tokenSession{}, nil }))
	server.AllowInsecureAuth = true
	go func() { _ = server.Serve(ln) }() // ends with Close
	defer server.Close()
	for _, c := range []struct {
		client   mailconn.OAuth
		security mailconn.Security
		want     string
	}{
		{mailconn.OAuth{Secret: "s", Scopes: []string{"mail"}}, mailconn.None, "250 "},
		{mailconn.OAuth{Secret: "s", RefreshToken: "r"}, mailconn.None, "250 "},
		{mailconn.OAuth{Secret: "wrong"}, mailconn.None, "535"},
		{mailconn.OAuth{Secret: "s", RefreshToken: "r"}, mailconn.StartTLS, "cannot start TLS"},
	} {
		c.client.TokenURL = provider.URL
		r := Relay{From: "a@example.com", Server: mailconn.Server{Addr: ln.Addr().String(), Security: c.security, User: "fax", Tokens: c.client.Tokens()}}
		if reply, err := r.Send(t.Context(), "id", Message{To: "b@example.com"}); !strings.Contains(fmt.Sprint(reply, err), c.want) {
			t.Errorf("%+v: got %q, %v", c, reply, err)
		}
	}
}

func TestSenderName(t *testing.T) {
	for name, want := range map[string]string{"": "Fax", "Müller, Court": "Müller, Court", "a\r\nBcc: b@example.com": "a\r\nBcc: b@example.com"} {
		m := Message{From: "fax@example.com", FromName: name, To: "ida@example.com"}
		parsed, err := mail.ReadMessage(bytes.NewReader(m.Bytes()))
		if err != nil {
			t.Fatal(err)
		}
		from, err := mail.ParseAddress(parsed.Header.Get("From"))
		if err != nil || *from != (mail.Address{Name: want, Address: m.From}) || parsed.Header.Get("Bcc") != "" {
			t.Errorf("the name %q gives %v (%v)", name, parsed.Header, err)
		}
	}
}
