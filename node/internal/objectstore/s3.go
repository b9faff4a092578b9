package objectstore

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/faxmesh/faxmesh/cluster/blob"
)

const (
	connectTimeout  = 10 * time.Second
	responseTimeout = 30 * time.Second
	stallTimeout    = 15 * time.Second // of a download, with all its attempts: a person may be waiting
	attempts        = 3                // of a request without a body
)

// S3 describes a bucket. Its keys are the only credentials that are ever used.
type S3 struct {
	URL, Bucket       string
	Region            string // "" asks the store
	AccessKey, Secret string
	Roots             *x509.CertPool // nil means the system's CAs
}

// Open returns the bucket without contacting the store.
func (s S3) Open() (Bucket, error) {
	u, err := url.Parse(s.URL)
	if err != nil {
		return nil, err
	}
	return newS3Bucket(u.Host, s.Bucket, minio.Options{
		Creds: credentials.NewStaticV4(s.AccessKey, strings.TrimSpace(s.Secret), ""), Secure: u.Scheme == "https", Region: s.Region, MaxRetries: attempts,
		Transport: &http.Transport{
			Proxy: http.ProxyFromEnvironment, DialContext: (&net.Dialer{Timeout: connectTimeout}).DialContext,
			TLSClientConfig: &tls.Config{RootCAs: s.Roots}, TLSHandshakeTimeout: connectTimeout,
			ResponseHeaderTimeout: responseTimeout, MaxIdleConnsPerHost: 16, IdleConnTimeout: time.Minute, DisableCompression: true,
		},
	})
}

func newS3Bucket(host, name string, options minio.Options) (Bucket, error) {
	options.Transport = bodyCopier{options.Transport}
	client, err := minio.NewCore(host, &options)
	return s3Bucket{client, name}, err
}

type s3Bucket struct {
	client *minio.Core
	name   string
}

func (b s3Bucket) Put(ctx context.Context, name string, content io.Reader, size int64, replace bool) error {
	// Not every store understands chunked signatures, and the content authenticates itself.
	options := minio.PutObjectOptions{DisableContentSha256: true}
	if !replace {
		options.SetMatchETagExcept("*")
	}
	info, err := b.client.PutObject(ctx, b.name, name, content, size, "", "", options)
	if err == nil && replace && info.VersionID != "" {
		_ = b.deleteVersions(ctx, name, false) // Delete reports those that stay
	}
	return explain("write", err)
}

func (b s3Bucket) Get(ctx context.Context, name string) (io.ReadCloser, int64, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	stall := time.AfterFunc(stallTimeout, func() { cancel(errors.New("the store does not respond")) })
	defer stall.Stop()
	body, info, _, err := b.client.GetObject(ctx, b.name, name, minio.GetObjectOptions{})
	if err == nil && info.Size >= 0 {
		return download{body, stall, cancel}, info.Size, nil
	}
	defer cancel(nil)
	switch code := minio.ToErrorResponse(err).Code; {
	case code == minio.NoSuchKey:
		return nil, 0, blob.ErrNotFound
	case code == "InvalidObjectState":
		return nil, 0, ErrCold
	case err == nil:
		body.Close()
		err = errors.New("the response has no Content-Length")
	}
	return nil, 0, explain("read", cmp.Or(context.Cause(ctx), err))
}

// download is a response body whose reads time out.
type download struct {
	body   io.ReadCloser
	stall  *time.Timer
	cancel context.CancelCauseFunc
}

func (d download) Read(p []byte) (int, error) {
	d.stall.Reset(stallTimeout)
	defer d.stall.Stop()
	return d.body.Read(p)
}

func (d download) Close() error {
	defer d.cancel(nil)
	return d.body.Close()
}

func (b s3Bucket) Delete(ctx context.Context, name string) error {
	versioned, err := b.versioned(ctx, name)
	if versioned {
		return explain("delete the versions of", b.deleteVersions(ctx, name, true))
	} else if err == nil {
		err = b.remove(ctx, name, "")
	}
	return explain("delete", err)
}

func (b s3Bucket) deleteVersions(ctx context.Context, name string, latestToo bool) (err error) {
	for _, o := range slices.Collect(b.client.ListObjectsIter(ctx, b.name, minio.ListObjectsOptions{Prefix: name, Recursive: true, WithVersions: true})) {
		if err = cmp.Or(err, o.Err); err == nil && o.Key == name && (latestToo || !o.IsLatest) {
			err = b.remove(ctx, name, o.VersionID)
		}
	}
	return cmp.Or(err, ctx.Err())
}

func (b s3Bucket) remove(ctx context.Context, name, version string) error {
	err := b.client.RemoveObject(ctx, b.name, name, minio.RemoveObjectOptions{VersionID: version})
	if code := minio.ToErrorResponse(err).Code; code == minio.NoSuchKey || code == minio.NoSuchVersion {
		return nil
	}
	return err
}

// versioned reports whether the folder of name may have versions. Suspending versioning keeps them.
func (b s3Bucket) versioned(ctx context.Context, name string) (bool, error) {
	versioning, err := b.client.GetBucketVersioning(ctx, b.name)
	switch {
	case absent(err):
		return false, nil
	case err != nil && !outage(err): // Inspect reports the refusal
		return b.markersVersioned(ctx, name)
	}
	return versioning.Enabled() || versioning.Suspended(), err
}

// markersVersioned reports whether a marker in the folder of name has a version ID. The counter is
// rewritten every few seconds, so it also reveals versioning that began after the folder was made.
func (b s3Bucket) markersVersioned(ctx context.Context, name string) (bool, error) {
	folder, _, _ := strings.Cut(name, "/")
	for _, marker := range []string{counterName, markerName} {
		object, err := b.client.StatObject(ctx, b.name, folder+marker, minio.StatObjectOptions{})
		if outage(err) {
			return false, err
		}
		if hasVersion(object) {
			return true, nil
		}
	}
	return false, nil
}

func hasVersion(o minio.ObjectInfo) bool { return o.VersionID != "" && o.VersionID != "null" }

func (b s3Bucket) List(ctx context.Context, prefix string, visit func(string, bool) error) error {
	versioned, err := b.versioned(ctx, prefix)
	if err != nil {
		return explain("list", err)
	}
	var last string
	for o := range b.client.ListObjectsIter(ctx, b.name, minio.ListObjectsOptions{Prefix: prefix, Recursive: true, WithVersions: versioned}) {
		if err = explain("list", o.Err); err == nil && !o.IsDeleteMarker && o.Key != last {
			last, err = o.Key, visit(o.Key, (o.IsLatest || !versioned) && !cold(o.StorageClass))
		}
		if err != nil {
			return err
		}
	}
	return ctx.Err() // minio-go ends a cancelled listing without an error
}

// explain names the operation, and omits the object's long URL.
func explain(verb string, err error) error {
	if err == nil {
		return nil
	}
	if request, ok := errors.AsType[*url.Error](err); ok {
		err = request.Err
	}
	return fmt.Errorf("cannot %s an object: %w", verb, err)
}

// SettingsAtFault returns the keys of [OBJECTSTORE] that may have caused an error of an S3 bucket.
func SettingsAtFault(err error) []string {
	switch response, _ := errors.AsType[minio.ErrorResponse](err); response.Code {
	case "": // no S3 store has answered
		if errors.As(err, new(x509.UnknownAuthorityError)) {
			return []string{"AUTHORITYPEM"}
		}
		return []string{"URL"}
	case minio.AuthorizationHeaderMalformed, minio.InvalidRegion, "PermanentRedirect", "IllegalLocationConstraintException":
		return []string{"REGION"}
	case "SignatureDoesNotMatch":
		return []string{"SECRET"}
	case "InvalidAccessKeyId":
		return []string{"ACCESSKEY"}
	case minio.AccessDenied:
		return []string{"BUCKET", "ACCESSKEY"}
	case minio.NoSuchBucket: // also any other web server's 404
		return []string{"URL", "BUCKET"}
	}
	return []string{"URL", "BUCKET", "ACCESSKEY", "SECRET"}
}
