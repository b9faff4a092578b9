package web

import (
	"html"
	"strings"
	"testing"
)

// TestCalled: a fax is shown by the name that an address book has for its number.
func TestCalled(t *testing.T) {
	b, o := open(t)
	b.signIn()
	o.listed = "Marrowby & <Sons>"
	for _, path := range []string{"/received", "/received/in1", "/fax/in1"} {
		page := b.get(path).Body.String()
		if strings.Contains(page, "<Sons>") || !strings.Contains(html.UnescapeString(page), o.listed) || !strings.Contains(page, in.Caller) {
			t.Errorf("%s does not show the name and the number", path)
		}
	}
}
