package objectstore

import (
	"bytes"
	"context"
	"encoding/xml"
	"io"
	"net/http"

	"github.com/minio/minio-go/v7/pkg/lifecycle"
)

// lifecycleRule is a rule with the storage classes of all its transitions.
type lifecycleRule struct {
	lifecycle.Rule
	classes []string
}

// lifecycleRules returns the bucket's rules. minio-go keeps only the last transition of each, and does
// not expose the response, so a copy of the body is decoded too.
func (b s3Bucket) lifecycleRules(ctx context.Context) (rules []lifecycleRule, err error) {
	var body bytes.Buffer
	config, err := b.client.GetBucketLifecycle(context.WithValue(ctx, bodyCopyKey{}, &body), b.name)
	if err != nil {
		return nil, err
	}
	var transitions struct {
		Rules []struct {
			Classes []string `xml:"Transition>StorageClass"`
		} `xml:"Rule"`
	}
	if err := xml.Unmarshal(body.Bytes(), &transitions); err != nil {
		return nil, err
	}
	for i, rule := range config.Rules {
		rules = append(rules, lifecycleRule{rule, transitions.Rules[i].Classes})
	}
	return rules, nil
}

// bodyCopyKey is the context key of a *bytes.Buffer that receives the body of the last response.
type bodyCopyKey struct{}

// bodyCopier is a transport that implements bodyCopyKey.
type bodyCopier struct{ next http.RoundTripper }

func (c bodyCopier) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := c.next.RoundTrip(r)
	body, wanted := r.Context().Value(bodyCopyKey{}).(*bytes.Buffer)
	if err == nil && wanted {
		body.Reset()
		response.Body = struct {
			io.Reader
			io.Closer
		}{io.TeeReader(response.Body, body), response.Body}
	}
	return response, err
}
