package sending

import (
	"context"
	"encoding/json"
	"io"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
	"github.com/faxmesh/faxmesh/node/ids"
)

// maxListUpload is the size limit of an uploaded list of recipients, in bytes.
const maxListUpload = fax.MaxOrder << 10

// UploadedRecipients returns the recipients in one of the caller's uploads, a JSON array, and
// releases the upload.
func (s Sending) UploadedRecipients(ctx context.Context, uploadID string) (to []fax.Recipient, err error) {
	a, err := s.Who(fax.MaySend)
	if err != nil {
		return nil, err
	}
	list, err := s.openUpload(ctx, a, uploadID)
	if err != nil {
		return nil, err
	}
	defer s.cfg.Uploads.Release(context.Background(), uploads.Of(s.Session(), a), uploadID)
	defer list.Close()
	invalid := fax.Errorf(fax.Invalid, "the list of recipients must be a JSON array of at most %d recipients", fax.MaxOrder)
	in := json.NewDecoder(io.NewSectionReader(list, 0, min(list.Size, maxListUpload)))
	if first, _ := in.Token(); first != json.Delim('[') {
		return nil, invalid
	}
	for in.More() { // one by one, so that the limit bounds the memory
		var r fax.Recipient
		if len(to) == fax.MaxOrder || in.Decode(&r) != nil {
			return nil, invalid
		}
		to = append(to, r)
	}
	if last, _ := in.Token(); last != json.Delim(']') {
		return nil, invalid
	}
	return to, nil
}

// commitOrder proposes c, staging its recipients first if they do not fit into one command.
func (s Sending) commitOrder(ctx context.Context, c ledger.SubmitOrder) error {
	_, tooLong := ledger.Encode(c)
	if len(c.To) > fax.MaxRecipients || tooLong != nil {
		var parts []ledger.StageOrder
		now := access.Now()
		parts, c = c.Split(ids.New(now.Time()), now)
		err := runParallel(ctx, len(parts), func(ctx context.Context, i int) error {
			_, err := s.Propose(ctx, parts[i])
			return err
		})
		if err != nil {
			return err
		}
	}
	_, err := s.Propose(ctx, c)
	return err
}
