package configfile

import (
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

func example(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile("testdata/full.yaml")
	if err != nil {
		t.Fatal(err)
	}
	destinations, err := os.ReadFile("testdata/destinations.yaml") // the scripts filing and lookup of cmd/faxmesh apply these
	if err != nil {
		t.Fatal(err)
	}
	return string(text) + "\n" + string(destinations)
}

// TestExampleHasEveryField fails for a new field of an exported type. Either add the field to
// full.yaml, which TestRoundTrip takes through a cluster, or to the section's omit list.
func TestExampleHasEveryField(t *testing.T) {
	// Secrets do not survive an export; the script node_settings of cmd/faxmesh applies this section.
	const ofNodes = "node_settings: [{name: MAIL.USER, site: Berlin, value: ''}, {name: MAIL.PASSWORD, node: north, secret: stored}]\n"
	const hooks = "webhooks: [{name: a, address: b, events: sent, owner: c, ca: d}]\n" // not exported; see the script webhooks
	f, err := Parse([]byte(example(t) + ofNodes + hooks))
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range sections {
		keys, _ := s.fields(s.fresh())
		for _, key := range keys {
			if !slices.ContainsFunc(f[s.name], func(e entry) bool { return Object(s.encode(e.value))[key] != nil }) {
				t.Errorf("the field %q of %s is neither in testdata/full.yaml nor omitted", key, s.name)
			}
		}
	}
}

func TestFilesAsPeopleSaveThem(t *testing.T) {
	want := example(t)
	windows := strings.ReplaceAll(want, "\n", "\r\n")
	little, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(windows)
	big, _ := unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM).NewEncoder().String(want)
	unquoted := strings.NewReplacer(`"030123"`, "030123", `"+49305550100"`, "+49305550100", `["007"]`, "007", `"on"`, "on", `"02"`, "02").Replace(want)
	for name, text := range map[string]string{
		"plain": want, "CRLF": windows, "BOM": "\ufeff" + windows, "UTF-16LE": little, "UTF-16BE": big, "unquoted": unquoted, "marker": "---\n" + want,
	} {
		if f, err := Parse([]byte(text)); err != nil || f.String() != want {
			t.Errorf("%s: %v\n%s", name, err, f)
		}
	}
}

func TestOtherNotations(t *testing.T) {
	for text, want := range map[string]string{
		"groups: [{name: a, rights: [send, assign]}]":     `rights: "send,assign"`,
		"blocked:\n- number: 1\n  why: >\n    a\n    b\n": `why: "a b"`,
	} {
		if f, err := Parse([]byte(text)); err != nil || !strings.Contains(f.String(), want) {
			t.Errorf("%q: %v\n%s", text, err, f)
		}
	}
}

func TestErrorsNameTheLine(t *testing.T) {
	const start = "rules:\n  - name: a\n"
	for text, want := range map[string]string{
		"":                                     "line 1: expected KEY: VALUE",
		start + "rule: []":                     `line 3: unknown key "rule"`,
		start + "rules: []":                    "line 3: rules is already given on line 1",
		start + "    place: 2":                 `line 3: unknown key "place"`,
		start + "    name: b":                  "line 3: name is already given on line 2",
		start + "    called:\n    junk: yes":   "line 3: called has no value",
		start + "    called: []":               "line 3: called is empty",
		start + "    hours: [Sat, Sun]":        "line 3: hours takes one value",
		start + "groups:\n- rights: [sned]":    "line 4: rights: ",
		start + "    junk: maybe":              `line 3: junk: "maybe" is neither`,
		start + "    called: *31\n\n":          "line 3: invalid YAML",
		start + "    hours: !x y":              "line 3: hours needs a plain value",
		start + "    junk: true\n   zone: x":   "line 4: invalid YAML",
		start + "\tjunk: true\n":               "line 3: invalid YAML",
		start + "    called: [1\n\n":           "line 3: invalid YAML",
		start + "  - name: R\xf6ntgen":         "line 3: invalid character",
		start + "---\nblocked: []":             "line 3: invalid YAML: a second document",
		start + "routes:\n- accounts: a":       "line 4: the key number is missing",
		start + "retention:\n- days: 1.5":      `line 4: days: "1.5" is not a whole number`,
		start + "blocked:\n  number: 1":        "line 4: blocked must be a list",
		"destinations:\n- fields: Patient":     "line 2: fields must be a list",
		"destinations:\n- fields:\n  - nme: a": `line 3: unknown key "nme"`,
	} {
		if _, err := Parse([]byte(text)); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}
