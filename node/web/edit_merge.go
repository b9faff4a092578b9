package web

import (
	"context"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A form that edits a record submits all of its fields, but the record may have changed since the
// page was loaded. The form therefore also carries the values that it was loaded with, and its handler
// merges the two edits. Otherwise saving would, for example, restore a right that was just revoked.

const loadedField = "loaded"

// listFields are the names that several check boxes of a form share.
var listFields = []string{"right", "group", "department", "sends-for", "notify"}

var errRemoved = fax.Errorf(fax.NotFound, "Somebody has removed this in the meantime. Nothing was saved.")

// withLoaded returns the values of a form for editing a record that has the given values.
func withLoaded(record url.Values) url.Values {
	values := maps.Clone(record)
	values.Set(loadedField, record.Encode())
	return values
}

// isEdit reports whether the posted form carries the values that it was loaded with.
func (r *request) isEdit() bool { return r.PostForm.Get(loadedField) != "" }

// mergeEdit updates the fields of the posted form that the user has not changed to the record's
// current values. It returns a Conflict if a field was changed both here and elsewhere; the form
// then has the user's value, and can be shown and submitted again.
func (r *request) mergeEdit(current url.Values) (conflict error) {
	if !r.isEdit() {
		return nil
	}
	typed := r.PostForm
	loaded, _ := url.ParseQuery(typed.Get(loadedField)) // a damaged value counts as changed by the user
	names := slices.AppendSeq(slices.Collect(maps.Keys(loaded)), maps.Keys(current))
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		was, mine, now := fieldText(loaded, name), fieldText(typed, name), fieldText(current, name)
		switch {
		case slices.Contains(listFields, name):
			typed[name] = mergeList(loaded[name], typed[name], current[name])
		case now == was || now == mine:
		case mine != was:
			conflict = fax.Errorf(fax.Conflict, "Somebody has changed %.200q to %.200q in the meantime. Nothing was saved. Save again to replace that change.", was, now)
		case current.Has(name):
			typed[name] = current[name]
		default:
			typed.Del(name)
		}
	}
	typed.Set(loadedField, current.Encode())
	return conflict
}

// mergeRecord is mergeEdit for the record of list that matches.
func mergeRecord[T any](r *request, list func(context.Context) ([]T, error), matches func(T) bool, values func(T) url.Values) error {
	if !r.isEdit() {
		return nil
	}
	all, err := list(r.Context())
	if err != nil {
		return err
	}
	i := slices.IndexFunc(all, matches)
	if i < 0 {
		return errRemoved
	}
	return r.mergeEdit(values(all[i]))
}

// fieldText returns a field's value without the differences that a browser introduces.
func fieldText(values url.Values, name string) string {
	return strings.TrimSpace(strings.ReplaceAll(values.Get(name), "\r\n", "\n"))
}

// mergeList applies the additions and removals that lead from loaded to typed to current.
func mergeList(loaded, typed, current []string) (merged []string) {
	for _, v := range slices.Concat(current, typed) {
		keep := slices.Contains(current, v) && slices.Contains(typed, v) || !slices.Contains(loaded, v)
		if keep && !slices.Contains(merged, v) {
			merged = append(merged, v)
		}
	}
	return merged
}

// valuesOf converts form fields that have one value each.
func valuesOf(fields map[string]string) url.Values {
	values := url.Values{}
	for name, value := range fields {
		values.Set(name, value)
	}
	return values
}
