package acme

import (
	"net/http"
	"testing"
)

// The client repeats a request whose nonce was rejected (RFC 8555, 6.5), so that must not start a pause.
func TestBadNonceIsNoRefusal(t *testing.T) {
	for problem, want := range map[string]bool{"badNonce": false, "malformed": true} {
		err := refusal(http.StatusBadRequest, []byte(`{"status":400,"type":"urn:ietf:params:acme:error:`+problem+`"}`))
		if (err != nil) != want {
			t.Errorf("%s gives the error %v, want one: %t", problem, err, want)
		}
	}
}
