package web

import (
	"bytes"
	"context"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestDraftIsDiscardedAfterDisconnect(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	for name, value := range map[string]string{"draft": "d1", "to": "0302", "upload": "u1", "title": "letter.txt"} {
		_ = form.WriteField(name, value)
	}
	_ = form.Close()
	r := httptest.NewRequestWithContext(ctx, http.MethodPost, "/new", &body)
	r.Header.Set("Content-Type", form.FormDataContentType())
	var discarded string
	d := &fakeDesk{}
	d.on.SubmitTold = func(ctx context.Context, _ fax.Order, _ func(int, int)) (fax.Job, error) {
		cancel() // the browser disconnects while the fax is being committed
		return fax.Job{}, ctx.Err()
	}
	d.on.DiscardDraft = func(_ context.Context, id string) error {
		discarded = id
		return nil
	}
	if w := signedInAt(t, fakeLogin{d}).do(r); discarded != "d1" {
		t.Errorf("the draft remains: %d %s", w.Code, w.Body)
	}
}
