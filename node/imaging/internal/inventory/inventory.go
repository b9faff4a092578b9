// Package inventory accounts for the content of a document.
//
// A converter walks everything that a document holds. Each part is either known to be drawn as
// its author saw it, or becomes an Item, which is reported to the sender. A part of an unknown
// kind becomes an Item too.
package inventory

import (
	"bytes"
	"strings"
	"unicode"
)

// Kind is the reason why an Item is reported.
type Kind uint8

// Kinds of Item. The zero value is reported as lost content.
const (
	Unknown     Kind = iota
	Undrawable       // a known kind of annotation or field that lacks the data to draw it
	Comment          // the text of a sticky note or review comment
	Attachment       // an embedded file
	Media            // sound, video or a 3D model
	Overflow         // text that does not fit its box
	Unshaped         // text in a script whose letters cannot be combined correctly
	Conflict         // a check box whose value and appearance disagree
	DynamicForm      // an XFA form whose pages may not show its data
	Equation         // a formula that the installed converter cannot draw
	Linked           // content that is stored in another file
	NoFont           // a character that no font has
	Unchecked        // a part that cannot be read
	CutText          // words that the pages lack or show in part
	Formula          // a cell whose value the converter replaced with an error
	Damaged          // a page whose content is corrupt or refers to a missing object
	Uncounted        // a page that the document's own page count omits
	BrowserOnly      // an element of a web page or drawing that only a browser draws
	FadedText        // words that are lost in their background
	MainImage        // a LinkedImage that is taller than a banner, has no placeholder, or is all of its document
	HeaderImage      // an image in a worksheet's page header or footer
	CutList          // a list that continues below the print area of its sheet
	CodedFont        // a font with its own character codes, which a substitute draws as other letters
	DarkText         // words on a nearly black fill, which may be a redaction

	Redaction  // a redaction mark that was never applied
	Deletion   // a tracked deletion
	BlackedOut // a cell whose fill hides its text in the author's program only
	Layer      // a layer that is on the screen but not on the fax, or hidden but on the fax
	HiddenText // words that a browser hides, but the converter draws

	SourceData  // an embedded file that repeats the pages for machines
	HiddenSheet // a sheet or slide that its author hid
	Unprinted   // a sheet with cells outside its print area
	PrintLayer  // a layer that its author meant for paper only
	ScreenLayer // a layer that its author meant for the screen only
	LinkedImage // an image in another file, which gets a placeholder
	Unloaded    // a script, or a style sheet, frame or other resource in another file
	Emoji       // an emoji that no font has
)

// Item is a part of a document that the sender must be told about.
type Item struct {
	Kind Kind
	Page int    // from 1; 0 if unknown or for the whole document
	Name string // a file name or the beginning of a text; may be empty
}

// Sheet is a sheet of a workbook that is neither hidden nor empty.
type Sheet struct {
	Name   string
	Active bool // its author saw it last
	Drawn  bool
}

// Limits on a List.
const (
	maxName    = 60  // characters
	maxPerKind = 200 // items
)

// List collects items. The zero value is an empty list.
type List struct {
	Items  []Item
	counts map[Kind]int
}

// Add appends an item, with its name cut to one short line. Each kind has its own limit, so that
// many items of one kind cannot displace another kind.
func (l *List) Add(kind Kind, name string) { l.addOn(0, kind, name) }

func (l *List) addOn(page int, kind Kind, name string) {
	if l.counts == nil {
		l.counts = map[Kind]int{}
	}
	if l.counts[kind]++; l.counts[kind] > maxPerKind {
		return
	}
	if kind == HiddenSheet || kind == HiddenText { // their pages do not show these names
		name = ""
	}
	words := strings.FieldsFunc(name, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) })
	short := []rune(strings.Join(words, " "))
	if len(short) > maxName {
		short = append(short[:maxName-1], '…')
	}
	l.Items = append(l.Items, Item{Kind: kind, Page: page, Name: string(short)})
}

// Encode serializes the kinds and names of the items of a List: a line for each.
func Encode(items []Item) (b []byte) {
	for _, item := range items {
		b = append(append(append(b, 'A'+byte(item.Kind)), item.Name...), '\n')
	}
	return b
}

// Decode reverses Encode. It applies the limits of a List again, because b comes from a process
// that has read an untrusted document.
func Decode(b []byte) (items []Item, ok bool) {
	var l List
	for line := range bytes.Lines(b) {
		if len(line) < 2 || line[0] < 'A' {
			return nil, false
		}
		l.Add(Kind(line[0]-'A'), string(line[1:]))
	}
	return l.Items, true
}
