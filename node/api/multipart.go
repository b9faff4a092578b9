package api

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// filePart is the name of the form parts that hold documents.
const filePart = "file"

// takesForm reports whether the operation also accepts its body as multipart/form-data.
func (o operation) takesForm() bool {
	_, ok := o.Body.(Sending)
	return ok
}

func isForm(r *http.Request) bool {
	kind, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
	return kind == "multipart/form-data"
}

// readForm uploads the documents of a multipart request and returns the equivalent JSON body.
// The other parts are named after the fields of Sending. Text is given as is, a list as
// repeated parts, and any other value as JSON.
func (c *call) readForm() (json.RawMessage, error) {
	form, err := c.MultipartReader()
	if err != nil {
		return nil, bodyError(err)
	}
	values, budget := map[string][]string{}, int64(maxJSON)
	c.fileNames = map[string]string{}
	title := "" // the first file name, for a form without a title
	for {
		part, err := form.NextPart()
		if err == io.EOF { // a wrapped io.EOF means that the form is truncated
			if values["title"] == nil {
				values["title"] = []string{strings.ToValidUTF8(title[:min(len(title), fax.MaxTitle)], "")}
			}
			return formToJSON(values)
		} else if err != nil {
			return nil, bodyError(err)
		}
		name := part.FormName()
		if name == filePart {
			if part.FileName() == "" && part.Header.Get("Content-Type") == "" { // probably a path, which must not be faxed
				return nil, fax.Errorf(fax.Invalid, "the part %q is a text field, not a file; give it a file name or a Content-Type, as with curl -F file=@PATH", filePart)
			}
			id, err := c.uploadPart(part)
			if err != nil {
				return nil, err
			}
			values["uploads"] = append(values["uploads"], id)
			c.fileNames[id] = baseName(part.FileName())
			title = cmp.Or(title, c.fileNames[id])
			continue
		}
		text, err := io.ReadAll(io.LimitReader(part, budget))
		if err != nil {
			return nil, bodyError(err)
		}
		if budget -= int64(len(name) + len(text) + 1); budget <= 0 {
			return nil, fax.Errorf(fax.TooLarge, "the form fields exceed %d MiB; send documents in parts named %q", maxJSON>>20, filePart)
		}
		values[name] = append(values[name], string(text))
	}
}

// baseName returns a part's file name without the RFC 2047 encoding of .NET and without a Windows path.
func baseName(name string) string {
	if decoded, err := new(mime.WordDecoder).DecodeHeader(name); err == nil {
		name = decoded
	}
	return name[strings.LastIndexAny(name, `/\`)+1:]
}

// uploadPart stores one document of a form until the request ends, and returns its upload ID.
func (c *call) uploadPart(document io.Reader) (string, error) {
	if len(c.formUploads) == fax.MaxDocuments {
		return "", fax.Errorf(fax.Invalid, "too many documents for one fax; at most %d can be joined", fax.MaxDocuments)
	}
	up, err := c.visit.BeginUpload(c.Context(), fax.Upload{Size: -1, Shared: true})
	if err != nil {
		return "", err
	}
	defer up.Leave()
	id, sum := up.State().ID, sha256.New()
	if _, err := io.Copy(io.MultiWriter(up, sum), bodyReader{document}); err != nil {
		return "", err
	}
	if err := up.Commit(c.Context(), hex.EncodeToString(sum.Sum(nil))); err != nil {
		return "", err
	}
	c.formUploads = append(c.formUploads, id)
	return id, nil
}

// documentNames returns the names by which messages refer to the given uploads of a form, or nil if
// the request has no form. The title would be misleading, since it defaults to the first file's name.
func (c *call) documentNames(uploads []string) (names []string) {
	if len(c.fileNames) == 0 {
		return nil
	}
	for i, id := range uploads {
		names = append(names, cmp.Or(c.fileNames[id], fmt.Sprintf("document %d", i+1)))
	}
	return names
}

// discardFormUploads removes the documents of a form that no fax has used.
func (c *call) discardFormUploads() {
	for _, id := range c.formUploads {
		_ = c.visit.DiscardUpload(c.Context(), id) // otherwise the upload expires
	}
}

// formToJSON converts form values to the JSON form of Sending.
func formToJSON(values map[string][]string) (json.RawMessage, error) {
	types := map[string]reflect.Type{}
	for _, f := range reflect.VisibleFields(reflect.TypeFor[Sending]()) {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		types[name] = f.Type
	}
	body := object{}
	for name, list := range values {
		switch t := types[name]; {
		case t == nil:
			return nil, fax.Errorf(fax.Invalid, "unknown form field %.40q; name documents %q, and see %s/openapi.json for the other fields", name, filePart, Base)
		case slices.ContainsFunc(list, func(s string) bool { return !utf8.ValidString(s) }):
			return nil, fax.Errorf(fax.Invalid, "the form field %q is not UTF-8; encode it as UTF-8", name)
		case t == reflect.TypeFor[[]string]():
			body[name] = list
		case len(list) > 1:
			return nil, fax.Errorf(fax.Invalid, "the form field %q is given %d times; give it once", name, len(list))
		case t.Kind() == reflect.String, t == reflect.TypeFor[*string]():
			body[name] = list[0]
		case !json.Valid([]byte(list[0])):
			return nil, fax.Errorf(fax.Invalid, "the form field %q must be a JSON value, not %.40q", name, list[0])
		default:
			body[name] = json.RawMessage(list[0])
		}
	}
	return json.Marshal(body)
}

// bodyReader reports failures to read a request body as the client's errors.
type bodyReader struct{ io.Reader }

func (b bodyReader) Read(p []byte) (int, error) {
	n, err := b.Reader.Read(p)
	if err != nil && err != io.EOF {
		err = bodyError(err)
	}
	return n, err
}

func bodyError(err error) error {
	if large := (*http.MaxBytesError)(nil); errors.As(err, &large) {
		return err
	}
	return fax.Errorf(fax.Invalid, "the request body is incomplete or malformed: %v; send it again", err)
}
