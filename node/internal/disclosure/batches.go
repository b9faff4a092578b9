package disclosure

import (
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A source is the fax from which a part was split. pages is nil if the entry was too long to hold them.
type source struct {
	id    string
	pages []int
}

// Sources is a segments.Collector that finds the source of each key. The value is zero for a fax that is no part.
type Sources map[string]source

// WantsSegment implements segments.Collector.
func (s Sources) WantsSegment(_, _ fax.Millis, mayConcern func(string) bool) bool {
	for id, from := range s {
		if from.id == "" && mayConcern(id) {
			return true
		}
	}
	return false
}

// Wants implements segments.Collector.
func (Sources) Wants(p activity.Preview) bool { return string(p.What) == "split-from" }

// Add implements segments.Collector.
func (s Sources) Add(a fax.Activity) {
	if _, wanted := s[a.Object]; wanted && a.What == "split-from" {
		id, _, _ := strings.Cut(strings.TrimPrefix(a.Detail, "from "), ":")
		_, pages := a.Split()
		s[a.Object] = source{id, pages}
	}
}

// AddBatches extends the trace to the faxes from which the selected ones were split, as far as their pages go. It
// must be called before the first entry is added. It scans the record once for each generation of parts.
func (t *Trace) AddBatches(scan func(Sources) error) error {
	all := Sources{}
	for _, id := range t.Faxes {
		all[id] = source{}
	}
	batches := map[string]bool{}
	for known := 0; known < len(all); {
		known = len(all)
		if err := scan(all); err != nil {
			return err
		}
		for _, from := range all {
			if _, has := all[from.id]; !has && from.id != "" {
				all[from.id] = source{}
			}
			batches[from.id] = true
		}
	}
	// The search has probably found a batch by the same pages as its part.
	selected := slices.DeleteFunc(slices.Clone(t.Faxes), func(id string) bool { return batches[id] && slices.Contains(t.Found, id) })
	whole := slices.Clone(selected)
	for _, id := range selected {
		var pages []int
		for from, n := all[id], 0; from.id != "" && n < len(all); from, n = all[from.id], n+1 { // a reused ID may form a cycle
			pages = from.numbersOf(pages)
			if pages == nil {
				whole = append(whole, from.id)
			}
			t.origins[from.id] = ""
			t.pages[from.id] = append(t.pages[from.id], pages...)
		}
	}
	for _, id := range whole {
		delete(t.pages, id)
	}
	return nil
}

// numbersOf returns the numbers that some pages of a part have in s. nil means all pages.
func (s source) numbersOf(pages []int) (numbers []int) {
	for i, n := range s.pages {
		if pages == nil || slices.Contains(pages, i+1) {
			numbers = append(numbers, n)
		}
	}
	return numbers
}

// concernsOtherPages reports whether the entry a is limited to pages of the fax id that are not traced. For a part
// that has traced pages, it notes their new numbers.
func (t *Trace) concernsOtherPages(a fax.Activity, id string) bool {
	traced, limited := t.pages[id]
	part, pages := a.Split()
	ranges, some := strings.CutPrefix(a.Detail, "pages ")
	switch {
	case limited && a.What == "split" && pages != nil:
		var numbers []int
		for i, n := range pages {
			if slices.Contains(traced, n) {
				numbers = append(numbers, i+1)
			}
		}
		if numbers != nil {
			t.pages[part] = numbers
		}
		return numbers == nil
	case limited && some && (a.What == download || a.What == browserPrint):
		return !slices.ContainsFunc(traced, func(n int) bool { return inRanges(n, ranges) })
	}
	return false
}

// inRanges reports whether n is in ranges such as "1-3,7".
func inRanges(n int, ranges string) bool {
	return slices.ContainsFunc(strings.Split(ranges, ","), func(r string) bool {
		var first, last int
		_, _ = fmt.Sscanf(r, "%d-%d", &first, &last) // a single page has no end
		return first <= n && n <= max(first, last)
	})
}
