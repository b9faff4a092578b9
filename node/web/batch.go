package web

import (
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

// splitBatch handles the split dialog of earlier releases. Pages in the field "omit" stay only in the original.
func (r *request) splitBatch() error {
	f, err := r.visit.ReceivedFax(r.Context(), r.PathValue("id"))
	if err != nil {
		return err
	}
	var parts []fax.Part
	for _, pages := range cutBefore(r.formPages(), f.Fax.Pages) {
		title := r.field("title-" + strconv.Itoa(pages[0]))
		pages = slices.DeleteFunc(pages, func(page int) bool { return slices.Contains(r.PostForm["omit"], strconv.Itoa(page)) })
		if len(pages) > 0 {
			parts = append(parts, fax.Part{Pages: pages, Title: title})
		}
	}
	return r.splitInto(f, parts)
}

// splitInto divides a received fax into parts, and leads to the first.
func (r *request) splitInto(f fax.ReceivedFax, parts []fax.Part) error {
	if len(parts) == 0 || len(parts[0].Pages) == f.Fax.Pages {
		return fax.Errorf(fax.Invalid, "Choose each page that starts a new fax.")
	}
	request := r.taskRequest(f.ID, fax.ActionSplit)
	request.Parts = parts
	var ids []string
	for i := range parts {
		ids = append(ids, formID(request.ID, strconv.Itoa(i), nil))
	}
	slices.Sort(ids)
	slices.Reverse(ids) // the order in which lists show faxes of the same time
	for i, id := range ids {
		request.Parts[i].ID = id
	}
	if err := r.visit.Act(r.Context(), request); err != nil {
		return r.refuseSplit(err)
	}
	next := "/fax/" + ids[0]
	if place, err := r.listAt(r.back()); err == nil {
		place.filter = listFilter{Oldest: place.filter.Oldest}
		next = place.faxAddress(ids[0])
	}
	text := r.T("“%s”: %s", r.subjectOf(f.ID), r.T("Split into separate faxes"))
	return r.leave(departure{Next: next, Text: text, Undo: fax.ActionUndo})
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
