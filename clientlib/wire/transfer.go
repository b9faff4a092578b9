package wire

import (
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// AskUpload uploads a document. The node responds with Uploaded and the More flag. The
// client sends DATA from the given offset, at most Window bytes ahead of the node's last
// WINDOW, and finishes with an End frame that holds the document's 32-byte SHA-256. The
// node then sends a final Uploaded. If it already has the whole document, its first
// response is final.
var AskUpload = safe[Upload, Uploaded](CmdUpload, senders, " (More) · DATA… → Uploaded; or only Uploaded")

// Upload starts or resumes an upload.
type Upload struct {
	Size   int64  `msgpack:"s"`           // in bytes; -1 if unknown
	Hash   string `msgpack:"h,omitempty"` // hex SHA-256, for resuming; "" always starts from the beginning
	Client string `msgpack:"c,omitempty"` // ID of the client process
}

// Check implements Message. It does not check the maximum document size; package node/desk
// does, and states the limit in its error.
func (u *Upload) Check() error {
	var f validator
	if u.Size < -1 {
		f.fail("invalid document size: %d bytes", u.Size)
	}
	f.hash("the document's hash", u.Hash)
	if u.Client != "" {
		f.id("the client's id", u.Client)
	}
	return f.err
}

// Uploaded identifies an upload, for use in fax.Order.
type Uploaded struct {
	ID     string `msgpack:"id"`
	Offset int64  `msgpack:"o,omitempty"` // bytes already received; DATA continues at this offset
}

// Check implements Message.
func (u *Uploaded) Check() error {
	var f validator
	f.id("the upload's id", u.ID)
	f.offset(u.Offset)
	return f.err
}

// Progress is the payload of WINDOW. Offset is the number of document bytes consumed so
// far. The sender may send up to Window bytes beyond it.
type Progress struct {
	Offset  int64 `msgpack:"o"`
	Durable int64 `msgpack:"d,omitempty"` // bytes that the receiver has synced to disk
}

// Check implements Message.
func (p *Progress) Check() error {
	var f validator
	f.offset(p.Offset)
	f.offset(p.Durable)
	return f.err
}

// Announced converts the upload request to a fax.Upload.
func (u *Upload) Announced() fax.Upload {
	return fax.Upload{Size: u.Size, Hash: u.Hash, Client: u.Client}
}

// AskFetch downloads the pages of a job or received fax as TIFF-F. The node responds with
// Document and the More flag, then sends DATA frames, at most Window bytes ahead of the
// client's last WINDOW. The last frame has the End flag.
var AskFetch = safe[ByID, Document](CmdFetch, Who{Scopes: fax.ScopeView}, " (More) · DATA…")

// Document describes the download that follows.
type Document struct {
	Document fax.Document `msgpack:"d"`
}

// Check implements Message.
func (d *Document) Check() error {
	var f validator
	f.document(d.Document)
	if d.Document.Hash == "" {
		f.fail("the document has no hash")
	}
	return f.err
}

// AskPreviewMarks downloads the pages that a submission would send, with its marks, and creates no
// job. The transfer is like that of AskFetch.
var AskPreviewMarks = safe[Submit, Preview]("preview-marks", senders, " (More) · DATA…")

// Preview is a Document with the warnings about its pages.
type Preview struct {
	Document fax.Document  `msgpack:"d"`
	Notes    []string      `msgpack:"n,omitempty"`
	Cover    bool          `msgpack:"c,omitempty"` // the pages begin with a cover page
	LongCall *fax.LongCall `msgpack:"l,omitempty"`
}

// Check implements Message.
func (p *Preview) Check() error {
	var f validator
	f.check((&Document{p.Document}).Check())
	f.texts("the notes", p.Notes, 2*fax.MaxJobNotes, fax.MaxJobNote) // of the original fax and of the conversion
	if p.LongCall != nil && p.LongCall.Shorter != nil {
		s := p.LongCall.Shorter
		f.texts("the shorter mode", []string{s.Option, s.Value, s.Cost}, 3, fax.MaxJobNote)
	}
	return f.err
}

// AskFetchPDF is like AskFetch, but downloads a PDF file.
var AskFetchPDF = safe[ByID, Document]("fetch-pdf", Who{Scopes: fax.ScopeView}, " (More) · DATA…")

// AskReceipt downloads the receipt of a sent or failed fax. It responds like AskFetch.
var AskReceipt = safe[Receipt, Document](CmdReceipt, Who{Scopes: fax.ScopeSend | fax.ScopeView}, " (More) · DATA…")

// Receipt requests a fax's receipt in the given format.
type Receipt struct {
	Fax  string `msgpack:"f"`
	Form string `msgpack:"m"` // "pdf" or "text"
	// PAdES means that the client can verify a PDF that also has a standard signature.
	PAdES bool `msgpack:"p,omitempty"`
}

// Check implements Message.
func (r *Receipt) Check() error {
	var f validator
	f.id("the fax's id", r.Fax)
	if r.Form != fax.ReceiptPDF && r.Form != fax.ReceiptText {
		f.fail("the receipt format must be %s or %s, not %.20q", fax.ReceiptPDF, fax.ReceiptText, r.Form)
	}
	return f.err
}
