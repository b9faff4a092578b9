//go:build linux

package releases

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// schemas holds the schemas of a release's OpenAPI document, by name.
type schemas object

func fieldsOf(o object) []string { return slices.Sorted(maps.Keys(o)) }

// omitted reports whether o lacks a field only because it is empty: o fits a schema that has the field.
func (s schemas) omitted(o object, name string) bool {
	for _, schema := range s {
		properties, _ := field(schema, "properties").(object)
		if hasFields(properties, append(fieldsOf(o), name)) && hasFields(o, idsOf(list(schema, "required"))) {
			return true
		}
	}
	return false
}

func hasFields(o object, names []string) bool {
	return !slices.ContainsFunc(names, func(name string) bool {
		_, has := o[name]
		return !has
	})
}

// compare describes each difference between two values, other than an added field.
func (s schemas) compare(path string, was, now any) (differences []string) {
	oldObject, _ := was.(object)
	newObject, _ := now.(object)
	oldList, newList := list(was), list(now)
	switch {
	case oldObject != nil && newObject != nil:
		return s.compareObjects(path, oldObject, newObject)
	case oldList != nil && newList != nil:
		if !slices.Equal(idsOf(oldList), idsOf(newList)) {
			return []string{fmt.Sprintf("%s was %s, is %s", path, idsOf(oldList), idsOf(newList))}
		}
		for i := range oldList {
			differences = append(differences, s.compare(fmt.Sprintf("%s[%d]", path, i), oldList[i], newList[i])...)
		}
	case encode(was) != encode(now):
		return []string{fmt.Sprintf("%s was %s, is %s", path, encode(was), encode(now))}
	}
	return differences
}

func (s schemas) compareObjects(path string, was, now object) (differences []string) {
	both := maps.Clone(was)
	maps.Copy(both, now)
	for _, name := range fieldsOf(both) {
		_, existed := was[name]
		_, exists := now[name]
		switch {
		case !exists:
			differences = append(differences, fmt.Sprintf("%s.%s was %s, is missing", path, name, encode(was[name])))
		case existed || s.omitted(was, name):
			differences = append(differences, s.compare(path+"."+name, was[name], now[name])...)
		}
	}
	return differences
}

func TestCompare(t *testing.T) {
	released := schemas{
		"Fax":   decode([]byte(`{"properties":{"id":{},"unseen":{}},"required":["id"]}`)),
		"Event": decode([]byte(`{"properties":{"id":{},"kind":{},"turn":{}},"required":["kind"]}`)),
	}
	for _, c := range []struct{ was, now, want string }{
		{`{"id":1}`, `{"id":1,"turn":2}`, ""},
		{`[{"tray":1}]`, `[{"tray":1,"turn":2}]`, ""},
		{`{"id":1}`, `{"id":1,"unseen":true}`, ".unseen was null, is true"},
		{`{"id":null}`, `{}`, ".id was null, is missing"},
		{`[{"id":1}]`, `[{"id":"1"}]`, `[0].id was 1, is "1"`},
		{`{"items":[]}`, `{"items":null}`, ".items was [], is null"},
		{`[{"id":1},{"id":2}]`, `[{"id":2},{"id":1}]`, " was [1 2], is [2 1]"},
		{`[]`, `[{"kind":"sent"}]`, " was [], is [sent]"},
	} {
		got := strings.Join(released.compare("", decode([]byte(c.was)), decode([]byte(c.now))), "\n")
		if got != c.want {
			t.Errorf("%s against %s: got %q, want %q", c.was, c.now, got, c.want)
		}
	}
}
