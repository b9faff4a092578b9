package infolder

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone/extract"
)

const (
	sidecarSuffix = ".json"
	maxSidecar    = 64 << 10 // bytes
	// numberPrefix marks a number in a file name. Without it, a scanner's date would be dialled.
	numberPrefix = "to="
)

// errIncomplete marks a refusal that the writer of the files may still remedy.
var errIncomplete = fax.Errorf(fax.Invalid, "incomplete")

func isSidecar(name string) bool { return strings.EqualFold(path.Ext(name), sidecarSuffix) }

func stem(name string) string { return strings.TrimSuffix(name, path.Ext(name)) }

// pair maps each document among the file names to its sidecar, the JSON file with its sending
// options. The sidecar of a.pdf is a.pdf.json, or a.json if no other document could have that
// sidecar.
func pair(names []string) map[string]string {
	documents, byStem := map[string]bool{}, map[string][]string{}
	for _, name := range names {
		if !isSidecar(name) {
			documents[name], byStem[stem(name)] = true, append(byStem[stem(name)], name)
		}
	}
	sidecars := map[string]string{}
	for _, name := range names {
		switch base := stem(name); {
		case !isSidecar(name):
		case documents[base]:
			sidecars[base] = name
		case len(byStem[base]) == 1 && sidecars[byStem[base][0]] == "":
			sidecars[byStem[base][0]] = name
		}
	}
	return sidecars
}

// isTemporary reports whether a file is still being written or belongs to a file manager.
func isTemporary(name string) bool {
	name = strings.ToLower(name)
	return name[0] == '.' || name[0] == '~' || name == "thumbs.db" || name == "desktop.ini" ||
		slices.Contains([]string{"@eadir", "#recycle", "#snapshot", "@recycle", "@recently-snapshot", "$recycle.bin"}, name) || // of Synology, QNAP and Windows
		slices.Contains([]string{".tmp", ".temp", ".part", ".partial", ".filepart", ".crdownload", ".download", ".lock", ".lck", ".swp", ".$$$"}, path.Ext(name))
}

// conflictCopy matches the names under which Syncthing, Dropbox, Nextcloud, ownCloud and Seafile keep
// a second version of a file.
var conflictCopy = regexp.MustCompile(`(?i)[._](?:sync-)?conflict-\d{8}|\([^()]*conflicted copy|\(sfconflict `)

// sidecar is the content of the file DOCUMENT.json.
type sidecar struct {
	To     numberList  `json:"to"`
	Title  string      `json:"title"`
	Cover  *fax.Cover  `json:"cover"`
	Layout *fax.Layout `json:"layout"`

	AllowIncomplete bool `json:"allow_incomplete"`
	AllowUnredacted bool `json:"allow_unredacted"`
}

// numberList is a JSON array of strings, or one string.
type numberList []string

func (l *numberList) UnmarshalJSON(data []byte) error {
	if data[0] == '"' {
		data = slices.Concat([]byte("["), data, []byte("]"))
	}
	return json.Unmarshal(data, (*[]string)(l))
}

func parseSidecar(data []byte) (s sidecar, err error) {
	if len(data) > maxSidecar {
		return s, fax.Errorf(fax.TooLarge, "the sidecar is larger than %d KiB", maxSidecar>>10)
	}
	// Windows PowerShell writes UTF-16 with a byte order mark.
	if data, _, err = transform.Bytes(unicode.BOMOverride(transform.Nop), data); err != nil || !json.Valid(data) {
		return s, fmt.Errorf("%w sidecar: it is not valid JSON", errIncomplete)
	}
	if !utf8.Valid(data) {
		return s, fax.Errorf(fax.Invalid, "invalid sidecar: it is neither UTF-8 nor UTF-16; save it as UTF-8")
	}
	if key := repeatedKey(data); key != "" {
		return s, fax.Errorf(fax.Invalid, `invalid sidecar: it has %.40q twice; write several numbers like {"to": ["0305550102", "0305550103"]}`, key)
	}
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&s); err != nil {
		return s, fax.Errorf(fax.Invalid, `invalid sidecar: %v; write it like {"to": ["0305550102"], "title": "Referral"}`, err)
	}
	return s, nil
}

// repeatedKey returns a key that the JSON object in data has twice, or "". Decoding would use the last.
func repeatedKey(data []byte) string {
	decoder, seen := json.NewDecoder(bytes.NewReader(data)), map[string]bool{}
	if open, _ := decoder.Token(); open != json.Delim('{') {
		return ""
	}
	for decoder.More() {
		token, _ := decoder.Token()
		key, _ := token.(string)
		if key = strings.ToLower(key); seen[key] || decoder.Decode(new(json.RawMessage)) != nil {
			return key
		}
		seen[key] = true
	}
	return ""
}

// addressPart returns the part of a file name such as to=0305550102_Referral.pdf that has the number
// and the title, or "" if the name has no such part.
func addressPart(name string) string {
	if len(name) < len(numberPrefix) || !strings.EqualFold(name[:len(numberPrefix)], numberPrefix) {
		return ""
	}
	if name = name[len(numberPrefix):]; strings.Trim(path.Ext(name), ".0123456789") != "" { // digits after a dot may belong to the number
		name = stem(name)
	}
	return name
}

// address returns the numbers and the default title of the document with the given file name.
// listed are the numbers in its sidecar.
func address(plan extract.Plan, name string, listed []string) (numbers []string, title string, err error) {
	part := addressPart(name)
	sources := []extract.Source{extract.FileName(part)}
	for _, number := range listed {
		sources = append(sources, extract.Field("the sidecar", number))
	}
	if _, err := extract.Number(plan, sources[0]); errors.Is(err, extract.ErrNone) {
		if len(listed) == 0 {
			return nil, "", fmt.Errorf("%w request: no fax number; name the file to=NUMBER.pdf, or put the number into the sidecar %s", errIncomplete, name+sidecarSuffix)
		}
		return listed, name, nil
	}
	found, err := extract.Number(plan, sources...)
	if err != nil {
		return nil, "", fax.Errorf(fax.Invalid, "%v", err)
	}
	return []string{found.Number}, found.Rest, nil
}

// readRequest reads the sending options and recipients of the document file from its file name and
// from the JSON file sidecarFile, which need not exist. The caller adds the upload to o.
func readRequest(root *os.Root, plan extract.Plan, file, sidecarFile string) (o fax.Order, to []fax.Recipient, err error) {
	name := path.Base(file)
	if isSidecar(name) {
		return o, nil, fax.Errorf(fax.Invalid, "the sidecar has no document; the sidecar of letter.pdf must be named letter.pdf.json or letter.json")
	}
	if strings.HasSuffix(name, "~") || strings.EqualFold(path.Ext(name), ".bak") {
		return o, nil, fax.Errorf(fax.Invalid, "the file looks like a backup copy; to fax it, rename it")
	}
	if conflictCopy.MatchString(name) {
		return o, nil, fax.Errorf(fax.Invalid, "the file looks like a conflict copy from a synchronization program, and its original may have been faxed; to fax it, rename it")
	}
	var s sidecar
	if data, err := readStart(root, sidecarFile, maxSidecar+1); err == nil {
		if s, err = parseSidecar(data); err != nil {
			return o, nil, err
		}
	} else if !errors.Is(err, fs.ErrNotExist) {
		return o, nil, err
	}
	numbers, title, err := address(plan, name, s.To)
	if err != nil {
		return o, nil, err
	}
	for _, number := range numbers {
		to = append(to, fax.Recipient{Number: number})
	}
	o = fax.Order{
		Title:           cmp.Or(s.Title, strings.ToValidUTF8(title, "?")),
		Names:           []string{name},
		Cover:           s.Cover,
		Layout:          s.Layout,
		Whole:           true,
		Defaults:        &fax.Defaults{},
		AllowIncomplete: s.AllowIncomplete,
		AllowUnredacted: s.AllowUnredacted,
	}
	return o, to, checkEnd(root, file)
}

// openFile opens a regular file. Opening a named pipe would block.
func openFile(root *os.Root, name string) (*os.File, error) {
	if info, err := root.Lstat(name); err != nil {
		return nil, err
	} else if !info.Mode().IsRegular() {
		return nil, fax.Errorf(fax.Invalid, "%s is not a regular file; copy the file itself into the folder", path.Base(name))
	}
	return root.Open(name)
}

func readStart(root *os.Root, name string, limit int64) ([]byte, error) {
	f, err := openFile(root, name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, limit))
}

// endMarks maps the first bytes of a file format to the bytes that a complete file has near its end.
var endMarks = map[string]string{"%PDF": "%%EOF", "\x89PNG": "IEND"}

// checkEnd returns an error if a document is empty or lacks the end mark of its format.
func checkEnd(root *os.Root, name string) error {
	f, err := openFile(root, name)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	head, tail := make([]byte, min(info.Size(), 4)), make([]byte, min(info.Size(), 1024))
	_, errHead := f.ReadAt(head, 0)
	_, errTail := f.ReadAt(tail, info.Size()-int64(len(tail)))
	if err := cmp.Or(errHead, errTail); err != nil {
		return err
	}
	if len(head) == 0 || !bytes.Contains(tail, []byte(endMarks[string(head)])) {
		return fmt.Errorf("%w document: the file is empty or its end is missing; write it again", errIncomplete)
	}
	return nil
}
