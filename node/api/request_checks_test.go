package api

import (
	"strings"
	"testing"
)

// TestAmbiguousRequests checks that a request that could be misread is refused before it reaches the desk.
func TestAmbiguousRequests(t *testing.T) {
	for _, c := range []struct {
		method, path, body, header, want string
	}{
		{"POST", "/faxes", "{\"to\":[\"0301\"],\"uploads\":[\"u\"],\"title\":\"5 \xb5g\"}", "", "not UTF-8"},
		{"PUT", "/retention", "\xff\xfe{\x00}\x00", "", "not UTF-8"},
		{"GET", "/faxes/sent?search=M%FCller", "", "", "not UTF-8"},
		{"PUT", "/retention?department=", `{"days":1}`, "", "is empty"},
		{"DELETE", "/routes/0301?caller=", "", "", "is empty"},
		{"PUT", "/routes/0301?caller=+4533123456", `{"accounts":["a"]}`, "", "%2B"},
		{"GET", "/routing/test?called=+4533123456", "", "", "%2B"},
		{"GET", "/faxes/sent?until=1772442847", "", "", "milliseconds"},
		{"GET", "/report?from=1772442847000000000", "", "", "milliseconds"},
		{"PUT", "/accounts/jo/rights", `{}`, "", `"rights" is required`},
		{"PUT", "/accounts/jo/full-name", `{}`, "", `"full_name" is required`},
		{"PUT", "/accounts/jo/groups", `{}`, "", `"groups" is required`},
		{"PUT", "/profile/notify.sent", `{}`, "", `"value" is required`},
		{"PUT", "/retention", `{"days":1}`, "If-Match", "If-Match is not supported"},
		{"PUT", "/retention", `{"days":1}`, "If-None-Match", "If-None-Match is not supported"},
		{"DELETE", "/retention", "", "If-Unmodified-Since", "If-Unmodified-Since is not supported"},
	} {
		o := &fakeDesk{}
		status, got := request(t, o, c.method, c.path, c.body, c.header, "*")
		if detail, _ := got["detail"].(string); status != 422 || !strings.Contains(detail, c.want) || len(o.said)+len(o.orders) > 0 {
			t.Errorf("%s %s %q: %d, %v; calls %q", c.method, c.path, c.body, status, got, o.said)
		}
	}
}

func TestUnambiguousRequests(t *testing.T) {
	if status, got := request(t, &fakeDesk{}, "PUT", "/retention", "\uFEFF"+`{"days":1}`); status != 204 {
		t.Errorf("with a byte order mark: %d, %v", status, got)
	}
	if status, got := request(t, &fakeDesk{}, "GET", "/faxes/sent?from=1&until=1772442847000&search=&after=&order=", "", "If-None-Match", `"x"`); status != 200 {
		t.Errorf("list: %d, %v", status, got)
	}
}
