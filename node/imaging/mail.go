package imaging

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/codepage"
	"github.com/faxmesh/faxmesh/node/imaging/compound"
	"github.com/faxmesh/faxmesh/node/imaging/internal/calendar"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
	"github.com/faxmesh/faxmesh/node/imaging/mail"
	"github.com/faxmesh/faxmesh/node/imaging/source"
)

// Limits on an e-mail, which is read into memory.
const (
	maxMail      = 64 << 20 // bytes
	maxMailDepth = 5        // depth of attached e-mails
)

func (d *document) fromMail(pages *pageWriter, o *Options) error {
	if d.size > maxMail {
		return fmt.Errorf("%w: the e-mail has %d bytes, the limit is %d; save the attachments and send those", ErrTooLarge, d.size, maxMail)
	}
	raw := make([]byte, d.size)
	if _, err := io.ReadFull(d.reader(), raw); err != nil {
		return err
	}
	return d.fromRawMail(raw, pages, o)
}

// fromRawMail converts the e-mail raw, which it overwrites.
func (d *document) fromRawMail(raw []byte, pages *pageWriter, o *Options) (err error) {
	if mail.IsMailbox(raw) {
		return fmt.Errorf("%w: the file is a mailbox of several e-mails; save each as a separate file", ErrUnsupported)
	}
	var m *mail.Message
	if !bytes.HasPrefix(raw, []byte(compound.Magic)) {
		m = mail.ReadInPlace(raw)
	} else if m, err = mail.ReadOutlook(raw); err != nil {
		m = &mail.Message{Err: err}
	}
	if len(o.Pages) == 0 {
		return d.fromMessage(m, pages, o)
	}
	all, whole := []sheet{}, *o
	whole.Pages = nil
	if err := d.fromMessage(m, &pageWriter{ctx: pages.ctx, progress: pages.progress, buffered: &all}, &whole); err != nil {
		return err
	}
	chosen, err := o.Pages.Indexes(len(all))
	if err != nil {
		return err
	}
	for _, i := range chosen {
		if err := pages.writeSheets(all[i : i+1]); err != nil {
			return err
		}
	}
	return nil
}

// fromPage converts an attached web page with a browser. It reports false if none works here:
// fixed-width text then keeps more of the page's meaning than LibreOffice does.
func (d *document) fromPage(html string, pages *pageWriter, o Options) (done bool, err error) {
	o.Opener = new(*o.opener())
	o.Opener.Programs.LibreOffice = source.Off
	page := d.attached(mail.File{Content: []byte("<html>" + html)}) // a fragment might pass for text
	if _, err = page.convert(pages, &o); errors.Is(err, ErrUnsupported) || errors.Is(err, source.ErrProgram) {
		return false, nil
	}
	d.notes = append(d.notes, page.notes...)
	return true, err
}

func (d *document) fromMessage(m *mail.Message, pages *pageWriter, o *Options) error {
	if m.Page != "" {
		if done, err := d.fromPage(m.Page, pages, *o); done {
			return err
		}
	}
	switch {
	case errors.Is(m.Err, mail.ErrLimit):
		return fmt.Errorf("%w: the e-mail cannot be read: %w", ErrTooLarge, m.Err)
	case m.Err != nil:
		return fmt.Errorf("%w: the e-mail cannot be read: %w", ErrDamaged, m.Err)
	case m.Sealed:
		return fmt.Errorf("%w: the e-mail is encrypted or signed in a format that hides its text; open it in your mail program and print it to a PDF file", ErrUnsupported)
	case d.depth > maxMailDepth:
		return fmt.Errorf("%w: attached e-mails are nested more than %d deep", ErrTooLarge, maxMailDepth)
	}
	files, omitted, figures, err := d.classify(m.Files, o)
	if err != nil {
		return err
	}
	var text, events strings.Builder
	takeEvents := func(f mail.File) bool {
		if !f.Data && !bytes.HasPrefix(f.Content, []byte("BEGIN:VCALENDAR")) {
			return false
		}
		event := calendar.Text(codepage.ReadMixed(f.Content), m.Text)
		if !strings.HasSuffix(events.String(), event) { // an invitation often has two copies
			events.WriteString(event)
		}
		return event != ""
	}
	files, omitted = slices.DeleteFunc(files, takeEvents), slices.DeleteFunc(omitted, takeEvents)
	line := func(name, value string) {
		if value != "" {
			fmt.Fprintf(&text, "%-9s %s\n", name+":", value)
		}
	}
	for _, l := range m.Head {
		line(l.Name, l.Value)
	}
	line("Attached", fileNames(files))
	line("Not on this fax", fileNames(omitted))
	if len(omitted) > 0 {
		d.note(lostContent, fmt.Sprintf("attachment %s is not on the fax: its format cannot be faxed", fileNames(omitted)))
	}
	for _, warning := range m.Warnings {
		if slices.Contains(m.Losses, warning) {
			d.note(lostContent, warning)
		} else {
			d.note(harmless, warning)
		}
	}
	for _, fig := range figures {
		if fig.reduced {
			d.note(harmless, fmt.Sprintf("the image %.80q is faxed at the small size it has in the e-mail and loses detail; send it as an attachment to give it a page of its own", fig.file.Name))
		}
	}
	if strings.TrimSpace(m.Text) == "" && len(m.Files) == 0 {
		d.note(harmless, "the e-mail has neither text nor attachments: only its header is on the fax")
	}
	if all := text.String() + "\n" + m.Text + "\n" + events.String(); strings.TrimSpace(all) != "" || len(files) == 0 || len(figures) > 0 {
		fonts := o.Fonts
		if fonts == nil {
			if fonts, err = lettering.Load(); err != nil {
				return err
			}
		}
		if err := d.setText(fonts.ReplacePictographs(all), figures, pages, o); err != nil {
			return err
		}
	}
	for _, f := range files {
		a := d.attached(f)
		if f.Mail != nil {
			err = a.fromMessage(f.Mail, pages, o)
		} else if f.Message {
			err = a.fromRawMail(f.Content, pages, o)
		} else {
			_, err = a.convertFile(pages, o)
		}
		if err != nil {
			return fmt.Errorf("attached %q: %w", f.Name, err)
		}
		for _, n := range append(a.notes, pages.lossNotes()...) {
			d.note(n.severity, fmt.Sprintf("attached %.60q: %s", f.Name, n.text))
		}
	}
	return nil
}

func (d *document) attached(f mail.File) *document {
	return &document{ctx: d.ctx, src: bytes.NewReader(f.Content), size: int64(len(f.Content)), password: d.password, sheets: d.sheets, depth: d.depth + 1}
}

// classify splits attachments into files to convert, files to omit, and inline figures. A
// damaged document is not omitted: it fails the conversion, so that no incomplete fax is
// sent.
func (d *document) classify(all []mail.File, o *Options) (files, omitted []mail.File, figures []*figure, err error) {
	for _, f := range all {
		a := d.attached(f)
		kind, err := source.SniffDocument(d.ctx, a, a.size)
		switch {
		case f.Message, f.Mail != nil:
			files = append(files, f)
		case isInlineSVG(f, kind):
			d.note(harmless, fmt.Sprintf("the SVG image %.80q is not on the fax", f.Name))
		case d.isUnreadableOrnament(f, o):
			d.note(harmless, fmt.Sprintf("the small image %.80q is damaged or has an unknown format, and is not on the fax", f.Name))
		case f.Data, errors.Is(err, ErrUnsupported), isOmitted(f, kind, o):
			omitted = append(omitted, f)
		case err != nil:
			return nil, nil, nil, fmt.Errorf("attached %q: %w", f.Name, err)
		default:
			if fig := d.figureOf(f, kind, o); fig != nil {
				figures = append(figures, fig)
			} else {
				files = append(files, f)
			}
		}
	}
	return files, omitted, figures, nil
}

// InText reports whether a file of an e-mail is part of its text, rather than a document with pages
// of its own. keep is set if the file may be content, so that the text must not be omitted.
func InText(ctx context.Context, f mail.File) (inText, keep bool) {
	if !f.Inline && len(f.Content) > maxIconSize {
		return false, false
	}
	d := &document{ctx: ctx}
	if d.isUnreadableOrnament(f, &Options{}) {
		return true, false
	}
	a := d.attached(f)
	kind, err := source.SniffDocument(ctx, a, a.size)
	if err != nil || isInlineSVG(f, kind) {
		return err == nil, f.Label == ""
	}
	fig := d.figureOf(f, kind, &Options{})
	return fig != nil, f.Label == "" || fig != nil && fig.maybeContent
}

// isInlineSVG reports whether f is an image in the text that most mail programs do not show either.
func isInlineSVG(f mail.File, kind source.Kind) bool { return f.Inline && kind == source.SVG }

// isOmitted reports whether an attachment is left off the fax because its converter is not
// installed or it is a resource of the HTML body.
func isOmitted(f mail.File, kind source.Kind, o *Options) bool {
	switch kind {
	case source.HTML, source.SVG:
		return f.Inline || !o.opener().Converts(kind)
	case source.HEIC, source.AVIF:
		return !o.opener().Converts(kind)
	}
	return false
}

func fileNames(files []mail.File) string {
	var names []string
	for _, f := range files {
		names = append(names, strings.TrimSpace(f.Name+" "+f.Label))
	}
	return strings.Join(names, ", ")
}
