package web

import (
	"context"
	"encoding/json"
	"html"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/totp"
)

func TestCallbackURL(t *testing.T) {
	for _, c := range []struct {
		advertise, host string
		proxied         bool
		want            string
	}{
		{"", "127.0.0.1:7480", false, "http://127.0.0.1:7480"},
		{"fax.example:443", "127.0.0.1:7480", false, "http://127.0.0.1:7480"},
		{"fax.example:443", "fax.example", true, "https://fax.example"},
		{"fax.example:443", "127.0.0.1:7480", true, "https://fax.example"},
		{"fax.example:8443", "localhost:7480", true, "https://fax.example:8443"},
		{"fax.example:443", "north:7480", true, "https://fax.example"},
	} {
		q := httptest.NewRequest(http.MethodGet, "http://"+c.host+signOnPath, nil)
		q = q.WithContext(context.WithValue(q.Context(), http.LocalAddrContextKey, &net.TCPAddr{Port: 7480}))
		if c.proxied {
			q.Header.Set("X-Forwarded-For", "192.0.2.1")
		}
		if got := (&Server{cfg: Config{Advertise: c.advertise}}).callbackURL(q); got != c.want+callbackPath {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

// sealingDesk simulates the encryption of a pending sign-in. Every account must set up a second
// factor, and every first code is wrong.
type sealingDesk struct{ fakeLogin }

func (sealingDesk) Seal(_ string, state any) (string, error) {
	text, err := json.Marshal(state)
	return string(text), err
}

func (sealingDesk) Unseal(_, sealed string, state any) error {
	return json.Unmarshal([]byte(sealed), state)
}

func (sealingDesk) Login(context.Context, fax.Login) (Visit, error) {
	return nil, fax.Errorf(fax.SetupRequired, "wrong code")
}

func TestAbandonedSetupExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := New(Config{Desk: sealingDesk{}, Scratch: t.TempDir()})
		defer s.Close()
		b := &browser{t: t, handler: s.Handler()}
		page := b.post("/sign-in", url.Values{"name": {"clerk"}, "password": {"right"}}).Body.String()
		for _, wait := range []time.Duration{pendingLife - time.Second, time.Second} {
			pending := regexp.MustCompile(`name="pending" value="([^"]+)"`).FindStringSubmatch(page)
			if pending == nil {
				t.Fatalf("the setup has ended early:\n%s", page)
			}
			time.Sleep(wait)
			page = b.post("/sign-in", url.Values{"pending": {html.UnescapeString(pending[1])}, "first": {"123456"}}).Body.String()
		}
		if strings.Contains(page, `name="pending"`) || !strings.Contains(page, "took too long") {
			t.Errorf("the setup has not expired:\n%s", page)
		}
	})
}

// A resubmitted setup may hold the key that is in use. Only the desk can rule that out.
func TestKeyIsShownOnlyWhenDeskAsksForCode(t *testing.T) {
	s := &Server{cfg: Config{Desk: sealingDesk{}}}
	l := localeOf(httptest.NewRequest(http.MethodGet, "/", nil), nil)
	for kind, want := range map[fax.Kind]bool{fax.SetupRequired: true, fax.CodeRequired: true, fax.Conflict: false, fax.Busy: false, fax.Unavailable: false} {
		var form signInForm
		s.explainSignIn(l, &form, pendingSignIn{AskCode: true, Secret: totp.NewSecret()}, fax.Login{}, fax.Errorf(kind, "refused"))
		if shown := form.Key != ""; shown != want {
			t.Errorf("%s: key shown %t, want %t", kind, shown, want)
		}
	}
}

// The provider's session may outlast the browser, so the note to ask for a new login must too.
func TestSignOutOutlastsTheBrowser(t *testing.T) {
	b := newCluster(t).browser(fax.Individual)
	cookies := b.post("/sign-out", nil).Result().Cookies()
	lasts := func(c *http.Cookie) bool {
		return c.Name == returnedCookie && c.Path == signOnPath && c.MaxAge > 30*24*60*60
	}
	if !slices.ContainsFunc(cookies, lasts) {
		t.Errorf("signing out sets the cookies %v", cookies)
	}
}
