package delivery

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/httpout"
)

// webhooks sends each event as a signed HTTP request, following Standard Webhooks 1.0.
var webhooks = Kind{
	Backoff: []time.Duration{5 * time.Second, 30 * time.Second, 2 * time.Minute, 10 * time.Minute, 30 * time.Minute, time.Hour},
	MaxAge:  3 * 24 * time.Hour,
	InOrder: true,
	Deliver: post,
}

const (
	// PostTime is the timeout for a webhook request.
	PostTime = 15 * time.Second
	// SecretPrefix starts a webhook secret; the rest is Base64.
	SecretPrefix  = "whsec_"
	secretLen     = 24 // in bytes
	maxRetryAfter = 24 * time.Hour
	maxResponse   = 64 << 10 // bytes read from a response
)

func prepareWebhook(address string) (secret string, err error) {
	if _, err := httpout.ParseURL(address); err != nil {
		return "", err
	}
	var b [secretLen]byte
	rand.Read(b[:]) // never fails
	return SecretPrefix + base64.StdEncoding.EncodeToString(b[:]), nil
}

// Post makes one attempt to send an event to a webhook. Any 2xx status is success.
func Post(ctx context.Context, d ledger.Delivery) (response string, err error) {
	return post(ctx, Attempt{Delivery: d})
}

// post is like Post, but adds the fax to the event and honours its callback URL.
func post(ctx context.Context, a Attempt) (response string, err error) {
	m, err := messageOf(a)
	if err != nil {
		return "", err
	}
	address := a.Destination.Address
	if j := m.Data.Outgoing; j != nil {
		if _, ok := fax.CallbackDestination([]fax.Destination{a.Destination}, j.Callback); ok {
			address = j.Callback
		}
	}
	body, err := json.Marshal(m)
	if err != nil {
		return "", err
	}
	status, _, err := postJSON(ctx, a, address, body, PostTime)
	if err != nil {
		return "", err
	}
	return httpout.StatusText(status), nil
}

// postJSON sends body to address, with the ID, signature and authorization header of a. It returns the status and
// the first maxResponse bytes of the response, also with an error. The status is 0 if there was no response.
// The error is nil only for a 2xx status, and its type tells the queue how to retry.
func postJSON(ctx context.Context, a Attempt, address string, body []byte, timeout time.Duration) (status int, response []byte, err error) {
	u, err := httpout.ParseURL(address)
	if err != nil {
		return 0, nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var connected atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }})
	request, err := signedRequest(ctx, u, a.Delivery, body, time.Now())
	if err != nil {
		return 0, nil, err
	}
	if err := authorize(request, a); err != nil {
		return 0, nil, unavailable{err}
	}
	config := httpout.Trusting(a.Destination.CA)
	config.Certificates = a.clientCertificates
	answer, err := httpout.NewClient(u, config).Do(request)
	if err != nil && !connected.Load() {
		return 0, nil, unavailable{excluded{transportError(ctx, err, timeout)}}
	} else if err != nil {
		return 0, nil, unavailable{transportError(ctx, err, timeout)}
	}
	defer answer.Body.Close()
	response, _ = io.ReadAll(io.LimitReader(answer.Body, maxResponse)) // the status counts even if the body is cut short
	return answer.StatusCode, response, statusError(answer)
}

// statusError classifies the status of a response. It returns nil for 2xx.
func statusError(answer *http.Response) error {
	status := httpout.StatusText(answer.StatusCode)
	refusal := postponed{fmt.Errorf("the receiver returned %s", status), retryAfter(answer.Header.Get("Retry-After"), time.Now())}
	switch code := answer.StatusCode; {
	case code/100 == 2:
		return nil
	case code/100 == 3:
		return fmt.Errorf("the receiver returned %s: redirects are not followed; configure the final URL", status)
	case code == http.StatusForbidden:
		return excluded{refusal}
	case code == http.StatusGone:
		return Permanent(refusal)
	case code == http.StatusTooManyRequests:
		refusal.delay = max(refusal.delay, time.Second) // see concernsAll
		return unavailable{refusal}
	case code >= http.StatusBadGateway && code <= http.StatusGatewayTimeout:
		return unavailable{refusal}
	}
	return refusal
}

// authorize adds the webhook's authorization header to request, if it has one.
func authorize(request *http.Request, a Attempt) error {
	name := a.Destination.HeaderName
	if name == "" {
		return nil
	}
	if a.Unseal != nil {
		if value, err := a.Unseal(a.SealedHeader, ledger.SealedFor(a.Destination)); err == nil {
			request.Header.Set(name, value)
			return nil
		}
	}
	return fmt.Errorf("the header %s cannot be decrypted; enter it again", name)
}

// transportError describes err without the URL, which may contain a secret.
func transportError(ctx context.Context, err error, timeout time.Duration) error {
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return fmt.Errorf("the receiver timed out after %v", timeout)
	}
	if inner := (*url.Error)(nil); errors.As(err, &inner) {
		err = inner.Err
	}
	return fmt.Errorf("the receiver cannot be reached: %.*v", maxOutput, err) // the error may quote the response
}

func signedRequest(ctx context.Context, u *url.URL, d ledger.Delivery, body []byte, now time.Time) (*http.Request, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, u.String(), bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	secrets, stamp := []string{d.Secret}, strconv.FormatInt(now.Unix(), 10)
	if fax.At(now) < d.OldUntil {
		secrets = append(secrets, d.OldSecret)
	}
	var signatures []string
	for _, secret := range secrets {
		key, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(secret, SecretPrefix))
		if err != nil {
			return nil, fmt.Errorf("the webhook's secret is corrupt; remove the webhook and add it again: %w", err)
		}
		sum := hmac.New(sha256.New, key)
		fmt.Fprintf(sum, "%s.%s.%s", d.Event.ID, stamp, body)
		signatures = append(signatures, "v1,"+base64.StdEncoding.EncodeToString(sum.Sum(nil)))
	}
	for name, value := range map[string]string{
		"Content-Type": "application/json", "User-Agent": "faxmesh",
		"Webhook-Id": d.Event.ID, "Webhook-Timestamp": stamp, "Webhook-Signature": strings.Join(signatures, " "),
	} {
		request.Header.Set(name, value)
	}
	return request, nil
}

// retryAfter returns the delay that a Retry-After header requests, at most maxRetryAfter, or 0
// if the header is missing or invalid.
func retryAfter(header string, now time.Time) time.Duration {
	if seconds, err := strconv.ParseUint(header, 10, 32); err == nil {
		return min(time.Duration(seconds)*time.Second, maxRetryAfter)
	}
	if at, err := http.ParseTime(header); err == nil {
		return min(max(at.Sub(now), 0), maxRetryAfter)
	}
	return 0
}
