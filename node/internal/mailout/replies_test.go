package mailout

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/emersion/go-smtp"

	"github.com/faxmesh/faxmesh/node/delivery"
	"github.com/faxmesh/faxmesh/node/internal/mailconn"
)

func TestClassify(t *testing.T) {
	same := func(err error) error { return err }
	for _, c := range []struct {
		code     int
		enhanced smtp.EnhancedCode
		text     string
		want     func(error) error
	}{
		{550, smtp.EnhancedCode{5, 1, 1}, "No such user", delivery.Permanent},
		{552, smtp.EnhancedCode{5, 2, 2}, "Mailbox quota exceeded", delivery.Permanent},
		{550, smtp.EnhancedCode{5, 4, 5}, "Daily user sending limit exceeded", delivery.Unavailable},
		{554, smtp.EnhancedCode{5, 2, 0}, "STOREDRV.Submission.Exception:SubmissionQuotaExceededException", delivery.Unavailable},
		{550, smtp.NoEnhancedCode, "Sender verify failed", delivery.Unavailable},
		{550, smtp.EnhancedCode{5, 1, 0}, "<fax@example.com>: Sender address rejected: User unknown in local recipient table", delivery.Unavailable},
		{554, smtp.EnhancedCode{5, 2, 2}, "mailbox full; STOREDRV.Submission.Exception:QuotaExceededException", delivery.Unavailable},
		{554, smtp.EnhancedCode{5, 2, 0}, "STOREDRV.Submission.Exception:MailboxOfflineException", delivery.Unavailable},
		{554, smtp.EnhancedCode{5, 2, 2}, "mailbox full; STOREDRV.Deliver.Exception:QuotaExceededException.MapiExceptionShutoffQuotaExceeded", delivery.Permanent},
		{554, smtp.EnhancedCode{5, 2, 0}, "STOREDRV.Submission.Exception:InvalidRecipientsException", delivery.Permanent},
		{550, smtp.EnhancedCode{5, 1, 90}, "Your message can't be sent", delivery.Unavailable},
		{550, smtp.EnhancedCode{}, "Daily sending quota exceeded", delivery.Unavailable},
		{554, smtp.EnhancedCode{5, 7, 1}, "Relay access denied", same},
		{550, smtp.NoEnhancedCode, "relay not permitted", same},
		{550, smtp.EnhancedCode{5, 1, 1}, "User unknown in relay recipient table", delivery.Permanent},
		{451, smtp.EnhancedCode{4, 3, 0}, "Try again", same},
	} {
		reply := &smtp.SMTPError{Code: c.code, EnhancedCode: c.enhanced, Message: c.text}
		if got := classify(reply); got != c.want(reply) || isTooLarge(reply) {
			t.Errorf("%v: got %T, too large: %t", reply, got, isTooLarge(reply))
		}
	}
}

// recordingSession is an SMTP session that passes on its mails, and refuses those above limit.
type recordingSession struct {
	tokenSession
	limit int
	mails chan string
}

func (s recordingSession) Data(r io.Reader) error {
	raw, err := io.ReadAll(r)
	if len(raw) > s.limit {
		return smtp.ErrDataTooLarge
	} else if err == nil {
		s.mails <- string(raw)
	}
	return err
}

// The server wants STARTTLS and a full name in each greeting, and has a size limit, which it
// announces or not.
func TestLargeFaxOverStartTLS(t *testing.T) {
	const limit = 5000
	web := httptest.NewTLSServer(nil) // lends its certificate
	defer web.Close()
	roots := x509.NewCertPool()
	roots.AddCert(web.Certificate())
	for _, announced := range []int64{0, limit} {
		mails := make(chan string, 2)
		server := smtp.NewServer(smtp.BackendFunc(func(c *smtp.Conn) (smtp.Session, error) {
			if c.Hostname() != "example.com" {
				return nil, fmt.Errorf("bad greeting %s", c.Hostname())
			}
			return recordingSession{limit: limit, mails: mails}, nil
		}))
		server.TLSConfig, server.MaxMessageBytes = &tls.Config{Certificates: web.TLS.Certificates}, announced
		ln, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		go func() { _ = server.Serve(ln) }() // ends with Close
		defer server.Close()
		r := Relay{From: "a@example.com", Server: mailconn.Server{Addr: ln.Addr().String(), Security: mailconn.StartTLS, Roots: roots}}
		for size, attached := range map[int]bool{100: true, limit: false} {
			reply, err := r.Send(t.Context(), "id", Message{To: "b@example.com", Text: "Open it: https://fax.example.com/fax/1", File: make([]byte, size)})
			if err != nil {
				t.Fatal(err)
			}
			raw := <-mails
			if strings.Contains(raw, "application/pdf") != attached || strings.Contains(reply, "too large") == attached || !strings.Contains(raw, "/fax/1") {
				t.Errorf("%d bytes: the reply is %q and the mail %q", size, reply, raw)
			}
		}
	}
}

type memoryStore struct{ token string }

func (s *memoryStore) Load() string      { return s.token }
func (s *memoryStore) Save(token string) { s.token = token }

// The provider accepts each refresh token once, and two sources share a store.
func TestRefreshTokenRotates(t *testing.T) {
	valid := "r"
	provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("refresh_token") != valid {
			http.Error(w, "invalid_grant", http.StatusBadRequest)
			return
		}
		valid += "r"
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"access_token":"a","expires_in":1,"refresh_token":%q}`, valid)
	}))
	defer provider.Close()
	store := &memoryStore{"r"}
	client := mailconn.OAuth{TokenURL: provider.URL, RefreshToken: "r", Store: store}
	first, second := client.Tokens(), client.Tokens()
	for i, err := range []error{errOf(first.Token()), errOf(second.Token()), errOf(first.Token())} {
		if err != nil {
			t.Errorf("request %d: %v", i, err)
		}
	}
	if store.token != "rrrr" {
		t.Errorf("the store has %q", store.token)
	}
}

func errOf[T any](_ T, err error) error { return err }
