// Package object reads the dictionaries of a PDF file as PDFium saves it: decrypted, repaired, and
// without object streams. PDFium's API exposes only a few of their entries.
package object

import (
	"iter"
	"maps"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/text/encoding/unicode"
)

// The types of Value.v, besides nil, bool, float64 and []any (ISO 32000-1, 7.3).
type (
	name      string
	text      string
	reference int
	dict      map[name]any
	stream    struct { // without its data
		dict
		content
	}
)

// maxDepth limits the nesting of objects, and chains of references.
const maxDepth = 100

// Value is a PDF object. A method that does not suit its type returns a zero result.
type Value struct {
	v    any
	file map[reference]any
}

func (v Value) resolve(x any) Value {
	for range maxDepth {
		ref, is := x.(reference)
		if !is {
			return Value{x, v.file}
		}
		x = v.file[ref]
	}
	return Value{}
}

func (v Value) dict() dict {
	if s, is := v.v.(stream); is {
		return s.dict
	}
	d, _ := v.v.(dict)
	return d
}

// Exists reports whether v is not null.
func (v Value) Exists() bool { return v.v != nil }

// Is reports whether v and other are the same dictionary, rather than equal ones.
func (v Value) Is(other Value) bool {
	return v.dict() != nil && reflect.ValueOf(v.dict()).Pointer() == reflect.ValueOf(other.dict()).Pointer()
}

// IsStream reports whether v is a stream.
func (v Value) IsStream() bool { _, is := v.v.(stream); return is }

// True reports whether v is the boolean true.
func (v Value) True() bool { b, _ := v.v.(bool); return b }

// Get follows a path of dictionary keys.
func (v Value) Get(path ...string) Value {
	for _, key := range path {
		v = v.resolve(v.dict()[name(key)])
	}
	return v
}

// Reference returns the object number of the entry key, or 0 if the entry is not indirect.
func (v Value) Reference(key string) int { n, _ := v.dict()[name(key)].(reference); return int(n) }

// Objects returns the indirect objects of the file that holds v with their numbers, in any order.
func (v Value) Objects() iter.Seq2[int, Value] {
	return func(yield func(int, Value) bool) {
		for number, x := range v.file {
			if !yield(int(number), v.resolve(x)) {
				return
			}
		}
	}
}

// Inherited returns the entry key of v or of its nearest ancestor that has one.
func (v Value) Inherited(key string) Value {
	for depth := 0; depth < maxDepth && v.Exists(); depth, v = depth+1, v.Get("Parent") {
		if entry := v.Get(key); entry.Exists() {
			return entry
		}
	}
	return Value{}
}

// Or returns v, or other if v is null.
func (v Value) Or(other Value) Value {
	if v.Exists() {
		return v
	}
	return other
}

// Keys returns the sorted keys of a dictionary.
func (v Value) Keys() (keys []string) {
	for _, key := range slices.Sorted(maps.Keys(v.dict())) {
		keys = append(keys, string(key))
	}
	return keys
}

// Items returns the elements of an array. Any other object except null counts as an array of one.
func (v Value) Items() (items []Value) {
	array, is := v.v.([]any)
	if !is && v.Exists() {
		return []Value{v}
	}
	for _, x := range array {
		items = append(items, v.resolve(x))
	}
	return items
}

// Leaves returns the nodes without Kids of a page tree or name tree, in order.
func (v Value) Leaves() (leaves []Value) {
	budget := 2*len(v.file) + maxDepth // ends a walk through a cycle
	var walk func(node Value, depth int)
	walk = func(node Value, depth int) {
		if budget--; budget < 0 || depth > 10*maxDepth {
			return
		}
		kids := node.Get("Kids")
		if !kids.Exists() {
			leaves = append(leaves, node)
		}
		for _, kid := range kids.Items() {
			walk(kid, depth+1)
		}
	}
	walk(v, 0)
	return leaves
}

// Number returns the value of a number.
func (v Value) Number() float64 { n, _ := v.v.(float64); return n }

// Numbers returns the values of an array of numbers.
func (v Value) Numbers() (numbers []float64) {
	for _, item := range v.Items() {
		numbers = append(numbers, item.Number())
	}
	return numbers
}

// pdfDocHigh holds the characters 0x80 to 0xA0 of PDFDocEncoding (ISO 32000-1, D.2). Those after
// them are as in Latin-1.
var pdfDocHigh = []rune("•†‡…—–ƒ⁄‹›−‰„“”‘’‚™ﬁﬂŁŒŠŸŽıłœšž\uFFFD€")

// Text returns a name, or a decoded text string (ISO 32000-2, 7.9.2.2).
func (v Value) Text() string {
	if n, is := v.v.(name); is {
		return string(n)
	}
	t, _ := v.v.(text)
	s := string(t)
	if rest, is := strings.CutPrefix(s, "\uFEFF"); is {
		return rest
	}
	if strings.HasPrefix(s, "\xFE\xFF") || strings.HasPrefix(s, "\xFF\xFE") {
		s, _ = unicode.UTF16(unicode.BigEndian, unicode.UseBOM).NewDecoder().String(s) // invalid input becomes U+FFFD
		return s
	}
	runes := make([]rune, len(s))
	for i, b := range []byte(s) {
		if runes[i] = rune(b); b >= 0x80 && b <= 0xA0 {
			runes[i] = pdfDocHigh[b-0x80]
		}
	}
	return string(runes)
}
