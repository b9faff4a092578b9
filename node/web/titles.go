package web

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// LabelList returns the labels of a received fax as the title form shows them. It omits filed values, which only
// another filing changes. Part of one would become an ordinary label, which more people see.
func (p *viewerPage) LabelList() string {
	labels := slices.Clone(p.received.Labels)
	for _, e := range p.Work.Timeline {
		for _, f := range e.Filings {
			for _, v := range slices.Concat(f.Fields, f.SurplusFields) {
				labels = slices.DeleteFunc(labels, func(label string) bool { return strings.HasPrefix(label, v.Name+"=") })
			}
		}
	}
	return strings.Join(labels, ", ")
}

// setTitle saves the title and the labels of fax id, each only if the user has edited it.
func (r *request) setTitle(id string) error {
	labels := splitLabels(r.PostFormValue("labels"))
	if err := fax.CheckLabels(labels); err != nil {
		return err
	}
	var err error
	if title := r.PostFormValue("title"); !r.PostForm.Has("was-title") || title != r.PostFormValue("was-title") {
		err = r.visit.SetTitle(r.Context(), id, title)
	}
	if err != nil || r.PostFormValue("labels") == r.PostFormValue("was-labels") {
		return err
	}
	f, _, err := r.visit.LookUpFax(r.Context(), id)
	if err != nil {
		return err
	}
	if f != nil && r.PostForm.Has("was-labels") {
		labels = rejoinLabels(labels, f.Labels)
		for _, label := range f.Labels { // keep filed values, and what a colleague has added since the form was loaded
			if !strings.Contains(", "+r.PostFormValue("was-labels")+", ", ", "+label+", ") && !fax.Names(labels, label) {
				labels = append(labels, label)
			}
		}
	}
	return r.visit.SetLabels(r.Context(), id, labels)
}

func splitLabels(text string) (labels []string) {
	for label := range strings.FieldsFuncSeq(text, func(c rune) bool { return c == ',' || c == '、' }) {
		labels = append(labels, strings.TrimSpace(label))
	}
	return slices.DeleteFunc(labels, func(label string) bool { return label == "" })
}

// rejoinLabels restores those of the stored labels that splitLabels has cut at their commas.
func rejoinLabels(typed, stored []string) []string {
	for _, label := range stored {
		pieces := splitLabels(label)
		for i := 0; len(pieces) > 1 && i+len(pieces) <= len(typed); i++ {
			if slices.Equal(typed[i:i+len(pieces)], pieces) {
				typed = slices.Replace(typed, i, i+len(pieces), label)
			}
		}
	}
	return typed
}
