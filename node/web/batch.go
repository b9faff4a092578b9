package web

import (
	"net/http"
	"slices"
	"strconv"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// MaySplit reports whether the fax can be divided.
func (p *faxView) MaySplit() bool { return p.Received && p.Total > 1 }

// cutBefore divides the pages 1 to total into runs. A run begins at page 1 and at each page in starts.
func cutBefore(starts []int, total int) (runs [][]int) {
	for page := 1; page <= total; page++ {
		if page == 1 || slices.Contains(starts, page) {
			runs = append(runs, nil)
		}
		runs[len(runs)-1] = append(runs[len(runs)-1], page)
	}
	return runs
}

// splitBatch divides a received fax into several, and redirects to the first. The original is marked as
// done only when all parts exist. Repeating the form after a failure makes the missing ones.
func (r *request) splitBatch() error {
	ctx := r.Context()
	f, err := r.visit.ReceivedFax(ctx, r.PathValue("id"))
	if err != nil {
		return err
	}
	runs := cutBefore(r.formPages(), f.Fax.Pages)
	if len(runs) < 2 {
		return fax.Errorf(fax.Invalid, "Choose each page that starts a new fax.")
	}
	ids := make([]string, len(runs))
	for i := range ids {
		ids[i] = formID(r.faxID(), strconv.Itoa(i), nil)
	}
	slices.Sort(ids)
	slices.Reverse(ids) // the order in which lists show faxes of the same time
	for i, pages := range runs {
		err := r.visit.Split(ctx, f.ID, ids[i], pages)
		if title := r.field("title-" + strconv.Itoa(pages[0])); err == nil && title != f.Title { // the original's may name another patient
			err = r.visit.SetTitle(ctx, ids[i], title)
		}
		if err != nil {
			return err
		}
	}
	if _, err := r.applyAction(fax.ActionDone, []string{f.ID}); err != nil {
		return err
	}
	next := "/fax/" + ids[0]
	if place, err := r.listAt(r.back()); err == nil {
		place.filter = listFilter{Oldest: place.filter.Oldest}
		next = place.faxAddress(ids[0])
	}
	http.Redirect(r.w, r.Request, next, http.StatusSeeOther)
	return nil
}

// partLinks returns a link to each fax that was made of pages of f and that the user may see.
func (r *request) partLinks(f *faxView) (links []answerLink) {
	if !f.MaySplit() {
		return nil
	}
	// A part has the time of its original. That search is much cheaper than reading the history.
	parts, _ := r.visit.SearchFaxes(r.Context(), fax.Query{Drawer: fax.Received, Since: f.at, After: &fax.Place{At: f.at + 1}}) // the links are optional
	if parts = slices.DeleteFunc(parts, func(item fax.Item) bool { return item.Received.PartOf != f.ID }); len(parts) == 0 {
		return nil
	}
	entries, _ := r.visit.History(r.Context(), f.ID)
	for _, e := range slices.Backward(entries) {
		if id, pages := e.Split(); pages != nil && slices.ContainsFunc(parts, func(item fax.Item) bool { return item.Received.ID == id }) {
			links = append(links, answerLink{"/fax/" + id, r.namePages(pages)})
		}
	}
	return links
}
