package openid

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"testing"

	"golang.org/x/oauth2"
)

// TestProviders signs on with the settings of docs/reference/accounts.md and imitations of each provider's tokens.
func TestProviders(t *testing.T) {
	const unauthorized = ""
	for name, c := range map[string]struct {
		cfg               Config
		idToken, userInfo string
		want              string
	}{
		"Entra ID": {Config{NameClaim: "preferred_username", GroupsClaim: "roles", RequiredClaim: "roles", RequiredValue: "fax"},
			`{"ver":"2.0","name":"Jo Smith","preferred_username":"jo@example.org","email":"j@example.org","xms_edov":true,"roles":["fax"]}`, `{}`, "jo@example.org, Jo Smith, j@example.org, [fax]"},
		"Entra ID, guest": {Config{NameClaim: "preferred_username", GroupsClaim: "groups"},
			`{"name":"Jo","preferred_username":"jo@else.example","email":"chief@example.org","xms_edov":false}`, `{"email":"chief@example.org"}`, "jo@else.example, Jo, , []"},
		"AD FS": {
			Config{NameClaim: "upn", GroupsClaim: "group", MailClaim: "email"},
			`{"upn":"jo@example.org","unique_name":"EXAMPLE\\jo","given_name":"Jo",` +
				`"family_name":"Smith","email":"j@example.org","group":"Fax Users"}`,
			unauthorized,
			"jo@example.org, Jo Smith, j@example.org, [Fax Users]",
		},
		"AD FS, no group": {Config{NameClaim: "upn", GroupsClaim: "group", MailClaim: "email"}, `{"upn":"jo@example.org"}`, unauthorized, "jo@example.org, , , []"},
		"Keycloak": {
			Config{
				NameClaim:     "preferred_username",
				GroupsClaim:   "realm_access.roles",
				RequiredClaim: "resource_access.fax.example.roles",
				RequiredValue: "user",
			},
			`{"azp":"fax","name":"Jo Smith","preferred_username":"jo","email":"j@example.org","email_verified":true,` +
				`"realm_access":{"roles":["a","b"]},"resource_access":{"fax.example":{"roles":["user"]}}}`,
			`{}`,
			"jo, Jo Smith, j@example.org, [a b]",
		},
		"Okta": {
			Config{NameClaim: "preferred_username", GroupsClaim: "groups"},
			`{"ver":1,"name":"Jo Smith","preferred_username":"jo@example.org","email":"j@example.org","groups":["IT"]}`,
			`{"email":"j@example.org","email_verified":true}`,
			"jo@example.org, Jo Smith, j@example.org, [IT]",
		},
		"Zitadel": {Config{NameClaim: "preferred_username", GroupsClaim: "urn:zitadel:iam:org:project:roles", RequiredClaim: "urn:zitadel:iam:org:project:roles", RequiredValue: "fax"},
			`{"preferred_username":"jo"}`, `{"urn:zitadel:iam:org:project:roles":{"fax":{"1":"example.org"},"admins":{"1":"example.org"}}}`, "jo, , , [admins fax]"},
		"roles as flags": {Config{NameClaim: "upn", GroupsClaim: "roles"}, `{"upn":"jo","roles":{"a":true,"b":false,"c":null,"d":{},"e":"false"}}`, `{}`, "jo, , , [a]"},
		"Google": {Config{NameClaim: "email", GroupsClaim: "hd", RequiredClaim: "hd", RequiredValue: "example.org"},
			`{"azp":"fax","name":"Jo Smith","email":"jo@example.org","email_verified":true,"hd":"example.org"}`, `{}`, "jo@example.org, Jo Smith, jo@example.org, [example.org]"},
	} {
		t.Run(name, func(t *testing.T) {
			p, cfg := newFakeProvider(t)
			p.idToken, p.userInfo = claims{"iss": p.URL, "sub": "17", "aud": "fax", "exp": p.idToken["exp"]}, claims{"sub": "17"}
			err := json.Unmarshal([]byte(c.idToken), &p.idToken)
			if c.userInfo == unauthorized {
				p.intercept("/me", func(w http.ResponseWriter, _ *http.Request) bool { w.WriteHeader(http.StatusUnauthorized); return true })
			} else {
				err = errors.Join(err, json.Unmarshal([]byte(c.userInfo), &p.userInfo))
			}
			c.cfg.Issuer, c.cfg.ClientID, c.cfg.Secret, c.cfg.Roots = cfg.Issuer, cfg.ClientID, cfg.Secret, cfg.Roots
			who, refused := New(c.cfg).PollDevice(t.Context(), "d")
			if got := fmt.Sprintf("%s, %s, %s, %v", who.Login, who.FullName, who.Mail, who.Groups); got != c.want || errors.Join(err, refused) != nil {
				t.Errorf("got %s (%v, %v), want %s", got, err, refused, c.want)
			}
		})
	}
}

// Only a claim that is known to lack the required value is a denial, which revokes API tokens.
func TestDenial(t *testing.T) {
	for name, c := range map[string]struct {
		idToken      claims
		scopes       []string
		unauthorized bool // UserInfo
		denied       bool
	}{
		"no claim anywhere":       {claims{"upn": "jo"}, nil, false, true},
		"UserInfo refuses":        {claims{"upn": "jo"}, nil, true, false},
		"AD FS":                   {claims{"upn": "jo"}, []string{"allatclaims"}, true, true},
		"another value":           {claims{"upn": "jo", "roles": "x"}, nil, true, true},
		"no login name either":    {claims{}, nil, false, true},
		"too many groups as well": {claims{"upn": "jo", "hasgroups": true}, nil, false, true},
		"the claim is elsewhere":  {claims{"upn": "jo", "_claim_names": claims{"roles": "src1"}}, nil, false, false},
	} {
		p, cfg := newFakeProvider(t)
		p.idToken, p.userInfo = claims{"iss": p.URL, "sub": "17", "aud": "fax", "exp": p.idToken["exp"]}, claims{"sub": "17"}
		maps.Copy(p.idToken, c.idToken)
		if c.unauthorized {
			p.intercept("/me", func(w http.ResponseWriter, _ *http.Request) bool { w.WriteHeader(http.StatusUnauthorized); return true })
		}
		cfg.Scopes, cfg.NameClaim, cfg.GroupsClaim, cfg.RequiredClaim, cfg.RequiredValue = c.scopes, "upn", "groups", "roles", "fax"
		if _, err := New(cfg).PollDevice(t.Context(), "d"); err == nil || IsDenied(err) != c.denied {
			t.Errorf("%s: denied is %t: %v", name, IsDenied(err), err)
		}
	}
}

// intercept passes the requests for path to handle, which reports whether it has responded.
func (p *fakeProvider) intercept(path string, handle func(http.ResponseWriter, *http.Request) bool) {
	next := p.Config.Handler
	p.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		if w.Header().Set("Content-Type", "application/json"); q.URL.Path != path || !handle(w, q) {
			next.ServeHTTP(w, q)
		}
	})
}

func TestDeviceFlowWithPKCE(t *testing.T) {
	p, cfg := newFakeProvider(t)
	p.metadata["device_authorization_endpoint"] = p.URL + "/device"
	var challenge, verifier string
	p.intercept("/device", func(w http.ResponseWriter, q *http.Request) bool {
		if challenge = q.FormValue("code_challenge"); challenge == "" {
			w.WriteHeader(http.StatusBadRequest)
			fmt.Fprint(w, `{"error":"invalid_request","error_description":"Missing parameter: code_challenge_method"}`)
		} else {
			fmt.Fprint(w, `{"device_code":"d","user_code":"u","verification_url":"https://login.example/device","expires_in":600}`)
		}
		return true
	})
	p.intercept("/token", func(_ http.ResponseWriter, q *http.Request) bool {
		if q.FormValue("device_code") == "d" {
			verifier = q.FormValue("code_verifier")
		}
		return false
	})
	s, code, err := New(cfg).StartDevice(t.Context())
	if err != nil || s.URL == "" {
		t.Fatal(s, err)
	}
	if _, err := New(cfg).PollDevice(t.Context(), code); err != nil || oauth2.S256ChallengeFromVerifier(verifier) != challenge {
		t.Errorf("the verifier %q does not match the challenge %q: %v", verifier, challenge, err)
	}
	p.userInfo = nil
	_, err = New(cfg).PollDevice(t.Context(), code)
	if step, _ := errors.AsType[*Error](err); step == nil || !step.Final {
		t.Errorf("a failure after the code is spent is not final: %v", err)
	}
}
