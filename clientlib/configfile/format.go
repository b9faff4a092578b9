// Package configfile describes a cluster's configuration as a YAML file, and computes and makes
// the changes that such a file asks for. The keys of an entry are the JSON names of its type in
// package fax.
package configfile

import (
	"cmp"
	"fmt"
	"io"
	"reflect"
	"regexp"
	"slices"
	"sort"
	"strconv"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/faxmesh/faxmesh/clientlib/codepage"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// MaxSize is the maximum size of a file, in bytes.
const MaxSize = 4 << 20

// File maps the names of sections to their entries. A section that is absent is left alone.
type File map[string][]entry

type entry struct {
	value any // pointer to the section's type
	line  int // 0 unless the entry was read from a file
}

const notList = `%s must be a list: begin each entry with "- ", or write [] for none`

func errorAt(line int, format string, args ...any) error {
	return fax.Errorf(fax.Invalid, "line %d: %s", line, fmt.Sprintf(format, args...))
}

// Parse reads a file in UTF-8 or UTF-16. Its errors name the line.
func Parse(raw []byte) (File, error) {
	if len(raw) > MaxSize {
		return nil, fax.Errorf(fax.TooLarge, "the file is larger than %d MiB", MaxSize>>20)
	}
	text := string(raw)
	if wide := codepage.UTF16(raw); wide != nil {
		text, _ = wide.NewDecoder().String(text) // invalid sequences become U+FFFD
	}
	text = strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(strings.TrimPrefix(text, "\ufeff"))
	if i := strings.IndexRune(text, utf8.RuneError); i >= 0 {
		return nil, errorAt(1+strings.Count(text[:i], "\n"), "invalid character; save the file as UTF-8")
	}
	root, err := document(text)
	if err != nil {
		return nil, syntaxError(text, err)
	}
	f := File{}
	return f, eachKey(root, sectionNames(), func(name string, list *yaml.Node) error {
		if list.Kind != yaml.SequenceNode {
			return errorAt(list.Line, notList, name)
		}
		f[name] = nil
		for _, n := range list.Content {
			v, err := sectionNamed(name).decode(n)
			if err != nil {
				return err
			}
			f[name] = append(f[name], entry{v, n.Line})
		}
		if name == "settings" {
			f[name] = withoutFormerDefaults(f[name])
		}
		return nil
	})
}

// document returns the root of the only YAML document in text.
func document(text string) (*yaml.Node, error) {
	var first, second yaml.Node
	d := yaml.NewDecoder(strings.NewReader(text))
	if err := d.Decode(&first); err == io.EOF {
		return &yaml.Node{Line: 1}, nil
	} else if err != nil {
		return nil, err
	}
	if err := d.Decode(&second); err != io.EOF {
		return nil, cmp.Or(err, fmt.Errorf("a second document begins"))
	}
	return first.Content[0], nil
}

var yamlPrefix = regexp.MustCompile(`^yaml: (line \d+: )?`)

// syntaxError names the first line at which text fails with err. The parser itself reports no
// line for some errors, and the start of the enclosing block for others.
func syntaxError(text string, err error) error {
	lines := slices.Collect(strings.Lines(text))
	line := sort.Search(len(lines), func(n int) bool {
		_, e := document(strings.Join(lines[:n], ""))
		return e != nil && e.Error() == err.Error()
	})
	return errorAt(line, "invalid YAML: %.200s; indent with spaces, and put text in quotes", yamlPrefix.ReplaceAllString(err.Error(), ""))
}

// eachKey calls fn for each key of the mapping n. It rejects unknown and repeated keys.
func eachKey(n *yaml.Node, known []string, fn func(key string, value *yaml.Node) error) error {
	if n.Kind != yaml.MappingNode {
		return errorAt(n.Line, "expected KEY: VALUE; the keys are %s", strings.Join(known, ", "))
	}
	seen := map[string]int{}
	for pair := range slices.Chunk(n.Content, 2) {
		key, line := pair[0].Value, pair[0].Line
		if !slices.Contains(known, key) {
			return errorAt(line, "unknown key %.80q; the keys are %s", key, strings.Join(known, ", "))
		} else if seen[key] != 0 {
			return errorAt(line, "%s is already given on line %d", key, seen[key])
		}
		seen[key] = line
		if err := fn(key, pair[1]); err != nil {
			return err
		}
	}
	return nil
}

// fields returns the keys of the entry v in the order of declaration, and their fields.
func (s *section) fields(v any) (keys []string, fields map[string]reflect.Value) {
	fields = map[string]reflect.Value{}
	for f, value := range reflect.ValueOf(v).Elem().Fields() {
		if key, _, _ := strings.Cut(f.Tag.Get("json"), ","); !slices.Contains(s.omit, key) {
			keys, fields[key] = append(keys, key), value
		}
	}
	return keys, fields
}

func (s *section) decode(n *yaml.Node) (any, error) {
	v, missing := s.fresh(), slices.Clone(s.required)
	keys, fields := s.fields(v)
	err := eachKey(n, keys, func(key string, value *yaml.Node) error {
		missing = slices.DeleteFunc(missing, func(k string) bool { return k == key })
		if value.Kind == yaml.SequenceNode && len(value.Content) == 0 && slices.Contains(s.filters, key) {
			return errorAt(value.Line, "%s is empty, and so would match every fax; give a value, or remove the key", key)
		}
		return decodeValue(key, value, fields[key].Addr().Interface())
	})
	if err == nil && len(missing) > 0 {
		err = errorAt(n.Line, "the key %s is missing", missing[0])
	}
	return v, err
}

// decodeValue stores n in the field to. The field's type decides how a scalar is read, so 030123,
// +4930 and off stay text.
func decodeValue(key string, n *yaml.Node, to any) (err error) {
	if list, ok := to.(*[]string); ok {
		items := []*yaml.Node{n} // a single value needs no brackets
		if n.Kind == yaml.SequenceNode {
			items = n.Content
		}
		*list = make([]string, len(items))
		for i, item := range items {
			err = cmp.Or(err, decodeValue(key, item, &(*list)[i]))
		}
		return err
	}
	if fields, ok := to.(*[]fax.FilingField); ok {
		return decodeFilingFields(n, fields)
	}
	if rights, ok := to.(*fax.Rights); ok {
		var names []string
		if err := decodeValue(key, n, &names); err != nil {
			return err
		}
		if *rights, err = fax.ParseRights(strings.Join(names, ",")); err != nil {
			return errorAt(n.Line, "%s: %v", key, err)
		}
		return nil
	}
	if n.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0 { // | and > add a line break
		n.Value = strings.TrimRight(n.Value, "\n")
	}
	if n.Kind == yaml.SequenceNode {
		return errorAt(n.Line, "%s takes one value, not a list", key)
	} else if n.Kind != yaml.ScalarNode || n.Anchor != "" || n.Style&yaml.TaggedStyle != 0 {
		return errorAt(n.Line, "%s needs a plain value; put text in quotes", key)
	} else if n.Tag == "!!null" { // an empty condition would match every fax
		return errorAt(n.Line, "%s has no value; give one, or remove the key", key)
	}
	switch to := to.(type) {
	case *string:
		*to = n.Value
	case **string:
		*to = &n.Value
	case **literal:
		*to = new(literal(n.Value))
	case *int:
		if *to, err = strconv.Atoi(n.Value); err != nil {
			err = fmt.Errorf("%.80q is not a whole number", n.Value)
		}
	case *bool:
		if n.Decode(to) != nil {
			err = fmt.Errorf("%.80q is neither true nor false", n.Value)
		}
	case **bool:
		*to = new(false)
		return decodeValue(key, n, *to)
	default:
		err = fmt.Errorf("unsupported type %T", to)
	}
	if err != nil {
		return errorAt(n.Line, "%s: %v", key, err)
	}
	return nil
}

// encode returns one line for each key of the entry v that is required or differs from its default.
func (s *section) encode(v any) (text string) {
	keys, fields := s.fields(v)
	_, defaults := s.fields(s.fresh())
	for _, key := range keys {
		if value := encodeValue(fields[key]); value != encodeValue(defaults[key]) || slices.Contains(s.required, key) {
			text += key + ": " + value + "\n"
		}
	}
	return strings.ReplaceAll(text, ": \n", ":\n") // a nested list starts on the next line
}

// encodeValue quotes all text, so that no other YAML program takes it for a number.
func encodeValue(field reflect.Value) string {
	switch v := field.Interface().(type) {
	case int, bool:
		return fmt.Sprint(v)
	case *string:
		return strconv.Quote(*cmp.Or(v, new("")))
	case *bool:
		if v == nil {
			return "null"
		}
		return strconv.FormatBool(*v)
	case *literal:
		if v == nil {
			return "null"
		}
		return strconv.Quote(string(*v))
	case []fax.FilingField:
		return encodeFilingFields(v)
	case []string:
		items := make([]string, len(v))
		for i := range v {
			items[i] = strconv.Quote(v[i])
		}
		return "[" + strings.Join(items, ", ") + "]"
	}
	return strconv.Quote(fmt.Sprint(field.Interface()))
}

// String returns the file as YAML.
func (f File) String() string {
	var b strings.Builder
	b.WriteString("# Cluster configuration, without accounts, tokens, webhooks and cover pages; see: faxmesh admin apply --help\n")
	for _, s := range sections {
		entries, present := f[s.name]
		if len(entries) > 0 {
			fmt.Fprintf(&b, "\n%s:\n", s.name)
		} else if present {
			fmt.Fprintf(&b, "\n%s: []\n", s.name)
		}
		for _, e := range entries {
			fmt.Fprintf(&b, "  - %s\n", strings.ReplaceAll(strings.TrimSpace(s.encode(e.value)), "\n", "\n    "))
		}
	}
	return b.String()
}

// Object converts text that this package has written, a file or an entry, for output as JSON.
func Object(text string) (object map[string]any) {
	_ = yaml.Unmarshal([]byte(text), &object) // other text yields nil
	return object
}
