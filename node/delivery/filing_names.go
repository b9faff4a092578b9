package delivery

import (
	"fmt"
	"strings"
	"time"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const maxFileName = 250 // bytes; most file systems allow 255

// paperName returns the name of a paper, with encode applied to each value. day returns the time of reception in
// the zone of the receiving site.
func paperName(t fax.FilingDestination, p fax.FiledPaper, day func() time.Time, encode func(string) string) string {
	values := map[string]string{"id": p.Document, "date": p.Received.Format(time.DateOnly)}
	for name, value := range p.Fields {
		values[fax.Fold(name)] = value
	}
	return t.ExpandFileName(func(name string) string {
		value, ok := values[name]
		if !ok && name == "day" {
			value = day().Format(time.DateOnly)
		}
		return encode(value)
	})
}

// filePath returns the subfolders, if any, and the name of the PDF. A subfolder without a name is "_".
func filePath(t fax.FilingDestination, p fax.FiledPaper, day func() time.Time) (subfolders []string, name string) {
	names := strings.Split(paperName(t, p, day, escapeFileName), "/")
	for _, folder := range names[:len(names)-1] {
		switch last := len(folder) - 1; {
		case folder == "":
			folder = "_"
		case folder[last] == '.' || folder[last] == ' ': // Windows would drop it
			folder = fmt.Sprintf("%s%%%02X", folder[:last], folder[last])
		}
		if folder[0] == '.' { // an empty value precedes it
			folder = "%2E" + folder[1:]
		}
		subfolders = append(subfolders, folder)
	}
	return subfolders, names[len(names)-1] + ".pdf"
}

// escapeFileName writes the characters that a file system would interpret as in a URL, so that different values
// never give the same name.
func escapeFileName(value string) string {
	var text strings.Builder
	for i, r := range value {
		if unicode.IsGraphic(r) && !strings.ContainsRune(`<>:"/\|?*%`, r) && (i > 0 || r != '.' && r != '-') {
			text.WriteRune(r)
			continue
		}
		for _, b := range []byte(string(r)) {
			fmt.Fprintf(&text, "%%%02X", b)
		}
	}
	return text.String()
}
