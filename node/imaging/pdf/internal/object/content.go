package object

import (
	"bytes"
	"compress/flate"
	"encoding/binary"
	"fmt"
	"hash/adler32"
	"io"
	"regexp"
	"slices"
	"strings"
)

// Limits in bytes on the streams that are inspected. Other streams count as intact.
const (
	maxStream    = 8 << 20   // one stream, compressed or inflated
	maxInspected = 256 << 20 // all streams, inflated
)

// content summarizes the data of a content stream. PDFium draws a corrupt stream up to the damage
// and skips a missing XObject, and reports neither.
type content struct {
	corrupt  bool
	coloured bool
	identity bool     // see IsIdentityMap
	xobjects []string // the operands of Do
	opening  string   // see opening
}

// inspector inflates content streams. The zero value is ready for use.
type inspector struct {
	inflater      io.Reader
	packed, plain bytes.Buffer
	total         int64 // bytes inflated
}

// inspect summarizes a stream that may be page content. PDFium saves an unfiltered stream with
// FlateDecode.
func (in *inspector) inspect(d dict, data *io.LimitedReader) content {
	filters := Value{v: d["Filter"]}.Items()
	other := d["Subtype"] != nil && d["Subtype"] != name("Form") || d["Length1"] != nil || d["DecodeParms"] != nil
	if other || len(filters) != 1 || filters[0].Text() != "FlateDecode" || data.N > maxStream || in.total > maxInspected {
		return content{coloured: !other}
	}
	const header, checksum = 2, 4 // bytes around the deflate data (RFC 1950)
	in.packed.Reset()
	in.plain.Reset()
	if n, err := in.packed.ReadFrom(data); err != nil || n <= header {
		return content{}
	}
	// Some producers flush the stream but never finish it, or omit the checksum.
	flushed := bytes.HasSuffix(in.packed.Bytes(), []byte{0, 0, 0xFF, 0xFF})
	in.packed.Next(header)
	if in.inflater == nil {
		in.inflater = flate.NewReader(&in.packed)
	} else {
		_ = in.inflater.(flate.Resetter).Reset(&in.packed, nil) // never fails
	}
	n, err := in.plain.ReadFrom(io.LimitReader(in.inflater, maxStream))
	in.total += n
	plain := in.plain.Bytes()
	c := content{
		corrupt:  err != nil && !(flushed && err == io.ErrUnexpectedEOF),
		coloured: setsColour(plain),
		identity: isIdentityMap(plain),
		xobjects: xobjects(plain),
		opening:  opening(plain),
	}
	if sum := in.packed.Bytes(); err == nil && n < maxStream && len(sum) >= checksum {
		c.corrupt = binary.BigEndian.Uint32(sum) != adler32.Checksum(plain)
	}
	return c
}

// xobjects returns the names that precede the operator Do in a content stream.
func xobjects(b []byte) (names []string) {
	for {
		before, after, found := bytes.Cut(b, []byte("Do"))
		if !found {
			slices.Sort(names)
			return slices.Clone(slices.Compact(names))
		}
		b = after
		operand := bytes.TrimRight(before, whitespace)
		start := bytes.LastIndexAny(operand, delimiters)
		if len(operand) == len(before) || start < 0 || operand[start] != '/' || len(after) > 0 && strings.IndexByte(whitespace, after[0]) < 0 {
			continue
		}
		if i := bytes.LastIndexAny(operand, "()\n"); i < 0 || operand[i] != '(' { // not in a string
			names = append(names, unescape(string(operand[start+1:])))
		}
	}
}

// setsColour reports whether a content stream may select a colour other than a grey (ISO 32000-1, 8.6.8).
func setsColour(b []byte) bool {
	const maxOperands = 60 // bytes
	for _, operator := range []string{"rg", "RG", "sc", "SC", "k", "K"} {
		for before := range bytes.SplitSeq(b, []byte(operator)) {
			n := len(before)
			if n < 2 || before[n-1] > ' ' || before[n-2] < '.' || before[n-2] > '9' {
				continue
			}
			before = before[max(0, n-maxOperands):]
			v := bytes.Fields(before[len(bytes.TrimRight(before, whitespace+".0123456789")):])
			if len(v) >= 3 && !(bytes.Equal(v[0], v[1]) && bytes.Equal(v[1], v[2])) {
				return true
			}
		}
	}
	return false
}

var identityRange = regexp.MustCompile(`beginbfrange\s*<0000>\s*<[Ff]{4}>\s*<0000>\s*endbfrange`)

func isIdentityMap(b []byte) bool {
	const maxSize = 2 << 10
	return len(b) <= maxSize && identityRange.Match(b)
}

// IsIdentityMap reports whether v is a ToUnicode stream with a single range that maps all codes to themselves.
func (v Value) IsIdentityMap() bool { s, _ := v.v.(stream); return s.identity }

// Coloured reports whether page v may use colours. It is much faster than asking
// PDFium about each object.
func (v Value) Coloured() bool {
	return slices.ContainsFunc(v.Get("Contents").Items(), func(part Value) bool {
		s, _ := part.v.(stream)
		return s.coloured || slices.ContainsFunc(s.xobjects, func(key string) bool {
			object := v.Inherited("Resources").Get("XObject", key)
			form, _ := object.v.(stream)
			return form.coloured || len(form.xobjects) > 0 || object.Get("BitsPerComponent").Number() > 1 && object.Get("ColorSpace").Text() != "DeviceGray"
		})
	})
}

var (
	firstXObject = regexp.MustCompile(`^(?:[^%()]|\([^()\\]*\))*?/[\w.-]+\s+Do\b`)
	names        = regexp.MustCompile(`/[^\s/<>()\[\]]+`)
)

// opening returns a content stream up to its first Do, or "" unless that is near the start.
func opening(b []byte) string { return string(firstXObject.Find(b[:min(len(b), 2<<10)])) }

// Backdrop returns a key that pages share only if they look the same up to their first XObject. It is ""
// if that is unknown, or if the rest of page v may be blended with those objects.
func (v Value) Backdrop() string {
	first, _ := append(v.Get("Contents").Items(), Value{})[0].v.(stream)
	resources, budget := v.Inherited("Resources"), 1000
	isDrawn := func(annotation Value) bool { return annotation.Get("Subtype").Text() != "Link" }
	if first.opening == "" || resources.mayBlend(&budget) || slices.ContainsFunc(v.Get("Annots").Items(), isDrawn) || v.Damaged() {
		return ""
	}
	key := []any{first.opening, v.Inherited("MediaBox").v, v.Inherited("CropBox").v, v.Inherited("Rotate").v, v.Get("Group").v, resources.Get("ColorSpace").v}
	for _, used := range names.FindAllString(first.opening, -1) {
		for _, kind := range []string{"XObject", "ExtGState", "Font", "Pattern", "Shading", "Properties"} {
			key = append(key, resources.Get(kind).dict()[name(unescape(used[1:]))])
		}
	}
	return fmt.Sprintf("%#v", key)
}

// mayBlend reports whether the resources v, or those of their forms, have a blend mode or are unknown.
func (v Value) mayBlend(budget *int) bool {
	*budget--
	return *budget < 0 || !v.Exists() || slices.ContainsFunc(v.Get("ExtGState").Keys(), func(key string) bool {
		mode := v.Get("ExtGState", key, "BM")
		return mode.Exists() && mode.Text() != "Normal"
	}) || slices.ContainsFunc(v.Get("XObject").Keys(), func(key string) bool {
		return v.Get("XObject", key, "Subtype").Text() != "Image" && v.Get("XObject", key, "Resources").mayBlend(budget)
	})
}

// Damaged reports whether a content stream of page v is missing or corrupt, or draws an XObject
// that is.
func (v Value) Damaged() bool {
	page := v.Inherited("Resources").Get("XObject")
	budget := len(v.file) + maxDepth // ends a walk through a cycle
	var damaged func(part, resources Value, depth int) bool
	damaged = func(part, resources Value, depth int) bool {
		s, is := part.v.(stream)
		if budget--; !is || s.corrupt {
			return true
		}
		resources = part.Get("Resources", "XObject").Or(resources)
		return budget > 0 && depth < maxDepth && slices.ContainsFunc(s.xobjects, func(key string) bool {
			return damaged(resources.Get(key).Or(page.Get(key)), resources, depth+1)
		})
	}
	if _, refers := v.dict()["Contents"].(reference); refers && !v.Get("Contents").Exists() {
		return true
	}
	return slices.ContainsFunc(v.Get("Contents").Items(), func(part Value) bool { return damaged(part, page, 0) })
}
