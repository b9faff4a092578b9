// Package nodesettings keeps the keys of a node's settings file in the cluster. A value is stored for
// the cluster, a site or a node; the narrowest applies, and the node's own file, environment and
// flags override them all.
//
// [Schema] is the only description of the keys. [Snapshot.Resolve] computes a node's effective
// settings. [Store.Plan] validates a change by resolving the result for every scope and node.
package nodesettings

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/directory"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/node/linekind"
	"github.com/faxmesh/faxmesh/node/linekind/atline"
	"github.com/faxmesh/faxmesh/node/linekind/sipline"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// Kinds lists the supported line types. To add one, implement linekind.Kind in its own package and
// list it here.
var Kinds = linekind.Table{atline.Serial, atline.Simulated, sipline.Kind}

// Schema describes the settings of a node.
var Schema = Kinds.Schema()

// Lookup returns the section and the description of a setting such as mail.server.
func Lookup(name string) (section string, k settings.Key, known bool) {
	section, key, _ := strings.Cut(strings.ToUpper(name), ".")
	k, known = Schema.Key(section, key)
	return section, k, known
}

func isLine(section string) bool { return strings.HasPrefix(section, "LINE") }

// canonical validates a value that is to be stored. The error continues a sentence that starts with
// the setting's name, and never quotes a secret.
func canonical(k settings.Key, value string) (string, error) {
	if !k.Shared {
		return "", fmt.Errorf("belongs to one machine; set it in that node's %s", settings.ServerFile)
	}
	if k.Kind != settings.PEM && strings.ContainsFunc(strings.TrimRight(value, "\r\n"), unicode.IsControl) {
		return "", errors.New("must be one line without control characters")
	}
	if value = strings.TrimRight(value, "\r\n"); !k.Secret {
		value = strings.TrimSpace(value)
	}
	if i := slices.Index([]string{"off", "on", "no", "yes", "false", "true"}, strings.ToLower(value)); i >= 0 && k.Kind == settings.Flag {
		value = strconv.Itoa(i % 2)
	}
	value, err := k.Canonical(value)
	if err != nil || value == "" {
		return "", err
	}
	switch k.Section + "." + k.Name {
	case "TELEPHONE.COUNTRY":
		value = strings.ToUpper(value)
	case "HEADER.TIMEZONE":
		if _, unknown := time.LoadLocation(value); unknown != nil {
			err = fmt.Errorf("must be a time zone such as Europe/Berlin, not %q", value)
		}
	case "DIRECTORY.ADDRESS":
		err = CheckDirectories([]string{value})
	case "DIRECTORY.SIGNON":
		err = CheckDirectories(directory.SplitURLs(value))
	case "BACKUP.PASSPHRASE":
		if len(value) < settings.MinPassphrase {
			err = fmt.Errorf("must have at least %d characters; use several words", settings.MinPassphrase)
		}
	case "LINE#.TYPE":
		if value != sipline.Kind.Type {
			err = fmt.Errorf("must be sip; a modem belongs in its node's %s", settings.ServerFile)
		}
	case "LINE#.DIALPREFIX":
		// Digits and a final * are a carrier's account prefix, unless braces mark them as secret.
		if phone.HasSecret(phone.MarkPrefix(strings.TrimSuffix(value, "*"))) {
			err = fmt.Errorf("contains a PIN, which every administrator would see; set it in the node's %s", settings.ServerFile)
		}
	}
	return value, err
}

// CheckDirectories validates the URLs of one directory's servers. The error continues the setting's name.
func CheckDirectories(urls []string) error {
	first, _ := directory.Parse(urls[0]) // the loop reports the error
	for _, url := range urls {
		source, err := directory.Parse(url)
		if err == nil {
			err = directory.CheckURL(url)
		}
		if err != nil {
			return fmt.Errorf("is invalid: %w", err)
		}
		if !source.SameSearch(&first) {
			return errors.New("must list URLs with the same base DN and filter, because they name servers of one directory")
		}
	}
	return nil
}

// validate resolves the layers, and has the line drivers and the numbering plan check the result.
// Its error consists of *settings.Fault.
func validate(layers ...settings.Layer) (*settings.Values, []*settings.Fault, error) {
	v, warnings, err := Schema.Resolve(layers...)
	if err != nil {
		return nil, warnings, err
	}
	server := v.Server()
	for _, l := range server.Lines {
		if err := Kinds.Judge([]settings.Line{l}); err != nil {
			return nil, warnings, lineFault(v, l, err.Error())
		}
	}
	t := server.Telephone
	for _, part := range []struct {
		key   string
		place numbering.Place
	}{
		{"COUNTRY", numbering.Place{Country: t.Country}},
		{"AREA", numbering.Place{Country: t.Country, Area: t.Area}},
		{"TRUNKPREFIX", numbering.Place{Trunk: t.Trunk}},
		{"INTERNATIONALPREFIX", numbering.Place{International: t.International}},
	} {
		if err := part.place.Check(); err != nil {
			return nil, warnings, v.Refuse("TELEPHONE", part.key, "is invalid: %v", err)
		}
	}
	return v, warnings, nil
}

// lineFault attributes a driver's error to the key that it names or whose value it quotes.
func lineFault(v *settings.Values, l settings.Line, text string) error {
	section := strings.ToUpper(l.Name)
	for _, key := range slices.Backward(l.Given) { // NUMBERS before NUMBER
		if strings.Contains(text, "] "+key) || strings.Contains(text, strconv.Quote(v.Text(section, key))) {
			return &settings.Fault{Where: v.Origin(section, key), Text: text, Section: section, Key: key}
		}
	}
	return &settings.Fault{Where: v.Origin(section, l.Given[0]), Text: text, Section: section}
}

// fault returns a fault of s whose text continues a sentence that starts with the setting's name.
func fault(s settings.Setting, format string, args ...any) *settings.Fault {
	return &settings.Fault{Where: s.Origin, Section: s.Section, Key: s.Key, Text: fmt.Sprintf("[%s] %s ", s.Section, s.Key) + fmt.Sprintf(format, args...)}
}

// refusal converts a fault to an error for the administrator who has caused it.
func refusal(f *settings.Fault, scope fax.SettingScope) error {
	name := strings.TrimSuffix(f.Section+"."+f.Key, ".")
	text, named := strings.CutPrefix(strings.TrimPrefix(f.Text, "["+f.Section+"] "), f.Key)
	if !named || f.Key == "" {
		text = ": " + text
	}
	if scope != (fax.SettingScope{}) {
		text += " (at " + scope.String() + ")"
	}
	return fax.InField(name, fax.Errorf(fax.Invalid, "%s%s", name, text))
}
