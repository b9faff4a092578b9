package send

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// document is an input file that can be reopened for each recipient.
type document struct {
	name, title string
	size        int64
	open        func() (io.ReadSeekCloser, error)
}

// inMemory holds a document read from standard input.
type inMemory struct{ *bytes.Reader }

func (inMemory) Close() error { return nil }

// openAll opens and checks all files before any is sent, so that a mistyped name sends
// nothing.
func (a *app) openAll(names []string) ([]document, error) {
	var all []document
	for _, name := range names {
		d, err := a.document(name)
		if err != nil {
			return nil, err
		}
		all = append(all, d)
	}
	return all, nil
}

func (a *app) document(name string) (document, error) {
	if name == "-" {
		data, err := io.ReadAll(io.LimitReader(a.In, wire.MaxDocument+1))
		if err != nil {
			return document{}, fmt.Errorf("cannot read standard input: %w", err)
		}
		return a.checkSize(document{
			name: "standard input", title: "standard input", size: int64(len(data)),
			open: func() (io.ReadSeekCloser, error) { return inMemory{bytes.NewReader(data)}, nil },
		})
	}
	info, err := os.Stat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist) && fax.CheckNumber(name) == nil:
		return document{}, terminal.Usagef("no such file %s; if that is the number, put it first: faxmesh send NUMBER FILE; for several numbers use: faxmesh send -d NUMBER -d NUMBER FILE", name)
	case errors.Is(err, fs.ErrNotExist):
		return document{}, fmt.Errorf("no such file %s", name)
	case err != nil:
		return document{}, err
	}
	if !info.Mode().IsRegular() {
		return document{}, fmt.Errorf("%s is not a regular file; use - for standard input", name)
	}
	title := terminal.Clean(filepath.Base(name))
	title = strings.ToValidUTF8(title[:min(len(title), fax.MaxTitle)], "") // truncation may split a character
	return a.checkSize(document{
		name: name, title: title, size: info.Size(),
		open: func() (io.ReadSeekCloser, error) { return os.Open(name) },
	})
}

func (a *app) checkSize(d document) (document, error) {
	switch {
	case d.size == 0:
		return d, fmt.Errorf("%s is empty; there is nothing to send", d.name)
	case d.size > wire.MaxDocument:
		return d, fmt.Errorf("%s is too large: %s, the limit is %s", d.name, cli.FormatSize(d.size), cli.FormatSize(wire.MaxDocument))
	}
	return d, nil
}
