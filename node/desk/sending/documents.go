package sending

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
)

func checkPages(o fax.Order) error {
	if o.CoverOnly && (o.Cover == nil || strings.TrimSpace(o.Cover.Subject+o.Cover.Comments) == "") {
		return fax.Errorf(fax.Invalid, "choose a file to send, or write a subject or message on the cover page")
	}
	if err := checkMarks(o); err != nil {
		return err
	}
	if o.Cover != nil {
		if err := o.Cover.Check(); err != nil {
			return err
		}
	}
	if o.Defaults != nil {
		if err := o.Defaults.Check(); err != nil {
			return err
		}
	}
	if n := 1 + len(o.More); n > fax.MaxDocuments {
		return fax.Errorf(fax.Invalid, "%d documents are too many for one fax; at most %d can be joined", n, fax.MaxDocuments)
	}
	l := o.Layout.Or0()
	if len(o.More) > 0 && l.Pages != "" && o.Original == "" {
		return fax.Errorf(fax.Invalid, "a page range works only with a single document; send the documents separately, or send all pages")
	}
	for i, mode := range strings.Split(l.ImageEach, ",") {
		if i > len(o.More) {
			return fax.Errorf(fax.Invalid, "there are more image modes than documents")
		}
		if err := (&fax.Layout{Image: mode}).Check(); err != nil {
			return err
		}
	}
	return l.Check()
}

// openUploads opens the uploaded documents of a submission. Those that cannot be opened are
// nil in the result, and the first error is returned. The caller must close the opened
// documents.
func (s Sending) openUploads(ctx context.Context, a fax.Account, o fax.Order) (all []*uploads.Document, err error) {
	for _, id := range uploadIDs(o) {
		one, failed := s.openUpload(ctx, a, id)
		all, err = append(all, one), cmp.Or(err, failed)
	}
	return all, err
}

func closeUploads(all []*uploads.Document) {
	for _, one := range all {
		if one != nil {
			one.Close()
		}
	}
}

// finishUploads releases the uploads of a submission, unless err is temporary or asks for more input.
func (s Sending) finishUploads(r *request, err error) {
	reusable := []fax.Kind{fax.Internal, fax.Full, fax.Unavailable, fax.Apart, fax.Busy, fax.Locked, fax.Exists, fax.Conflict, fax.Incomplete, fax.Unredacted}
	if err != nil && slices.Contains(reusable, fax.KindOf(err)) {
		return
	}
	for _, id := range uploadIDs(r.Order) {
		s.cfg.Uploads.Release(context.Background(), uploads.Of(s.Session(), r.caller()), id)
	}
}

// BeginUpload starts an upload. If w includes the document's hash, an interrupted upload by
// the same account is resumed: one to this node or, if w.Shared is set, to any node.
func (s Sending) BeginUpload(ctx context.Context, w fax.Upload) (interface {
	State() fax.UploadState
	Write(p []byte) (int, error)
	Commit(ctx context.Context, sha256hex string) error
	Leave()
}, error) {
	a, err := s.submitter()
	if err != nil {
		return nil, err
	}
	holder := uploads.Of(s.Session(), a)
	up, err := s.cfg.Uploads.Begin(holder, w)
	if err != nil {
		return nil, err
	}
	if err := up.CatchUp(ctx, holder); err != nil {
		up.Leave()
		return nil, err
	}
	if st := up.State(); st.Offset > 0 {
		s.Log.Info("upload resumed", "account", a.Name, "octets", st.Offset, "of", w.Size, "finished", st.Done)
	}
	return up, nil
}

// DiscardUpload removes one of the caller's uploads. It succeeds if there is no such upload.
func (s Sending) DiscardUpload(ctx context.Context, id string) error {
	a, err := s.Who(fax.MaySend)
	if err == nil {
		s.cfg.Uploads.Discard(ctx, uploads.Of(s.Session(), a), id)
	}
	return err
}

// ReleaseUpload frees one of the caller's uploads whose document has been stored elsewhere. Unlike
// DiscardUpload, it leaves the upload to other clients that have uploaded the same document.
func (s Sending) ReleaseUpload(ctx context.Context, id string) error {
	a, err := s.Who(fax.MaySend)
	if err == nil {
		s.cfg.Uploads.Release(ctx, uploads.Of(s.Session(), a), id)
	}
	return err
}
