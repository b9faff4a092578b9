//go:build linux

package releases

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
)

// Only values that differ between two runs of one release belong in these lists.
var (
	// variableFields are compared by their type, and by whether they are zero.
	variableFields = []string{"seq", "size", "secret", "pdf"}

	variableTexts = []struct {
		pattern     *regexp.Regexp
		replacement string
	}{
		{regexp.MustCompile(`whsec_\S+`), "SECRET"},
		{regexp.MustCompile(`^msg_[0-9a-f]{24}$`), "DELIVERY"},
		{regexp.MustCompile(`(^|_)[0-9a-f]{20}\b`), "${1}DOCUMENT"}, // of a filing, also in its file name
		{regexp.MustCompile(`^\d+-[0-9a-f]{12}$`), "VERSION"},
		{regexp.MustCompile(`\b[0-9a-f]{64}\b`), "HASH"},
		{regexp.MustCompile(`\b([0-9a-z]{26}|\d[0-9a-z]{15})\b`), "ID"},
		{regexp.MustCompile(`\b\d{13}\b`), "MILLIS"},
		{regexp.MustCompile(`\d{4}-\d\d-\d\d`), "DATE"},
		{regexp.MustCompile(`127(\.\d+){3}:\d+`), "ADDRESS"},
		{regexp.MustCompile(`\d\d:\d\d(:\d\d(\.\d+)?)?`), "TIME"},
		{regexp.MustCompile(`  +`), "  "}, // between columns
	}
)

// normalize returns a copy of the field name with placeholders for times, IDs and the like.
func (d *day) normalize(name string, v any) any {
	switch v := v.(type) {
	case object:
		normal := object{}
		for name, value := range v {
			normal[name] = d.normalize(name, value)
		}
		return normal
	case []any:
		normal := []any{}
		for _, value := range v {
			normal = append(normal, d.normalize(name, value))
		}
		return normal
	case json.Number:
		if len(v) == 13 {
			return "NUMBER OF MILLIS"
		}
		if v != "0" && slices.Contains(variableFields, name) {
			return "NUMBER"
		}
	case string:
		if v != "" && slices.Contains(variableFields, name) {
			return "TEXT"
		}
		return d.normalizeText(v)
	}
	return v
}

func (d *day) normalizeText(s string) string {
	for _, name := range d.faxes {
		s = strings.ReplaceAll(s, d.vars[name], "$"+name)
	}
	for _, v := range variableTexts {
		s = v.pattern.ReplaceAllString(s, v.replacement)
	}
	return s
}
