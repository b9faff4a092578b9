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

// splitBatch divides a received fax into several, and redirects to the first. Pages in the field "omit"
// stay only in the original.
func (r *request) splitBatch() error {
	ctx := r.Context()
	f, err := r.visit.ReceivedFax(ctx, r.PathValue("id"))
	if err != nil {
		return err
	}
	request := r.taskRequest(f.ID, fax.ActionSplit)
	var ids []string
	for i, pages := range cutBefore(r.formPages(), f.Fax.Pages) {
		title := r.field("title-" + strconv.Itoa(pages[0]))
		pages = slices.DeleteFunc(pages, func(page int) bool { return slices.Contains(r.PostForm["omit"], strconv.Itoa(page)) })
		if len(pages) > 0 && len(pages) < f.Fax.Pages {
			request.Parts = append(request.Parts, fax.Part{Pages: pages, Title: title})
			ids = append(ids, formID(request.ID, strconv.Itoa(i), nil))
		}
	}
	if len(ids) == 0 {
		return fax.Errorf(fax.Invalid, "Choose each page that starts a new fax.")
	}
	slices.Sort(ids)
	slices.Reverse(ids) // the order in which lists show faxes of the same time
	for i, id := range ids {
		request.Parts[i].ID = id
	}
	if err := r.visit.Act(ctx, request); err != nil {
		return r.refuseSplit(err)
	}
	next := "/fax/" + ids[0]
	if place, err := r.listAt(r.back()); err == nil {
		place.filter = listFilter{Oldest: place.filter.Oldest}
		next = place.faxAddress(ids[0])
	}
	if fromScript(r.Request) {
		return r.json(map[string]string{"next": next, "text": r.T("“%s”: %s", r.subjectOf(f.ID), r.T("Split into separate faxes"))})
	}
	http.Redirect(r.w, r.Request, next, http.StatusSeeOther)
	return nil
}

func (r *request) refuseSplit(err error) error {
	if fax.KindOf(err) == fax.Duplicate {
		return r.askDuplicate(err, r.T("Split this fax again?"), r.T("Split"))
	}
	return r.afterAction(err)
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
