package cover

import (
	"fmt"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Facts holds the cover page values that the sender does not supply.
type Facts struct {
	ID     string // of the fax
	Number string // the recipient's fax number
	At     time.Time
	Pages  int // of the document, excluding the cover
	// NoteFirst makes Press.Bind move the first page of the document onto the cover, if it fits.
	NoteFirst bool

	note *note
}

// fieldTable lists the template fields in display order.
var fieldTable = [...]struct {
	name  string
	value func(c *fax.Cover, f Facts) string
}{
	{"to.name", func(c *fax.Cover, _ Facts) string { return c.ToName }},
	{"to.company", func(c *fax.Cover, _ Facts) string { return c.ToCompany }},
	{"to.number", func(_ *fax.Cover, f Facts) string { return f.Number }},
	{"from.name", func(c *fax.Cover, _ Facts) string { return c.FromName }},
	{"from.company", func(c *fax.Cover, _ Facts) string { return c.FromCompany }},
	{"from.department", func(c *fax.Cover, _ Facts) string { return c.FromDepartment }},
	{"from.phone", func(c *fax.Cover, _ Facts) string { return c.FromPhone }},
	{"from.fax", func(c *fax.Cover, _ Facts) string { return c.FromFax }},
	{"subject", func(c *fax.Cover, _ Facts) string { return c.Subject }},
	{"comments", func(c *fax.Cover, _ Facts) string { return c.Comments }},
	{"date", func(c *fax.Cover, f Facts) string { return f.At.In(zone(c)).Format(time.DateOnly) }},
	{"time", func(c *fax.Cover, f Facts) string { return f.At.In(zone(c)).Format("15:04 (UTC-07:00)") }},
	{"pages", func(_ *fax.Cover, f Facts) string { return fmt.Sprint(f.Pages) }},
	{"id", func(_ *fax.Cover, f Facts) string { return f.ID }},
}

func zone(c *fax.Cover) *time.Location { return time.FixedZone("", c.Zone*60) }

// Fields returns the placeholders that a cover template may use, each in braces.
func Fields() (names []string) {
	for _, f := range fieldTable {
		names = append(names, "{"+f.name+"}")
	}
	return names
}

func isField(name string) bool {
	for _, f := range fieldTable {
		if f.name == name {
			return true
		}
	}
	return false
}

// fill returns a template line with its fields replaced by their values. If the line has
// fields and all are empty, it returns "" to omit the line.
func fill(parts []part, c *fax.Cover, f Facts) string {
	var b strings.Builder
	named, filled := false, false
	for _, p := range parts {
		b.WriteString(p.words)
		for _, t := range fieldTable {
			if t.name == p.field {
				v := strings.TrimSpace(t.value(c, f))
				named, filled = true, filled || v != ""
				b.WriteString(v)
			}
		}
	}
	if named && !filled {
		return ""
	}
	return strings.TrimSpace(b.String())
}
