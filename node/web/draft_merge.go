package web

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// behind reports whether another window has saved the draft since the form d was loaded or last saved.
// The pages of earlier releases name no window.
func (d draft) behind(stored fax.Draft) bool {
	return d.Window != "" && stored.Updated > d.Version && stored.Field(fax.DraftWindow) != d.Window
}

// base returns the draft as the form had it before its unsaved changes.
func (d draft) base() fax.Draft {
	var before draft
	var fields [][2]string
	_ = json.Unmarshal([]byte(d.Base), &fields) // without scripts, all input counts as new
	for _, f := range fields {
		before.set(f[0], strings.TrimSpace(f[1]))
	}
	return withoutLists(before.stored(d.ID))
}

// separators lists the fields that keep both values if two windows have changed them. A joined
// basis matches no pages, so the user must check the marks.
var separators = map[string]string{"person": " / ", "company": " / ", "subject": " / ", "message": "\n\n", "basis": " "}

// mergeDrafts applies the changes between base and mine to theirs. Nobody has seen the result, so
// its signatures become empty places.
func mergeDrafts(base, mine, theirs fax.Draft) fax.Draft {
	merged := theirs
	merged.To = mergeSets(base.To, mine.To, theirs.To, func(to fax.Recipient) string { return to.Number })
	merged.Documents = mergeSets(base.Documents, mine.Documents, theirs.Documents, func(d fax.DraftDocument) string { return d.Upload })
	merged.Fields = nil
	for _, name := range fax.DraftFieldNames {
		was, value, other := base.Field(name), mine.Field(name), theirs.Field(name)
		switch separator := separators[name]; {
		case name == "marks":
			value = mergeMarks(was, value, other)
		case name == "images":
			value = mergeImages(base, mine, theirs, merged.Documents)
		case value == was:
			value = other
		case separator != "" && other != "" && other != was && other != value:
			value = strings.TrimSuffix(strings.TrimSuffix(other, separator+was)+separator+value, separator)
		}
		if value != "" {
			merged.Fields = append(merged.Fields, fax.DraftField{Name: name, Value: value})
		}
	}
	return merged
}

// mergeImages returns the rendering modes of the merged documents, whose places may have changed.
func mergeImages(base, mine, theirs fax.Draft, documents []fax.DraftDocument) string {
	var merged fax.Layout
	for i, doc := range documents {
		modeIn := func(d fax.Draft) string {
			k := slices.IndexFunc(d.Documents, func(other fax.DraftDocument) bool { return other.Upload == doc.Upload })
			if k < 0 {
				return ""
			}
			return fax.Layout{ImageEach: d.Field("images")}.ImageOf(k)
		}
		mode := modeIn(mine)
		if mode == modeIn(base) {
			mode = modeIn(theirs)
		}
		merged = merged.WithImage(i, mode)
	}
	return merged.ImageEach
}

func mergeMarks(base, mine, theirs string) string {
	decode := func(text string) (marks []fax.Mark) {
		_ = json.Unmarshal([]byte(text), &marks) // malformed marks can be neither shown nor sent
		for i, m := range marks {
			if m.Kind == fax.MarkSignature {
				marks[i].Kind, marks[i].By = fax.MarkSignHere, ""
			}
		}
		return marks
	}
	marks := mergeSets(decode(base), decode(mine), decode(theirs), func(m fax.Mark) fax.Mark {
		if m.Lines, m.Blank = 0, false; m.Kind != fax.MarkRedact { // these are the results of a preview
			m.Width = 0
		}
		return m
	})
	if len(marks) == 0 {
		return ""
	}
	data, _ := json.Marshal(marks) // they were decoded from JSON
	return string(data)
}

// mergeSets returns theirs without the items that mine has removed from base, and with those that it
// has added. An item that both have changed is kept in both forms.
func mergeSets[T any, K comparable](base, mine, theirs []T, key func(T) K) []T {
	has := func(set []T, item T) bool {
		return slices.ContainsFunc(set, func(other T) bool { return key(other) == key(item) })
	}
	kept := slices.DeleteFunc(slices.Clone(theirs), func(item T) bool { return has(base, item) && !has(mine, item) })
	added := slices.DeleteFunc(slices.Clone(mine), func(item T) bool { return has(base, item) || has(theirs, item) })
	return append(kept, added...)
}
