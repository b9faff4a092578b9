package backup

import (
	"archive/tar"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// format is the version of the backup format. Newer versions are rejected.
const format = 1

// A backup is a tar stream with these entries, in this order. Readers skip unknown entries,
// so new ones can be added before nameEnd.
const (
	nameManifest    = "manifest.json"  // Manifest
	nameAuthority   = "authority.json" // peer.Root
	folderSettings  = "settings/"      // Order.Files
	folderNamed     = "files/"         // Order.Files that are Named, by their escaped names
	nameLedger      = "ledger"         // ledger.Snapshot
	folderRoaming   = "roaming/"       // roaming.Page, numbered
	folderDocuments = "documents/"     // named by hash
	nameEnd         = "end.json"       // Result
)

// Manifest describes a backup.
type Manifest struct {
	Format  int        `json:"format"`
	Cluster string     `json:"cluster"`
	Node    string     `json:"node"` // node that made the backup
	Made    fax.Millis `json:"made"`
	ledger.SnapshotMark
	Documents bool `json:"documents"`
	Archive
	// Unagreed is the number of uncommitted local records, which are not in the backup.
	// Alone is true if the node was an island.
	Unagreed int  `json:"unagreed"`
	Alone    bool `json:"alone"`
}

// Contents is the result of reading a backup.
type Contents struct {
	Manifest Manifest
	Files    []File
	Result   Result

	Root peer.Root // the CA's key, which grants full control of the cluster
}

var errContents = errors.New("the backup has unexpected contents; it was made by another program or a newer release")

// Taker is a handler that receives the parts of a backup from Read.
type Taker interface {
	Ledger(r io.Reader) error
	Document(r io.Reader, hash string, size int64) error
	Roaming() *Pages
}

// Check reads a decrypted backup to the end and verifies every part.
func Check(r io.Reader) (Contents, error) { return Read(r, verifier{&Pages{}}) }

// verifier is a Taker that validates the parts and stores nothing.
type verifier struct{ pages *Pages }

func (c verifier) Roaming() *Pages { return c.pages }

func (verifier) Ledger(r io.Reader) error { return ledger.CheckSnapshot(r, io.Discard) }

func (verifier) Document(r io.Reader, hash string, _ int64) error {
	sum := sha256.New()
	if _, err := io.Copy(sum, r); err != nil {
		return err
	}
	if hex.EncodeToString(sum.Sum(nil)) != hash {
		return errors.New("the file's content does not match its hash")
	}
	return nil
}

// ReadDocuments passes each readable document of a decrypted backup to visit, which must verify
// the content that it uses. dir is the backup's directory.
func ReadDocuments(r io.Reader, dir string, visit func(doc fax.Document, content io.Reader) error) error {
	whole := Resolve(r, dir)
	defer whole.Close()
	_, err := Read(whole, documentVisitor{verifier{&Pages{}}, visit})
	return err
}

type documentVisitor struct {
	verifier
	visit func(fax.Document, io.Reader) error
}

func (v documentVisitor) Document(r io.Reader, hash string, size int64) error {
	return v.visit(fax.Document{Hash: hash, Size: size}, r)
}

// Read passes the ledger, documents and profiles of a decrypted backup to dst. After an error
// the caller must discard everything that dst received.
func Read(r io.Reader, dst Taker) (c Contents, err error) {
	in := tar.NewReader(r)
	if err := readJSON(in, nameManifest, &c.Manifest); err != nil {
		return c, err
	}
	if c.Manifest.Format > format {
		return c, fmt.Errorf("the backup has format %d, but this release supports only formats up to %d: use a newer release", c.Manifest.Format, format)
	}
	if err := readJSON(in, nameAuthority, &c.Root); err != nil {
		return c, err
	}
	documents, state, end, room := 0, false, false, int64(MaxNamed)
	for {
		h, err := in.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return c, fmt.Errorf("read backup: %w", err)
		}
		if end || !isRegular(h) {
			return c, errContents
		}
		name, hash := h.Name, strings.TrimPrefix(h.Name, folderDocuments)
		switch {
		case name == nameEnd:
			end = true
			err = decodeJSON(in, h, &c.Result)
		case name == nameLedger && state, hash != name && !state:
			err = errContents
		case name == nameLedger:
			state = true
			err = dst.Ledger(in)
		case hash != name:
			documents++
			if err = blob.CheckHash(hash); err == nil && h.Size > blob.MaxSize {
				err = blob.ErrTooLarge
			}
			if err == nil {
				err = dst.Document(in, hash, h.Size)
			}
		case strings.HasPrefix(name, folderRoaming):
			var page []byte
			if page, err = readEntry(in, h); err == nil {
				err = dst.Roaming().Take(page)
			}
		case strings.HasPrefix(name, folderSettings) && len(c.Files) < maxFiles:
			f := File{Name: strings.TrimPrefix(name, folderSettings)}
			f.Content, err = readEntry(in, h)
			c.Files = append(c.Files, f)
		case strings.HasPrefix(name, folderNamed):
			f := File{Named: true}
			if room -= h.Size + int64(len(name)); room < 0 {
				err = errContents
			} else if f.Name, err = url.QueryUnescape(strings.TrimPrefix(name, folderNamed)); err == nil {
				f.Content, err = io.ReadAll(in)
			}
			c.Files = append(c.Files, f)
		}
		if err != nil {
			return c, fmt.Errorf("%.80s in the backup: %w", name, err)
		}
	}
	if !state || !end || documents != c.Result.Documents {
		return c, errContents
	}
	if err := dst.Roaming().checkComplete(); err != nil {
		return c, err
	}
	// Read to EOF, so that the data after the tar stream is authenticated and truncation is
	// detected.
	if _, err := io.Copy(io.Discard, r); err != nil {
		return c, fmt.Errorf("read backup: %w", err)
	}
	return c, nil
}

// isRegular reports whether h is a regular file. Sparse files are excluded because they can
// claim any size.
func isRegular(h *tar.Header) bool {
	for key := range h.PAXRecords {
		if strings.HasPrefix(key, "GNU.sparse.") {
			return false
		}
	}
	return h.Typeflag == tar.TypeReg
}

// readJSON decodes the next tar entry, which must have the given name.
func readJSON(in *tar.Reader, name string, v any) error {
	h, err := in.Next()
	switch {
	case errors.Is(err, io.EOF) || err == nil && (h.Name != name || !isRegular(h)):
		return errContents
	case err != nil:
		return fmt.Errorf("read backup: %w", err)
	}
	return decodeJSON(in, h, v)
}

func decodeJSON(in io.Reader, h *tar.Header, v any) error {
	b, err := readEntry(in, h)
	if err != nil {
		return err
	}
	return json.Unmarshal(b, v)
}

func readEntry(in io.Reader, h *tar.Header) ([]byte, error) {
	if h.Size > maxFile {
		return nil, fmt.Errorf("the file %.80s in the backup has %d bytes; at most %d are allowed", h.Name, h.Size, maxFile)
	}
	return io.ReadAll(in)
}
