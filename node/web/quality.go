package web

import (
	"cmp"
	"slices"
	"strings"
)

// qualities holds the values of the field "quality". Each lists the draft fields that it sets.
var qualities = []string{"", "sharp", "plain", "text-only", "low", "low text-only"}

// qualityFields holds the label of each of those draft fields, and the profile setting that can lock it.
var qualityFields = map[string]struct{ label, setting string }{
	"sharp":     {msg("High resolution"), "send.resolution"},
	"low":       {msg("Low resolution"), "send.resolution"},
	"plain":     {msg("No enhancement"), "send.image"},
	"text-only": {msg("Text mode"), "send.image"},
}

// qualityChoice returns the current quality of d and the options. A combination that comes from the
// profile or the API is an additional option.
func (r *request) qualityChoice(d draft, defaults formDefaults) (current string, options []option) {
	locked := func(field string) bool { return defaults.Locked(qualityFields[field].setting) }
	set := map[string]bool{"low": d.Low, "sharp": d.Sharp && !d.Low, "text-only": d.TextOnly, "plain": d.Plain && !d.TextOnly}
	fields := slices.DeleteFunc([]string{"low", "sharp", "text-only", "plain"}, func(field string) bool { return !set[field] || locked(field) })
	current, values := strings.Join(fields, " "), qualities
	if !slices.Contains(values, current) {
		values = append(slices.Clone(values), current)
	}
	for _, value := range values {
		var labels []string
		for field := range strings.FieldsSeq(value) {
			labels = append(labels, r.T(qualityFields[field].label))
		}
		if !slices.ContainsFunc(strings.Fields(value), locked) {
			options = append(options, option{Value: value, Text: cmp.Or(strings.Join(labels, " + "), r.T("Default"))})
		}
	}
	return current, options
}
