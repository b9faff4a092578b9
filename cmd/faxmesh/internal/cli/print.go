package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func Dash(s string) string {
	if s == "" {
		return "-"
	}
	return terminal.Clean(s)
}

func (a *App) PrintLine(format string, args ...any) { fmt.Fprintf(a.Out, format+"\n", args...) }

// JSON prints one indented JSON value. Use JSONLine for the items of a stream.
func (a *App) JSON(value any) error {
	text, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return err
	}
	_, err = a.Out.Write(append(escapeUnprintable(text), '\n'))
	return err
}

func (a *App) JSONLine(what any) error {
	text, err := json.Marshal(what)
	if err != nil {
		return err
	}
	_, err = a.Out.Write(append(escapeUnprintable(text), '\n'))
	return err
}

// escapeUnprintable escapes characters that JSON allows but a terminal would interpret or
// hide: DEL, C1 controls (U+009B acts like ESC [), and bidirectional and zero-width
// characters. The decoded value is unchanged.
func escapeUnprintable(text []byte) []byte {
	out := make([]byte, 0, len(text))
	for _, r := range string(text) {
		switch {
		case r < 0x7f || unicode.IsPrint(r):
			out = utf8.AppendRune(out, r)
		case r > 0xffff:
			high, low := utf16.EncodeRune(r)
			out = fmt.Appendf(out, `\u%04x\u%04x`, high, low)
		default:
			out = fmt.Appendf(out, `\u%04x`, r)
		}
	}
	return out
}

// Table prints rows under the space-separated headings in head, fitted to the terminal's
// width. Without rows, it prints emptyText.
func (a *App) Table(emptyText, head string, rows [][]string) error {
	if len(rows) == 0 {
		_, err := fmt.Fprintln(a.Out, emptyText)
		return err
	}
	columns := strings.Fields(head)
	if a.Lively() {
		columns = fitColumns(columns, rows, a.Width(), time.Now())
	}
	wide, _ := widths(columns, rows)
	var b strings.Builder
	for _, row := range append([][]string{columns}, rows...) {
		line := ""
		for i, text := range row {
			text = Dash(text)
			line += text + strings.Repeat(" ", wide[i]-Cells(text)+2)
		}
		b.WriteString(strings.TrimRight(line, " ") + "\n")
	}
	_, err := io.WriteString(a.Out, b.String())
	return err
}

// FormatTime formats m in local time. It returns "" for zero.
func FormatTime(m fax.Millis) string {
	if m == 0 {
		return ""
	}
	return m.Time().Local().Format("2006-01-02 15:04:05")
}

func Pages(n int) string {
	if n == 1 {
		return "1 page"
	}
	return fmt.Sprintf("%d pages", n)
}

func FormatSize(n int64) string {
	switch {
	case n >= 10<<20:
		return fmt.Sprintf("%d MiB", n>>20)
	case n >= 10<<10:
		return fmt.Sprintf("%d KiB", n>>10)
	}
	return fmt.Sprintf("%d bytes", n)
}

// TimeOfDay formats m as a local time without the date.
func TimeOfDay(m fax.Millis) string { return m.Time().Local().Format(time.TimeOnly) }

// ResolvedOf returns a job's number in international form, in brackets, or "" if the user
// typed it that way.
func ResolvedOf(j fax.Job) string {
	if to := j.InternationalNumber(); to != "" {
		return " [" + terminal.Clean(to) + "]"
	}
	return ""
}

// ExtensionOf formats the digits that a job dials after the call is answered, as a suffix for
// its number: " ext. 12". It returns "" if there are none, or if the number as typed already
// shows them after a comma.
func ExtensionOf(j fax.Job) string {
	_, then, _ := strings.Cut(j.To, ",")
	if then = strings.TrimLeft(then, ","); then == "" || strings.Contains(j.Number, ",") {
		return ""
	}
	if strings.Contains(then, ",") || strings.Contains(then, phone.Masked) {
		return " then " + terminal.Clean(then)
	}
	return " ext. " + terminal.Clean(then)
}

// OrEmpty returns a non-nil list, so that JSON shows [] instead of null.
func OrEmpty[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}

// PrintFields prints name-value pairs, omitting empty values.
func (a *App) PrintFields(fields [][2]string) {
	for _, f := range fields {
		if f[1] != "" {
			fmt.Fprintf(a.Out, "%-13s %s\n", f[0]+":", terminal.Clean(f[1]))
		}
	}
}
