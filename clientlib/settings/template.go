package settings

import (
	"fmt"
	"slices"
	"strings"
)

// Template returns a new settings file that lists every key below its help text. Keys given in
// values are set; the others are commented out and show their default. If values has no
// numbered section such as [LINE1], a commented-out example is included.
func (s *Schema) Template(values Layer) (*File, error) {
	var b strings.Builder
	fmt.Fprintf(&b, "; %s: no spaces around the =, comments start with a semicolon.\n", s.File)
	for _, section := range s.sections(values) {
		given := slices.ContainsFunc(values, func(v Setting) bool { return v.Section == section })
		head := "[" + section + "]"
		if strings.HasSuffix(section, "1") && !given {
			head = ";" + head
		}
		b.WriteString("\n" + head + "\n")
		for _, k := range s.Keys {
			if !k.inSection(section) || k.SiteOnly {
				continue
			}
			fmt.Fprintf(&b, "; %s\n", k.Help)
			i := slices.IndexFunc(values, func(v Setting) bool { return v.Section == section && v.Key == k.Name })
			if i >= 0 {
				fmt.Fprintf(&b, "%s=%s\n", k.Name, values[i].Value)
			} else {
				fmt.Fprintf(&b, ";%s=%s\n", k.Name, k.Default)
			}
		}
	}
	return Parse(s.File, []byte(b.String()))
}

func (s *Schema) sections(set Layer) []string {
	var all []string
	add := func(section string) {
		if !slices.Contains(all, section) {
			all = append(all, section)
		}
	}
	for _, k := range s.Keys {
		stem, numbered := strings.CutSuffix(k.Section, "#")
		if !numbered {
			add(k.Section)
			continue
		}
		given := false
		for _, v := range set {
			if sectionNumber(stem, v.Section) > 0 {
				add(v.Section)
				given = true
			}
		}
		if !given {
			add(stem + "1")
		}
	}
	return all
}
