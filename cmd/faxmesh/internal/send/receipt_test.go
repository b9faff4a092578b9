package send

import (
	"encoding/pem"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/clienttest"
	"github.com/faxmesh/faxmesh/clientlib/wire"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
)

func TestFingerprintsIn(t *testing.T) {
	der := clienttest.NewAuthority(t, "5e1f").Node(t, "north").Certificate[1]
	print := wire.Fingerprint(der)
	text := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	colons := regexp.MustCompile("..").ReplaceAllString(print, "$0:")
	other := strings.Repeat("0a", 32)
	for name, c := range map[string]struct {
		file string
		want []string
	}{
		"DER":       {string(der), []string{print}},
		"PEM":       {"a comment\n" + text + text, []string{print, print}},
		"text":      {"2026 " + print + "\n2027 " + other + ".", []string{print, other}},
		"colons":    {strings.ToUpper(strings.TrimSuffix(colons, ":")), []string{print}},
		"none":      {"hello " + other + "0", nil},
		"empty":     {"", nil},
		"other PEM": {string(pem.EncodeToMemory(&pem.Block{Type: "KEY", Bytes: []byte("x")})), nil},
	} {
		if got := fingerprintsIn([]byte(c.file)); !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// An old receipt is still attributed to a known cluster after two CA rotations.
func TestReceiptAfterCARotation(t *testing.T) {
	p := home.Profile{Dir: t.TempDir()}
	if err := p.Pin("a", "north:1"); err != nil {
		t.Fatal(err)
	}
	for _, step := range [][2]string{{"a", "b"}, {"b", "c"}, {"c", "a2"}} {
		if err := p.Repin(step[0], step[1]); err != nil {
			t.Fatal(err)
		}
	}
	for fingerprint, want := range map[string]struct {
		server string
		before bool
	}{"a": {"north:1", true}, "c": {"north:1", true}, "a2": {"north:1", false}, "x": {}} {
		if server, before, err := p.KnownBy(fingerprint); server != want.server || before != want.before || err != nil {
			t.Errorf("%s: %q, %v, %v", fingerprint, server, before, err)
		}
	}
}
