package fax

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// KindHL7 is the Kind of a FilingDestination that receives HL7 v2 messages over MLLP.
const KindHL7 = "hl7"

// FilingDestination is a records system into which people file received faxes.
type FilingDestination struct {
	Name string `msgpack:"n" json:"name"`           // unique among the destinations
	Kind string `msgpack:"k" json:"kind,omitempty"` // "folder", "mail", "webhook" or "hl7"
	// Address is the name of a folder, a mail address, a URL, or the host and port of an HL7 receiver.
	Address     string        `msgpack:"a" json:"address,omitempty"`
	Departments []string      `msgpack:"d,omitempty" json:"departments,omitempty"` // their members may file here
	Everybody   bool          `msgpack:"e,omitempty" json:"everybody,omitempty"`   // every account but a visitor may file here
	Fields      []FilingField `msgpack:"f,omitempty" json:"fields,omitempty"`      // what is entered for each paper

	// FileName is the name of the PDF without its extension. It may contain {day}, {date}, {id} and the names of fields in
	// braces, and for a folder slashes. {id} is appended if it is missing. The default has all fields, joined by underscores.
	FileName string `msgpack:"fn,omitempty" json:"file_name,omitempty"`
	Sidecar  bool   `msgpack:"s,omitempty" json:"sidecar,omitempty"` // a folder also gets a JSON file
	// TLS is whether an HL7 receiver is reached over TLS. If a change omits it, TLS is used, except on loopback and
	// for a destination that already sends clear text to another machine.
	TLS *bool `msgpack:"t,omitempty" json:"tls,omitempty"`
	// CA holds the PEM certificates of a private CA, for a webhook or an HL7 receiver.
	CA string `msgpack:"ca,omitempty" json:"ca,omitempty"`
	// Constants are values of every HL7 message, such as "MSH-5=ARCHIVE".
	Constants []string `msgpack:"c,omitempty" json:"constants,omitempty"`
	// HeaderName names the HTTP header that authorizes the requests to a webhook, if there is one; read-only.
	HeaderName string `msgpack:"h,omitempty" json:"header_name,omitempty"`
	// ClientCertificate is the PEM certificate that TLS presents to a webhook or an HL7 receiver; read-only.
	ClientCertificate string `msgpack:"cc,omitempty" json:"client_certificate,omitempty"`
}

// UsesTLS reports whether t.TLS is present and true.
func (t FilingDestination) UsesTLS() bool { return t.TLS != nil && *t.TLS }

// FilingDestinationChange adds or replaces a destination.
type FilingDestinationChange struct {
	FilingDestination `msgpack:",inline"`
	// Replace allows a destination of this name to exist.
	Replace bool `msgpack:"re,omitempty" json:"-"`
	// Header authorizes the requests to a webhook, as "Name: value". The empty text removes it. If it is absent,
	// the header stays, which requires the same host.
	Header *string `msgpack:"hd,omitempty" json:"header,omitempty"`
	// NewSecret replaces the secret that signs the requests to a webhook.
	NewSecret bool `msgpack:"ns,omitempty" json:"new_secret,omitempty"`
	// ClientKeyPair is a client certificate and its private key in PEM. The empty text removes them. If it is absent, they stay.
	ClientKeyPair *string `msgpack:"kp,omitempty" json:"client_key_pair,omitempty" needs:"client certificates"`
	// FromOlderClient keeps the stored values of the settings that release 0.8 lacks. The server sets it.
	FromOlderClient bool `msgpack:"-" json:"-"`
}

// Limits on the fields of a destination.
const (
	MaxFilingFields = 8
	MaxFieldName    = 40  // bytes
	MaxFieldValue   = 200 // bytes, also of a pattern and a file name
	MaxFieldChoices = 200
)

var placeholder = regexp.MustCompile(`\{[^{}]*\}`)

// ExpandFileName returns t.FileName or its default, with value(name) in place of each name in braces.
func (t FilingDestination) ExpandFileName(value func(name string) string) string {
	var parts []string
	for _, f := range t.Fields {
		parts = append(parts, "{"+f.Name+"}")
	}
	name := strings.TrimSuffix(cmp.Or(t.FileName, strings.Join(parts, "_"), "{date}"), ".pdf")
	if !strings.Contains(Fold(name), "{id}") {
		name += "_{id}"
	}
	return placeholder.ReplaceAllStringFunc(name, func(p string) string { return value(Fold(p[1 : len(p)-1])) })
}

// CheckFields validates the definitions of t's fields, and their use in its file name.
func (t FilingDestination) CheckFields() (err error) {
	if len(t.Fields) > MaxFilingFields {
		return Errorf(Invalid, "a destination can have at most %d fields", MaxFilingFields)
	}
	names := []string{"id"}
	for _, f := range t.Fields {
		if Names(names, f.Name) {
			return Errorf(Invalid, "the field name %q is used twice, or reserved for file names", f.Name)
		}
		names, err = append(names, f.Name), cmp.Or(err, f.check())
	}
	if err != nil {
		return err
	}
	literal := t.ExpandFileName(func(name string) string {
		if !Names(names, name) && name != "date" && name != "day" {
			err = Errorf(Invalid, "the file name contains {%s}, which is no field", name)
		}
		return "x"
	})
	forbidden := `{}<>:"/\|?*`
	if t.Kind == KindFolder { // a slash ends the name of a subfolder
		forbidden = strings.ReplaceAll(forbidden, "/", "")
	}
	badStart := slices.ContainsFunc(strings.Split(literal, "/"), func(name string) bool { return name == "" || name[0] == '.' })
	if !isLine(literal, MaxFieldValue/2) || strings.ContainsAny(literal, forbidden) || badStart {
		return Errorf(Invalid, "the file name is too long, starts with a dot or a slash, or contains one of %s", forbidden)
	}
	return err
}

func isLine(text string, limit int) bool {
	return text != "" && len(text) <= limit && utf8.ValidString(text) && !strings.ContainsFunc(text, unicode.IsControl)
}

// Texts returns the entered texts without surrounding space, under the names of t's fields as t spells them.
func (t FilingDestination) Texts(entered map[string]string) (texts map[string]string, errs FieldErrors) {
	texts = map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(entered)) {
		i := slices.IndexFunc(t.Fields, func(f FilingField) bool { return Fold(f.Name) == Fold(name) })
		twice := false
		if i >= 0 {
			_, twice = texts[t.Fields[i].Name]
			texts[t.Fields[i].Name] = strings.TrimSpace(entered[name])
		}
		if i < 0 || twice {
			errs = append(errs, FieldError{Field: name, Err: Errorf(Invalid, "%s has no such field, or it is given twice", t.Name)})
		}
	}
	return texts, errs
}

// Values validates the texts that were entered for t's fields. It returns the values in the order of the fields.
func (t FilingDestination) Values(entered map[string]string) (values []FieldValue, errs FieldErrors) {
	texts, errs := t.Texts(entered)
	for _, f := range t.Fields {
		value, err := f.Value(texts[f.Name])
		if err != nil {
			errs = append(errs, FieldError{Field: f.Name, Err: err})
		}
		values = append(values, FieldValue{f.Name, value})
	}
	return values, errs
}
