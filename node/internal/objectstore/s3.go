package objectstore

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/faxmesh/faxmesh/cluster/blob"
)

const (
	connectTimeout  = 10 * time.Second
	responseTimeout = 30 * time.Second
	attempts        = 3 // of a request without a body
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
	client, err := minio.NewCore(u.Host, &minio.Options{
		Creds: credentials.NewStaticV4(s.AccessKey, strings.TrimSpace(s.Secret), ""), Secure: u.Scheme == "https", Region: s.Region, MaxRetries: attempts,
		Transport: &http.Transport{
			Proxy: http.ProxyFromEnvironment, DialContext: (&net.Dialer{Timeout: connectTimeout}).DialContext,
			TLSClientConfig: &tls.Config{RootCAs: s.Roots}, TLSHandshakeTimeout: connectTimeout,
			ResponseHeaderTimeout: responseTimeout, MaxIdleConnsPerHost: 16, IdleConnTimeout: time.Minute, DisableCompression: true,
		},
	})
	return s3Bucket{client, s.Bucket}, err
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
	_, err := b.client.PutObject(ctx, b.name, name, content, size, "", "", options)
	return explain("write", err)
}

func (b s3Bucket) Get(ctx context.Context, name string) (io.ReadCloser, int64, error) {
	body, info, _, err := b.client.GetObject(ctx, b.name, name, minio.GetObjectOptions{})
	if minio.ToErrorResponse(err).Code == minio.NoSuchKey {
		return nil, 0, blob.ErrNotFound
	}
	if err == nil && info.Size < 0 {
		body.Close()
		err = errors.New("the response has no Content-Length")
	}
	return body, info.Size, explain("read", err)
}

func (b s3Bucket) Delete(ctx context.Context, name string) error {
	err := b.client.RemoveObject(ctx, b.name, name, minio.RemoveObjectOptions{})
	if minio.ToErrorResponse(err).Code == minio.NoSuchKey {
		return nil
	}
	return explain("delete", err)
}

func (b s3Bucket) Versioned(ctx context.Context) (bool, error) {
	versioning, err := b.client.GetBucketVersioning(ctx, b.name)
	return versioning.Enabled(), err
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
		return []string{"URL"}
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
