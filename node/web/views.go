package web

import "context"

// recordOpening records a view if a script has loaded f into the pane of a list. While the list
// stays open, the browser reuses the images of an earlier view without requesting them.
func (r *request) recordOpening(f *faxView) error {
	if r.FormValue("opened") == "" || len(f.Pages) == 0 {
		return nil
	}
	return r.visit.Viewed(r.Context(), f.ID)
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
