package openid

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// Identity is a person whom the provider has authenticated.
type Identity struct {
	ID       string // issuer and subject, the only standard claims that are unique and permanent
	Object   string // tenant and object ID at Entra ID, whose subject changes with the client ID; otherwise empty
	Login    string // the value of Config.NameClaim
	FullName string
	Mail     string // empty unless the provider has verified it
	Groups   []string
}

// claims are the members of an ID token or of a UserInfo response.
type claims map[string]any

// scopeAllClaims makes AD FS put all claims into the ID token. Its UserInfo endpoint has none.
const scopeAllClaims = "allatclaims"

// identify verifies the ID token in a token response and returns the user that it describes. nonce
// is empty in the device flow.
func (c *Client) identify(ctx context.Context, p *provider, token *oauth2.Token, nonce string) (Identity, error) {
	raw, _ := token.Extra("id_token").(string)
	if raw == "" {
		return Identity{}, refusal(StepIDToken, "the provider sent none; allow the scope openid for this client")
	}
	var all claims
	id, err := p.Verifier(&oidc.Config{ClientID: c.cfg.ClientID}).Verify(ctx, raw)
	if err == nil {
		err = id.Claims(&all)
	}
	var expired *oidc.TokenExpiredError
	switch party := all.text("azp"); {
	case errors.As(err, &expired):
		return Identity{}, refusal(StepIDToken, "it expired at %s; check the clocks of this server and of the provider", expired.Expiry.UTC())
	case err != nil:
		return Identity{}, refusal(StepIDToken, "it cannot be verified: %.300q", err)
	case id.Subject == "" || id.Nonce != nonce || party != "" && party != c.cfg.ClientID:
		return Identity{}, refusal(StepIDToken, "it was not issued for this sign-on; start again")
	}
	all.dropUnverifiedMail(c.cfg.MailClaim)
	missing := func(name string) bool { return name != "" && all.lookup(name) == nil }
	needed := slices.ContainsFunc([]string{c.cfg.NameClaim, c.cfg.GroupsClaim, c.cfg.RequiredClaim}, missing)
	if p.UserInfoEndpoint() != "" && (needed || missing(c.cfg.mailClaim())) { // Okta sends email_verified only there
		more, err := p.userInfo(ctx, token, id.Subject)
		if err != nil && needed { // going on would take the person's groups away
			return Identity{}, err
		}
		// A denial revokes API tokens, so it must not rest on a claim that could not be read.
		if more == nil && missing(c.cfg.RequiredClaim) && !slices.Contains(c.cfg.Scopes, scopeAllClaims) {
			return Identity{}, refusal(StepClaims, "the ID token has no claim %q, and UserInfo refused the access token; retry, or ask your administrator", c.cfg.RequiredClaim)
		}
		more.dropUnverifiedMail(c.cfg.MailClaim)
		for name, value := range more {
			if all[name] == nil {
				all[name] = value
			}
		}
	}
	return c.cfg.identity(id.Subject, all)
}

// userInfo returns the claims of the UserInfo endpoint. There are none if it refuses the access
// token, as AD FS does with one that it has issued for an application.
func (p *provider) userInfo(ctx context.Context, token *oauth2.Token, subject string) (more claims, err error) {
	info, err := p.UserInfo(ctx, oauth2.StaticTokenSource(token))
	if err == nil {
		err = info.Claims(&more)
	}
	switch {
	case err != nil && strings.HasPrefix(err.Error(), "401 "): // the library's error has no type, and begins with the status
		return nil, nil
	case err != nil:
		return nil, failure(StepClaims, err)
	case info.Subject != subject:
		return nil, refusal(StepClaims, "the UserInfo response describes another person than the ID token")
	}
	return more, nil
}

func (cfg Config) mailClaim() string { return cmp.Or(cfg.MailClaim, "email") }

// identity extracts the user's login name, mail address and groups from the verified claims all. It
// fails if a claim that cfg requires is missing.
func (cfg Config) identity(subject string, all claims) (Identity, error) {
	fullName := cmp.Or(all.text("name"), all.text("given_name")+" "+all.text("family_name")) // AD FS sends no name
	who := Identity{ID: cfg.Issuer + " " + subject, Login: all.text(cfg.NameClaim), FullName: strings.Join(strings.Fields(fullName), " "), Groups: all.set(cfg.GroupsClaim)}
	// Entra ID's issuer ends with the tenant. At another provider, people might be able to choose these claims.
	if oid := all.text("oid"); oid != "" && strings.HasSuffix(cfg.Issuer, "/"+all.text("tid")+"/v2.0") {
		who.Object = "oid " + cfg.Issuer + " " + oid
	}
	if addresses := all.list(cfg.mailClaim()); len(addresses) > 0 {
		who.Mail = addresses[0]
	}
	elsewhere, _ := all["_claim_names"].(map[string]any) // Entra ID does this for people in many groups
	tooMany := func(claim string) bool {
		return elsewhere[claim] != nil || claim == "groups" && all.text("hasgroups") == "true"
	}
	lacking := cfg.RequiredClaim != "" && !slices.Contains(all.set(cfg.RequiredClaim), cfg.RequiredValue)
	switch {
	case lacking && !tooMany(cfg.RequiredClaim): // first, because a denial ends the person's access
		return who, denial{refusal(StepClaims, "%.80q may not use this fax system, because the claim %q lacks the value that [OIDC] REQUIRE names; ask your administrator", who.Login, cfg.RequiredClaim)}
	case who.Login == "" && cfg.NameClaim == "email":
		return Identity{}, refusal(StepClaims, "the provider sent no verified mail address; an administrator must have it send email_verified, or change [OIDC] NAMECLAIM")
	case who.Login == "":
		return Identity{}, refusal(StepClaims, "there is no claim %q with a login name, only %.300q; "+
			"an administrator must check [OIDC] NAMECLAIM and SCOPES",
			cfg.NameClaim, strings.Join(slices.Sorted(maps.Keys(all)), " "))
	case lacking, tooMany(cfg.GroupsClaim):
		return Identity{}, refusal(StepClaims, "%.80q is in too many groups for a token; an administrator must limit the claim %q to the groups of this application", who.Login, cfg.GroupsClaim)
	}
	return who, nil
}

type denial struct{ error }

func (d denial) Unwrap() error { return d.error }

// IsDenied reports whether err refuses an authenticated person who lacks Config.RequiredValue. The
// Identity that was returned with err is then valid.
func IsDenied(err error) bool { return errors.As(err, new(denial)) }

// dropUnverifiedMail removes the mail address unless the provider states that it has verified it,
// or it is in the claim trusted. Entra ID states that in xms_edov.
// Mail from an account's address is sent as that account's fax, so a user who could claim a
// colleague's address would see the colleague's documents.
func (c claims) dropUnverifiedMail(trusted string) {
	verified := strings.ToLower(cmp.Or(c.text("email_verified"), c.text("xms_edov")))
	if trusted != "email" && verified != "true" && verified != "1" {
		delete(c, "email")
	}
}

// lookup returns a claim, or nil. A dot in name selects a member of a nested object, unless it is
// part of a member's name.
func (c claims) lookup(name string) any {
	value := c[name]
	for i := 0; i < len(name) && value == nil; i++ {
		if inner, ok := c[name[:i]].(map[string]any); ok && name[i] == '.' {
			value = claims(inner).lookup(name[i+1:])
		}
	}
	return value
}

// list returns the values of a claim. Some providers send a list of one as a plain value.
func (c claims) list(name string) (values []string) {
	items, isList := c.lookup(name).([]any)
	if !isList {
		items = []any{c.lookup(name)}
	}
	for _, item := range items {
		switch item.(type) {
		case string, bool:
			values = append(values, fmt.Sprint(item))
		}
	}
	return values
}

// set is like list, for groups and roles. It also accepts an object with a member for each, as
// Zitadel sends. A member counts if it is true or an object that is not empty.
func (c claims) set(name string) []string {
	values := c.list(name)
	members, _ := c.lookup(name).(map[string]any)
	for _, key := range slices.Sorted(maps.Keys(members)) {
		if details, _ := members[key].(map[string]any); len(details) > 0 || members[key] == true {
			values = append(values, key)
		}
	}
	return values
}

// text returns the value of a claim, or "" unless it has exactly one.
func (c claims) text(name string) string {
	if values := c.list(name); len(values) == 1 {
		return values[0]
	}
	return ""
}
