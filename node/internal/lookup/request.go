package lookup

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/httpout"
)

// Limits on requests.
const (
	requestTime = 5 * time.Second  // for one, including its token
	seriesTime  = 30 * time.Second // for all those of a fax
	parallel    = 8
	maxResponse = 4 << 20 // bytes
)

var errTimeout = fax.Errorf(fax.Unavailable, "there was no response in time")

// askAll sends queries in parallel, and returns their responses. The first failure ends all of them.
func (s *Source) askAll(ctx context.Context, queries []query) (map[query]response, error) {
	ctx, stop := context.WithTimeoutCause(ctx, seriesTime, errTimeout)
	defer stop()
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var (
		mu        sync.Mutex
		first     error
		running   sync.WaitGroup
		slots     = make(chan struct{}, parallel)
		responses = map[query]response{}
	)
	for i, q := range queries {
		if slices.Contains(queries[:i], q) {
			continue
		}
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			r, err := s.ask(ctx, q)
			mu.Lock()
			defer mu.Unlock()
			responses[q] = r
			if err != nil && first == nil {
				first = err
				fail(nil)
			}
		})
	}
	running.Wait()
	return responses, first
}

// ask sends one query. It raises the alarm after a failure, unless the caller has given up.
func (s *Source) ask(ctx context.Context, q query) (response, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, requestTime, errTimeout)
	defer cancel()
	report := fax.LookupRequest{URL: s.url.expand(q)}
	r, err := s.exchange(ctx, &report)
	switch {
	case err != nil && context.Cause(ctx) == errTimeout:
		err = errTimeout
	case err != nil && ctx.Err() != nil:
		return r, ctx.Err()
	case err == nil && r.incomplete && q.column == fax.ColumnNumber:
		err = fax.Errorf(fax.Unavailable, "one number gave several pages of records; check its parameter in the URL")
	}
	if s.trace != nil {
		s.trace(report, r)
	} else if err != nil {
		s.service.raise(s.lookup.Destination, q, err)
	}
	if err != nil {
		return r, fax.Errorf(fax.Unavailable, "the lookup in the records system has failed: %v", err)
	}
	return r, nil
}

// nextLink matches the Link header with which a gateway announces a further page (RFC 8288).
var nextLink = regexp.MustCompile(`(?i);\s*rel="?next\b`)

// exchange requests report.URL, and completes report. It repeats the request once if the server rejects a cached token.
func (s *Source) exchange(ctx context.Context, report *fax.LookupRequest) (response, error) {
	answer, err := s.send(ctx, report.URL, "")
	if err == nil && answer.StatusCode == http.StatusUnauthorized && s.lookup.TokenURL != "" {
		answer.Body.Close()
		answer, err = s.send(ctx, report.URL, answer.Request.Header.Get("Authorization"))
	}
	if err != nil {
		return response{}, err
	}
	defer answer.Body.Close()
	report.Status = httpout.StatusText(answer.StatusCode)
	body, err := io.ReadAll(io.LimitReader(answer.Body, maxResponse+1))
	var r response
	switch {
	case answer.StatusCode/100 != 2:
		err = fax.Errorf(fax.Unavailable, "the server returned %s", report.Status)
	case err != nil:
		err = unreachable(err)
	case len(body) > maxResponse:
		err = fax.Errorf(fax.Unavailable, "the response is larger than %d MiB; ask for fewer records in the URL", maxResponse>>20)
	default:
		r, err = parseResponse(body, s.url.system)
	}
	if err != nil {
		report.Detail = plainText(fmt.Sprintf("%.500s", body))
	}
	report.Records = len(r.records)
	r.incomplete = r.incomplete || nextLink.MatchString(strings.Join(answer.Header.Values("Link"), ","))
	return r, err
}

// send makes an authorized request. rejected is an Authorization header that must not be used again, or "".
func (s *Source) send(ctx context.Context, address, rejected string) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, unreachable(err)
	}
	request.Header.Set("User-Agent", "faxmesh")
	request.Header.Set("Accept", "application/json")
	if s.url.system != "" {
		request.Header.Set("Accept", "application/fhir+json")
	}
	if err := s.authorize(request, rejected); err != nil {
		return nil, err
	}
	answer, err := httpout.NewClient(request.URL, httpout.Trusting(s.lookup.CA)).Do(request)
	if err != nil {
		return nil, unreachable(err)
	}
	return answer, nil
}

// unreachable describes a network error without the URL, which holds the query.
func unreachable(err error) error {
	if inner, ok := errors.AsType[*url.Error](err); ok {
		err = inner.Err
	}
	if _, ok := errors.AsType[x509.UnknownAuthorityError](err); ok {
		return fax.Errorf(fax.Unavailable, "the server's certificate is signed by an unknown authority; add the certificate of your CA to the lookup")
	}
	return fax.Errorf(fax.Unavailable, "the server cannot be reached: %.200s", plainText(err.Error()))
}
