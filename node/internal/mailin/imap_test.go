package mailin

import (
	"errors"
	"net"
	"strings"
	"testing"

	"github.com/emersion/go-imap/v2/imapserver"
	"github.com/emersion/go-imap/v2/imapserver/imapmemserver"
	"github.com/emersion/go-sasl"
	"golang.org/x/oauth2"

	"github.com/faxmesh/faxmesh/node/internal/mailconn"
)

// tokenSession is an IMAP session that accepts one XOAUTH2 token. Like Google's server, it answers a
// wrong token with a challenge before it refuses.
type tokenSession struct{ imapserver.Session }

func (tokenSession) AuthenticateMechanisms() []string           { return []string{"XOAUTH2"} }
func (s tokenSession) Authenticate(string) (sasl.Server, error) { return s, nil }

func (s tokenSession) Next(response []byte) (challenge []byte, done bool, err error) {
	switch string(response) {
	case "user=fax\x01auth=Bearer valid\x01\x01":
		return nil, true, s.Login("fax", "unused")
	case "":
		return nil, true, imapserver.ErrAuthFailed
	}
	return []byte(`{"status":"401"}`), false, nil
}

func TestMailboxOAuth(t *testing.T) {
	store, user := imapmemserver.New(), imapmemserver.NewUser("fax", "unused")
	store.AddUser(user)
	if err := user.Create("INBOX", nil); err != nil {
		t.Fatal(err)
	}
	server := imapserver.New(&imapserver.Options{InsecureAuth: true, NewSession: func(*imapserver.Conn) (imapserver.Session, *imapserver.GreetingData, error) {
		return tokenSession{store.NewSession()}, nil, nil
	}})
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go func() { _ = server.Serve(ln) }() // ends with Close
	defer server.Close()
	count := func(token string) error {
		m := Mailbox{Server: mailconn.Server{Addr: ln.Addr().String(), Security: mailconn.None, User: "fax", Tokens: oauth2.StaticTokenSource(&oauth2.Token{AccessToken: token})}}
		_, err := m.Count(t.Context())
		return err
	}
	if err := count("valid"); err != nil {
		t.Errorf("valid token: %v", err)
	}
	if err := count("expired"); !errors.Is(err, mailconn.ErrLogin) || !strings.Contains(err.Error(), "cannot log in as fax") || !strings.Contains(err.Error(), "AUTHENTICATIONFAILED") {
		t.Errorf("expired token: %v", err)
	}
}
