package web

import (
	"context"
	"maps"
	"time"
)

// maxViewTime is how long further pages of a fax count as part of one view.
const maxViewTime = 10 * time.Minute

// view is one reading of a fax in a browser session.
type view struct {
	began time.Time
	pages map[string]bool // names of the images served
}

// beginsView notes that a page image is served, and reports whether that begins a new view of the
// fax. Browsers store no pages, so the request for a page repeats when the fax is opened again.
func (v *visit) beginsView(faxID, image string) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	maps.DeleteFunc(v.views, func(_ string, w view) bool { return time.Since(w.began) >= maxViewTime })
	w, open := v.views[faxID]
	if open = open && !w.pages[image]; !open {
		w = view{time.Now(), map[string]bool{}}
		v.views[faxID] = w
	}
	w.pages[image] = true
	return !open
}

// recordView adds the view that a page image begins, if any, to the fax's history.
func (r *request) recordView(id, image string) error {
	v := r.visit
	if !v.beginsView(id, image) {
		return nil
	}
	err := v.Viewed(r.Context(), id)
	if err != nil {
		v.endView(id)
	}
	return err
}

func (v *visit) endView(faxID string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	delete(v.views, faxID)
}

// recordOpening records a view if a script has loaded f into the pane of a list. While the list
// stays open, the browser reuses the images of an earlier view without requesting them.
func (r *request) recordOpening(f *faxView) error {
	if r.FormValue("opened") == "" || len(f.Pages) == 0 {
		return nil
	}
	r.visit.endView(f.ID)
	return r.recordView(f.ID, "")
}

// recordCopy adds a download or print of pages to the history of a fax. record is the session's
// Downloaded or PrintedInBrowser.
func (r *request) recordCopy(record func(context.Context, string, []int) error, id string, pages []sheet) error {
	var numbers []int
	for _, s := range pages {
		numbers = append(numbers, s.Number)
	}
	return record(r.Context(), id, numbers)
}

// printed records that the browser prints a fax, or the pages in the form.
func (r *request) printed(id string) error {
	f, err := r.loadFax(id)
	if err != nil {
		return err
	}
	pages, err := r.chosenPages(f.Pages)
	if err != nil {
		return err
	}
	return r.recordCopy(r.visit.PrintedInBrowser, f.ID, pages)
}
