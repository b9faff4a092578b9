package cli

import (
	"slices"
	"strings"
)

// TableWithOptional is like table, but the rows have further cells, whose columns are named by
// optional. These columns are shown only if one of their cells has text.
func (a *App) TableWithOptional(emptyText, head, optional string, rows [][]string) error {
	n := len(strings.Fields(head))
	if slices.ContainsFunc(rows, func(row []string) bool { return strings.Join(row[n:], "") != "" }) {
		return a.Table(emptyText, head+" "+optional, rows)
	}
	for i := range rows {
		rows[i] = rows[i][:n]
	}
	return a.Table(emptyText, head, rows)
}
