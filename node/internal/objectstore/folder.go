// Package objectstore keeps encrypted documents in an S3 bucket.
//
// A cluster uses one folder with a random name. A document's object is named by a keyed hash, so the
// store cannot test for known content, and encrypted under a key of its own, so objects cannot be
// swapped. A marker object distinguishes a lost document from a wrong or unmounted bucket.
package objectstore

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/faxmesh/faxmesh/cluster/blob"
)

// BasicBucket holds the methods that the buckets of all releases have. Programs implement it and
// Bucket for node.ObjectStore, so neither may change.
type BasicBucket interface {
	// Put stores an object. It fails if the object exists, unless replace is set.
	Put(ctx context.Context, name string, content io.Reader, size int64, replace bool) error
	// Get returns blob.ErrNotFound if there is no such object.
	Get(ctx context.Context, name string) (content io.ReadCloser, size int64, err error)
	// Delete deletes all versions. It also succeeds if there is no such object.
	Delete(ctx context.Context, name string) error
}

// Bucket is the part of S3 that a Folder needs.
type Bucket interface {
	BasicBucket
	// List calls visit for each object below prefix whose content the bucket keeps, in the order of
	// their names. An object is not readable if it is in cold storage or behind a delete marker.
	List(ctx context.Context, prefix string, visit func(name string, readable bool) error) error
	// Inspect returns why the folder of an object, which need not exist, must not hold the only copy
	// of a document. warnings are the checks that were inconclusive.
	Inspect(ctx context.Context, name string) (warnings []string, hazard error)
}

// Errors that are not outages.
var (
	ErrLost           = errors.New("the object is missing or altered")
	ErrCold     error = coldError{} // also an ErrLost, because no retry helps
	ErrNoFolder       = errors.New("the bucket lacks this cluster's folder")
)

type coldError struct{}

func (coldError) Unwrap() error { return ErrLost }
func (coldError) Error() string {
	return "objects are in cold storage; restore them at the store, and copy them to a class with instant access"
}

// Folder is a cluster's part of a bucket.
type Folder struct {
	Bucket Bucket
	Name   string
	Key    []byte
}

// NewFolder returns a folder that nobody has used.
func NewFolder(b Bucket, key []byte) Folder {
	return Folder{b, "faxmesh-" + strings.ToLower(rand.Text()), key}
}

// Check compares the whole text, so it must never change.
const markerName, markerText = "/README", "This folder holds the encrypted documents of a faxmesh cluster. Do not change it.\n"

// Mark writes the marker.
func (f Folder) Mark(ctx context.Context) error {
	return f.Bucket.Put(ctx, f.Name+markerName, strings.NewReader(markerText), int64(len(markerText)), true)
}

// Check reads the marker, and returns ErrNoFolder if there is none.
func (f Folder) Check(ctx context.Context) error {
	if f.Name == "" {
		return ErrNoFolder
	}
	body, _, err := f.Bucket.Get(ctx, f.Name+markerName)
	if errors.Is(err, blob.ErrNotFound) {
		return ErrNoFolder
	} else if err != nil {
		return err
	}
	defer body.Close()
	text, err := io.ReadAll(io.LimitReader(body, int64(len(markerText))+1))
	if err == nil && string(text) != markerText { // such as the page of a proxy
		return ErrNoFolder
	}
	return err
}

// Inspect is Bucket.Inspect for the folder. It also checks that the objects of the given documents
// are not in cold storage.
func (f Folder) Inspect(ctx context.Context, hashes ...string) (warnings []string, hazard error) {
	for _, hash := range hashes {
		if body, _, err := f.Bucket.Get(ctx, f.path(hash)); err == nil {
			body.Close()
		} else if errors.Is(err, ErrCold) {
			return nil, err
		}
	}
	return f.Bucket.Inspect(ctx, cmp.Or(f.Name, testFolder)+markerName)
}

func (f Folder) derive(purpose, hash string) []byte {
	mac := hmac.New(sha256.New, f.Key)
	fmt.Fprintf(mac, "faxmesh object %s %s %s", purpose, f.Name, hash)
	return mac.Sum(nil)
}

func (f Folder) path(hash string) string { return f.pathOf(f.derive("name", hash)) }

// pathOf has a level of subfolders, for stores that map folders to directories.
func (f Folder) pathOf(id []byte) string { return fmt.Sprintf("%s/%x/%x", f.Name, id[:1], id) }

// Source opens the content of a document.
type Source func() (content io.ReadCloser, size int64, err error)

// Store returns nil once it has read an intact object of the document. Not every store verifies
// checksums or supports conditional writes, so only that read decides. An unreadable object is replaced.
func (f Folder) Store(ctx context.Context, hash string, open Source) error {
	_ = f.put(ctx, hash, open, false) // fails if an earlier attempt has left an object
	if f.read(ctx, hash, discard) == nil {
		return nil
	}
	if err := f.put(ctx, hash, open, true); err != nil {
		return err
	}
	return f.read(ctx, hash, discard)
}

func (f Folder) put(ctx context.Context, hash string, open Source, replace bool) error {
	content, size, err := open()
	if err != nil {
		return err
	}
	r, w := io.Pipe()
	defer r.Close()
	go func() {
		defer content.Close()
		w.CloseWithError(blob.Encrypt(w, content, f.derive("key", hash)))
	}()
	return f.Bucket.Put(ctx, f.path(hash), r, blob.EncryptedSize(size), replace)
}

// Delete deletes a document's object.
func (f Folder) Delete(ctx context.Context, hash string) error {
	return f.Bucket.Delete(ctx, f.path(hash))
}

// Verify is Read without a use for the content.
func (f Folder) Verify(ctx context.Context, hash string) error { return f.Read(ctx, hash, discard) }

func discard(content io.Reader, _ int64) error {
	_, err := io.Copy(io.Discard, content)
	return err
}

// Read passes a document to use, which must read all of it, and checks its hash. It returns ErrLost
// only if the store works and has the folder.
func (f Folder) Read(ctx context.Context, hash string, use func(content io.Reader, size int64) error) error {
	err := f.read(ctx, hash, use)
	if errors.Is(err, ErrLost) {
		return cmp.Or(f.Check(ctx), err)
	}
	return err
}

func (f Folder) read(ctx context.Context, hash string, use func(io.Reader, int64) error) error {
	body, size, err := f.Bucket.Get(ctx, f.path(hash))
	if errors.Is(err, blob.ErrNotFound) {
		return ErrLost
	} else if err != nil {
		return err
	}
	defer body.Close()
	download := &watched{r: body}
	content, size, err := blob.Decrypt(download, size, f.derive("key", hash))
	if err != nil || size > blob.MaxSize {
		return cmp.Or(download.err, ErrLost)
	}
	decryption, sum := &watched{r: content}, sha256.New()
	err = use(io.TeeReader(decryption, sum), size)
	if decryption.err != nil || err == nil && fmt.Sprintf("%x", sum.Sum(nil)) != hash {
		return cmp.Or(download.err, ErrLost)
	}
	return err
}

// watched records the failure of a reader, so that a broken connection is not taken for damage.
type watched struct {
	r   io.Reader
	err error
}

func (w *watched) Read(p []byte) (int, error) {
	n, err := w.r.Read(p)
	if err != nil && err != io.EOF {
		w.err = err
	}
	return n, err
}

const testFolder = "faxmesh-test"

// Try stores, reads, inspects and deletes a test document outside any cluster's folder.
func Try(ctx context.Context, b Bucket) error {
	f, text := Folder{Bucket: b, Name: testFolder}, strings.Repeat(rand.Text(), 40)
	hash := fmt.Sprintf("%x", sha256.Sum256([]byte(text)))
	open := func() (io.ReadCloser, int64, error) {
		return io.NopCloser(strings.NewReader(text)), int64(len(text)), nil
	}
	stored := f.Store(ctx, hash, open)
	_, hazard := b.Inspect(ctx, f.path(hash))
	if err := cmp.Or(stored, hazard, f.Delete(ctx, hash)); err != nil {
		return err
	}
	if err := f.read(ctx, hash, discard); !errors.Is(err, ErrLost) { // S3 answers 403 without the right to list
		return cmp.Or(err, errors.New("a deleted object can still be read"))
	}
	return nil
}
