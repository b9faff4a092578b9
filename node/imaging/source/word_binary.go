package source

import (
	"bytes"
	"encoding/binary"
	"io"

	"github.com/faxmesh/faxmesh/node/imaging/compound"
)

// Offsets in the file information block of a .doc file (MS-DOC 2.5.1).
const (
	fibTableFlag    = 0x0B  // bit 1 selects the table stream
	fibBodyFields   = 0x11A // offset and size of a list of fields
	fibHeaderFields = 0x122
)

// Field characters and types (MS-DOC, Fld and flt).
const (
	fieldBegin, fieldSeparator = 0x13, 0x14
	quoteField                 = 0x23 // LibreOffice shows its stored result
	fileNameField              = 0x1D
)

// prepareDoc is like prepare for a .doc file, whose file name fields then keep their text.
func prepareDoc(dst io.Writer, document *io.SectionReader) bool {
	root, err := compound.Open(document, document.Size())
	if err != nil || document.Size() > maxPrepared {
		return false
	}
	stream := func(name string) (b []byte) {
		if e := root.Find(name); e != nil {
			b, _ = e.Read() // LibreOffice reports a damaged file
		}
		return b
	}
	fib := stream("WordDocument")
	if len(fib) < fibHeaderFields+8 {
		return false
	}
	table := stream([]string{"0Table", "1Table"}[fib[fibTableFlag]>>1&1])
	var file []byte
	for _, at := range []int{fibBodyFields, fibHeaderFields} {
		from, size := int64(binary.LittleEndian.Uint32(fib[at:])), int64(binary.LittleEndian.Uint32(fib[at+4:]))
		if size%6 != 4 || from+size > int64(len(table)) {
			continue
		}
		list := table[from : from+size] // n+1 positions of 4 bytes, and n field characters of 2
		frozen := bytes.Clone(list)
		for fields := frozen[size-size/6*2:]; len(fields) >= 4; fields = fields[2:] {
			if fields[0]&0x1F == fieldBegin && fields[1] == fileNameField && fields[2]&0x1F == fieldSeparator {
				fields[1] = quoteField
			}
		}
		if bytes.Equal(frozen, list) {
			continue
		}
		if file == nil {
			file = make([]byte, document.Size())
			if n, _ := document.ReadAt(file, 0); n < len(file) {
				return false
			}
		}
		if bytes.Count(file, list) == 1 { // 0 if its sectors are apart
			copy(file[bytes.Index(file, list):], frozen)
		}
	}
	_, err = dst.Write(file)
	return file != nil && err == nil
}
