package sending

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/sight"
)

// SubmitReply is like SubmitTold for a fax to the account that sent the internal fax faxID; see
// fax.ReceivedFax.ReplyTo. The fax is never dialled, and o.Number is ignored.
func (s Sending) SubmitReply(ctx context.Context, faxID string, o fax.Order) (fax.Job, error) {
	o.Number, o.InReplyTo, o.Lookup = "", faxID, &fax.Lookup{Names: []string{"reply to " + faxID}, Cover: o.Cover}
	return s.submit(ctx, o, nil, func(r *request) (_ fax.Job, err error) {
		r.replyTo = faxID
		if r.toAccount, err = s.internalSender(ctx, r.account, faxID); err != nil {
			return fax.Job{}, err
		}
		return s.createJob(ctx, r, nil, s.proposeSubmit)
	})
}

// internalSender returns the account to which a reply to a fax goes, if a may see that fax.
func (s Sending) internalSender(ctx context.Context, a fax.Account, faxID string) (string, error) {
	f, err := access.Found(ctx, s.Office, func() (fax.ReceivedFax, error) { return sight.Of(s.Office, a).Received(faxID) })
	if err != nil {
		return "", err
	}
	if f.ReplyTo == "" {
		return "", fax.Errorf(fax.Invalid, "fax %s was not sent by an account; reply to its number", f.ID)
	}
	return f.ReplyTo, s.checkStillThere(f.ReplyTo, f.At)
}

// checkStillThere returns an error unless the account that had a name at the given time can still read faxes.
func (s Sending) checkStillThere(name string, at fax.Millis) error {
	to, _, err := s.Ledger.Account(name)
	if fax.KindOf(err) == fax.NotFound || err == nil && (to.Disabled() || to.Created > at) {
		return fax.Errorf(fax.Invalid, "the account %s has been removed or disabled; choose another recipient", name)
	}
	return err
}

// address sets the recipient of the job that r creates, and returns warnings about its number.
func (s Sending) address(ctx context.Context, r *request, j *fax.Job) (warnings []string, err error) {
	if r.toAccount != "" {
		j.AddressTo(r.toAccount)
		return s.maySend(ctx, r.account, r.Order, nil)
	}
	open, err := s.applyChoices(ctx, r)
	if err == nil {
		err = s.Number(j, r.Number)
	}
	if err != nil {
		return nil, err
	}
	warnings, err = s.maySend(ctx, r.account, r.Order, []fax.Job{*j})
	return append(open, warnings...), err
}
