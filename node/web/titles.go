package web

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// setTitle saves the title and the labels of fax id, each only if the user has edited it.
func (r *request) setTitle(id string) error {
	var labels []string
	for label := range strings.FieldsFuncSeq(r.PostFormValue("labels"), func(c rune) bool { return c == ',' || c == '、' }) {
		labels = append(labels, strings.TrimSpace(label))
	}
	labels = slices.DeleteFunc(labels, func(label string) bool { return label == "" })
	if err := fax.CheckLabels(labels); err != nil {
		return err
	}
	var err error
	if title := r.PostFormValue("title"); !r.PostForm.Has("was-title") || title != r.PostFormValue("was-title") {
		err = r.visit.SetTitle(r.Context(), id, title)
	}
	if err != nil || r.PostFormValue("labels") == r.PostFormValue("was-labels") { // a label from the API may contain a comma
		return err
	}
	f, _, err := r.visit.LookUpFax(r.Context(), id)
	if err != nil {
		return err
	}
	if f != nil && r.PostForm.Has("was-labels") {
		for _, label := range f.Labels { // keep those that a colleague has added since the form was loaded
			if !strings.Contains(", "+r.PostFormValue("was-labels")+", ", ", "+label+", ") && !fax.Names(labels, label) {
				labels = append(labels, label)
			}
		}
	}
	return r.visit.SetLabels(r.Context(), id, labels)
}
