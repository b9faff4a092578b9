package node

import (
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emersion/go-imap/v2/imapserver"
	"github.com/emersion/go-imap/v2/imapserver/imapmemserver"
	"github.com/emersion/go-smtp"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/webcert"
	"github.com/faxmesh/faxmesh/test/ground"
	"github.com/faxmesh/faxmesh/test/ground/storetest"
)

// FollowAdjusted is like FollowSettings, with config.Machine.Adjust and an environment.
var FollowAdjusted func(cfg *Config, adjust func(*Config), env ...string) error

// startEntra starts a token endpoint that behaves like Entra ID's, and refuses the secrets in expired.
func startEntra(t *testing.T, expired *sync.Map) (url string) {
	type object = map[string]any
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Connection", "close") // an idle connection would stop virtual time
		_, secret, _ := q.BasicAuth()
		_, refused := expired.Load(secret + q.FormValue("client_secret"))
		self, response := "http://"+q.Host, object{"access_token": "token", "expires_in": 3600}
		switch {
		case q.Method == http.MethodGet:
			response = object{"issuer": self, "token_endpoint": self, "jwks_uri": self, "keys": []object{{}}}
		case q.FormValue("grant_type") == "authorization_code":
			response = object{"error": "invalid_grant", "error_description": "AADSTS9002313"}
		case refused:
			response = object{"error": "invalid_client", "error_description": "AADSTS7000222"}
		}
		if response["error"] != nil {
			w.WriteHeader(http.StatusBadRequest)
		}
		_ = json.NewEncoder(w).Encode(response)
	}))
	t.Cleanup(s.Close)
	return s.URL
}

// certificateUntil returns a certificate as PEM text, alone and with its key.
func certificateUntil(t *testing.T, end time.Time) (certificate, pair string) {
	path := filepath.Join(t.TempDir(), "pair.pem")
	c := must(webcert.SelfSignedFor(path, "test", time.Now(), time.Until(end)+24*time.Hour))(t)
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Leaf.Raw})), string(must(os.ReadFile(path))(t))
}

// wantAlarms checks the active alarms, each given as KIND/SUBJECT, and returns their texts.
func wantAlarms(t *testing.T, admin *clientlib.Client, want ...string) (texts string) {
	t.Helper()
	var got []string
	for _, a := range must(admin.Alarms(t.Context()))(t) {
		if a.Active() {
			got, texts = append(got, string(a.Kind)+"/"+a.Subject), texts+a.Text+"\n"
		}
	}
	slices.Sort(got)
	if !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		t.Fatalf("at %v the alarms are %q, want %q:\n%s", time.Now(), got, want, texts)
	}
	return texts
}

// All credentials expire on day 330, and nobody heeds the warnings. The nodes are off between the
// days that matter, because a year of heartbeats would take hours. TestDailyCheck has no restart.
func TestYearOfExpiries(t *testing.T) {
	ground.Long(t)
	var expired sync.Map
	entra, pager, bucket := startEntra(t, &expired), newReceiver(t), &storetest.Bucket{}
	inVirtualTime(t, testCluster{alter: func(_ string, c *Config) {
		host, _, _ := strings.Cut(c.ClientListen, ":")
		if err := FollowAdjusted(c, func(c *Config) { c.ObjectStore.Bucket = bucket }, "NCFX_WEB_ADDRESS="+host); err != nil {
			t.Error(err)
		}
	}}, func(t *testing.T, w *testCluster) {
		ctx, start, admin := t.Context(), time.Now(), w.login("north", "admin")
		server := w.startMailServer(&mailServer{login: func(string) error { return nil }})
		skipTo := func(day int) {
			admin.Close()
			for _, name := range names {
				w.stop(name)
			}
			time.Sleep(time.Until(start.AddDate(0, 0, day)))
			for _, name := range names {
				w.open(name)
			}
			time.Sleep(2 * time.Minute)
			admin = w.login("north", "admin")
		}
		enter := func(secret string, end time.Time) {
			ca, pair := certificateUntil(t, end)
			storeSettings(t, admin, "MAIL.SERVER="+smtpAddr, "MAIL.SECURITY=none", "MAIL.FROM=fax@example.com", "MAIL.USER=fax",
				"MAIL.OAUTHURL="+entra, "MAIL.OAUTHCLIENT=fax", "MAIL.OAUTHSCOPE=mail", "MAIL.OAUTHSECRET="+secret, "MAIL.AUTHORITYPEM="+ca,
				"OIDC.ISSUER="+entra, "OIDC.CLIENTID=fax", "OIDC.REQUIRE=everybody", "OIDC.SECRET="+secret, "OIDC.AUTHORITYPEM="+ca,
				"OBJECTSTORE.URL="+entra, "OBJECTSTORE.BUCKET=faxes", "OBJECTSTORE.ACCESSKEY=fax",
				"OBJECTSTORE.SECRET="+secret, "OBJECTSTORE.AUTHORITYPEM="+ca, "DIRECTORY.AUTHORITYPEM="+ca, "WEB.CERTIFICATEPEM="+pair)
			w.succeeds(admin.EditDestination(ctx, "pager", fax.DestinationEdit{CA: &ca}))
			archive := fax.FilingDestination{Name: "archive", Kind: fax.KindWebhook, Address: pager.URL, Everybody: true, CA: ca}
			must(admin.PutFilingDestination(ctx, fax.FilingDestinationChange{FilingDestination: archive, Replace: true}))(t)
		}
		end := start.AddDate(0, 0, 330)
		date := end.UTC().Format(time.DateOnly)
		subscribeToAlarms(t, admin, pager.URL)
		w.succeeds(admin.PutMailAccount(ctx, fax.MailAccount{Account: "admin", Address: evaMail, Notify: []string{fax.MailAlarms}}))
		enter("first", end)
		storeSettings(t, admin, "MAIL.OAUTHSECRETEXPIRES="+date, "OIDC.SECRETEXPIRES="+date, "OBJECTSTORE.SECRETEXPIRES="+date)
		storeSettings(t, admin, "OIDC.SECRET=first", "alarm-delivery-age=2m") // the same secret keeps its date
		crm := fax.ApplicationChange{Application: fax.Application{Name: "crm", Rights: fax.MaySend}, New: true, Expires: fax.At(end)}
		tokens := []string{
			must(admin.NewAPIToken(ctx, "nightly", fax.ScopeSend, fax.At(end)))(t),
			must(w.adminVisit("north").PutApplication(ctx, crm))(t).Token,
		}
		crmToken := must(admin.APITokens(ctx, "crm"))(t)[0].Name

		skipTo(299) // the nodes renew their own certificates
		for _, token := range tokens {
			c := w.dial("south")
			must(c.LoginByToken(ctx, token))(t)
			c.Close()
		}
		time.Sleep(time.Minute)
		wantAlarms(t, admin)

		skipTo(300)
		var alarms []string // none for the directory, which is not in use
		for subject := range strings.FieldsSeq(`MAIL.OAUTHSECRET OIDC.SECRET OBJECTSTORE.SECRET MAIL OIDC OBJECTSTORE
			web webhook/pager destination/archive token/admin/nightly token/crm/` + crmToken) {
			alarms = append(alarms, "certificate/"+subject)
		}
		wantAlarms(t, admin, alarms...)
		if mails := server.with("Fax alarm:"); len(mails) > 2 || strings.Count(strings.Join(mails, ""), "\nAlarm: ") != len(alarms) {
			t.Errorf("these mails announce %d expiries: %q", len(alarms), mails)
		}

		expired.Store("first", true)
		bucket.Down.Store(true)
		skipTo(330)
		const waiting = 5
		for i := range waiting {
			w.succeeds(w.nodes["north"].cluster.Commit(ctx, ledger.Enqueue{
				Target: fax.Target{Kind: fax.KindMail, Address: fmt.Sprint("ward", i, "@example.com")},
				Event:  fax.Event{Kind: fax.EventAlarm, Node: "north", At: fax.At(time.Now()), Text: "for a ward"},
			}))
		}
		time.Sleep(4 * time.Minute)
		alarms = append(alarms, "gateway/test-mail", "gateway/test-oidc", "storage/")
		const replaced = 3 // the warnings about the secrets
		if texts := wantAlarms(t, admin, alarms[replaced:]...); strings.Count(texts, "AADSTS7000222") != 2 {
			t.Errorf("the provider's reason is missing from:\n%s", texts)
		}
		if _, paged := pager.has(); len(paged) != len(alarms)+replaced {
			t.Errorf("the pager got %q for %d alarms", paged, len(alarms))
		}
		wantSteps(t, admin, fax.SettingsTest{Topic: fax.TestOIDC}, false, "AADSTS7000222")
		result := must(admin.TestSettings(ctx, fax.SettingsTest{Topic: fax.TestMail}))(t)
		if keys := result.Steps[0].Keys; !slices.Contains(keys, "OAUTHSECRET") || slices.Contains(keys, "PASSWORD") {
			t.Errorf("the test suspects %q", keys)
		}

		enter("second", end.AddDate(1, 0, 0))
		bucket.Down.Store(false)
		w.succeeds(admin.DropAPIToken(ctx, "admin", "nightly"))
		w.succeeds(w.nodes["north"].cluster.Commit(ctx, ledger.BlockAccount{Name: "crm", Blocked: true}))
		time.Sleep(90 * time.Second)
		wantAlarms(t, admin)
		wantSteps(t, admin, fax.SettingsTest{Topic: fax.TestOIDC}, true, "and its secret")
		time.Sleep(5 * time.Minute)
		if mails := len(server.with("for a ward")); mails != waiting {
			t.Errorf("%d of %d waiting mails have arrived", mails, waiting)
		}

		skipTo(366)
		if _, paged := pager.has(); len(paged) != 2*len(alarms) {
			t.Errorf("the pager got %d events, want the start and end of %d alarms: %+v", len(paged), len(alarms), must(admin.Alarms(ctx))(t))
		}
	})
}

func followStored(t *testing.T) func(string, *Config) {
	return func(_ string, c *Config) {
		if err := FollowSettings(c); err != nil {
			t.Error(err)
		}
	}
}

// A single server notices an expired secret although nobody uses it.
func TestDailyCheck(t *testing.T) {
	ground.Release(t) // a day of virtual time takes almost a minute
	var expired sync.Map
	entra := startEntra(t, &expired)
	inVirtualTime(t, testCluster{lone: true, alter: followStored(t)}, func(t *testing.T, w *testCluster) {
		w.startMailServer(&mailServer{login: func(string) error { return nil }})
		admin := w.login("north", "admin")
		storeSettings(t, admin, "MAIL.SERVER="+smtpAddr, "MAIL.SECURITY=none", "MAIL.FROM=fax@example.com", "MAIL.USER=fax",
			"MAIL.OAUTHURL="+entra, "MAIL.OAUTHCLIENT=fax", "MAIL.OAUTHSCOPE=mail", "MAIL.OAUTHSECRET=first",
			"OIDC.ISSUER="+entra, "OIDC.CLIENTID=fax", "OIDC.REQUIRE=everybody", "OIDC.SECRET=first")
		time.Sleep(time.Minute)
		wantAlarms(t, admin)
		admin.Close()
		expired.Store("first", true)
		time.Sleep(24 * time.Hour)
		wantAlarms(t, w.login("north", "admin"), "gateway/test-mail", "gateway/test-oidc")
	})
}

func TestClusterTriesAWrongPasswordOnce(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{alter: followStored(t)}, func(t *testing.T, w *testCluster) {
		var logins atomic.Int32
		w.startMailServer(&mailServer{login: func(string) error { logins.Add(1); return smtp.ErrAuthFailed }})
		admin := w.login("north", "admin")
		storeSettings(t, admin, "MAIL.SERVER="+smtpAddr, "MAIL.SECURITY=none", "MAIL.FROM=fax@example.com", "MAIL.USER=fax",
			"MAIL.PASSWORD=old")
		time.Sleep(10 * time.Minute)
		wantAlarms(t, admin, "gateway/test-mail")
		if n := logins.Load(); n != 1 {
			t.Errorf("the checks made %d logins", n)
		}
	})
}

type checkedLogin struct {
	imapserver.Session
	check func() error
}

func (s checkedLogin) Login(user, password string) error {
	if err := s.check(); err != nil {
		return err
	}
	return s.Session.Login(user, password)
}

func TestRefusedMailPasswordBacksOff(t *testing.T) {
	ground.Release(t) // it takes a minute
	inVirtualTime(t, testCluster{alter: followStored(t)}, func(t *testing.T, w *testCluster) {
		var refusing atomic.Bool
		var refusals atomic.Int32
		login := func(refusal error) error {
			if !refusing.Load() {
				return nil
			}
			refusals.Add(1)
			return refusal
		}
		server := w.startMailServer(&mailServer{login: func(string) error { return login(smtp.ErrAuthFailed) }})
		store, user := imapmemserver.New(), imapmemserver.NewUser("fax", "old")
		store.AddUser(user)
		w.succeeds(user.Create("INBOX", nil))
		mailbox := imapserver.New(&imapserver.Options{
			InsecureAuth: true,
			Logger:       log.New(io.Discard, "", 0), // clients hang up
			NewSession: func(*imapserver.Conn) (imapserver.Session, *imapserver.GreetingData, error) {
				return checkedLogin{store.NewSession(), func() error { return login(imapserver.ErrAuthFailed) }}, nil, nil
			},
		})
		network, _ := w.host("")
		host, _, _ := strings.Cut(smtpAddr, ":")
		imapAddr := host + ":143"
		ln := must(network.Listen(imapAddr))(t)
		go func() { _ = mailbox.Serve(ln) }() // ends with Close
		defer mailbox.Close()
		admin := w.login("north", "admin")
		w.succeeds(admin.PutMailAccount(t.Context(), fax.MailAccount{Account: "admin", Address: evaMail, Notify: []string{fax.MailAlarms}}))
		storeSettings(t, admin, "MAIL.SERVER="+smtpAddr, "MAIL.SECURITY=none", "MAIL.FROM=fax@example.com", "MAIL.USER=fax",
			"MAIL.PASSWORD=old", "MAIL.IMAPSERVER="+imapAddr, "MAIL.IMAPSECURITY=none", "MAIL.IMAPUSER=fax", "MAIL.IMAPPASSWORD=old",
			"MAIL.MAILBOX=fax@example.com", "MAIL.IMAPVERIFY=mailbox")
		time.Sleep(3 * time.Minute)
		refuse := func(periods int) {
			refusing.Store(true)
			for range periods {
				time.Sleep(10 * time.Minute)
				n := refusals.Swap(0)
				t.Log(n, "refused logins in ten minutes")
				if n > 7 {
					t.Error("that could lock the account")
				}
			}
			if text := wantAlarms(t, admin, "mail/mailbox"); !strings.Contains(text, smtpAddr) || !strings.Contains(text, imapAddr) {
				t.Errorf("the alarm does not name both servers: %s", text)
			}
			refusing.Store(false)
		}

		refuse(1)
		wantSteps(t, admin, fax.SettingsTest{Topic: fax.TestMail}, true, "accepted")
		time.Sleep(90 * time.Second)
		wantAlarms(t, admin)
		server.await(t, "Fax alarm ended")
		before := len(server.with("Fax alarm:"))
		time.Sleep(6 * time.Minute)
		if len(server.with("Fax alarm:")) > before {
			t.Error("the alarm was mailed after its end")
		}

		refuse(4)
		time.Sleep(42 * time.Minute) // nobody acts
		wantAlarms(t, admin)
	})
}

func TestLoginFaultPassesAndOutdatedAlarmIsNotMailed(t *testing.T) {
	inVirtualTime(t, testCluster{lone: true, alter: followStored(t)}, func(t *testing.T, w *testCluster) {
		works := time.Now().Add(2 * time.Minute)
		server := w.startMailServer(&mailServer{login: func(string) error {
			if time.Now().Before(works) {
				return &smtp.SMTPError{Code: 454, Message: "try later"}
			}
			return nil
		}})
		admin := w.login("north", "admin")
		storeSettings(t, admin, "MAIL.SERVER="+smtpAddr, "MAIL.SECURITY=none", "MAIL.FROM=fax@example.com", "MAIL.USER=fax", "MAIL.PASSWORD=x")
		time.Sleep(time.Until(works))
		wantAlarms(t, admin, "gateway/test-mail")
		time.Sleep(2 * time.Minute)
		wantAlarms(t, admin)

		a := must(admin.Alarms(t.Context()))(t)[0]
		for _, e := range []fax.Event{{Kind: fax.EventAlarmEnded, At: a.Ended}, {Kind: fax.EventAlarm, At: a.Raised}} {
			e.Node, e.Alarm = "north", a.AlarmRef
			w.succeeds(w.nodes["north"].cluster.Commit(t.Context(),
				ledger.Enqueue{Target: fax.Target{Kind: fax.KindMail, Address: evaMail}, Event: e}))
		}
		time.Sleep(time.Minute)
		if len(server.with("Fax alarm ended")) != 1 || len(server.with("Fax alarm:")) != 0 {
			t.Errorf("got %q, want only the end", server.with(""))
		}
	})
}

func TestClientIDWarnsOfAccounts(t *testing.T) {
	issuer := startEntra(t, new(sync.Map)) + "/v2.0"
	inVirtualTime(t, testCluster{lone: true}, func(t *testing.T, w *testCluster) {
		ctx, admin, c := t.Context(), w.login("north", "admin"), w.nodes["north"].cluster
		storeSettings(t, admin, "OIDC.ISSUER="+issuer, "OIDC.CLIENTID=fax", "OIDC.REQUIRE=everybody")
		for _, login := range []string{"jo", "kim"} {
			w.succeeds(c.Commit(ctx,
				ledger.PutExternalAccount{Person: fax.External{Source: fax.SourceOIDC, ID: issuer + " " + login, Login: login}}))
		}
		w.succeeds(c.Commit(ctx, ledger.NoteSignOn{ID: issuer + " jo", Object: "1"}))
		for _, s := range must(admin.NodeSettings(ctx, fax.SettingScope{}))(t) {
			warning := s.Warning
			if strings.HasSuffix(warning, ": kim") != (s.Name == "OIDC.CLIENTID") {
				t.Errorf("%s: %s", s.Name, warning)
			}
		}
	})
}
