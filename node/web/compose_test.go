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

// disconnectDesk disconnects the browser while a fax is being committed.
type disconnectDesk struct {
	*fakeDesk
	disconnect func()
	discarded  string
}

func (d *disconnectDesk) SubmitTold(ctx context.Context, _ fax.Order, _ func(int, int)) (fax.Job, error) {
	d.disconnect()
	return fax.Job{}, ctx.Err()
}

func (d *disconnectDesk) DiscardDraft(_ context.Context, id string) error {
	d.discarded = id
	return nil
}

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
	d := &disconnectDesk{fakeDesk: &fakeDesk{}, disconnect: cancel}
	if w := signedInAt(t, fakeLogin{d}).do(r); d.discarded != "d1" {
		t.Errorf("the draft remains: %d %s", w.Code, w.Body)
	}
}
