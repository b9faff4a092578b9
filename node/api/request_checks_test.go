package api

import (
	"net/http/httptest"
	"strings"
	"testing"
)

// TestAmbiguousRequests checks that a request that could be misread is refused before it reaches the desk.
func TestAmbiguousRequests(t *testing.T) {
	for _, c := range []struct {
		method, path, body, header, want string
	}{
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

func TestBodyCharsets(t *testing.T) {
	for _, c := range []struct{ body, contentType, want string }{
		{"M\xfcller, 5 \xb5g", "application/json", "Müller, 5 µg"},
		{"M\xfcller, 5 \x80", "", "Müller, 5 €"},
		{"M\xfcller", "application/json; charset=ISO-8859-1", "Müller"},
		{"Müller", "application/json; charset=ISO-8859-1", "Müller"},
		{"\xa3\xf3d\xbc", "application/json; charset=iso-8859-2", "Łódź"},
		{"M\xfcller", "application/json; charset=utf-8", ""},
		{"M\xfcller", "application/json; charset=unknown", ""},
	} {
		r := httptest.NewRequest("POST", "/", strings.NewReader(`"`+c.body+`"`))
		r.Header.Set("Content-Type", c.contentType)
		var got string
		if err := (&call{Request: r}).read(&got); got != c.want || (err != nil) != (c.want == "") {
			t.Errorf("%q as %q: %q, %v; want %q", c.body, c.contentType, got, err, c.want)
		}
	}
}
