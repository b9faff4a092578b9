//go:build linux

package releases

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
)

type object = map[string]any

// decode returns a JSON value, or a list for several. It returns nil if data is not JSON.
func decode(data []byte) any {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	var values []any
	for decoder.More() {
		var v any
		if decoder.Decode(&v) != nil {
			return nil
		}
		values = append(values, v)
	}
	switch len(values) {
	case 0:
		return nil
	case 1:
		return values[0]
	}
	return values
}

func encode(v any) string {
	data, _ := json.Marshal(v) // decoded values can be encoded
	return string(data)
}

// field returns the value at path, or nil.
func field(v any, path ...string) any {
	for _, name := range path {
		o, _ := v.(object)
		v = o[name]
	}
	return v
}

func text(v any, path ...string) string {
	v = field(v, path...)
	if v == nil {
		return ""
	}
	return fmt.Sprint(v)
}

func list(v any, path ...string) []any {
	items, _ := field(v, path...).([]any)
	return items
}

// faxOf returns the fax within a search result. It returns any other value unchanged.
func faxOf(item any) any {
	for _, name := range []string{"received", "job", "outgoing"} {
		if field(item, name, "id") != nil {
			return field(item, name)
		}
	}
	return item
}

// idOf identifies an element of a list: a fax, an event, an account and so on.
func idOf(item any) string {
	_, isObject := item.(object)
	if !isObject {
		return text(item)
	}
	return cmp.Or(text(faxOf(item), "id"), text(item, "kind"), text(item, "type"), text(item, "name"), "object")
}

func idsOf(items []any) []string {
	ids := []string{}
	for _, item := range items {
		ids = append(ids, idOf(item))
	}
	return ids
}
