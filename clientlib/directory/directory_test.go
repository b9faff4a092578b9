package directory

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-ldap/ldap/v3"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestParse(t *testing.T) {
	for _, c := range []struct {
		address, at, base, filter string
		scope                     int
		secure                    bool
	}{
		{"ldaps://dc1.example/ou=People,dc=example,dc=org", "dc1.example:636", "ou=People,dc=example,dc=org", "", ldap.ScopeWholeSubtree, true},
		{" ldap://[::1]:3890/ou=Ward%204,o=x??one ", "[::1]:3890", "ou=Ward 4,o=x", "", ldap.ScopeSingleLevel, false},
		{"ldap://dc1.example/o=x???(l=Berlin)", "dc1.example:389", "o=x", "(l=Berlin)", ldap.ScopeWholeSubtree, false},
	} {
		s, err := Parse(c.address)
		if err != nil || s.addr != c.at || s.base != c.base || s.filter != c.filter || s.scope != c.scope || s.secure != c.secure {
			t.Errorf("%s: %+v, %v", c.address, s, err)
		}
	}
	for _, bad := range []string{
		"",
		"dc1.example",
		"https://dc1.example/o=x",
		"ldap://dc1.example",
		"ldap://dc1.example/o=x??all",
		"ldap://dc1.example/o=x???l=Berlin)(",
		"ldap://dc1.example/o=x???(l=%zz)",
	} {
		if _, err := Parse(bad); fax.KindOf(err) != fax.Invalid {
			t.Errorf("%q: %v", bad, err)
		}
	}
}

// A server that accepts StartTLS and then stays silent causes a timeout, or an immediate
// return if the context is canceled.
func TestSilentServer(t *testing.T) {
	agrees := []byte("\x30\x0c\x02\x01\x01\x78\x07\x0a\x01\x00\x04\x00\x04\x00") // a successful StartTLS response
	for want, after := range map[error]time.Duration{errTimeout: time.Hour, context.Canceled: time.Second} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer time.AfterFunc(after, cancel).Stop()
			ours, server := net.Pipe()
			go func() {
				defer server.Close()
				if _, err := server.Read(make([]byte, 512)); err != nil {
					t.Error(err)
				}
				if _, err := server.Write(agrees); err != nil {
					t.Error(err)
				}
				_, _ = io.Copy(io.Discard, server) // until the client closes the connection
			}()
			conn := newConn(ours, false)
			defer conn.Close()
			begun := time.Now()
			err := startTLS(ctx, conn, ours, &tls.Config{ServerName: "dc1.example"})
			if took := time.Since(begun); !errors.Is(err, want) || took != min(after, startTLSTimeout) {
				t.Errorf("%v after %v, want %v", err, took, want)
			}
		})
	}
}

func TestDisabled(t *testing.T) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC) // day 20454 of Unix time; Windows file time 134116992000000000
	for attribute, want := range map[[2]string]bool{
		{"userAccountControl", "512"}:               false,
		{"userAccountControl", "514"}:               true,
		{"accountExpires", "0"}:                     false,
		{"accountExpires", "9223372036854775807"}:   false,
		{"accountExpires", "134116992010000000"}:    false,
		{"accountExpires", "134116992000000000"}:    true,
		{"shadowExpire", "-1"}:                      false,
		{"shadowExpire", "20455"}:                   false,
		{"shadowExpire", "20454"}:                   true,
		{"pwdAccountLockedTime", "20251231235900Z"}: false,
		{"pwdAccountLockedTime", "000001010000Z"}:   true,
		{"nsaccountlock", "TRUE"}:                   true,
	} {
		e := entry{Entry: ldap.NewEntry("cn=x", map[string][]string{attribute[0]: {attribute[1]}})}
		if disabled(e, now) != want {
			t.Errorf("%s: disabled is not %t", attribute, want)
		}
	}
}

func TestMemberRanges(t *testing.T) {
	for attribute, want := range map[string]string{
		"member":              "[cn=a,o=x] []",
		"member;range=0-1499": "[cn=a,o=x] [member;range=1500-*]",
		"member;Range=1500-*": "[cn=a,o=x] []",
		"entryUUID":           "[] []",
	} {
		if got := fmt.Sprint(memberKeys([]*ldap.EntryAttribute{{Name: attribute, Values: []string{"CN=A, O=x"}}})); got != want {
			t.Errorf("%s: got %s, want %s", attribute, got, want)
		}
	}
}

func TestCheckURL(t *testing.T) {
	for address, valid := range map[string]bool{
		"ldaps://dc1/o=court":                true,
		"ldaps://dc1/o=court?cn?sub?(l=Ulm)": true,
		"ldaps://dc1/o=court?(l=Ulm)":        false,
		"ldaps://dc1/o=court????(l=Ulm)":     false,
		"ldaps://reader:secret@dc1/o=court":  false,
		"ldaps://reader:secret%@dc1/o=court": false,
	} {
		if err := CheckURL(address); (err == nil) != valid || err != nil && strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v", address, err)
		}
	}
}
