package drawers

import (
	"context"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/node/internal/disclosure"
)

// Downloaded adds to the activity record that the caller has saved pages of a fax as a file. Pages
// are counted from 1, and an empty list means all.
func (d Drawers) Downloaded(ctx context.Context, id string, pages []int) error {
	return d.recordCopy(ctx, disclosure.Downloaded, id, pages)
}

// PrintedInBrowser is like Downloaded, for pages that the caller has sent to a print dialog.
func (d Drawers) PrintedInBrowser(ctx context.Context, id string, pages []int) error {
	return d.recordCopy(ctx, disclosure.Printed, id, pages)
}

func (d Drawers) recordCopy(ctx context.Context, how func(pages string) disclosure.Way, id string, pages []int) error {
	a, f, err := d.viewable(ctx, id)
	if err != nil {
		return err
	}
	detail := "all pages"
	if len(pages) > 0 && len(pages) < f.Pages.Pages {
		detail = "pages " + pageRanges(pages)
	}
	return d.Disclose(a, how(detail), f.ID)
}

// pageRanges formats ascending page numbers as "1-3,7".
func pageRanges(pages []int) string {
	var ranges []string
	for first := 0; first < len(pages); {
		last, text := first, strconv.Itoa(pages[first])
		for last+1 < len(pages) && pages[last+1] == pages[last]+1 {
			last++
		}
		if last > first {
			text += "-" + strconv.Itoa(pages[last])
		}
		ranges, first = append(ranges, text), last+1
	}
	return strings.Join(ranges, ",")
}
