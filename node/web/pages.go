package web

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// rotate saves the rotation of the pages of fax id that are selected in the posted form, or of all
// pages if none is selected.
func (r *request) rotate(id string) error {
	degrees, err := parseRotation(r.PostFormValue("degrees"))
	if err != nil {
		return err
	}
	return r.visit.RotatePages(r.Context(), id, r.formPages(), degrees)
}

// split creates a new fax from the pages selected in the posted form, and redirects to it.
func (r *request) split() error {
	part, request := r.newID(), r.taskRequest(r.PathValue("id"), fax.ActionCopyPages)
	request.Parts = []fax.Part{{ID: part, Pages: r.formPages()}}
	if err := r.visit.Act(r.Context(), request); err != nil {
		return r.refuseSplit(err)
	}
	http.Redirect(r.w, r.Request, "/fax/"+part, http.StatusSeeOther)
	return nil
}

// partNote describes a fax that was made of some pages of another.
type partNote struct {
	Text     string
	Original string // URL; "" if the user cannot see the original
	Comments int    // on the original; they are not copied, because they may concern another patient
}

// describePart returns the note for f, or nil if f is not a part. A part has the sender and time of
// its original, so nothing else distinguishes them.
func (r *request) describePart(f *faxView) *partNote {
	if f.partOf == "" {
		return nil
	}
	note := &partNote{}
	note.Comments, _ = r.visit.BatchComments(r.Context(), f.ID) // the original may have been deleted
	if r.faxName(f.partOf) != "" {
		note.Original = "/fax/" + f.partOf
	}
	entries, _ := r.visit.History(r.Context(), f.ID) // after an error, the note omits the page numbers
	for _, e := range entries {
		if _, pages := e.Split(); pages != nil && e.What == "split-from" {
			note.Text = r.T("%s copied from the original.", r.namePages(pages))
		}
	}
	return note
}

// pageList formats one or more page numbers as "1, 2 and 5".
func (r *request) pageList(pages []int) string {
	var texts []string
	for _, page := range pages {
		texts = append(texts, strconv.Itoa(page))
	}
	last := len(texts) - 1
	if last == 0 {
		return texts[0]
	}
	return r.T("%s and %s", strings.Join(texts[:last], ", "), texts[last])
}

// namePages returns "Page 2", "Pages 2 and 5" or "Pages 2–5". The pages are in ascending order.
func (r *request) namePages(pages []int) string {
	if len(pages) == 1 {
		return r.T("Page %s", r.pageList(pages))
	}
	if n := len(pages); n > 2 && pages[n-1]-pages[0] == n-1 {
		return r.T("Pages %s", fmt.Sprintf("%d–%d", pages[0], pages[n-1]))
	}
	return r.T("Pages %s", r.pageList(pages))
}

// describePages names some of the total pages of a fax, or all of them if pages is nil.
// static/dialogs.js uses the same words before the form is submitted.
func (r *request) describePages(pages []int, total int) string {
	switch len(pages) {
	case 0:
		return r.T("%d page|All %d pages", total)
	case 1:
		return r.T("Page %s of %s", r.pageList(pages), strconv.Itoa(total))
	}
	return r.T("Pages %s of %d", r.pageList(pages), total)
}

// formPages returns the numbers in the form's "page" fields.
func (r *request) formPages() (pages []int) {
	for _, text := range r.PostForm["page"] {
		page, _ := strconv.Atoi(text) // the desk refuses page 0
		pages = append(pages, page)
	}
	return pages
}

// parseRotation parses an angle in degrees. The empty string means 0.
func parseRotation(text string) (int, error) {
	degrees, err := strconv.Atoi(text)
	if text != "" && (err != nil || !fax.IsRotation(degrees)) {
		return 0, fax.Errorf(fax.Invalid, "a page can be turned by 0, 90, 180 or 270 degrees")
	}
	return degrees, nil
}

// rotated applies rotation to the fax pages in all, and returns them. The angle is part of the
// image URLs.
func rotated(all []sheet, rotation fax.Rotation) []sheet {
	for i := range all {
		s := &all[i]
		if s.Degrees = rotation.Of(s.Number); s.Degrees != 0 {
			query := fmt.Sprint("?turn=", s.Degrees)
			s.Picture, s.Small = s.Picture+query, s.Small+query
		}
	}
	return all
}

// chosenPages returns the sheets whose numbers are in the request's "page" fields, or all sheets if
// there is no such field.
func (r *request) chosenPages(all []sheet) ([]sheet, error) {
	if err := r.ParseForm(); err != nil {
		return nil, formError(err)
	}
	numbers := slices.Compact(slices.Sorted(slices.Values(r.Form["page"])))
	if len(numbers) == 0 {
		return all, nil
	}
	chosen := slices.DeleteFunc(slices.Clone(all), func(s sheet) bool { return !slices.Contains(numbers, strconv.Itoa(s.Number)) })
	if len(chosen) != len(numbers) {
		return nil, fax.Errorf(fax.Invalid, "the fax has only the pages 1 to %d", len(all))
	}
	return chosen, nil
}
