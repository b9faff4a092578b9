package lookup

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/httpout"
	"github.com/faxmesh/faxmesh/node/internal/idempotency"
)

// tokenCache holds the access token of a lookup.
type tokenCache struct {
	settings string        // the digest of the lookup
	lock     chan struct{} // a mutex for which a request can stop waiting
	token    *oauth2.Token
}

// authorize adds the lookup's header and access token to request. See Source.send for rejected.
func (s *Source) authorize(request *http.Request, rejected string) error {
	l := s.lookup
	if l.HeaderName != "" {
		value, err := s.service.cfg.Unseal(l.SealedHeader, l.HeaderBinding())
		if err != nil {
			return fax.Errorf(fax.Unavailable, "the header %s cannot be decrypted; enter it again", l.HeaderName)
		}
		request.Header.Set(l.HeaderName, value)
	}
	if l.TokenURL == "" {
		return nil
	}
	ctx, cache := request.Context(), s.tokenCache()
	select {
	case cache.lock <- struct{}{}:
		defer func() { <-cache.lock }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if !cache.token.Valid() || cache.token.Type()+" "+cache.token.AccessToken == rejected {
		token, err := s.newToken(ctx)
		if err != nil {
			return err
		}
		cache.token = token
	}
	cache.token.SetAuthHeader(request)
	return nil
}

func (s *Source) tokenCache() *tokenCache {
	name, settings := s.lookup.Destination, idempotency.Digest(s.lookup)
	s.service.mu.Lock()
	defer s.service.mu.Unlock()
	cache := s.service.tokens[name]
	if cache == nil || cache.settings != settings {
		cache = &tokenCache{settings: settings, lock: make(chan struct{}, 1)}
		s.service.tokens[name] = cache
	}
	return cache
}

// newToken obtains a token with the client credentials (RFC 6749, 4.4).
func (s *Source) newToken(ctx context.Context) (*oauth2.Token, error) {
	l := s.lookup
	secret, errSecret := s.service.cfg.Unseal(l.SealedSecret, l.SecretBinding())
	if errSecret != nil {
		return nil, fax.Errorf(fax.Unavailable, "the client secret is missing; enter it")
	}
	endpoint, err := url.Parse(l.TokenURL)
	if err != nil {
		return nil, unreachable(err)
	}
	client := clientcredentials.Config{ClientID: l.ClientID, ClientSecret: secret, TokenURL: l.TokenURL, Scopes: strings.Fields(l.Scope)}
	ctx = context.WithValue(ctx, oauth2.HTTPClient, httpout.NewClient(endpoint, httpout.Trusting(l.CA)))
	token, err := client.Token(ctx)
	if refusal, ok := errors.AsType[*oauth2.RetrieveError](err); ok {
		code := cmp.Or(plainText(refusal.ErrorCode), httpout.StatusText(refusal.Response.StatusCode))
		return nil, fax.Errorf(fax.Unavailable, "the token URL has refused the client: %.80s", code)
	}
	if err != nil {
		return nil, fax.Errorf(fax.Unavailable, "the token URL gave no token: %v", unreachable(err))
	}
	return token, nil
}
