package source

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
	"github.com/faxmesh/faxmesh/node/imaging/internal/webpage"
	"github.com/faxmesh/faxmesh/node/imaging/pdf"
	"github.com/faxmesh/faxmesh/node/scratch"
)

// job is the conversion of one document by an external program.
type job struct {
	*Opener
	task
	kind Kind
	by   converter
	path string // of the program

	items  []inventory.Item
	sheets []inventory.Sheet
	// check lists the faults of the converted pages. It is nil if they are not checked.
	check func([]inventory.Word) []inventory.Item
}

// convert converts a document with an external program and opens the result. The program works on a
// private tmpfs if possible; otherwise a crash leaves its directory behind (see Leftovers).
func (o *Opener) convert(ctx context.Context, kind Kind, src io.ReaderAt, size int64, opt Options) (_ Document, err error) {
	if o.PDF == nil {
		return nil, fmt.Errorf("%w: conversion of a %s is not available", ErrUnsupported, kind)
	}
	by, path, err := o.Programs.choose(kind)
	if err != nil {
		return nil, programError{err}
	}
	result, err := scratch.Hidden(o.Scratch, "faxmesh-*")
	if err != nil {
		return nil, fmt.Errorf("source: %w", err)
	}
	defer func() {
		if err != nil {
			result.Close()
		}
	}()
	j := &job{Opener: o, kind: kind, by: by, path: path, task: task{
		document: io.NewSectionReader(src, 0, size), input: by.input, output: resultNames[by.output], result: result,
		env: []string{pdf.Seed(".config/fontconfig/fonts.conf", fontSubstitutes)},
	}}
	switch kind {
	case Office:
		err = j.fromOffice(ctx, opt)
	case HTML, SVG:
		err = j.fromMarkup(ctx, opt)
	case PostScript:
		j.by.args = append(paperFor(j.document), by.args...)
		fallthrough
	default:
		err = j.run(ctx)
	}
	if err != nil {
		return nil, err
	}
	if result.Size() > MaxDocument {
		return nil, fmt.Errorf("%w: the %s converts to a %s of %d bytes, the limit is %d", ErrTooLarge, kind, by.output, result.Size(), MaxDocument)
	}
	if by.output == PNG {
		pic, err := openPNG(reader{context.WithoutCancel(ctx), result}, result.Size())
		if err != nil {
			return nil, err
		}
		pic.orientation = 1 // the converter has rotated it but may have kept the EXIF tag
		return &imageDocument{kind: kind, pages: []Page{pic}, done: result.Close}, nil
	}
	doc, err := o.PDF.Open(ctx, result, result.Size(), "")
	if err != nil {
		return nil, pdfError(err)
	}
	converted := &pdfDocument{kind: kind, doc: doc, items: j.items, sheets: j.sheets, checked: j.check != nil, done: func() { result.Close() }}
	if j.check != nil {
		words, err := doc.Words(ctx)
		if err != nil {
			doc.Close()
			return nil, pdfError(err)
		}
		converted.items = append(j.items, j.check(words)...)
	}
	return converted, nil
}

func (j *job) run(ctx context.Context) error { return j.runIn(ctx, j.kind, j.task, j.by, j.path) }

func (j *job) fromOffice(ctx context.Context, opt Options) error {
	original := j.document
	known := inspectOffice(original, original.Size())
	if known.locked {
		return fmt.Errorf("%w: the office document is protected with a password; save it without one, or as PDF", ErrPassword)
	}
	j.env = append(j.env, known.profile(opt.Country))
	text, cells := &inventory.Text{}, &inventory.Text{Calculated: true, OwnColours: true}
	prepared, err := scratch.Hidden(j.Scratch, "faxmesh-*")
	if err != nil {
		return fmt.Errorf("source: %w", err)
	}
	defer prepared.Close()
	if prepare(ctx, prepared, original) {
		j.document = io.NewSectionReader(prepared, 0, prepared.Size())
	}
	if known.component != calc {
		err = j.run(ctx)
	} else if err = j.runSheets(ctx, opt, sheetStates(original), cells); errors.Is(err, ErrDamaged) { // this LibreOffice may be unable to run macros
		if opt.Sheets != AllSheets && opt.Sheets != ActiveSheet && opt.Sheets != "" {
			return known.explain(j.path, err)
		}
		j.items = append(j.items, inventory.Item{Kind: inventory.Unchecked})
		err = j.run(ctx)
	}
	if err != nil {
		return known.explain(j.path, err)
	}
	items, err := j.listOffice(ctx, original, text)
	j.items = append(j.items, items...)
	if known.component == calc {
		text, cells.Errors = cells, text.Errors
		for _, item := range inventory.Letters(strings.Join(cells.Passages, ""), inventory.Converter{HasFont: hasFont}) { // number formats add some
			if !slices.Contains(items, item) {
				j.items = append(j.items, item)
			}
		}
	}
	if known.component != impress { // authors park text beside their slides
		j.check = text.Check
	}
	return err
}

func (j *job) fromMarkup(ctx context.Context, opt Options) error {
	page, err := readMarkup(j.document)
	if err != nil {
		return err
	}
	j.document = page.input(j.by.program)
	browser := j.by.program == chromium
	text := &inventory.Text{OwnColours: browser}
	j.items = webpage.List(page.text, browser, inventory.Converter{HasFont: hasFont})
	switch {
	case browser:
		j.check = text.Check
	case j.kind == HTML:
		j.check = func(words []inventory.Word) []inventory.Item {
			return append(text.Check(words), page.uncovered(words)...)
		}
	}
	if j.by.program != libreOffice {
		return j.run(ctx)
	}
	known := office{component: j.by.needs}
	j.env = append(j.env, known.profile(opt.Country))
	return known.explain(j.path, j.run(ctx))
}
