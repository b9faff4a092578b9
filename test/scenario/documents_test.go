//go:build linux

package scenario

import (
	"bytes"
	"context"
	"encoding/binary"
	"hash/crc32"
	"image"
	"image/jpeg"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
	"github.com/faxmesh/faxmesh/test/ground"
)

// maxConversionMiB limits a node's memory while it rejects documents.
const maxConversionMiB = 256

// conversionTimeout limits one conversion. It allows for compiling PDFium before the first
// PDF.
const conversionTimeout = 3 * time.Minute

// checkBadDocuments checks that invalid documents are rejected with a reason, using bounded
// memory and disk space.
func checkBadDocuments(t *testing.T, n *node) {
	before, c := documentBytes(t, n), n.login(t, "admin", adminPassword)
	n.proc.expectMemoryLimit(t, maxConversionMiB, func() {
		for name, bad := range map[string]struct {
			content []byte
			kind    fax.Kind
			words   []string
		}{
			"beyond.tif":    {[]byte("II*\x00\xf0\xff\xff\xff"), fax.Invalid, []string{"document is damaged", "extends outside the file"}},
			"header.tif":    {[]byte("MM\x00*"), fax.Invalid, []string{"document is damaged"}},
			"no pages.tif":  {[]byte("II*\x00\x00\x00\x00\x00"), fax.Invalid, []string{"the file has no pages"}},
			"fields.tif":    {[]byte("II*\x00\x08\x00\x00\x00\xff\xff"), fax.TooLarge, []string{"65535 fields"}},
			"itself.tif":    {tiffDirectories(8, 8), fax.Invalid, []string{"links back to an earlier one"}},
			"cycle.tif":     {tiffDirectories(8, 26, 44, 26), fax.Invalid, []string{"links back to an earlier one"}},
			"bomb.png":      {pngHeader(60_000, 60_000), fax.TooLarge, []string{"60000 x 60000 pixels, the limit is 110000000 pixels"}},
			"endless.png":   {pngHeader(1<<27, 1<<27), fax.TooLarge, []string{"pixels, the limit is"}},
			"overflow.png":  {pngHeader(1<<31-1, 1<<31-1), fax.TooLarge, []string{"pixels, the limit is"}},
			"ribbon.png":    {append(pngHeader(1, 60_000), "\x00\x00\x00\x00IDAT"...), fax.Unsupported, []string{"too narrow"}},
			"cut.png":       {pngHeader(1728, 2200), fax.Invalid, []string{"document is damaged", "the PNG image is truncated"}},
			"cut.jpg":       {half(sampleImage(t)), fax.Invalid, []string{"document is damaged", "cannot read the JPEG image"}},
			"begun.jpg":     {[]byte("\xff\xd8\xff\xe0"), fax.Invalid, []string{"cannot read the JPEG image"}},
			"letter.pdf":    {[]byte("%PDF-1.7\n1 0 obj <<>> endobj\n"), fax.Invalid, []string{"the PDF document is damaged"}},
			"letter.docx":   {[]byte("PK\x03\x04\x14\x00"), fax.Unsupported, []string{"the file is an archive; unpack it first; accepted formats are PDF, TIFF"}},
			"letter.txt":    {[]byte("PDF is what this is not\x00\x01\x02"), fax.Unsupported, []string{"unknown file format"}},
			"long text.txt": {bytes.Repeat([]byte("once more\n"), 1<<19), fax.TooLarge, []string{"document is too large"}},
		} {
			expectDocumentRejected(t, c, name, bad.content, bad.kind, bad.words)
		}
		checkDeclaredSize(t, n)
		checkStreamLimit(t, n)
	})
	empty := n.lab.file(t, "empty.txt", nil)
	n.lab.mustRun(t, "faxmesh", "login", "admin@"+n.clientAddr, "--password-file", n.lab.path("admin.pw"))
	n.lab.mustFail(t, nil, 1, []string{"empty.txt is empty; there is nothing to send"}, "faxmesh", "send", "0301", empty)
	pdf := n.lab.file(t, "letter.pdf", []byte("%PDF-1.7\n"))
	n.lab.mustFail(t, nil, 1, []string{"the PDF document is damaged"}, "faxmesh", "send", "0301", pdf)
	n.lab.mustFail(t, nil, 1, []string{"is not a regular file"}, "faxmesh", "send", "0301", n.lab.dir)

	if after := documentBytes(t, n); after != before {
		t.Errorf("refused documents left %d bytes on the node's disk", after-before)
	}
}

func expectDocumentRejected(t *testing.T, c *clientlib.Client, name string, content []byte, kind fax.Kind, words []string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), conversionTimeout)
	defer cancel()
	_, err := c.Submit(ctx, fax.Order{Number: "0301", Title: name}, bytes.NewReader(content), int64(len(content)), nil)
	expectError(t, name, err, kind, words...)
	jobs, err := c.Jobs(ctx, fax.JobFilter{})
	if err != nil || len(jobs) != 0 {
		t.Errorf("after %s there are %d jobs, %v", name, len(jobs), err)
	}
}

// checkDeclaredSize checks that a document that is too large, or does not match its
// declared size, is rejected early.
func checkDeclaredSize(t *testing.T, n *node) {
	t.Helper()
	s := dialLoggedIn(t, ground.Address(t, "strangers"), n.clientAddr)
	s.sendRequest(t, wire.CmdUpload, &wire.Upload{Size: 1 << 30})
	expectError(t, "1 GB", s.readError(t), fax.TooLarge, "256 MiB")
	s.sendRequest(t, wire.CmdUpload, &wire.Upload{Size: 0})
	expectError(t, "nothing", s.readError(t), fax.Invalid, "the document is empty")
	s.sendRequest(t, wire.CmdUpload, &wire.Upload{Size: -7})
	expectError(t, "less than nothing", s.readError(t), fax.Invalid, "invalid document size")
	id := s.sendRequest(t, wire.CmdUpload, &wire.Upload{Size: 10})
	if f := s.readFrame(t); f.Type != wire.RES {
		t.Fatalf("10 bytes are answered with %s", f.Type)
	}
	if _, err := s.Write(frame(wire.DATA, id, make([]byte, 11))); err != nil {
		t.Fatal(err)
	}
	expectError(t, "11 bytes of 10", s.readError(t), fax.Invalid, "the document was announced with 10 bytes but has more")
}

// endlessReader is a document of infinite length.
type endlessReader struct{ given atomic.Int64 }

func (e *endlessReader) Read(p []byte) (int, error) {
	e.given.Add(int64(len(p)))
	return len(p), nil
}

// checkStreamLimit checks that a document of unknown size is rejected at the size limit,
// before it fills the disk.
func checkStreamLimit(t *testing.T, n *node) {
	t.Helper()
	c := n.login(t, "admin", adminPassword)
	defer c.Close()
	before := documentBytes(t, n)
	var most atomic.Int64
	stop, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		for {
			select {
			case <-time.After(20 * time.Millisecond):
				most.Store(max(most.Load(), documentBytes(t, n)))
			case <-stop:
				return
			}
		}
	}()
	var document endlessReader
	ctx, cancel := context.WithTimeout(t.Context(), 3*requestTimeout) // 256 MiB take a while
	defer cancel()
	_, err := c.Submit(ctx, fax.Order{Number: "0301", Title: "endless"}, io.Reader(&document), -1, nil)
	close(stop)
	<-stopped
	expectError(t, "an endless document", err, fax.TooLarge, "256 MiB")
	if given := document.given.Load(); given < wire.MaxDocument || given > wire.MaxDocument+wire.Window+(1<<20) {
		t.Errorf("%d bytes were taken of the endless document", given)
	}
	if took := most.Load() - before; took > wire.MaxDocument || took < wire.MaxDocument/8 {
		t.Errorf("the endless document took %d bytes of the node's disk", took)
	}
	waitUntil(t, "the endless document is off the disk", closeTimeout, func() bool { return documentBytes(t, n) == before })
}

// documentBytes returns the size of all documents on a node's disk, including partial
// uploads. It excludes the databases, which preallocate space, and the journal's temporary copies.
func documentBytes(t *testing.T, n *node) int64 {
	dir := n.lab.path(n.name)
	return treeSize(t, filepath.Join(dir, "uploads")) + treeSize(t, filepath.Join(dir, "scratch")) + treeSize(t, filepath.Join(dir, "cluster", "documents")) -
		treeSize(t, filepath.Join(dir, "cluster", "documents", "journal"))
}

// treeSize returns the total size of the files under dir.
func treeSize(t *testing.T, dir string) (total int64) {
	err := filepath.WalkDir(dir, func(_ string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return ignoreNotExist(err)
		}
		info, err := d.Info()
		if err != nil {
			return ignoreNotExist(err)
		}
		total += info.Size()
		return nil
	})
	if err != nil {
		t.Error(err)
	}
	return total
}

// ignoreNotExist ignores errors for files that a running node has just removed.
func ignoreNotExist(err error) error {
	if os.IsNotExist(err) {
		return nil
	}
	return err
}

// tiffDirectories returns a TIFF file of minimal directories at offsets 8, 26, 44 and so
// on, linked by the given offsets.
func tiffDirectories(first uint32, next ...uint32) []byte {
	b := binary.LittleEndian.AppendUint32([]byte("II*\x00"), first)
	for _, at := range next {
		b = binary.LittleEndian.AppendUint16(b, 1) // one field, ImageWidth, SHORT, 1728
		b = append(b, 0x00, 0x01, 3, 0, 1, 0, 0, 0, 0xC0, 0x06, 0, 0)
		b = binary.LittleEndian.AppendUint32(b, at)
	}
	return b
}

// pngHeader returns a greyscale PNG file truncated after its header.
func pngHeader(width, height uint32) []byte {
	chunk := binary.BigEndian.AppendUint32([]byte("IHDR"), width)
	chunk = binary.BigEndian.AppendUint32(chunk, height)
	chunk = append(chunk, 8, 0, 0, 0, 0)
	b := append([]byte("\x89PNG\r\n\x1a\n"), 0, 0, 0, 13)
	return binary.BigEndian.AppendUint32(append(b, chunk...), crc32.ChecksumIEEE(chunk))
}

func sampleImage(t *testing.T) []byte {
	t.Helper()
	img := image.NewGray(image.Rect(0, 0, 800, 1100))
	for i := range img.Pix {
		img.Pix[i] = byte(i * i >> 7)
	}
	var b bytes.Buffer
	if err := jpeg.Encode(&b, img, nil); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func half(b []byte) []byte { return b[:len(b)/2] }
