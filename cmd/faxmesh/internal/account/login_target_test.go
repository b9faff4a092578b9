package account

import (
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
)

func TestResolveLogin(t *testing.T) {
	plain := settings.Client{Server: ":7488"}
	configured := settings.Client{Server: "fax.example:7500", UseSystemLogin: true}
	me, err := systemLogin()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		where           string
		settings        settings.Client
		account, server string
		last            home.LastLogin
	}{
		{"anna@host", plain, "anna", "host:7488", home.LastLogin{}},
		{"anna@host:9", plain, "anna", "host:9", home.LastLogin{}},
		{"anna@::1", plain, "anna", "[::1]:7488", home.LastLogin{}},
		{"anna@[::1]:9", plain, "anna", "[::1]:9", home.LastLogin{}},
		{"anna@[::1]", configured, "anna", "[::1]:7500", home.LastLogin{}},
		{"anna@", configured, "anna", "fax.example:7500", home.LastLogin{}},
		{"host", configured, me, "host:7500", home.LastLogin{}},
		{"", configured, me, "fax.example:7500", home.LastLogin{}},
		{"host", plain, "", "", home.LastLogin{}},
		{"", plain, "", "", home.LastLogin{}},
		{"anna@", plain, "", "", home.LastLogin{}},
		{"a:b@host", plain, "", "", home.LastLogin{}},
		{"anna@http://host:9", plain, "", "", home.LastLogin{}},
		{"anna@host:9:9", plain, "", "", home.LastLogin{}},
		{"anna@host:74888", plain, "", "", home.LastLogin{}},
		{"anna@fe80::1%eth0", plain, "anna", "[fe80::1%eth0]:7488", home.LastLogin{}},
		{"", plain, "anna", "host:9", home.LastLogin{Account: "anna", Server: "host:9"}},
		{"bert@", plain, "bert", "host:9", home.LastLogin{Account: "anna", Server: "host:9"}},
		{"", configured, me, "fax.example:7500", home.LastLogin{Account: "anna", Server: "host:9"}},
	} {
		var l loginOptions
		err := l.resolve(c.where, c.settings, c.last)
		if (err != nil) != (c.account == "") {
			t.Errorf("%q: %v", c.where, err)
		}
		if err == nil && (l.account != c.account || l.server != c.server) {
			t.Errorf("%q is %s at %s, want %s at %s", c.where, l.account, l.server, c.account, c.server)
		}
	}
}

// A user who gives only an account name gets a hint.
func TestHintAccount(t *testing.T) {
	none := fmt.Errorf("no server answers: %w", &net.DNSError{Err: "no such host", IsNotFound: true})
	for where, hint := range map[string]bool{"records": true, "fax.example": false, "anna@records": false, "": false} {
		if err := hintAccount(where, none); strings.Contains(err.Error(), "faxmesh login "+where+"@") != hint || !errors.Is(err, none) {
			t.Errorf("%q: %v", where, err)
		}
	}
	refused := &net.OpError{Op: "dial", Net: "tcp", Err: errors.New("connection refused")}
	if err := hintAccount("anna@fax.example", refused); !strings.Contains(err.Error(), "the node is running") || !errors.Is(err, refused) {
		t.Errorf("unreachable server: %v", err)
	}
	if hintAccount("records", nil) != nil {
		t.Error("a nil error became non-nil")
	}
}
