package fax

import (
	"strconv"
	"strings"
)

// Cells returns the report as spreadsheet rows, starting with a header row. grouping is the filter's
// By, and becomes the heading of the first column.
func (r Report) Cells(grouping string) [][]string {
	cells := [][]string{{
		strings.ToUpper(grouping[:1]) + grouping[1:], "Sent", "Pages sent", "Failed", "Pages failed",
		"Cancelled", "Seconds sending", "Waiting", "Received", "Pages received", "Seconds receiving",
	}}
	for _, row := range r.Rows {
		line := []string{row.Of}
		for _, n := range []int{row.Sent, row.SentPages, row.Failed, row.FailedPages, row.Cancelled, int(row.SendTime / 1000), row.Waiting, row.Received, row.ReceivedPages, int(row.ReceiveTime / 1000)} {
			line = append(line, strconv.Itoa(n))
		}
		cells = append(cells, line)
	}
	return cells
}
